package io.quorate.cli.command;

import io.quorate.statemachine.cluster.status.BuildInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** The version that the build wrote into this jar. */
final class Version implements IVersionProvider {
    private static final String FILE = "version.properties";

    @Override
    public String[] getVersion() {
        String build = "Release " + BuildInfo.CURRENT.release() + ", commit " + BuildInfo.CURRENT.commit();
        return new String[] {"quorate " + number(), "Java " + Runtime.version(), build};
    }

    /** For example {@code 0.1.0}. */
    static String number() {
        try (InputStream in = Version.class.getResourceAsStream(FILE)) {
            if (in == null) {
                throw new IllegalStateException("the build left out " + FILE);
            }
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + FILE, e);
        }
    }
}
