package io.quorate.statemachine.client.net.library;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.Collections;
import java.util.Optional;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the versions of the jars on the class path, without loading their classes. */
public final class JarVersions {
    private static final Logger log = LoggerFactory.getLogger(JarVersions.class);
    private static final ClassLoader LOADER = JarVersions.class.getClassLoader();

    private JarVersions() {}

    /**
     * Returns the version of an artifact, if the jar that supplies one of its classes has Maven's metadata for it. The manifest is
     * not used, because in a repackaged jar it has the application's version; metadata in other jars describes another copy.
     */
    public static Optional<String> of(String group, String artifact, String className) {
        String file = className.replace('.', '/') + ".class";
        String source = String.valueOf(LOADER.getResource(file));
        if (!source.endsWith(file)) {
            return Optional.empty();
        }
        String metadata = "META-INF/maven/" + group + "/" + artifact + "/pom.properties";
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
    public static InputStream open(URL resource) throws IOException {
        URLConnection connection = resource.openConnection();
        connection.setUseCaches(false);
        return connection.getInputStream();
    }
}
