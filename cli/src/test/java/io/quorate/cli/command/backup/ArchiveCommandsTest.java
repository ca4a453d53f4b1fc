package io.quorate.cli.command.backup;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard is archived, and made again from there, with what docs/archive.md tells to type and more. */
@Tag("integration")
class ArchiveCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    private Path directory;

    /** One block of commands, with an archive and a time of the test's own. */
    private static List<String> guide(int number, Path archive, Instant time) throws IOException {
        List<String> blocks = new ArrayList<>();
        Matcher block = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("..", "docs", "archive.md")));
        while (block.find()) {
            blocks.add(block.group(1));
        }
        return blocks.get(number)
                .replace("/mnt/archive/orders", archive.toString())
                .replaceAll("--to-time \\S+", "--to-time " + time)
                .lines()
                .map(line -> line.substring("./quorate ".length()))
                .toList();
    }

    private static long lsnOf(String line) throws IOException {
        return LocalCluster.ONE_OBJECT
                .readTree(run(line + " --json").out())
                .path("lsn")
                .asLong();
    }

    @Test
    void aShardIsMadeAgainAsItWasAtItsEndAtAnEntryAndAtATime() throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "00112233445566778899aabbccddeeff\n");
        Path there = directory.resolve("archive");
        try (LocalCluster nodes = LocalCluster.daemons(directory, "archiveKey: " + key + "\n")) {
            nodes.start(1);
            String at = " --server " + nodes.address(1);
            run("init" + at);
            run("shards create orders --replicas 1" + at);
            run("kv put orders early yes" + at);
            run(guide(0, there, Instant.EPOCH).get(0) + " --flush 1s --state-every 2s" + at);
            long first = lsnOf("kv put orders k one" + at);
            Instant between = Instant.now().plusMillis(5);
            await().until(() -> Instant.now().isAfter(between.plusMillis(20)));
            run("kv put orders late yes" + at);
            long last = lsnOf("kv put orders k two" + at);
            String list = "archive list " + there + " --key " + key;
            await("the last entry is archived").atMost(PATIENCE).until(() -> {
                CommandRun listed = CommandRun.of((list + " --json").split(" "));
                return listed.status() == 0
                        && LocalCluster.ONE_OBJECT
                                        .readTree(listed.out())
                                        .path("end")
                                        .asLong()
                                >= last;
            });
            assertThat(run("standby list orders" + at).out())
                    .contains("archive:" + there)
                    .doesNotContain("PROBLEM");
            String withKey = " --key " + key;
            assertThat(run(guide(1, there, between).get(0) + withKey).out()).contains("can restore entries 1 ");
            assertThat(run(guide(1, there, between).get(1) + withKey).out()).contains("whole: ");

            String from = " --archive " + there + " --key " + key + " --replicas 1" + at;
            for (String restore : guide(2, there, between)) {
                // The archive still runs, so only the restore of its end may lack writes.
                nodes.expect(
                        restore.contains("--to-time") ? ExitCode.OK : ExitCode.PARTLY,
                        restore + withKey + " --replicas 1");
            }
            assertThat(run("kv get orders-again k" + at).out().strip()).isEqualTo("two");
            run("kv put orders-again k three" + at);
            assertThat(run("kv get orders-before k" + at).out().strip()).isEqualTo("one");
            run("restore before --to-lsn " + first + from);
            assertThat(run("kv get before k" + at).out().strip()).isEqualTo("one");
            assertThat(run("kv get before early" + at).out().strip()).isEqualTo("yes");
            assertThat(CommandRun.of(("kv get before late" + at).split(" ")).status())
                    .isEqualTo(ExitCode.NOT_FOUND.status());
            CommandRun tooEarly = CommandRun.of(("restore never --to-time 2001-01-01T00:00:00Z" + from).split(" "));
            assertThat(tooEarly.status()).isEqualTo(ExitCode.NOT_FOUND.status());
            assertThat(tooEarly.err()).contains("the archive can restore entries 1 ");
            assertThat(run("shards list" + at).out()).doesNotContain("never");

            CommandRun withoutKey = CommandRun.of("archive", "list", there.toString());
            assertThat(withoutKey.err()).contains("manifest/", "encrypted");
            Path other = Files.writeString(directory.resolve("other"), "ffeeddccbbaa99887766554433221100\n");
            assertThat(CommandRun.of("archive", "list", there.toString(), "--key", other.toString())
                            .err())
                    .contains("does not go with this key");
            damageSomething(there.resolve("log"));
            CommandRun damaged = CommandRun.of("archive", "verify", there.toString(), "--key", key.toString());
            assertThat(damaged.status()).isEqualTo(ExitCode.FAILED.status());
            assertThat(damaged.out()).contains("object log/", "NOT WHOLE");
        }
    }

    @Test
    void aRestoreBeginsWithAStateWhereOldLogWasLetGoAndGoesOnWhereItBrokeOff() throws IOException {
        Path there = directory.resolve("archive");
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            nodes.start(1);
            String at = " --server " + nodes.address(1);
            run("init" + at);
            run("shards create orders --replicas 1" + at);
            long early = lsnOf("kv put orders early yes" + at);
            run("archive start orders " + there + " --flush 1s --state-every 1s --keep 1s" + at);
            await("the first entries are let go")
                    .atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> {
                        run("kv put orders k one" + at);
                        return archiveHas(
                                there,
                                manifest -> manifest.pieces().stream()
                                        .allMatch(piece -> piece.first().value() > early));
                    });
            run("slots drop orders archive --yes" + at);
            run("archive start orders " + there + " --flush 1s --max-backlog 9000000" + at); // no further state
            assertThat(run("standby list orders" + at)).asString().contains("backlog=9000000");
            long two = lsnOf("kv put orders k two" + at);
            await("log behind the last state")
                    .atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> {
                        run("kv put orders k two" + at);
                        return archiveHas(
                                there,
                                manifest -> manifest.end().value() >= two
                                        && manifest.path(Lsn.ZERO, manifest.end(), Long.MAX_VALUE)
                                                        .size()
                                                > 3);
                    });
            run("slots drop orders archive --yes" + at);
            await().atMost(PATIENCE)
                    .until(() -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().startsWith("archive-orders")));
            String restore = "restore again --archive " + there + " --replicas 1" + at;

            Files.move(there.resolve("log"), directory.resolve("away"));
            assertThat(CommandRun.of((restore + " --timeout 60s").split(" ")).err())
                    .contains("object log/", "--resume");
            Files.move(directory.resolve("away"), there.resolve("log"));
            run(restore + " --resume");
            assertThat(CommandRun.of((restore + " --resume").split(" ")).status())
                    .isEqualTo(ExitCode.REFUSED.status());

            assertThat(run("kv get again early" + at).out().strip()).isEqualTo("yes");
            assertThat(run("kv get again k" + at).out().strip()).isEqualTo("two");
        }
    }

    @Test
    void aRestoreSaysWhatItLacksAndEachOrderlyEndCompletesTheArchive() throws IOException {
        Path there = directory.resolve("archive");
        try (LocalCluster nodes = LocalCluster.daemons(directory).init(1)) {
            nodes.run("shards create orders --replicas 1");
            nodes.run("archive start orders " + there + " --flush 1h");
            await().atMost(PATIENCE).until(() -> archiveHas(there, manifest -> true));

            CommandRun restored = nodes.expect(ExitCode.PARTLY, "restore again --json --replicas 1 --archive " + there);

            assertThat(restored.err())
                    .contains(
                            "none of the standbys, slots and striped files of shard orders",
                            "shard again is not archived",
                            "a standby has taken its place",
                            "is still running or was not ended in order");
            assertThat(LocalCluster.ONE_OBJECT.readTree(restored.out()).path("warnings"))
                    .hasSize(4);
            assertThat(nodes.run("slots list again --json")).doesNotContain("archive");
            assertThat(nodes.expect(ExitCode.REFUSED, "archive start again " + there)
                            .err())
                    .contains("restored copy");

            assertEndsComplete(nodes, there);
            assertEndNamesWhatIsMissing(nodes, directory.resolve("of-copy"));
            assertRemovalChecksTheArchive(nodes, directory.resolve("of-last"));
        }
    }

    private static void assertEndsComplete(LocalCluster nodes, Path there) throws IOException {
        String start = "archive start orders " + there + " --flush 1h";
        assertCompletes(nodes, there, "slots pause orders archive", "slots resume orders archive");
        assertCompletes(nodes, there, "archive stop orders --yes", start);
        assertCompletes(nodes, there, "standby demote orders --yes", "standby promote orders --yes");
        assertCompletes(nodes, there, "shards remove orders --yes", "archive verify " + there);
        assertThat(nodes.run("restore last --json --replicas 1 --archive " + there))
                .contains("\"complete\":true");
    }

    private static void assertCompletes(LocalCluster nodes, Path there, String end, String then) throws IOException {
        nodes.run("kv put orders k first");
        await().atMost(PATIENCE).until(() -> nodes.attempt("status").status() == 0);
        long last = LocalCluster.ONE_OBJECT
                .readTree(nodes.run("kv put orders k last --json"))
                .path("lsn")
                .asLong();

        assertThat(nodes.expect(ExitCode.OK, end).err()).doesNotContain("lack");
        assertThat(archiveHas(there, manifest -> manifest.logEnd().value() >= last))
                .as(end)
                .isTrue();
        run(then + (then.startsWith("archive verify") ? "" : " --server " + nodes.address(1)));
    }

    private static void assertEndNamesWhatIsMissing(LocalCluster nodes, Path there) throws IOException {
        nodes.run("archive start again " + there + " --flush 1h");
        await().atMost(PATIENCE).until(() -> archiveHas(there, manifest -> true));
        nodes.run("slots pause again archive");
        nodes.run("slots resume again archive");
        Files.move(there, there.resolveSibling("unmounted"));
        long last = LocalCluster.ONE_OBJECT
                .readTree(nodes.run("kv put again k v --json"))
                .path("lsn")
                .asLong();

        assertThat(nodes.expect(ExitCode.FAILED, "shards remove again --yes").err())
                .contains("the archive at", "--force");
        assertThat(nodes.run("kv get again k")).contains("v");
        nodes.run("standby demote again --yes");
        assertThat(nodes.expect(ExitCode.FAILED, "shards remove again --yes").err())
                .contains("last copy");

        Matcher missing = Pattern.compile("lacks? entries (\\d+) to (\\d+) of shard again")
                .matcher(nodes.run("shards remove again --yes --force --json"));
        assertThat(missing.find()).isTrue();
        assertThat(last).isBetween(Long.valueOf(missing.group(1)), Long.valueOf(missing.group(2)));
    }

    private static void assertRemovalChecksTheArchive(LocalCluster nodes, Path there) throws IOException {
        nodes.run("archive start last " + there + " --flush 1h");
        await().atMost(PATIENCE).until(() -> archiveHas(there, manifest -> true));
        Files.move(there, there.resolveSibling("deleted"));

        assertThat(nodes.expect(ExitCode.FAILED, "shards remove last --yes").err())
                .contains("the archive at", "last copy");
    }

    private static boolean archiveHas(Path archive, Predicate<ArchiveManifest> what) throws IOException {
        return Files.exists(archive)
                && Archive.find(new DirectoryArchiveStore(archive))
                        .map(Archive::manifest)
                        .filter(what)
                        .isPresent();
    }

    private static void damageSomething(Path objects) throws IOException {
        try (Stream<Path> files = Files.list(objects)) {
            Path file = files.sorted().findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
        }
    }
}
