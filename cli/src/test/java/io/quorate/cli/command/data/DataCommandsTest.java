package io.quorate.cli.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Commands that write and read keys and entries: what they do, print, and end with. */
@Tag("integration")
class DataCommandsTest {
    @TempDir
    private static Path directory;

    private static LocalCluster cluster;

    @BeforeAll
    static void foundACluster() throws IOException {
        cluster = LocalCluster.withShards(directory, "");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static CommandRun run(String... args) {
        return cluster.command(args);
    }

    private static JsonNode json(ExitCode expected, String... args) throws IOException {
        return cluster.json(expected, args);
    }

    private static void assertFails(ExitCode expected, String message, String line) throws IOException {
        cluster.assertFails(expected, message, line.split(" "));
    }

    @Test
    void keysAreWrittenReadComparedScannedAndDeleted() throws IOException {
        long lsn =
                json(ExitCode.OK, "kv", "put", "orders", "k1", "v1").path("lsn").asLong();
        assertThat(lsn).isPositive();
        assertThat(run("kv", "get", "orders", "k1").out()).isEqualTo("v1" + System.lineSeparator());
        JsonNode entry = json(ExitCode.OK, "kv", "get", "orders", "k1");
        assertThat(entry.path("version").asLong()).isEqualTo(lsn);
        assertThat(entry.path("versionString").stringValue()).isEqualTo(Long.toString(lsn));

        assertThat(run("kv", "cas", "orders", "k1", "--expect", "v1", "--set", "v2")
                        .status())
                .isZero();
        assertFails(ExitCode.REFUSED, "the value of 'k1' is 'v2'", "kv cas orders k1 --expect v1 --set v3");
        assertFails(ExitCode.REFUSED, "the value of 'k1' is 'v2'", "kv cas orders k1 --expect-absent --remove");
        run("kv", "put", "orders", "k2", "zwei");
        JsonNode page = json(ExitCode.OK, "kv", "scan", "orders", "--prefix", "k");
        assertThat(page.path("entries").findValuesAsString("value")).containsExactly("v2", "zwei");
        assertThat(json(ExitCode.OK, "kv", "scan", "orders", "--prefix", "k", "--limit", "1")
                        .path("more")
                        .asBoolean())
                .isTrue();

        assertThat(run("kv", "delete", "orders", "k1").status()).isZero();
        assertFails(ExitCode.NOT_FOUND, "no key 'k1'", "kv get orders k1");
    }

    @Test
    void aConcernThatIsNotMetIsSaidAndHasItsOwnCode() throws IOException {
        cluster.stop(3);
        try {
            cluster.eventually("kv put orders waits-cas v1");
            cluster.eventually("kv put orders waits-delete v1");
            // Each write waits out its timeout, so they run side by side.
            List<CompletableFuture<CommandRun>> writes = Stream.of(
                            "kv put orders waits v1",
                            "kv cas orders waits-cas --expect v1 --set v2",
                            "kv delete orders waits-delete")
                    .map(write -> CompletableFuture.supplyAsync(
                            () -> cluster.attempt(write + " --concern all --timeout 6s --json"),
                            task -> new Thread(task).start()))
                    .toList();
            for (CompletableFuture<CommandRun> write : writes) {
                CommandRun run = write.join();
                assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.PARTLY.status());
                assertThat(LocalCluster.ONE_OBJECT.readTree(run.out()).path("missing"))
                        .singleElement()
                        .satisfies(voter -> assertThat(voter.asString()).startsWith("n3."));
            }
        } finally {
            cluster.start(3);
            cluster.awaitHealthy();
        }
    }

    @Test
    void concernsConsistenciesAndReplicasMayBeChosen() throws IOException {
        String lsn = "";
        for (String concern : List.of("majority", "all", "quorum=2")) {
            JsonNode put = json(ExitCode.OK, "kv", "put", "orders", "chosen", "v", "--concern", concern);
            assertThat(put.path("missing")).isEmpty();
            lsn = put.path("lsn").asString();
        }
        assertThat(run("kv", "put", "orders", "chosen", "v", "--concern", "one").status())
                .isZero();
        for (String level : List.of("linearizable", "bounded=0s", "session=" + lsn)) {
            for (String replica : List.of("primary", "secondary-preferred", "nearest")) {
                assertThat(run("kv", "get", "orders", "chosen", "--consistency", level, "--read-from", replica)
                                .out())
                        .isEqualTo("v" + System.lineSeparator());
            }
        }
        assertFails(ExitCode.USAGE, "'fresh' is none of", "kv get orders chosen --consistency fresh");
        assertFails(ExitCode.USAGE, "'me' is none of", "kv scan orders --read-from me");
        assertFails(ExitCode.USAGE, "'quorum=0'", "kv delete orders chosen --concern quorum=0");
    }

    @Test
    void linesAreAppendedAndReadBackInOrderAndFramesByteForByte() throws IOException {
        Path lines = Files.writeString(directory.resolve("lines"), "one\n\nthree, without an end");
        JsonNode appended = json(ExitCode.OK, "log", "append", "events", "--input", lines.toString());
        assertThat(appended.path("appended").asInt()).isEqualTo(3);
        String from = Long.toString(appended.path("lastLsn").asLong() - 2);
        assertThat(tail("events", "--from", from))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("one\n\nthree, without an end\n");

        byte[] frames = {0, 0, 0, 3, (byte) 0xff, 0, '\n', 0, 0, 0, 0};
        Path framed = Files.write(directory.resolve("frames"), frames);
        appended = json(ExitCode.OK, "log", "append", "events", "--framed", "--input", framed.toString());
        from = Long.toString(appended.path("lastLsn").asLong() - 1);
        assertThat(tail("events", "--framed", "--from", from)).isEqualTo(frames);
        JsonNode object = json(ExitCode.OK, "log", "tail", "events", "--from", from);
        assertThat(object.path("entries").path(0).path("entryBase64").asString())
                .isEqualTo("/wAK");
        assertThat(object.path("next").asLong())
                .isEqualTo(appended.path("lastLsn").asLong() + 1);
    }

    @Test
    void theLogOfAnyShardIsReadByLsn() throws IOException {
        long first = json(ExitCode.OK, "kv", "put", "orders", "t1", "tailed value")
                .path("lsn")
                .asLong();
        json(ExitCode.OK, "kv", "put", "orders", "t2", "another");
        String from = Long.toString(first);
        assertThat(tail("orders", "--from", from))
                .asString(StandardCharsets.UTF_8)
                .contains("tailed value", "another");
        JsonNode object = json(ExitCode.OK, "log", "tail", "orders", "--from", from);
        assertThat(object.path("entries").path(0).path("lsn").asLong()).isEqualTo(first);
        assertThat(tail("orders", "--from", "1000000")).isEmpty();
    }

    /** With a disk that is full behind standard output. */
    @Test
    void whatCouldNotBePrintedIsNotConfirmed() throws IOException {
        json(ExitCode.OK, "slots", "create", "events", "printer");
        Path lines = Files.writeString(directory.resolve("kept"), "one\ntwo\n");
        json(ExitCode.OK, "log", "append", "events", "--input", lines.toString());

        CommandRun lost;
        try (PrintStream full = new PrintStream(Files.newOutputStream(Path.of("/dev/full")))) {
            lost = printingTo(full, "log", "tail", "events", "--slot", "printer");
        }
        assertThat(lost.status()).as(lost.toString()).isEqualTo(ExitCode.FAILED.status());
        assertThat(lost.err()).contains("standard output cannot be written");

        assertThat(tail("events", "--slot", "printer"))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("one\ntwo\n");
        assertThat(tail("events", "--slot", "printer")).isEmpty();

        json(ExitCode.OK, "log", "append", "events", "--input", lines.toString());
        assertThat(json(ExitCode.OK, "log", "tail", "events", "--slot", "printer")
                        .path("entries"))
                .hasSize(2);
        assertThat(tail("events", "--slot", "printer")).isEmpty();
    }

    /** What the command writes to standard output itself: bytes, not text. */
    private static byte[] tail(String... args) {
        List<String> all = new ArrayList<>(List.of("log", "tail"));
        all.addAll(List.of(args));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        assertThat(printingTo(new PrintStream(bytes, true, StandardCharsets.UTF_8), all.toArray(String[]::new))
                        .status())
                .isZero();
        return bytes.toByteArray();
    }

    private static CommandRun printingTo(PrintStream out, String... args) {
        PrintStream before = System.out;
        System.setOut(out);
        try {
            return run(args);
        } finally {
            System.setOut(before);
        }
    }

    @Test
    void badInputOfALogIsNamedByItsByteWithWhatWasAppendedBefore() throws IOException {
        Path cut = Files.write(directory.resolve("cut"), new byte[] {0, 0, 0, 1, 'x', 0, 0, 0, 9, 'y'});
        assertFails(
                ExitCode.USAGE,
                "byte 5: the input ends after 1 of a frame's 9 bytes; 1 entry was appended, at lsn ",
                "log append events --framed --input " + cut);
        assertFails(ExitCode.USAGE, "--input: there is no file", "log append events --input " + directory + "/nowhere");
        assertFails(ExitCode.USAGE, "'--from': '0' is not a number of 1 or more", "log tail events --from 0");
    }
}
