package io.quorate.statemachine.cluster.status;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * Identifies a build, which the Maven version does not: it is the same in all releases.
 *
 * @param release such as {@code 0.9.0}
 * @param commit the full hash, followed by {@code -dirty} if the sources had uncommitted changes; {@code unknown} if they had no history
 */
public record BuildInfo(String release, String commit) {
    private static final String FILE = "build.properties";
    private static final String UNKNOWN = "unknown";

    /** The running build. Maven writes its file, so both values are unknown in classes that another tool compiled. */
    public static final BuildInfo CURRENT = read();

    private static BuildInfo read() {
        Properties build = new Properties();
        try (InputStream in = BuildInfo.class.getResourceAsStream(FILE)) {
            if (in != null) {
                build.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + FILE + " from Quorate's jar", e);
        }
        return new BuildInfo(build.getProperty("release", UNKNOWN), build.getProperty("commit", UNKNOWN));
    }

    /** Returns the commit with its hash cut to eight digits. */
    public String shortCommit() {
        return commit.replaceFirst("^(\\p{XDigit}{8})\\p{XDigit}{32,}", "$1");
    }
}
