package io.quorate.cli.dist;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the libraries that a jar has copies of, such as Netty and gRPC in Ratis. As a program, it adds those of its class path to a
 * CycloneDX file. It runs from this file alone, so it may use no other test class.
 */
final class BundledLibraries {
    /** A line of {@code META-INF/DEPENDENCIES} ends with group, name, packaging and version. */
    private static final Pattern DEPENDENCY = Pattern.compile("(?m)^ +- .* ([^ :]+):([^ :]+):\\w+:(\\S+)$");

    record Library(String group, String name, String version) {
        String purl() {
            return "pkg:maven/" + group + "/" + name + "@" + version + "?type=jar";
        }
    }

    private BundledLibraries() {}

    public static void main(String[] arguments) throws IOException {
        JsonMapper json = new JsonMapper();
        File file = new File(arguments[0]);
        JsonNode bom = json.readTree(file);
        addTo(bom, paths(System.getProperty("java.class.path")));
        json.writerWithDefaultPrettyPrinter().writeValue(file, bom);
    }

    static List<Path> paths(String classPath) {
        return Stream.of(classPath.strip().split(File.pathSeparator))
                .map(Path::of)
                .toList();
    }

    /** Adds each copy as a component on which its jar depends. They are not nested, because some scanners read only the top level. */
    static void addTo(JsonNode bom, List<Path> jars) throws IOException {
        ArrayNode components = bom.withArray("components");
        for (JsonNode component : components.deepCopy()) {
            String file = component.path("name").asString() + "-"
                    + component.path("version").asString() + ".jar";
            String reference = component.path("bom-ref").asString();
            Path jar = jars.stream()
                    .filter(path -> path.endsWith(file))
                    .findFirst()
                    .orElseThrow(() -> new IOException("the SBOM lists " + file + ", which is not on the class path"));
            for (Library library : in(jar)) {
                String copy = reference + "|" + library.purl();
                components
                        .addObject()
                        .put("type", "library")
                        .put("bom-ref", copy)
                        .put("group", library.group())
                        .put("name", library.name())
                        .put("version", library.version())
                        .put("purl", library.purl())
                        .putArray("properties")
                        .addObject()
                        .put("name", "quorate:bundled-in")
                        .put("value", file);
                dependenciesOf(bom, reference).add(copy);
                dependenciesOf(bom, copy);
            }
        }
    }

    /** Returns the list of a component's dependencies, which it creates if the SBOM has none. */
    private static ArrayNode dependenciesOf(JsonNode bom, String reference) {
        ArrayNode graph = bom.withArray("dependencies");
        for (JsonNode entry : graph) {
            if (entry.path("ref").asString().equals(reference)) {
                return entry.withArray("dependsOn");
            }
        }
        ObjectNode entry = graph.addObject().put("ref", reference);
        return entry.putArray("dependsOn");
    }

    /** Libraries that Maven did not build leave no {@code pom.properties}, so a shaded jar's list of dependencies supplies those. */
    static List<Library> in(Path jar) throws IOException {
        Map<String, Library> found = new TreeMap<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().matches("META-INF/maven/.*/pom\\.properties")) {
                    Properties pom = new Properties();
                    pom.load(new StringReader(text(zip, entry.getName())));
                    Library library = new Library(
                            pom.getProperty("groupId"), pom.getProperty("artifactId"), pom.getProperty("version"));
                    if (jar.endsWith(library.name() + "-" + library.version() + ".jar")) {
                        addShaded(zip, text(zip, entry.getName().replaceFirst("properties$", "xml")), found);
                    } else {
                        found.put(library.group() + ":" + library.name(), library);
                    }
                }
            }
        }
        return List.copyOf(found.values());
    }

    private static void addShaded(ZipFile zip, String pom, Map<String, Library> found) throws IOException {
        Matcher shaded = Pattern.compile("(?s)<artifactSet>.*?</artifactSet>").matcher(pom);
        if (!shaded.find() || !shaded.group().contains("<include>*:*</include>")) {
            return;
        }
        Matcher line = DEPENDENCY.matcher(text(zip, "META-INF/DEPENDENCIES"));
        while (line.find()) {
            String key = line.group(1) + ":" + line.group(2);
            if (!shaded.group().contains("<exclude>" + key + "</exclude>")) {
                found.putIfAbsent(key, new Library(line.group(1), line.group(2), line.group(3)));
            }
        }
    }

    private static String text(ZipFile zip, String name) throws IOException {
        ZipEntry entry = zip.getEntry(name);
        if (entry == null) {
            return "";
        }
        try (InputStream in = zip.getInputStream(entry)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
