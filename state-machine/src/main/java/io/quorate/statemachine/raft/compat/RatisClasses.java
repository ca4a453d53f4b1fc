package io.quorate.statemachine.raft.compat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the Ratis that this class is linked to. Class names are relative to Ratis' root package, which shading may have relocated. */
final class RatisClasses {
    private static final Logger log = LoggerFactory.getLogger(RatisClasses.class);
    private static final ClassLoader LOADER = RaftServer.class.getClassLoader();
    private static final String ROOT = RaftServer.class.getPackageName().replaceFirst("server$", "");

    private RatisClasses() {}

    /** Loads a class without initializing it, because some of Ratis' initializers change the JVM ({@link RatisGlobals}). */
    static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(ROOT + name, false, LOADER);
    }

    private static String fileOf(String name) {
        return (ROOT + name).replace('.', '/') + ".class";
    }

    /**
     * Requires that a class exists, and that its constants contain some ASCII texts. If the class loader does not give out class
     * files, the class alone satisfies this.
     *
     * @param purpose what the texts are needed for
     */
    static Requirement texts(String purpose, String name, String... texts) {
        return () -> {
            try {
                load(name);
            } catch (ClassNotFoundException | LinkageError e) {
                return Optional.of("class " + name + " (" + purpose + ")");
            }
            List<String> absent = content(name).stream()
                    .flatMap(content -> Arrays.stream(texts).filter(text -> !content.contains(text)))
                    .map(text -> "'" + text + "'")
                    .toList();
            return absent.isEmpty()
                    ? Optional.empty()
                    : Optional.of("text " + String.join(", ", absent) + " in " + name + " (" + purpose + ")");
        };
    }

    private static Optional<String> content(String name) {
        URL file = LOADER.getResource(fileOf(name));
        if (file == null) {
            return Optional.empty();
        }
        try (InputStream in = open(file)) {
            return Optional.of(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            log.warn("cannot read {}, so its texts are not checked", file, e);
            return Optional.empty();
        }
    }

    /**
     * Returns the version of an artifact, if the jar that supplies one of its classes has Maven's metadata for it. The manifest is
     * not used, because in a repackaged jar it has the application's version; metadata in other jars describes another copy.
     */
    static Optional<String> version(String artifact, String name) {
        String file = fileOf(name);
        String source = String.valueOf(LOADER.getResource(file));
        if (!source.endsWith(file)) {
            return Optional.empty();
        }
        String metadata = "META-INF/maven/org.apache.ratis/" + artifact + "/pom.properties";
        String wanted = source.substring(0, source.length() - file.length()) + metadata;
        try {
            for (URL candidate : Collections.list(LOADER.getResources(metadata))) {
                if (candidate.toString().equals(wanted)) {
                    return versionIn(candidate);
                }
            }
        } catch (IOException e) {
            log.warn("cannot read {}, so the version is not checked", wanted, e);
        }
        return Optional.empty();
    }

    private static Optional<String> versionIn(URL metadata) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = open(metadata)) {
            properties.load(in);
        }
        return Optional.ofNullable(properties.getProperty("version"));
    }

    /** Bypasses the JDK's cache of jar files, which would keep the jar open after its class loader is closed. */
    private static InputStream open(URL resource) throws IOException {
        URLConnection connection = resource.openConnection();
        connection.setUseCaches(false);
        return connection.getInputStream();
    }
}
