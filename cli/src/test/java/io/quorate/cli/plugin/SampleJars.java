package io.quorate.cli.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;

/** Compiles applications that are not on the class path, and packs them as a user would. */
public final class SampleJars {
    private static final String SOURCE = """
            import io.quorate.statemachine.app.*;
            import io.quorate.wal.log.*;

            public class Notes implements Application {
                public String name() { return "notes"; }
                public ApplyResult apply(LogEntry entry, StateTransaction state) {
                    if (entry.payload().isEmpty()) return ApplyResult.refusal("the note is empty");
                    state.put(Bytes.utf8("last"), entry.payload());
                    return ApplyResult.of(entry.payload());
                }
                public Bytes query(Bytes key, StateView state) {
                    return state.get(key).orElseThrow(() -> new IllegalArgumentException("ask for the last note"));
                }

                public static class Library { public static String name() { return "linked"; } }
                public static class Linked extends Notes { public String name() { return Library.name(); } }
                public static class Kv extends Notes { public String name() { return "kv"; } }
                public static class Capital extends Notes { public String name() { return "My Notes"; } }
                public static class Backwards extends Notes { public int oldestVersion() { return 2; } }
                public static class Arguments extends Notes { public Arguments(int size) {} }
                public static class Throwing extends Notes { public Throwing() { throw new IllegalStateException("no licence"); } }
                public static class Static extends Notes { static int size = Integer.parseInt("many"); }
            }
            """;

    private final Path classes;

    public SampleJars(Path directory) throws IOException {
        classes = Files.createDirectories(directory.resolve("classes"));
        Path source = Files.writeString(classes.resolve("Notes.java"), SOURCE);
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-proc:none", "-cp", classPath, source.toString());
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    }

    /** Writes a jar whose service file names one class. */
    public Path providing(Path jar, String provider) throws IOException {
        return write(jar, entries(provider));
    }

    Map<String, byte[]> entries(String provider) throws IOException {
        Map<String, byte[]> entries = classFiles("Notes", provider);
        entries.put(JarFiles.SERVICE_FILE, (provider + "\r\n").getBytes(StandardCharsets.UTF_8));
        return entries;
    }

    Map<String, byte[]> classFiles(String... names) throws IOException {
        Map<String, byte[]> entries = new TreeMap<>();
        for (String name : names) {
            entries.put(name + ".class", Files.readAllBytes(classes.resolve(name + ".class")));
        }
        return entries;
    }

    /** The entries are not compressed, so that a test can find and damage their content. */
    static Path write(Path jar, Map<String, byte[]> entries) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()));
                out.write(entry.getValue());
            }
        }
        return jar;
    }
}
