package io.quorate.cli.plugin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.quorate.statemachine.raft.ApplicationCatalog;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplicationJarsTest {
    private static SampleJars samples;

    private Path directory;
    private Path jar;

    @BeforeAll
    static void compile(@TempDir Path work) throws IOException {
        samples = new SampleJars(work);
    }

    @BeforeEach
    void chooseAPathThatAUrlMustEscape(@TempDir Path work) throws IOException {
        directory = Files.createDirectory(work.resolve("my jars #1 100%"));
        jar = directory.resolve("notes.jar");
    }

    private static ApplicationJars load(Path... sources) throws IOException {
        return ApplicationJars.load(List.of(sources), ApplicationCatalog.builtIn());
    }

    private static void assertRefused(Path source, String... reasons) {
        assertThatThrownBy(() -> load(source))
                .isInstanceOf(ApplicationJarException.class)
                .hasMessageStartingWith(source.toString())
                .hasMessageContainingAll(reasons);
    }

    @Test
    void eachReplicaGetsANewInstance() throws IOException {
        try (ApplicationJars jars = load(samples.providing(jar, "Notes"))) {
            assertThat(jars.catalog().names()).containsExactly("kv", "log", "notes");
            assertThat(jars.catalog().create("notes"))
                    .isNotSameAs(jars.catalog().create("notes"));
        }
    }

    @Test
    void aDirectoryHoldsAnApplicationWithItsLibraries() throws IOException {
        samples.providing(jar, "Notes$Linked");
        Path library = SampleJars.write(directory.resolve("library.JAR"), samples.classFiles("Notes$Library"));
        Files.writeString(directory.resolve("README"), "not a jar");
        Files.writeString(directory.resolve("._notes.jar"), "not a jar");

        try (ApplicationJars jars = load(directory)) {
            assertThat(jars.catalog().names()).contains("linked");
        }
        assertRefused(jar, "needs the class Notes$Library");
        assertRefused(library, "provides no application", JarFiles.SERVICE_FILE);
    }

    @Test
    void anApplicationWithItsOwnOpenTelemetryGetsNoPartOfTheNodes() throws Exception {
        Path api = Path.of(OpenTelemetry.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (ApplicationJars jars = load(samples.providing(jar, "Notes"))) {
            assertThat(loaderOf(jars, "notes").loadClass(Span.class.getName())).isSameAs(Span.class);
        }
        Files.copy(api, directory.resolve("own-telemetry.jar"));

        try (ApplicationJars jars = load(directory)) {
            ClassLoader loader = loaderOf(jars, "notes");
            assertThat(loader.loadClass(OpenTelemetry.class.getName()).getClassLoader())
                    .isSameAs(loader);
            assertThat(loader.resources("META-INF/services/io.opentelemetry.sdk.common.export.HttpSenderProvider"))
                    .isEmpty();
        }
    }

    private static ClassLoader loaderOf(ApplicationJars jars, String application) {
        return jars.catalog().create(application).getClass().getClassLoader();
    }

    private static Path loadedFile(ApplicationJars jars) throws URISyntaxException {
        Class<?> type = jars.catalog().create("notes").getClass();
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    @Test
    void overwritingAJarOrALibraryOfItsManifestChangesNothingThatIsLoadedLater() throws Exception {
        Map<String, byte[]> entries = samples.entries("Notes");
        entries.putAll(samples.classFiles("Notes$Kv"));
        entries.put(
                "META-INF/MANIFEST.MF",
                "Class-Path: lib/my%20library.jar absent.jar notes.jar settings/\n".getBytes(ISO_8859_1));
        SampleJars.write(jar, entries);
        Path library = Files.createDirectory(directory.resolve("lib")).resolve("my library.jar");
        SampleJars.write(library, samples.classFiles("Notes$Library"));
        Files.writeString(Files.createDirectory(directory.resolve("settings")).resolve("colour"), "red");

        try (ApplicationJars jars = load(jar)) {
            Files.writeString(jar, "the next build");
            Files.writeString(library, "the next build");

            ClassLoader loader = loaderOf(jars, "notes");
            assertThat(loader.loadClass("Notes$Kv").getClassLoader()).isSameAs(loader);
            assertThat(loader.loadClass("Notes$Library").getClassLoader()).isSameAs(loader);
            assertThat(loader.getResourceAsStream("colour")).hasContent("red");
        }
    }

    @Test
    void theCopyGoesWithTheNode() throws Exception {
        Path copy;
        try (ApplicationJars jars = load(samples.providing(jar, "Notes"))) {
            copy = loadedFile(jars);
            assertThat(copy).hasSameBinaryContentAs(jar);
        }
        assertThat(copy).doesNotExist();
        assertThat(jar).exists();
    }

    @Test
    void aCleanerOfTemporaryFilesDoesNoHarm() throws Exception {
        Map<String, byte[]> entries = samples.entries("Notes");
        entries.put("colour", "red".getBytes(ISO_8859_1));
        try (ApplicationJars jars = load(SampleJars.write(jar, entries))) {
            Files.delete(loadedFile(jars));

            try (InputStream resource = loaderOf(jars, "notes").getResourceAsStream("colour")) {
                assertThat(resource).hasContent("red");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Notes$Kv, already the name of a built-in application",
        "Notes$Capital, lower-case letters",
        "Notes$Backwards, oldestVersion() 2 and version() 1",
        "Notes$Arguments, no-arg constructor",
        "Notes$Throwing, no licence",
        "Notes$Static, many",
        "Notes$Library, not a subtype"
    })
    void anUnusableProviderIsExplained(String provider, String reason) throws IOException {
        assertRefused(samples.providing(jar, provider), reason);
    }

    @Test
    void whatIsMissingIsNamed() throws IOException {
        assertRefused(jar, "does not exist");
        assertRefused(directory.resolve("*.jar"), "name the directory");
        assertRefused(directory, "without jar files");
        Map<String, byte[]> entries = samples.entries("Notes");
        entries.remove("Notes.class");
        assertRefused(SampleJars.write(jar, entries), "Notes not found");
    }

    @Test
    void damageIsFoundEvenIfTheClassWouldLoad() throws IOException {
        String content = Files.readString(samples.providing(jar, "Notes"), ISO_8859_1);

        assertRefused(Files.writeString(jar, content.replace("last", "lost"), ISO_8859_1), "checksum of Notes.class");
        assertRefused(Files.writeString(jar, content.substring(0, 500), ISO_8859_1), "is damaged");
        assertRefused(Files.writeString(jar, ""), "is not a jar");
    }

    @Test
    void aClassForANewerJavaIsFoundBeforeItsFirstUse() throws IOException {
        int running = Runtime.version().feature();
        byte[] newer = samples.classFiles("Notes$Library").get("Notes$Library.class");
        newer[7]++;
        Map<String, byte[]> entries = samples.entries("Notes");

        entries.put("META-INF/versions/" + (running + 1) + "/Notes$Library.class", newer);
        load(SampleJars.write(jar, entries)).close();

        entries.put("Notes$Library.class", newer);
        assertRefused(SampleJars.write(jar, entries), "compiled for Java " + (running + 1), "--release " + running);
    }

    @Test
    void twoCopiesOfAnApplicationAreBothNamed() throws IOException {
        samples.providing(jar, "Notes");
        Path successor = samples.providing(directory.resolve("notes-2.jar"), "Notes");

        assertRefused(directory, "several jars", "notes.jar", "notes-2.jar");
        assertThatThrownBy(() -> load(jar, successor)).hasMessageContainingAll("'notes'", "notes.jar", "notes-2.jar");
    }
}
