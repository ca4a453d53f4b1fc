package io.quorate.wal.io;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.SecureClassLoader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipException;

/**
 * Refuses an AOT cache that was recorded with other jars. The first releases of Java 25 and 26 do not compare the jars with the cache,
 * and run the old classes (JDK-8377932), so that a replica would apply its log with other code than its peers.
 *
 * <p>While the JVM records a cache, this class defines an empty class whose name contains a stamp of the jars. The JVM stores that name
 * in the cache, where later runs find it. The stamp depends only on the order and the content of the jars, so a copy of the cache and the
 * jars stays valid, whatever its paths and file times are. Thread-safe; the JVM is inspected once.
 */
public final class AotCache {
    private static final String STAMP_PREFIX = "QuorateJarStamp_";
    private static final int STAMP_DIGITS = 16;
    private static final int CHUNK_BYTES = 64 << 10;

    /** It is odd, so that a change of any one entry changes the stamp. */
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private static final class ThisJvm {
        /** The JVM would leave the stamp out of the cache if its loader were collected. */
        static final StampLoader LOADER = new StampLoader();

        static final Optional<String> REFUSAL = inspect(LOADER);
    }

    private static final class StampLoader extends SecureClassLoader {
        StampLoader() {
            super(null);
        }

        /** The JVM stores only those classes whose code source is a file. */
        void define(String name, Path source) throws IOException {
            byte[] bytes = ClassFile.of().build(ClassDesc.of(name), empty -> {});
            defineClass(
                    name, bytes, 0, bytes.length, new CodeSource(source.toUri().toURL(), (CodeSigner[]) null));
        }
    }

    private AotCache() {}

    /**
     * Stamps the cache that this JVM records, or checks the one that it uses.
     *
     * @throws IOException if this JVM may be running classes that are no longer those of its jars
     */
    public static void check() throws IOException {
        if (ThisJvm.REFUSAL.isPresent()) {
            throw new IOException(ThisJvm.REFUSAL.get());
        }
    }

    /** Returns whether a release may lack the JVM's own comparison. Some vendors added it earlier. */
    static boolean mayMissChangedJars(Runtime.Version java) {
        return java.feature() == 25 && java.update() < 4 || java.feature() == 26 && java.update() < 2;
    }

    private static Optional<String> inspect(StampLoader loader) {
        if (!mayMissChangedJars(Runtime.version())) {
            return Optional.empty();
        }
        List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
        Optional<String> cache = option(options, "AOTCache");
        try {
            if (option(options, "AOTCacheOutput").isPresent()
                    || option(options, "AOTMode").equals(Optional.of("record"))) {
                loader.define(STAMP_PREFIX + stamps(searchPath()).getLast(), Path.of(System.getProperty("java.home")));
            } else if (cache.isPresent()
                    && System.getProperty("java.vm.info", "").contains("sharing")) {
                // A JVM that has rejected the cache shares no classes at all.
                return mismatch(Path.of(cache.get()), searchPath()).map(reason -> refusal(cache.get(), reason));
            }
            return Optional.empty();
        } catch (IOException e) {
            // A recording that cannot be stamped goes on, and its cache is refused later.
            return cache.map(file -> refusal(file, "cannot be compared with the jars (" + e + ")"));
        }
    }

    private static String refusal(String cache, String reason) {
        return "the AOT cache " + cache + " " + reason + ", and Java " + Runtime.version()
                + " may run its old classes in place of those in the jars (JDK-8377932). Record it again with"
                + " -XX:AOTCacheOutput in a run that starts a node, start without -XX:AOTCache, or update Java";
    }

    /** The last option wins. Those from a file of flags have no prefix. */
    private static Optional<String> option(List<String> options, String name) {
        return options.reversed().stream()
                .filter(option -> option.startsWith("-XX:" + name + "=") || option.startsWith(name + "="))
                .map(option -> option.substring(option.indexOf('=') + 1))
                .findFirst();
    }

    /** Returns why the cache does not fit the jars. As in the JVM, further jars may follow those of the recording. */
    static Optional<String> mismatch(Path cache, List<Path> searchPath) throws IOException {
        Optional<String> recorded = stampIn(cache);
        if (recorded.isEmpty()) {
            return Optional.of("was recorded without starting a node, so its jars are unknown");
        }
        return stamps(searchPath).contains(recorded.get())
                ? Optional.empty()
                : Optional.of("was recorded with other jars");
    }

    private static Optional<String> stampIn(Path cache) throws IOException {
        int length = STAMP_PREFIX.length() + STAMP_DIGITS;
        byte[] buffer = new byte[length + CHUNK_BYTES];
        try (InputStream in = Files.newInputStream(cache)) {
            for (int read; (read = in.readNBytes(buffer, length, CHUNK_BYTES)) > 0; ) {
                String text = new String(buffer, 0, length + read, StandardCharsets.ISO_8859_1);
                // The cache also contains the prefix alone, as a constant of this class.
                for (int at = text.indexOf(STAMP_PREFIX); at >= 0; at = text.indexOf(STAMP_PREFIX, at + 1)) {
                    String digits = text.substring(at + STAMP_PREFIX.length(), Math.min(text.length(), at + length));
                    if (digits.length() == STAMP_DIGITS && digits.chars().allMatch(HexFormat::isHexDigit)) {
                        return Optional.of(digits);
                    }
                }
                System.arraycopy(buffer, read, buffer, 0, length);
            }
        }
        return Optional.empty();
    }

    /** Returns the module path, whose directories stand for the jars in them, and then the class path. */
    private static List<Path> searchPath() throws IOException {
        List<Path> path = new ArrayList<>();
        for (Path entry : entriesOf("jdk.module.path")) {
            try (Stream<Path> files = Files.isDirectory(entry) ? Files.list(entry) : Stream.of(entry)) {
                files.filter(file -> file.toString().endsWith(".jar")).sorted().forEach(path::add);
            }
        }
        path.addAll(entriesOf("java.class.path"));
        return path;
    }

    private static List<Path> entriesOf(String property) throws IOException {
        List<Path> entries = new ArrayList<>();
        for (String entry : System.getProperty(property, "").split(File.pathSeparator)) {
            if (!entry.isEmpty() && new File(entry).exists()) {
                entries.add(Path.of(entry).toRealPath());
            }
        }
        return entries;
    }

    /** Returns the stamps of no jar, of the first jar, of the first two, and so on. The JVM caches no class of a directory. */
    static List<String> stamps(List<Path> searchPath) throws IOException {
        List<Long> stamps = new ArrayList<>(List.of(0L));
        addStamps(searchPath, new HashSet<>(), stamps);
        return stamps.stream().map(HexFormat.of()::toHexDigits).toList();
    }

    private static void addStamps(List<Path> files, Set<Path> seen, List<Long> stamps) throws IOException {
        for (Path file : files) {
            if (!Files.isRegularFile(file) || !seen.add(file.normalize())) {
                continue;
            }
            try (JarFile jar = new JarFile(file.toFile(), false)) {
                long stamp = stamps.getLast();
                for (JarEntry entry : Collections.list(jar.entries())) {
                    stamp = stamp * MULTIPLIER + ((long) entry.getName().hashCode() << Integer.SIZE | entry.getCrc());
                }
                stamps.add(stamp);
                addStamps(ManifestClassPath.of(jar, file), seen, stamps);
            } catch (ZipException notAJar) {
                continue; // The JVM loads nothing from it either.
            }
        }
    }
}
