package io.quorate.cli.command.backup;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.quorate.archive.s3.S3Access;
import io.quorate.archive.s3.S3ArchiveStore;
import io.quorate.cli.command.BackupCluster;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.node.ArchiveKey;
import io.quorate.cli.process.FreePorts;
import io.quorate.failover.backup.Backups;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Archives in MinIO, a process of its own: {@code minio} has to be on the PATH. */
@Tag("chaos")
class S3ArchiveTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String USER = "archivist";
    private static final String SECRET = "of-this-test";

    /** Where nodes and commands in this JVM find them. */
    private static final Map<String, String> CREDENTIALS =
            Map.of("aws.accessKeyId", USER, "aws.secretAccessKey", SECRET, "aws.region", "us-east-1");

    @TempDir
    private static Path directory;

    private static Optional<Process> server = Optional.empty();
    private static URI endpoint;

    @BeforeAll
    static void start() throws IOException {
        endpoint = URI.create("http://127.0.0.1:" + FreePorts.pick(1).get(0));
        Files.createDirectories(directory.resolve("data/bucket"));
        Path log = directory.resolve("minio.log");
        ProcessBuilder minio = new ProcessBuilder(
                        "minio", "server", "--address", endpoint.getAuthority(), "--certs-dir", "certs", "data")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        minio.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        USER,
                        "MINIO_ROOT_PASSWORD",
                        SECRET,
                        "MINIO_BROWSER",
                        "off",
                        "AWS_EC2_METADATA_DISABLED",
                        "true",
                        "MINIO_UPDATE",
                        "off"));
        try {
            server = Optional.of(minio.start());
        } catch (IOException e) {
            throw new IOException("this test needs the server of MinIO on the PATH, as 'minio'", e);
        }
        System.setProperty("aws.disableEc2Metadata", "true");
        CREDENTIALS.forEach(System::setProperty);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThatCode(() -> store("any").list(""))
                        .as("MinIO serves: %s", Files.readString(log))
                        .doesNotThrowAnyException());
    }

    @AfterAll
    static void stop() {
        CREDENTIALS.keySet().forEach(System::clearProperty);
        server.ifPresent(process -> process.destroyForcibly().onExit().join());
    }

    private static ArchiveStore store(String prefix) {
        return new S3ArchiveStore(
                URI.create("s3://bucket/" + prefix),
                new S3Access(Optional.of(endpoint), "us-east-1", Optional.empty()));
    }

    @Test
    void aShardIsArchivedVerifiedAndRestoredAndAnObjectThatIsGoneIsNamed() throws IOException {
        ArchiveStore store = store("orders");
        String there = " s3://bucket/orders --s3-endpoint " + endpoint;
        try (LocalCluster nodes = LocalCluster.daemons(directory, "s3:\n  endpoint: " + endpoint)) {
            nodes.start(1);
            String at = " --server " + nodes.address(1);
            run("init" + at);
            run("shards create orders --replicas 1" + at);
            run("kv put orders k early" + at);
            Lsn early = nodes.replicas("orders").get(0).status().applied();
            run("archive start orders s3://bucket/orders --flush 1s --state-every 1s" + at);
            await("a state is archived").atMost(PATIENCE).until(() -> {
                run("kv put orders k late" + at);
                return !store.list("state/").isEmpty();
            });
            long last = LocalCluster.ONE_OBJECT
                    .readTree(run("kv put orders last yes --json" + at).out())
                    .path("lsn")
                    .asLong();
            await("the last entry is archived")
                    .atMost(PATIENCE)
                    .until(() ->
                            Archive.find(store).orElseThrow().manifest().end().value() >= last);

            assertThat(run("archive verify" + there).out()).contains("whole: ");
            nodes.expect(ExitCode.PARTLY, "restore again --replicas 1 --archive" + there);
            assertThat(nodes.digest("again")).isEqualTo(nodes.digest("orders"));
            run("restore before --replicas 1 --to-lsn " + early.value() + " --archive" + there + at);
            assertThat(run("kv get before k" + at).out().strip()).isEqualTo("early");
        }
        String gone = store.list("log/").get(0);
        store.delete(gone);
        CommandRun damaged = CommandRun.of(("archive verify" + there).split(" "));
        assertThat(damaged.out()).contains(gone, "NOT WHOLE");
        assertThat(damaged.status()).isEqualTo(ExitCode.FAILED.status());
    }

    @Test
    void anEncryptedBackupIsRestoredOntoAnotherCluster() throws IOException {
        String there = " s3://bucket/backups --s3-endpoint " + endpoint + " --key "
                + Files.writeString(directory.resolve("key"), "ab".repeat(32));
        try (BackupCluster old = new BackupCluster(directory.resolve("old"), 1)) {
            old.run("shards create orders");
            old.run("kv put orders k secret");
            old.run("backup create" + there);
        }
        ArchiveStore store = store("backups");
        assertThat(store.get("owner").utf8()).matches("QUORATE-OWNER 1 [0-9a-f-]{36}\n");
        assertThat(store.list(""))
                .filteredOn(name -> !name.equals("owner"))
                .isNotEmpty()
                .allSatisfy(name ->
                        assertThat(store.get(name).utf8()).startsWith("QENC").doesNotContain("secret"));
        try (BackupCluster fresh = new BackupCluster(directory.resolve("new"), 1)) {
            fresh.run("backup restore" + there);
            assertThat(fresh.run("kv get orders k")).isEqualTo("secret");
        }
    }

    @Test
    void aScheduleUsesTheEndpointAndTheKeyOfTheNodes() throws IOException {
        Path home = Files.createDirectory(directory.resolve("scheduled"));
        Path key = Files.writeString(home.resolve("key"), "cd".repeat(32));
        String there = " s3://bucket/hourly/a --s3-endpoint " + endpoint + " --key " + key;
        ArchiveStore store = store("hourly/a");
        String settings = "archiveKey: key\nbackupPlaces: [s3://bucket/hourly]\ns3:\n  endpoint: " + endpoint;
        try (LocalCluster nodes = LocalCluster.daemons(home, settings)) {
            nodes.start(1);
            String at = " --server " + nodes.address(1);
            run("init" + at);
            run("shards create orders --replicas 1" + at);
            run("kv put orders early secret" + "x".repeat(5000) + at);
            assertThat(CommandRun.of(("backup schedule s3://bucket/hourly-2" + at).split(" "))
                            .status())
                    .isEqualTo(ExitCode.REFUSED.status());
            run("backup schedule s3://bucket/hourly/a --every 1s --keep 1" + at);
            await("the first backup expires")
                    .atMost(PATIENCE)
                    .until(() -> !store.list("backup-1/expired").isEmpty());
            run("kv put orders late yes" + at);
            Instant written = Instant.now();
            Backups backups = Backups.in(store).withKey(ArchiveKey.read(key));
            await().atMost(PATIENCE)
                    .until(() -> backups.list().stream()
                            .anyMatch(backup -> backup.started().isAfter(written)));
            run("backup schedule --remove" + at);
        }
        assertThat(store.list("backup-1/data/"))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(store.get(name).utf8()).startsWith("QENC"));
        try (BackupCluster fresh = new BackupCluster(home.resolve("new"), 1)) {
            fresh.run("backup restore" + there);
            assertThat(fresh.run("kv get orders late") + fresh.run("kv get orders early"))
                    .startsWith("yessecret");
        }
    }

    @Test
    void aPrefixStaysAsTypedAndWhatEarlierReleasesWroteIsFound() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory.resolve("typed"), "s3:\n  endpoint: " + endpoint)) {
            nodes.start(1);
            String at = " --server " + nodes.address(1);
            run("init" + at);
            run("shards create orders --replicas 1" + at);
            assertThat(onPlace("archive start orders" + at, "%2e%2e").err())
                    .contains("archivePlaces", "without '..', '%'");
            assertThat(onPlace("archive start orders --flush 1s" + at, "a b#1?").status())
                    .isZero();
            run("kv put orders k v" + at);
            await().atMost(PATIENCE)
                    .until(() -> Archive.find(store("a%20b%231%3F")).isPresent());
            String there = " --s3-endpoint " + endpoint;
            assertThat(onPlace("archive verify" + there, "a b#1?").out()).contains("whole: ");

            assertThat(onPlace("backup create" + there + at, "old env").status())
                    .isZero();
            assertThat(onPlace("backup verify" + there, "old%20env").out()).contains("intact");
            CommandRun cut = onPlace("backup verify" + there, "old env#2");
            assertThat(cut.status()).isEqualTo(ExitCode.NOT_FOUND.status());
            assertThat(onPlace("backup verify" + there, "old%20env#2").err()).contains("'s3://bucket/old env'");
        }
    }

    private static CommandRun onPlace(String line, String prefix) {
        List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
        arguments.add("s3://bucket/" + prefix);
        return CommandRun.of(arguments.toArray(String[]::new));
    }

    @Test
    void ofTwoWritersThatRaceForAVersionOfTheManifestExactlyOneHasItsWay() throws Exception {
        ArchiveStore one = store("race");
        ArchiveStore other = store("race");
        CyclicBarrier start = new CyclicBarrier(2);
        List<String> winners = new ArrayList<>();
        for (int round = 1; round <= 100; round++) {
            FutureTask<Boolean> a = race(one, "a" + round, new Lsn(round), start);
            FutureTask<Boolean> b = race(other, "b" + round, new Lsn(round), start);
            assertThat(List.of(a.get(), b.get())).as("round %d", round).containsExactlyInAnyOrder(true, false);
            winners.add((a.get() ? "log/a" : "log/b") + round);
        }
        assertThat(Archive.find(one).orElseThrow().manifest().pieces())
                .extracting(ArchivePiece::name)
                .isEqualTo(winners);
    }

    private static FutureTask<Boolean> race(ArchiveStore store, String name, Lsn lsn, CyclicBarrier start) {
        FutureTask<Boolean> won = new FutureTask<>(() -> {
            Archive.PieceWriter writer =
                    Archive.open(store, new ShardId("orders"), "kv").begin(Kind.LOG, name);
            writer.put(Bytes.utf8(name));
            start.await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            return writer.finish(new Archive.Content(lsn, lsn, 1, 1, LogHistory.of(new UUID(1, 2))));
        });
        new Thread(won, "writer-" + name).start();
        return won;
    }
}
