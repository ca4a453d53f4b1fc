package io.quorate.cli.compatibility;

import static io.quorate.cli.command.support.ExitCode.FAILED;
import static io.quorate.cli.command.support.ExitCode.NOT_FOUND;
import static io.quorate.cli.command.support.ExitCode.OK;
import static io.quorate.cli.command.support.ExitCode.PARTLY;
import static io.quorate.cli.command.support.ExitCode.REFUSED;
import static io.quorate.cli.command.support.ExitCode.UNAVAILABLE;
import static io.quorate.cli.command.support.ExitCode.USAGE;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SegmentedLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/**
 * Takes the snapshot of answers: runs the commands against one cluster in this JVM, and reads its HTTP pages. Steps may be added. A
 * step that is changed or removed takes the fields that only it showed out of the snapshot, which then fails the comparison.
 */
final class ClusterScenario {
    private static final String SHIPPING_KEY = "0123456789abcdef".repeat(4);
    private static final Bytes NOT_TEXT = Bytes.wrap(new byte[] {-1, -2});
    private static final int NODES = 4;

    private final Snapshot snapshot = new Snapshot();
    private final List<Integer> ports = FreePorts.pick(2 * NODES);
    private final String servers = address(1) + "," + address(2) + "," + address(3);
    private final String at = " --server " + servers;
    private final Path directory;
    private final Recorder cli;
    private final HttpPages pages;

    private ClusterScenario(Path directory) {
        this.directory = directory;
        this.cli = new Recorder(snapshot, directory);
        this.pages = new HttpPages(snapshot, List.of(http(1), http(2), http(3)));
    }

    static Snapshot take(Path directory) throws IOException, InterruptedException {
        ClusterScenario scenario = new ClusterScenario(directory);
        scenario.writeFiles();
        scenario.withoutCluster();
        try (LocalCluster nodes = LocalCluster.ofFiles(directory)) {
            nodes.startAll(List.of("n1", "n2", "n3", "n4"));
            scenario.bootstrap();
            scenario.keys();
            scenario.logAndSlots();
            scenario.stripes();
            scenario.standbyAndArchive();
            scenario.failover();
            scenario.topology();
            scenario.members(nodes);
        }
        return scenario.snapshot;
    }

    private String address(int node) {
        return "127.0.0.1:" + ports.get(node - 1);
    }

    private String http(int node) {
        return "127.0.0.1:" + ports.get(NODES + node - 1);
    }

    private void writeFiles() throws IOException {
        for (int node = 1; node <= NODES; node++) {
            Files.writeString(directory.resolve("n" + node + ".yaml"), """
                    node: n%1$d
                    listen: %2$s
                    http: %3$s
                    dataDirectory: n%1$d
                    shippingKey: shipping.key
                    archivePlaces: [/]
                    memory: 32MiB
                    preset: many-shards
                    drain: 1s
                    """.formatted(node, address(node), http(node)));
        }
        Files.writeString(directory.resolve("shipping.key"), SHIPPING_KEY);
        Files.writeString(directory.resolve("topology.yaml"), """
                nodes: {n1: east/a, n2: east/b, n3: west/a}
                shards:
                  accounts: {voters: [n1, n2], witnesses: [n3], redundancy: "raid1:2"}
                routes:
                  users: {ranges: [{to: m, shard: accounts}, {from: m, shard: orders}]}
                  carts: {hash: [accounts, orders]}
                """);
        Files.writeString(directory.resolve("lines"), "first\nsecond\n");
        Files.write(directory.resolve("frames"), new byte[] {0, 0, 0, 2, -1, -2});
        Files.write(directory.resolve("file"), new byte[10_000]);
        LogIdentity identity = new LogIdentity(new ClusterId(new UUID(1, 2)), new ShardId("journal"), Generation.FIRST);
        LogLimits limits = new LogLimits(4096, Duration.ofDays(1), Duration.ofSeconds(1));
        try (SegmentedLog log = SegmentedLog.open(
                Directory.onDisk(Files.createDirectory(directory.resolve("wal"))), identity, limits)) {
            for (int i = 1; i <= 200; i++) {
                Bytes payload = i == 1 ? NOT_TEXT : Bytes.utf8("entry " + i);
                log.append(LogRecord.sessionless(EntryKind.USER, payload), 1, i, Durability.NONE);
            }
        }
    }

    private void withoutCluster() throws IOException {
        cli.run("completion");
        cli.run("node --check --config @/n1.yaml");
        cli.run(USAGE, "node --check --config @/lines");
        cli.run("topology validate @/topology.yaml");
        cli.run("wal inspect @/wal");
        cli.run("wal dump @/wal --count 2");
        cli.run("wal verify @/wal");
        try (RandomAccessFile segment = new RandomAccessFile(
                directory.resolve("wal/00000000000000000001.wal").toFile(), "rw")) {
            segment.seek(6000);
            segment.writeLong(-1);
        }
        cli.run(FAILED, "wal verify @/wal");
        cli.run("wal repair @/wal --yes");
    }

    private void bootstrap() {
        cli.run(UNAVAILABLE, "status" + at);
        cli.run("init" + at);
        cli.run("shards create orders" + at);
        cli.run("shards create events --application log --nodes n1" + at);
        cli.run(REFUSED, "shards create orders --application log" + at);
        cli.run("shards upgrade meta --dry-run" + at);
        cli.run("shards upgrade meta" + at);
        cli.run("shards list" + at);
    }

    private void keys() {
        try (QuorateClient client = QuorateClient.of(servers.split(","))) {
            KvClient.of(client.shard(new ShardId("orders"))).put(NOT_TEXT, NOT_TEXT);
        }
        cli.run("kv put orders apple 1" + at);
        cli.run("kv get orders apple" + at);
        cli.run(NOT_FOUND, "kv get orders pear" + at);
        cli.run("kv cas orders apple --expect 1 --set 2" + at);
        cli.run(REFUSED, "kv cas orders apple --expect 1 --set 3" + at);
        cli.run("kv scan orders" + at);
        cli.run("kv delete orders apple" + at);
        cli.run("shards create mirrored --nodes n2" + at);
        cli.run("mirror orders " + servers + " --into mirrored --once" + at);
        cli.run("shards remove mirrored --yes" + at);
    }

    private void logAndSlots() {
        cli.run("slots create events billing" + at);
        JsonNode appended = cli.run("log append events --input @/lines" + at);
        cli.run("log append events --input @/frames --framed" + at);
        cli.run("log tail events" + at);
        cli.run("slots confirm events billing " + appended.path("lastLsn") + at);
        cli.run("slots pause events billing" + at);
        cli.run("slots resume events billing" + at);
        cli.run("slots list events" + at);
        cli.run("slots drop events billing --yes" + at);
        cli.run("snapshot take orders" + at);
    }

    private void stripes() {
        cli.run("raid put orders file @/file --redundancy raid5:2+1 --chunk 4KiB" + at);
        cli.run("raid get orders file --save @/saved" + at);
        cli.run("raid locate orders file" + at);
        cli.run("raid status orders" + at);
        cli.run("raid scrub orders" + at);
        cli.run("raid rebuild orders" + at);
        cli.run("raid convert orders file --redundancy raid1:3" + at);
        cli.run("raid snapshot orders state --redundancy raid1:2" + at);
        cli.run("raid delete orders state --yes" + at);
        cli.run("raid collect orders" + at);
        cli.run("raid tier orders --redundancy raid1:2" + at);
        cli.run("raid tier orders --off" + at);
    }

    private void standbyAndArchive() throws IOException, InterruptedException {
        cli.run("standby create copy --application log --nodes n2" + at);
        cli.run("standby attach events " + address(2) + " --as copy" + at);
        cli.run("archive start events @/archive --flush 1s" + at);
        long last = cli.run("log append events --input @/lines" + at)
                .path("lastLsn")
                .asLong();
        cli.until(
                OK,
                "standby list events" + at,
                answer -> answer.findValues("confirmed").stream().allMatch(lsn -> lsn.asLong() >= last));
        cli.run("archive list @/archive");
        cli.run("archive verify @/archive");
        cli.run("restore restored --archive @/archive --nodes n3 --to-lsn " + last + at);
        cli.until(OK, "status" + at, answer -> true);
        pages.addShipping(http(2), SHIPPING_KEY, new ShardId("copy"));
        pages.addPages();
        cli.run("archive stop events --yes" + at);
    }

    /** The old primary has a striped file, which a standby never receives; otherwise it would have no need to rejoin. */
    private void failover() {
        cli.run("raid put events file @/file --redundancy raid1:2" + at);
        cli.run("standby promote copy --yes" + at);
        cli.until(OK, "standby rejoin events --save @/lost --drop-files --yes" + at, answer -> true);
        cli.run("standby attach copy " + address(1) + " --as events" + at);
        cli.run("standby detach copy --yes" + at);
        cli.run("standby demote copy --yes" + at);
    }

    private void topology() {
        cli.run("topology plan @/topology.yaml" + at);
        cli.run("topology apply @/topology.yaml --yes" + at);
        cli.run("leader transfer orders n1" + at);
        cli.run("leader transfer meta n1" + at);
        cli.run("leader transfer accounts n1" + at);
        cli.run("leader show orders" + at);
        cli.run("leader balance --dry-run" + at);
        cli.run("leader balance" + at);
    }

    private void members(LocalCluster nodes) throws IOException {
        cli.run("nodes add " + address(4) + at);
        cli.run("nodes zone n4 west/b" + at);
        cli.run("nodes chunks n4 none" + at);
        cli.run("peers add orders " + address(4) + " --observer" + at);
        cli.run("topology show" + at);
        cli.run("peers list orders" + at);
        cli.run("peers promote orders n4" + at);
        cli.run("peers remove orders n4" + at);
        cli.run("nodes list" + at);
        nodes.stop("n4");
        cli.until(PARTLY, "status" + at, answer -> true);
        cli.run("nodes remove n4 --yes" + at);
    }
}
