package io.quorate.wal.io;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AotCacheTest {
    @TempDir
    Path directory;

    /** Stands for a program that embeds a node. */
    public static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws IOException {
            AotCache.check();
            System.out.println("started build-A, " + System.getProperty("java.vm.info"));
        }
    }

    private Path jar(String name, Map<String, byte[]> entries) throws IOException {
        Path jar = directory.resolve(name);
        Files.createDirectories(jar.getParent());
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()));
                out.write(entry.getValue());
            }
        }
        return jar;
    }

    private Path jar(String name, String content) throws IOException {
        return jar(name, Map.of("Some.class", content.getBytes(UTF_8)));
    }

    private Path cacheOf(int offset, Path... jars) throws IOException {
        String stamp = "QuorateJarStamp_" + AotCache.stamps(List.of(jars)).getLast();
        return Files.writeString(directory.resolve("cache"), "QuorateJarStamp_" + "-".repeat(offset) + stamp + "---");
    }

    @ParameterizedTest
    @CsvSource({"25, true", "25.0.3+9-LTS, true", "25.0.4, false", "26, true", "26.0.2, false", "27, false"})
    void onlyTheReleasesWithTheFaultAreChecked(String version, boolean checked) {
        assertThat(AotCache.mayMissChangedJars(Runtime.Version.parse(version))).isEqualTo(checked);
    }

    @Test
    void aCacheFitsItsJarsTheirCopiesAndAnyThatFollow() throws IOException {
        Path first = jar("first.jar", "1");
        Path second = jar("second.jar", "2");
        Path third = jar("third.jar", "3");
        Path cache = cacheOf(1, first, second);

        assertThat(AotCache.mismatch(cache, List.of(first, second))).isEmpty();
        assertThat(AotCache.mismatch(cache, List.of(jar("copy/first.jar", "1"), second, directory, third)))
                .isEmpty();
        assertThat(AotCache.mismatch(cache, List.of(first))).isPresent();
        assertThat(AotCache.mismatch(cache, List.of(second, first))).isPresent();
        assertThat(AotCache.mismatch(cache, List.of(third, first, second))).isPresent();
    }

    @Test
    void aChangeInAJarThatAManifestNamesIsFoundDespiteTheSameSizeAndTime() throws IOException {
        Path main = jar("main.jar", Map.of("META-INF/MANIFEST.MF", "Class-Path: lib/a.jar\n".getBytes(UTF_8)));
        FileTime ofEveryBuild = Files.getLastModifiedTime(jar("lib/a.jar", "old"));
        Path cache = cacheOf(1, main);

        Files.setLastModifiedTime(jar("lib/a.jar", "new"), ofEveryBuild);

        assertThat(AotCache.mismatch(cache, List.of(main))).contains("was recorded with other jars");
    }

    @Test
    void aStampIsFoundAcrossTwoReadsAndACacheWithoutOneIsRefused() throws IOException {
        Path jar = jar("a.jar", "1");
        for (int offset = (64 << 10) - 50; offset < 64 << 10; offset++) {
            assertThat(AotCache.mismatch(cacheOf(offset, jar), List.of(jar))).isEmpty();
        }
        Path unstamped = Files.writeString(directory.resolve("cache"), "QuorateJarStamp_");
        assertThat(AotCache.mismatch(unstamped, List.of(jar))).get().asString().contains("without starting a node");
    }

    @Test
    @Tag("integration")
    void aRealJvmNeverRunsTheOldBuildAndAcceptsTheUnchangedOne() throws Exception {
        Path classes = Path.of(AotCache.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Map<String, byte[]> library = new TreeMap<>();
        try (Stream<Path> files = Files.list(classes.resolve("io/quorate/wal/io"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                library.put(classes.relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        jar("library.jar", library);
        buildProgram("build-A");
        assertThat(run("-XX:AOTCacheOutput=app.aot")).contains("started build-A");
        assertThat(run("-XX:AOTCache=app.aot")).contains("started build-A", "sharing");

        buildProgram("build-B");

        assertThat(run("-XX:AOTCache=app.aot"))
                .doesNotContain("started build-A")
                .containsAnyOf("app.aot was recorded with other jars", "started build-B");
        assertThat(run("-Xshare:auto")).contains("started build-B");
    }

    private void buildProgram(String build) throws IOException {
        String name = Program.class.getName().replace('.', '/') + ".class";
        try (InputStream in = Program.class.getClassLoader().getResourceAsStream(name)) {
            String bytes = new String(in.readAllBytes(), ISO_8859_1);
            jar("program.jar", Map.of(name, bytes.replace("build-A", build).getBytes(ISO_8859_1)));
        }
    }

    private String run(String option) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = "program.jar" + File.pathSeparator + "library.jar";
        Process process = new ProcessBuilder(java, option, "-cp", classPath, Program.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        process.waitFor();
        return output;
    }
}
