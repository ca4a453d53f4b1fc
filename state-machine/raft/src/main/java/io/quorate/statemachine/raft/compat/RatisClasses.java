package io.quorate.statemachine.raft.compat;

import io.quorate.statemachine.client.net.library.JarVersions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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
        try (InputStream in = JarVersions.open(file)) {
            return Optional.of(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            log.warn("cannot read {}, so its texts are not checked", file, e);
            return Optional.empty();
        }
    }
}
