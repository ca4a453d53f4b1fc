package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Calendar;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Runs the checks of a {@link StoredDataTest} fixture that has every engine, slots, stripes, standbys and archives in another JVM. That
 * JVM has Turkish case rules, Arabic digits, the Buddhist calendar, the charset ASCII and a time zone of +12:45. The nodes' segments get
 * Arabic names first, which the JVM's charset for file names cannot represent. The test ends with a backup and a restart.
 */
@Tag("release")
class ForeignLocaleTest {
    private static final String SERVERS = " --server 127.0.0.1:7431,127.0.0.1:7432,127.0.0.1:7433";

    private static final String BEFORE_RESTART = """
            # A striped file and a backup are written
            $ raid put events new.bin @/file.bin --redundancy raid5:2+1 SERVERS
            {}
            $ backup create @/foreign SERVERS
            {}
            """;

    private static final String AFTER_RESTART = """
            # Every engine has the new writes
            ~ kv get accounts alice-new SERVERS
            {"value":"1"}
            ~ kv get plain new SERVERS
            {"value":"1"}
            ~ kv get lww contested SERVERS
            {"value":"settled"}
            # The new striped file, the archives and the backup are whole
            ~ raid get events new.bin --save @/new.bin SERVERS
            {}
            = @/file.bin @/new.bin
            $ archive verify @/archives/plain
            {"whole":true}
            $ backup verify @/foreign
            {"number":1}
            """;

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.quorate.cli.compatibility.StoredDataTest#baseFixtures")
    void storedDataIsReadExtendedAndReopenedWhateverTheDefaultsOfTheJvm(Path zip, @TempDir Path directory)
            throws IOException, InterruptedException {
        new Tools(directory, Map.of("LC_ALL", "C"))
                .run(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Duser.language=tr",
                        "-Duser.country=TR",
                        "-Duser.extensions=u-ca-buddhist-nu-arab",
                        "-Dfile.encoding=US-ASCII",
                        "-Duser.timezone=Pacific/Chatham",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ForeignLocaleTest.class.getName(),
                        zip.toAbsolutePath());
    }

    /** Takes the path of the fixture, and exits with 0 if all checks pass. */
    public static void main(String[] args) {
        try {
            check(Path.of(args[0]));
        } catch (IOException | RuntimeException | AssertionError e) {
            LoggerFactory.getLogger(ForeignLocaleTest.class).error("a check failed", e);
            System.exit(1);
        }
        System.exit(0);
    }

    private static void check(Path zip) throws IOException {
        assertThat(String.format(Locale.getDefault(), "%d%S", 1, "i")).isEqualTo("\u0661\u0130");
        assertThat(Calendar.getInstance().getCalendarType()).isEqualTo("buddhist");
        assertThat(Charset.defaultCharset().name()).isEqualTo("US-ASCII");
        try (DataFixture fixture = new DataFixture()) {
            fixture.unpack(zip);
            for (Path file : files()) {
                // The checks list the file names of the log in "segments", which belongs to no node.
                if (file.toString().endsWith(".wal") && !file.getParent().endsWith("segments")) {
                    String arabicInUtf8 = file.getFileName().toString().replaceAll("[0-9]", "%D9%A$0");
                    Files.move(file, Path.of(URI.create(file.getParent().toUri() + arabicInUtf8)));
                }
            }
            fixture.restart();
            StoredDataTest.check(zip.toString(), Files.readAllLines(zip.resolveSibling("checks.txt")));
            StoredDataTest.check("before the restart", lines(BEFORE_RESTART));
            fixture.restart();
            StoredDataTest.check("after the restart", lines(AFTER_RESTART));
            fixture.stop();
            assertThat(files()).allMatch(file -> file.toString().matches("\\p{ASCII}+"), "has an ASCII name");
        }
    }

    private static List<String> lines(String checks) {
        return checks.replace(" SERVERS", SERVERS).lines().toList();
    }

    private static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(DataFixture.ROOT)) {
            return files.toList();
        }
    }
}
