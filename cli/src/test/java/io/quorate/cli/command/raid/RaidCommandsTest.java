package io.quorate.cli.command.raid;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TwoClusters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.node.ShardSnapshot;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.TierPolicy;
import io.quorate.wal.stripe.store.NewObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Striped files by commands, on nodes with real sockets and files. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("integration")
class RaidCommandsTest {
    @TempDir
    private static Path directory;

    private static LocalCluster cluster;
    private static Path input;
    private static Path output;

    @BeforeAll
    static void writeAFile() throws IOException {
        cluster = LocalCluster.withShards(directory, "");
        byte[] content = new byte[3_000_001];
        new Random(5).nextBytes(content);
        input = Files.write(directory.resolve("input"), content);
        output = directory.resolve("output");
        JsonNode put = json(ExitCode.OK, "put orders a/b " + input + " --redundancy raid5:2+1 --chunk 64KiB");
        assertThat(put.path("bytes").asLong()).isEqualTo(content.length);
        assertThat(put.path("held").asInt()).isEqualTo(3);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static JsonNode json(ExitCode code, String command) throws IOException {
        return cluster.json(code, ("raid " + command).split(" "));
    }

    private static void fails(ExitCode code, String message, String command) throws IOException {
        cluster.assertFails(code, message, ("raid " + command).split(" "));
    }

    private static void refused(String message, String command) throws IOException {
        cluster.assertFails(ExitCode.REFUSED, message, command.split(" "));
    }

    /** The command that applies a topology. */
    private static String applying(String topology) throws IOException {
        return "topology apply --yes " + Files.writeString(directory.resolve("topology.yaml"), topology);
    }

    private static void assertReadable() throws IOException {
        json(ExitCode.OK, "get orders a/b --save " + output);
        assertThat(output).hasSameBinaryContentAs(input);
    }

    @Test
    @Order(1)
    void itTakesAsMuchRoomAsItsRedundancySays() throws IOException {
        assertReadable();
        JsonNode status = json(ExitCode.OK, "status orders");
        double factor =
                status.path("storedBytes").asDouble() / status.path("bytes").asDouble();
        assertThat(factor).isBetween(1.5, 1.51);
        assertThat(status.path("unwantedBytes").asLong()).isZero();
        assertThat(status.path("nodes")).hasSize(3);
        assertThat(json(ExitCode.OK, "locate orders a/b").path("seats").findValuesAsString("condition"))
                .containsExactly("held", "held", "held");
    }

    @Test
    @Order(1)
    void votersAndNodesThatAreTooFewForARedundancyAreSaid() throws IOException {
        CommandRun run = cluster.expect(ExitCode.OK, "raid put orders wide " + input + " --redundancy raid1:3");
        assertThat(run.err())
                .contains("warning: raid1:3 survives the loss of 2, shard orders's voters of 1: 5 voters are needed")
                .contains("the metadata shard's voters of 1");
        run = cluster.expect(ExitCode.OK, "raid put orders wide " + input + " --replace --redundancy raid5:2+1");
        assertThat(run.err()).doesNotContain("warning");
        json(ExitCode.OK, "delete orders wide --yes");
        json(ExitCode.OK, "collect orders");

        Path file = Files.writeString(
                directory.resolve("few.yaml"),
                "nodes: {n1: a, n2: b, n3: c}\nshards: {s: {voters: [n1, n2, n3], redundancy: 'raid5:4+1'}}\n");
        assertThat(CommandRun.of("topology", "validate", file.toString()).out())
                .contains("shard s: raid5:4+1 needs 5 nodes, and the topology names 3");
    }

    @Test
    @Order(1)
    void theLeaderMeasuresWhatThereIsAndWhatIsMissing() {
        await("a look by the leader")
                .atMost(Duration.ofSeconds(60))
                .until(() -> measured("objects") > 0 && measured("object.bytes") > 0);
        assertThat(measured("object.bytes")).isEqualTo(3_000_001);
        assertThat(measured("missing.seats") + measured("problems")).isZero();
    }

    /** In sum, of all members. */
    private static long measured(String name) {
        return cluster.replicas("orders").stream()
                .map(shard -> shard.metrics().getGauges().get("quorate.stripe." + name + ";shard=orders"))
                .filter(Objects::nonNull)
                .mapToLong(gauge -> ((Number) gauge.getValue()).longValue())
                .sum();
    }

    @Test
    @Order(2)
    void whatCannotBeIsRefusedAndNamed() throws IOException {
        fails(ExitCode.REFUSED, "there is an object a/b already", "put orders a/b " + input + " --redundancy raid1:2");
        fails(ExitCode.REFUSED, "raid6:4+2 needs 6 nodes, and 3 answer", "put orders c " + input);
        fails(ExitCode.NOT_FOUND, "no striped file 'c'", "get orders c --save " + output);
        fails(ExitCode.USAGE, "there is no file nowhere", "put orders c nowhere");
        Path sink = Files.createSymbolicLink(output.resolveSibling("sink"), Path.of("/dev/null"));
        fails(ExitCode.USAGE, "is no file that could be replaced", "get orders a/b --save " + sink);
        fails(ExitCode.NOT_FOUND, "no shard 'none'", "status none");
        fails(ExitCode.NOT_FOUND, "there is no node n33", "rebuild orders --without n33");
        fails(ExitCode.NOT_FOUND, "there is no node n33", "rebuild orders --spares n33");
    }

    @Test
    @Order(3)
    void aNodeThatIsGoneIsReadAroundAndReplaced() throws IOException {
        cluster.stop(3);
        assertReadable();
        JsonNode status = json(ExitCode.PARTLY, "status orders");
        assertThat(status.path("files").path(0).path("silent").asInt()).isEqualTo(1);
        assertThat(status.path("silent").path("n3").asString()).isNotEmpty();
        assertThat(json(ExitCode.PARTLY, "rebuild orders").path("left").toString())
                .contains("node n3 holds chunks of 1 file", "--without n3");
        assertThat(json(ExitCode.PARTLY, "rebuild orders --without n3")
                        .path("left")
                        .path(0)
                        .asString())
                .contains("no node is left for the chunks that n3 has lost; raid5:2+1 needs 3 nodes");
        cluster.start(4);
        assertThat(cluster.command("nodes", "add", cluster.address(4)).out()).startsWith("node n4 at ");
        JsonNode rebuilt = json(ExitCode.OK, "rebuild orders --without n3 --max-rate 100MiB");
        assertThat(rebuilt.path("places").asInt()).isEqualTo(1);
        assertThat(cluster.run("raid rebuild orders"))
                .as("n3 holds nothing now")
                .contains("nothing is lost");
        assertThat(json(ExitCode.OK, "locate orders a/b").path("seats").findValuesAsString("node"))
                .containsExactlyInAnyOrder("n1", "n2", "n4");
        assertReadable();
        cluster.start(3);
        assertThat(json(ExitCode.OK, "collect orders").path("freedBytes").asLong())
                .as("what n3 had is of no use any more")
                .isGreaterThan(1_500_000);
        CommandRun slow = cluster.expect(ExitCode.OK, "raid rebuild orders --without n2 --max-rate 500KiB");
        assertThat(slow.err()).containsPattern(" of 1\\.\\d+ MiB, \\d+ s left; at a/b");
        cluster.run("standby create copy --nodes n1"); // which is asked for its chunks, too
        cluster.assertFails(
                ExitCode.REFUSED, "holds chunks of striped files of orders", "nodes", "remove", "n4", "--yes");
    }

    @Test
    @Order(4)
    void aDamagedChunkIsFoundAndRepaired() throws IOException {
        List<Path> chunks;
        try (var files = Files.walk(directory.resolve("n1").resolve("chunks"))) {
            chunks = files.filter(Files::isRegularFile).toList();
        }
        byte[] bytes = Files.readAllBytes(chunks.get(0));
        bytes[70_000] ^= 1;
        // The file is not truncated, or the leader could find it short and rebuild it.
        Files.write(chunks.get(0), bytes, StandardOpenOption.WRITE);
        assertReadable();
        JsonNode scrubbed = json(ExitCode.OK, "scrub orders");
        assertThat(scrubbed.path("repaired").asInt()).isEqualTo(1);
        assertThat(scrubbed.path("findings").path(0).asString()).contains("does not match its checksum");
        assertThat(json(ExitCode.OK, "scrub orders").path("findings")).isEmpty();
    }

    @Test
    @Order(5)
    void itIsConvertedAndRemoved() throws IOException {
        json(ExitCode.OK, "convert orders a/b --redundancy raid1:2");
        assertReadable();
        assertThat(json(ExitCode.OK, "status orders")
                        .path("files")
                        .path(0)
                        .path("redundancy")
                        .asString())
                .isEqualTo("raid1:2");
        Files.writeString(input, "something else");
        json(ExitCode.OK, "put orders a/b " + input + " --redundancy raid10:2x2 --replace");
        assertReadable();
        json(ExitCode.OK, "delete orders a/b --yes");
        json(ExitCode.OK, "collect orders");
        JsonNode nothing = json(ExitCode.OK, "status orders");
        assertThat(nothing.path("files")).isEmpty();
        assertThat(nothing.path("storedBytes").asLong()).isZero();
    }

    /** What docs/raid.md tells to type, with files of the test's own. */
    @Test
    @Order(6)
    void theGuideIsRight() throws IOException {
        String guide = Files.readString(Path.of("..", "docs", "raid.md"));
        List<String> lines =
                guide.lines().filter(line -> line.startsWith("./quorate ")).toList();
        assertThat(lines).hasSizeGreaterThan(9);
        for (String line : lines) {
            String typed = line.substring("./quorate ".length())
                    .replace("backup.tar", input.toString())
                    .replace("restored.tar", output.toString());
            cluster.run(typed);
        }
        assertThat(output).hasSameBinaryContentAs(input);
    }

    @Test
    @Order(7)
    void aPolicyForMoreNodesThanThereAreIsRefused() throws IOException {
        refused("raid5:4+1 needs 5 nodes, and the cluster has 4", "raid tier events --redundancy raid5:4+1");
        cluster.run("raid tier events --redundancy raid5:3+1");
    }

    @Test
    @Order(7)
    void aTopologyChangesNothingOfAPolicyButItsRedundancy() throws IOException {
        cluster.run("raid tier events --redundancy raid1:2 --copies 1GiB --chunk 64KiB");
        cluster.run(applying("shards: {events: {voters: 3, redundancy: 'raid5:2+1'}}"));
        try (ClusterAdmin admin = ClusterAdmin.of(cluster.address(1));
                ClusterObjects objects = admin.objects(new ShardId("events"))) {
            assertThat(objects.store().survey().objects().tiering())
                    .contains(new TierPolicy(new StripeForm(Redundancy.parse("raid5:2+1"), 64 << 10), 1L << 30));
        }
    }

    @Test
    @Order(7)
    void aTopologyFromBeforeAPolicyDoesNotUndoIt() throws IOException {
        cluster.run("raid tier events --redundancy raid1:3");
        String stale = await().atMost(TwoClusters.PATIENCE)
                .until(() -> cluster.run("topology show"), shown -> shown.contains("redundancy: raid1:3"));
        assertThat(stale).contains("# raid1:3 survives the loss of 2, the metadata shard's voters of 1");
        cluster.run("raid tier events --off");
        refused("has changed since the file was made", applying(stale));
    }

    @Test
    @Order(8)
    void aShardWithFilesIsNotDemoted() throws IOException {
        json(ExitCode.OK, "put events kept " + input + " --redundancy raid1:2");
        refused("kept. Save them ('quorate raid get'), delete them", "standby demote events --yes");
        json(ExitCode.OK, "delete events kept --yes");
        cluster.run("standby demote events --yes");
    }

    @Test
    @Order(9)
    void aPrimaryWhosePlaceWasTakenKeepsItsFilesUntilTheyAreGivenUp() throws IOException {
        String here = cluster.address(1);
        cluster.run(applying("{shards: {old: {voters: [n1]}}, routes: {keys: {hash: [old]}}}"));
        json(ExitCode.OK, "put old kept " + input + " --redundancy raid1:2");
        cluster.run("standby attach old " + here + " --as copy");
        TwoClusters.awaitAll("standby list old --server " + here);
        cluster.run("standby promote copy --yes");
        await("it has heard of its successor")
                .atMost(TwoClusters.PATIENCE)
                .until(() ->
                        cluster.replicas("old").get(0).shipping().standing().standby());

        refused("kept. Save them", applying("routes: {keys: {hash: [copy]}}"));
        cluster.run("standby attach copy " + here + " --as old");
        await().atMost(TwoClusters.PATIENCE)
                .until(() -> cluster.run("standby list copy").contains("kept. Save them"));
        String rejoin = "standby rejoin old --yes --save " + directory.resolve("entries");
        refused("kept. Save them", rejoin);
        Files.delete(output);
        json(ExitCode.OK, "get old kept --save " + output);
        assertThat(output).hasSameBinaryContentAs(input);

        cluster.run(rejoin + " --drop-files");
        fails(ExitCode.NOT_FOUND, "no striped file", "get old kept --save " + output);
    }

    /** More than the leader gives out at a time. */
    private static void fillOrders() {
        byte[] value = new byte[200_000];
        for (int key = 0; key < 8; key++) {
            new Random(key).nextBytes(value);
            cluster.run("kv put orders k" + key + " " + HexFormat.of().formatHex(value));
        }
    }

    private static ManagedShard leader(String shard) {
        return await().atMost(TwoClusters.PATIENCE)
                .until(
                        () -> cluster.replicas(shard).stream()
                                .filter(replica -> replica.status().leads())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static void awaitNoSnapshotUnderWay() {
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("snapshot-orders")));
    }

    @Test
    @Order(10)
    void aSnapshotThatBreaksOffLeavesNothing() throws IOException {
        fillOrders();
        refused("needs 6 nodes", "raid snapshot orders s");
        awaitNoSnapshotUnderWay();
        refused("is a standby", "raid snapshot orders s --of events");
        fails(ExitCode.NOT_FOUND, "no shard 'none'", "snapshot orders s --of none");
        try (ClusterAdmin admin = ClusterAdmin.of(cluster.address(1));
                ClusterObjects objects = admin.objects(new ShardId("copy"));
                ShardSnapshot state = new ShardSnapshot(admin, new ShardId("orders"))) {
            boolean first = leader("orders").status().self().node().value().equals("n1");
            cluster.run("leader transfer orders " + (first ? "n2" : "n1"));
            assertThat(state.readAllBytes()).as("after a change of leader").hasSizeGreaterThan(3_000_000);

            cluster.run("shards create orders-old");
            cluster.run("kv put orders-old key value");
            ShardSnapshot removed = new ShardSnapshot(admin, new ShardId("orders-old"));
            cluster.run("shards remove orders-old --yes");
            awaitNoSnapshotUnderWay();
            NewObject wanted = new NewObject("h", new StripeForm(Redundancy.parse("raid1:2"), 4096), Optional.empty());
            assertThatThrownBy(() -> objects.store().write(wanted, removed)).hasMessageContaining("broke off");
            assertThat(objects.store().survey().objects()).isEqualTo(Listing.EMPTY);
        }
    }

    /** Late, since leaders go by what it says for a while. */
    @Test
    @Order(11)
    void aSpareGetsNothingButWhatAnotherNodeGivesUp() throws IOException {
        cluster.run("nodes chunks n1 spare");
        refused("3 answer; these are set aside ('quorate nodes chunks'): {n1=spare}", "raid put orders c " + input);
        refused("{n1=spare}", "raid tier orders --redundancy raid5:3+1");
        json(ExitCode.OK, "put orders c " + input + " --redundancy raid5:2+1");
        cluster.run("nodes chunks n4 none");
        assertThat(cluster.run("nodes list")).contains("chunks: spare; member of", "chunks: none; member of");
        assertThat(cluster.json(ExitCode.OK, "nodes", "list").findValuesAsString("chunks"))
                .containsExactly("spare", "normal", "normal", "none");
        cluster.stop(4); // and is not waited for
        json(ExitCode.OK, "rebuild orders"); // the leader may have been first
        assertThat(json(ExitCode.OK, "locate orders c").path("seats").findValuesAsString("node"))
                .containsExactlyInAnyOrder("n1", "n2", "n3");
        cluster.start(4);
        cluster.run("nodes chunks n4 normal");
        cluster.run("nodes chunks n1 normal");
    }

    @Test
    @Order(12)
    void aSnapshotOutlivesItsShardAndTwoNodes() throws IOException {
        StateDigest before = leader("orders").digest().join();
        assertThat(before.keys()).isGreaterThanOrEqualTo(8);
        JsonNode taken = json(ExitCode.OK, "snapshot copy s --of orders --redundancy raid6:2+2 --chunk 64KiB");
        assertThat(taken.path("lsn").asLong()).isEqualTo(before.position().lsn().value());
        assertThat(cluster.run("raid status copy")).contains("raid6:2+2");
        cluster.run("shards remove orders --yes");

        json(ExitCode.OK, "put copy other " + input + " --redundancy raid1:2");
        refused("other is no snapshot", "restore back --snapshot copy:other");
        cluster.assertFails(ExitCode.NOT_FOUND, "no striped file 't'", "restore", "back", "--snapshot", "copy:t");
        cluster.assertFails(ExitCode.USAGE, "either --archive or --snapshot", "restore", "back");
        cluster.assertFails(ExitCode.USAGE, "of one entry", "restore back --snapshot copy:s --to-lsn 1".split(" "));

        cluster.stop(4);
        cluster.stop(3);
        assertThat(cluster.run("restore back --snapshot copy:s --nodes n1,n2"))
                .contains("up to entry " + taken.path("lsn"));
        assertThat(cluster.replicas("back"))
                .extracting(replica -> replica.digest().join().sha256())
                .containsExactly(before.sha256(), before.sha256());
        cluster.run("kv put back k0 new");
    }
}
