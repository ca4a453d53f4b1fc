package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * A user's Maven project that depends on this build's classes and poms. They are in a local repository of its own, which links to the
 * developer's for all other artifacts, so that nothing is installed there.
 */
final class UserProject {
    private static final Path ROOT = Path.of("..");
    private static final List<String> MODULES = List.of(
            "topology",
            "wal",
            "paxos",
            "gossip",
            "archive-s3",
            "state-machine/client",
            "state-machine/store",
            "state-machine/shard",
            "state-machine/raft",
            "state-machine/cluster",
            "state-machine/node",
            "state-machine/tables",
            "failover/procedure",
            "failover/backup",
            "failover/operations",
            "failover",
            "server");

    private final Path directory;
    private final Path repository;
    private final String version = inParentPom("<quorate.release>");

    UserProject(Path directory) throws IOException {
        this.directory = directory;
        this.repository = directory.resolve("repository");
        Files.copy(UserProgram.SOURCES.resolve("user-pom.xml"), directory.resolve("pom.xml"));
        copyPom(ROOT, "quorate");
        for (String module : MODULES) {
            String name = "quorate-" + Path.of(module.replace("/node", "")).getFileName();
            copyPom(ROOT.resolve(module), name);
            String jar = artifact(name, "jar").toString();
            String classes = ROOT.resolve(module).resolve("target/classes").toString();
            assertThat(ToolProvider.findFirst("jar")
                            .orElseThrow()
                            .run(System.out, System.err, "c0f", jar, "-C", classes, "."))
                    .isZero();
        }
        Path shared =
                Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
        linkMissing(shared, repository);
        linkMissing(shared.resolve("io"), repository.resolve("io"));
    }

    private void copyPom(Path module, String name) throws IOException {
        Files.writeString(
                artifact(name, "pom"),
                Files.readString(module.resolve("pom.xml")).replace("${revision}", version));
    }

    /** Returns the text that follows the first occurrence of some tags in Quorate's parent pom. */
    static String inParentPom(String tags) throws IOException {
        Matcher found =
                Pattern.compile(Pattern.quote(tags) + "([^<]+)").matcher(Files.readString(ROOT.resolve("pom.xml")));
        assertThat(found.find()).as("pom.xml has %s", tags).isTrue();
        return found.group(1);
    }

    /** Returns the class path that Maven resolves when a property selects a profile of the project. */
    String classPath(String property, String value) throws IOException, InterruptedException {
        return classPath(Map.of(property, value));
    }

    String classPath(Map<String, String> properties) throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of(goal("dependency", "build-classpath"), "-Dmdep.outputFile=class-path"));
        properties.forEach((property, value) -> arguments.add("-D" + property + "=" + value));
        maven(arguments.toArray(String[]::new));
        return Files.readString(directory.resolve("class-path"));
    }

    /** Merges some resources and all dependencies into one jar, with the defaults of maven-shade. */
    Path shade(Path resources) throws IOException, InterruptedException {
        Path target = Files.createDirectories(directory.resolve("target"));
        try (Stream<Path> files = Files.walk(resources)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve("classes").resolve(resources.relativize(file)));
            }
        }
        maven(goal("jar", "jar"), goal("shade", "shade"));
        return target.resolve("program-1.jar");
    }

    private static String goal(String name, String goal) throws IOException {
        String plugin = "maven-" + name + "-plugin";
        return String.join(
                ":", "org.apache.maven.plugins", plugin, inParentPom(plugin + "</artifactId><version>"), goal);
    }

    private void maven(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(System.getenv().getOrDefault("QUORATE_MVN", "mvn").split(" +")));
        command.addAll(List.of("-B", "-q", "-Dmaven.repo.local=" + repository, "-Dquorate=" + version));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("maven.txt");
        ProcessBuilder maven = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        maven.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
        UserProgram.awaitSuccess(maven.start(), log);
    }

    private Path artifact(String name, String type) throws IOException {
        return Files.createDirectories(repository.resolve(Path.of("io", "quorate", name, version)))
                .resolve(name + "-" + version + "." + type);
    }

    static void linkMissing(Path source, Path target) throws IOException {
        try (Stream<Path> groups = Files.list(source)) {
            for (Path group : groups.toList()) {
                Path link = target.resolve(group.getFileName());
                if (!Files.exists(link)) {
                    Files.createSymbolicLink(link, group);
                }
            }
        }
    }
}
