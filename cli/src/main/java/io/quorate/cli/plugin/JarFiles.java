package io.quorate.cli.plugin;

import io.quorate.statemachine.app.Application;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Finds jars and reads them through. A class loader ignores a broken jar and loads each class at its first use, so without this check a
 * fault would show only when it halts a replica.
 */
final class JarFiles {
    static final String SERVICE_FILE = "META-INF/services/" + Application.class.getName();

    /** A class file begins with a magic of 4 bytes, a minor version of 2 and a major version of 2 (JVMS 4.1). */
    private static final int CLASS_HEADER_BYTES = 8;

    private static final int CLASS_MAGIC = 0xCAFEBABE;
    private static final int MAJOR_VERSION_MINUS_RELEASE = 44;

    private JarFiles() {}

    /** Returns the jar itself, or the jars directly inside a directory in the order of their names. */
    static List<Path> of(Path source) throws ApplicationJarException {
        if (Files.notExists(source)) {
            boolean wildcard = source.toString().contains("*");
            throw new ApplicationJarException(
                    source, "does not exist" + (wildcard ? "; name the directory instead of a wildcard" : ""));
        }
        List<Path> jars = Files.isDirectory(source) ? list(source) : List.of(source);
        if (jars.isEmpty()) {
            throw new ApplicationJarException(source, "is a directory without jar files");
        }
        for (Path jar : jars) {
            if (!Files.isRegularFile(jar) || !Files.isReadable(jar)) {
                throw new ApplicationJarException(jar, "is not a file that this user can read");
            }
        }
        return jars;
    }

    private static List<Path> list(Path directory) throws ApplicationJarException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(JarFiles::hasJarName).sorted().toList();
        } catch (IOException e) {
            throw new ApplicationJarException(directory, "cannot be listed; check its permissions", e);
        }
    }

    /** Hidden files are skipped, because macOS leaves {@code ._name.jar} beside a copied jar. */
    private static boolean hasJarName(Path file) {
        String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
        return name.endsWith(".jar") && !name.startsWith(".");
    }

    /** Checks the copy that will be loaded, and names the user's jar in a refusal. */
    static void check(Path jar, Path copy) throws ApplicationJarException {
        int needed;
        try (ZipFile zip = new ZipFile(copy.toFile())) {
            needed = requiredRelease(zip);
        } catch (IOException e) {
            throw new ApplicationJarException(jar, "is damaged or is not a jar: " + e.getMessage(), e);
        }
        int running = Runtime.version().feature();
        if (needed > running) {
            throw new ApplicationJarException(
                    jar,
                    "was compiled for Java " + needed + ", and this node runs on Java " + running
                            + "; compile it with --release " + running + ", or run the node on a newer Java");
        }
    }

    /** Returns the Java release that an application's jar needs. It is 0 for a library, which may use newer classes optionally. */
    private static int requiredRelease(ZipFile zip) throws IOException {
        int newest = 0;
        for (ZipEntry entry : Collections.list(zip.entries())) {
            ByteBuffer header = verify(zip, entry);
            boolean ordinaryClass =
                    entry.getName().endsWith(".class") && !entry.getName().startsWith("META-INF/");
            if (ordinaryClass && header.limit() == CLASS_HEADER_BYTES && header.getInt(0) == CLASS_MAGIC) {
                newest = Math.max(newest, header.getChar(6) - MAJOR_VERSION_MINUS_RELEASE);
            }
        }
        return zip.getEntry(SERVICE_FILE) == null ? 0 : newest;
    }

    /** Verifies an entry's checksum, which {@link ZipFile} does not do, and returns its first bytes. */
    private static ByteBuffer verify(ZipFile zip, ZipEntry entry) throws IOException {
        try (CheckedInputStream in = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
            byte[] header = in.readNBytes(CLASS_HEADER_BYTES);
            in.transferTo(OutputStream.nullOutputStream());
            if (in.getChecksum().getValue() != entry.getCrc()) {
                throw new ZipException("the checksum of " + entry.getName() + " does not match");
            }
            return ByteBuffer.wrap(header);
        }
    }
}
