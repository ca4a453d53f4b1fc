package io.quorate.cli.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code log append --input -}: standard input, by lines and framed. */
@Tag("integration")
class LogAppendInputTest {
    @TempDir
    private static Path directory;

    private static LocalCluster nodes;

    private final InputStream before = System.in;

    @BeforeAll
    static void foundACluster() throws IOException {
        nodes = LocalCluster.daemons(directory, "limits:\n  entrySize: 4KiB\n  queueEntries: 16\n");
        nodes.init(1);
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    @AfterEach
    void giveStandardInputBack() {
        System.setIn(before);
    }

    private static CommandRun append(String shard, byte[] input, String... options) {
        nodes.run("shards create " + shard + " --application log");
        return resume(shard, input, options);
    }

    private static List<String> entries(String shard) throws IOException {
        return LocalCluster.ONE_OBJECT
                .readTree(nodes.run("log tail " + shard + " --json"))
                .findValuesAsString("entry");
    }

    private static CommandRun resume(String shard, byte[] input, String... options) {
        System.setIn(new ByteArrayInputStream(input));
        return nodes.command(("log append " + shard + " --input - " + String.join(" ", options)).split(" "));
    }

    private static byte[] framed(byte[]... entries) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (byte[] entry : entries) {
            out.writeInt(entry.length);
            out.write(entry);
        }
        return bytes.toByteArray();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void eachLineOfStandardInputIsAnEntry() {
        CommandRun run = append("lines", utf8("one\ntwo\n\nthree without an end"), "--json");
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.out()).contains("\"appended\":4");
        assertThat(nodes.run("log tail lines --json")).containsSubsequence("one", "two", "three without an end");
    }

    @Test
    void aLineThatIsTooLargeStopsTheCommandWithoutAGapAndTheRestCanBeResumed() throws IOException {
        byte[] input = utf8("one\ntwo\n" + "x".repeat(5000) + "\nfour\nfive\n");
        CommandRun run = append("large", input);
        assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.FAILED.status());
        assertThat(run.err()).contains("entry 3 of the input", "resume with --skip 2");
        assertThat(entries("large")).containsExactly("one", "two");

        assertThat(resume("large", input, "--skip", "2", "--json").out())
                .startsWith("{\"appended\":0,\"lastLsn\":0,\"skip\":2,\"undecided\":0,\"error\":{\"kind\":\"refused\"");
        assertThat(resume("large", input, "--skip", "3").status()).isZero();
        assertThat(entries("large")).containsExactly("one", "two", "four", "five");
        assertThat(resume("large", input, "--skip", "6").err()).contains("the input has only 5 entries");
    }

    @Test
    void linesKeepTheirOrderWhileTheLeadersQueueOverflows() throws IOException {
        List<String> lines = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        CommandRun run = append("crowded", utf8(String.join("\n", lines)));
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(entries("crowded")).isEqualTo(lines);
    }

    @Test
    void aLineThatIsNotTextStopsTheCommandAndRawKeepsEveryByte() throws IOException {
        byte[] input = "one\r\ngrün\r\nthree\r\n".getBytes(StandardCharsets.ISO_8859_1);
        CommandRun run = append("latin", input);
        assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err()).contains("line 2: it is not UTF-8 text", "--raw", "resume with --skip 1");
        assertThat(entries("latin")).containsExactly("one");

        assertThat(append("raw", input, "--raw").status()).isZero();
        assertThat(nodes.run("log tail raw --json")).contains("\"one\\r\"", "\"entryBase64\":\"Z3L8bg0=\"");
        assertThat(resume("raw", input, "--raw", "--framed").status()).isEqualTo(ExitCode.USAGE.status());
    }

    @Test
    void framedEntriesMayHoldAnyBytes() throws IOException {
        CommandRun run = append("frames", framed(utf8("two\nlines"), utf8("last")), "--framed", "--json");
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.out()).contains("\"appended\":2");
        assertThat(nodes.run("log tail frames --json")).contains("two\\nlines", "last");
    }

    @Test
    void inputThatEndsWithinAnEntryAppendsWhatCameBefore() throws IOException {
        byte[] whole = framed(utf8("whole"), utf8("cut short"));
        byte[] cut = Arrays.copyOf(whole, whole.length - 3);
        CommandRun run = append("cut", cut, "--framed");
        assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err()).contains("--input -", "1 ");
        assertThat(nodes.run("log tail cut --json")).contains("whole").doesNotContain("cut short");
    }
}
