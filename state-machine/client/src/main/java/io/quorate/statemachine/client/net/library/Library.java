package io.quorate.statemachine.client.net.library;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The libraries of which an application may impose another version, with the oldest that works. An older one would fail later and
 * obscurely, often on a background thread. A jar without Maven's metadata is not checked.
 */
public enum Library {
    JACKSON(
            "tools.jackson.core",
            "3.1.9",
            "jackson-databind",
            Map.of(
                    "jackson-databind", "tools.jackson.databind.ObjectMapper",
                    "jackson-core", "tools.jackson.core.JsonParser")),
    METRICS(
            "io.dropwizard.metrics",
            "4.0.2",
            "metrics-core",
            Map.of("metrics-core", "com.codahale.metrics.MetricRegistry")),
    SLF4J("org.slf4j", "1.7.36", "slf4j-api", Map.of("slf4j-api", "org.slf4j.Logger")),

    /** Only HTTP needs it. */
    JETTY(
            "org.eclipse.jetty",
            "12.0.21",
            "jetty-server",
            Map.of(
                    "jetty-server", "org.eclipse.jetty.server.Server",
                    "jetty-http", "org.eclipse.jetty.http.HttpField",
                    "jetty-io", "org.eclipse.jetty.io.EndPoint",
                    "jetty-util", "org.eclipse.jetty.util.Callback",
                    "jetty-alpn-server", "org.eclipse.jetty.alpn.server.ALPNServerConnection",
                    "jetty-alpn-java-server", "org.eclipse.jetty.alpn.java.server.JDK9ServerALPNProcessor",
                    "jetty-http2-server", "org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory",
                    "jetty-http2-common", "org.eclipse.jetty.http2.HTTP2Session",
                    "jetty-http2-hpack", "org.eclipse.jetty.http2.hpack.HpackContext")),

    /** Only TLS needs this version. */
    RATIS_THIRDPARTY(
            "org.apache.ratis",
            "1.0.11",
            "ratis-thirdparty-misc",
            Map.of("ratis-thirdparty-misc", "org.apache.ratis.thirdparty.io.grpc.Status"));

    private static final String HTTP2 = "jetty-http2-";
    private static final String ANNOTATIONS_GROUP = "com.fasterxml.jackson.core";
    private static final String ANNOTATIONS = "jackson-annotations";
    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,9})(?:\\.(\\d{1,9}))?(?:\\.(\\d{1,9}))?");
    private static final Map<Library, Optional<String>> REFUSALS = new ConcurrentHashMap<>();

    private final String group;
    private final String minimum;
    private final String main;
    private final Map<String, String> classes;

    /**
     * @param main the artifact that uses the others, which must therefore not be of an older minor version
     * @param classes one class of each artifact
     */
    Library(String group, String minimum, String main, Map<String, String> classes) {
        this.group = group;
        this.minimum = minimum;
        this.main = main;
        this.classes = classes;
    }

    public String minimum() {
        return minimum;
    }

    /** @throws IOException if a library that the node needs is too old */
    public static void checkForNode(boolean tls) throws IOException {
        JACKSON.check();
        METRICS.check();
        SLF4J.check();
        if (tls) {
            RATIS_THIRDPARTY.check();
        }
    }

    /** @throws IOException if the library is too old; the message names the jar, its version and the one that is needed */
    public void check() throws IOException {
        Optional<String> refusal = refusal();
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
    }

    /** As {@link #check}, for a client. */
    public void checkForClient() {
        refusal().ifPresent(refusal -> {
            throw new IllegalStateException(refusal);
        });
    }

    Optional<String> refusal() {
        return REFUSALS.computeIfAbsent(this, unchecked -> {
            Map<String, String> versions = new TreeMap<>();
            classes.forEach((artifact, type) -> JarVersions.of(groupOf(artifact), artifact, type)
                    .ifPresent(version -> versions.put(artifact, version)));
            Optional<String> annotations = this == JACKSON
                    ? JarVersions.of(ANNOTATIONS_GROUP, ANNOTATIONS, "com.fasterxml.jackson.annotation.JsonProperty")
                    : Optional.empty();
            String leading = versions.getOrDefault(main, minimum);
            return refusalOf(versions).or(() -> annotations.flatMap(version -> refusalOfAnnotations(version, leading)));
        });
    }

    /** @param versions by artifact */
    Optional<String> refusalOf(Map<String, String> versions) {
        String leading = versions.getOrDefault(main, minimum);
        for (Map.Entry<String, String> jar : new TreeMap<>(versions).entrySet()) {
            String found = found(jar);
            if (isOlder(jar.getValue(), minimum, 3)) {
                return Optional.of(found + "Quorate needs " + minimum + " or newer; raise its version in your build");
            }
            if (isOlder(jar.getValue(), leading, 2)) {
                return Optional.of(
                        found + main + " " + leading + " needs it in the same minor version; align them in your build");
            }
        }
        // Jetty's HTTP/2 uses internals of its server, which change between patch releases.
        return new TreeMap<>(versions)
                .entrySet().stream()
                        .filter(jar ->
                                versions.containsKey(main) && jar.getKey().startsWith(HTTP2))
                        .filter(jar -> isOlder(jar.getValue(), leading, 3) || isOlder(leading, jar.getValue(), 3))
                        .findFirst()
                        .map(jar -> found(jar) + main + " " + leading + " needs it in the same version; import " + group
                                + ":jetty-bom in your build");
    }

    private String found(Map.Entry<String, String> jar) {
        return "the class path has " + groupOf(jar.getKey()) + ":" + jar.getKey() + " " + jar.getValue() + ", but ";
    }

    private String groupOf(String artifact) {
        return artifact.startsWith(HTTP2) ? group + ".http2" : group;
    }

    /** Jackson 3.n shares its annotations with Jackson 2, and needs their version 2.(20 + n). */
    static Optional<String> refusalOfAnnotations(String version, String databind) {
        Matcher numbers = NUMBERS.matcher(databind);
        String needed = "2." + (20 + (numbers.lookingAt() ? first(numbers, 2)[1] : 0));
        return isOlder(version, needed, 2)
                ? Optional.of("the class path has " + ANNOTATIONS_GROUP + ":" + ANNOTATIONS + " " + version
                        + ", but jackson-databind " + databind + " needs " + needed
                        + " or newer; raise its version in your build")
                : Optional.empty();
    }

    /** Compares the first numbers of two versions. A version that begins with no number is never older. */
    private static boolean isOlder(String version, String other, int numbers) {
        Matcher one = NUMBERS.matcher(version);
        Matcher two = NUMBERS.matcher(other);
        return one.lookingAt() && two.lookingAt() && Arrays.compare(first(one, numbers), first(two, numbers)) < 0;
    }

    private static int[] first(Matcher version, int numbers) {
        return IntStream.rangeClosed(1, numbers)
                .map(i -> version.group(i) == null ? 0 : Integer.parseInt(version.group(i)))
                .toArray();
    }
}
