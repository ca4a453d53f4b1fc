package fixture;

import static fixture.LevelNineData.require;
import static fixture.WriteData.B;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.SECOND;
import static fixture.WriteData.attempt;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ScrubOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The fixture of what release 0.5 added: declarations in the lineage, the note on an unrepaired chunk, logs that say how far they were
 * synced, and a backup place with an owner, a pin and digests. The nodes n1 and n2 form the first cluster, and s1 the second.
 * ReleasedLogsTest and ReleasedPlaceTest also read these files.
 */
public final class ProtectionData implements WriteData.Content {
    private static final String FIRST = "127.0.0.1:7431";
    private static final String A = " --server " + FIRST + ",127.0.0.1:7432";
    private static final String SCHEDULE = "backup schedule @/archives/scheduled --keep 1 --every ";
    private static final List<String> ENGINES = List.of("paxos", "gossip");
    private static final int REFUSED = 3;

    private final WriteData writer;

    private ProtectionData(WriteData writer) {
        this.writer = writer;
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        WriteData.write(args, ProtectionData::new);
    }

    @Override
    public void fill() throws IOException {
        String places = "backupPlaces: [" + ROOT.resolve("archives") + "]\n";
        WriteData.configure("n1", 7431, places);
        WriteData.configure("n2", 7432, places);
        WriteData.configure("s1", 7434, "");
        Files.writeString(ROOT.resolve("file.bin"), "striped ".repeat(400));
        writer.start("n1", "n2", "s1");
        WriteData.writeSegmentedLog();
        await("init --voters 1" + A, answer -> true);
        await("init --voters 1" + B, answer -> true);
        pinABackup();
        attachStandby("orders");
        giveUpAStandby();
        promoteAndAcknowledge();
        leaveAnUnrepairedChunkAndALoss();
        for (String engine : ENGINES) {
            run("shards create " + engine + " --nodes n1 --consensus " + engine + A);
            for (String key : List.of("early", "middle", "late")) {
                run("kv put " + engine + " " + key + " " + key.repeat(400) + " --concern all" + A);
            }
        }
        awaitDeclared("n1", "GIVEN_UP");
        awaitDeclared("s1", "VOTERS", "FILES", "REPORTED");
        awaitLineage("s1", "a replica was damaged");
        writer.killNodes();
    }

    /** Only the first backup has a file that is then destroyed. */
    private static void pinABackup() throws IOException {
        run("shards create orders --nodes n1,n2" + A);
        run("kv put orders constant " + "constant".repeat(500) + A);
        run("kv put orders changed 1" + A);
        putFile("orders", "destroyed");
        run(SCHEDULE + "24h" + A);
        awaitBackupAfter(0);
        damageChunks("orders", "n1");
        damageChunks("orders", "n2");
        attempt("raid scrub orders" + A);
        await("losses list" + A, answer -> answer.findValues("id").size() == 1);
        run("raid delete orders destroyed --yes" + A);
        putFile("orders", "kept");
        run("kv put orders changed 2" + A);
        run(SCHEDULE + "5s" + A);
        awaitBackupAfter(1);
        run(SCHEDULE + "24h" + A);
        try (Stream<Path> objects = Files.list(ROOT.resolve("archives/scheduled"))) {
            require(objects.anyMatch(object -> object.toString().contains(".pinned.")), "no backup is pinned");
        }
    }

    private static void awaitBackupAfter(int number) {
        await("backup list @/archives/scheduled", answer -> answer.findParents("number").stream()
                .anyMatch(backup -> backup.path("number").asInt() > number && backup.path("verified").isString()));
    }

    /** A restored shard reports its former standby until an operator gives that up. */
    private static void giveUpAStandby() {
        run("shards create restored --nodes n1" + A);
        attachStandby("restored");
        run("backup create @/archives/plain" + A);
        run("shards remove restored --yes" + A);
        await("backup restore @/archives/plain --only restored" + A, answer -> true);
        Matcher slot = Pattern.compile("former-\\p{XDigit}{8}").matcher("");
        await("nodes list" + A, answer -> slot.reset(attempt("status" + A).out()).find());
        run("standby detach restored --name " + slot.group() + " --yes" + A);
    }

    private static void promoteAndAcknowledge() {
        run("shards create promoted --nodes n1" + A);
        putFile("promoted", "left");
        attachStandby("promoted");
        awaitLineage("s1", "\"shard\":\"promoted\"},\"item\":\"FILES\"");
        run("standby promote promoted --yes" + B);
        JsonNode loss = await("losses list" + B, answer -> answer.findValue("id") != null);
        awaitDeclared("s1", "REPORTED");
        run("losses acknowledge " + loss.findValue("id").asString("") + " --yes" + B);
        run("shards remove promoted --yes" + A);
    }

    /** Nodes send these notes after faults of their disks. Here the release's client sends them, because the disk works. */
    private static void leaveAnUnrepairedChunkAndALoss() throws IOException {
        damageChunks("orders", "n2");
        Duration timeout = Duration.ofMinutes(1);
        try (ClusterCalls calls = new ClusterCalls(List.of(FIRST), Optional.empty(), timeout, timeout, line -> {})) {
            calls.onMetadata(ScrubOps.NOTE, ScrubOps.Outcome.of(describe("orders"), Optional.of(new NodeId("n2"))));
            calls.onMetadata(LossOps.RECORD, new PossibleLoss("orders-0123456789ab", new ShardId("orders"),
                    Optional.empty(), Optional.empty(), "a replica was damaged", System.currentTimeMillis()));
        }
    }

    private static void putFile(String shard, String name) {
        run("raid put " + shard + " " + name + " @/file.bin --redundancy raid1:2 --chunk 4KiB" + A);
    }

    private static void attachStandby(String shard) {
        run("kv put " + shard + " shipped 1" + A);
        run("standby create " + shard + " --nodes s1" + B);
        run("standby attach " + shard + " " + SECOND + A);
        await("kv get " + shard + " shipped --consistency eventual" + B, answer -> true);
    }

    private static ShardDescriptor describe(String shard) {
        try (ClusterAdmin admin = ClusterAdmin.of(FIRST)) {
            return admin.find(new ShardId(shard));
        }
    }

    private static void damageChunks(String shard, String node) throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve(node + "/chunks/" + describe(shard).chunkGroupId()))) {
            for (Path file : files.toList()) {
                byte[] content = Files.readAllBytes(file);
                content[content.length / 2]++;
                Files.write(file, content);
            }
        }
    }

    private static void awaitDeclared(String node, String... items) {
        Stream.of(items).forEach(item -> awaitLineage(node, "\"item\":\"" + item + "\""));
    }

    private static void awaitLineage(String node, String text) {
        await("nodes list" + B, answer -> {
            try {
                return Files.readString(ROOT.resolve(node + "/LINEAGE")).contains(text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Override
    public void record() throws IOException {
        writer.start("n1", "n2", "s1");
        writer.section("The logs of Paxos and gossip have every write, and take new ones");
        for (String engine : ENGINES) {
            writer.poll("kv scan " + engine + A, "key", "value", "version");
            writer.check("kv put " + engine + " new 1 --concern all" + A, "-");
        }
        writer.section("The unrepaired chunk is reported, and a scrub repairs it");
        await("nodes list" + A, answer -> attempt("status" + A).out().contains("stripes_degraded"));
        writer.expect("? status" + A, "{\"code\":\"stripes_degraded\",\"node\":\"n2\",\"shard\":\"orders\"}");
        writer.poll("raid scrub orders" + A, "repaired");
        recordBackups();
        recordDeclarations();
    }

    private void recordBackups() {
        writer.section("The pinned backup is a last copy, and outlasts the next run of the schedule");
        JsonNode listed = writer.check("backup list @/copies/scheduled", "number", "verified", "lastCopyOf");
        JsonNode newest = listed.findValues("number").get(listed.findValues("number").size() - 1);
        // The data is backdated, so a run is due in a test but not here.
        writer.expect("~ backup schedule" + A, "{\"schedule\":{\"lastNumber\":{\"above\":" + newest + "}}}");
        writer.expect("? status" + A, "{\"code\":\"backup_retained\"}");
        writer.check("backup verify @/archives/scheduled --number 1", "number", "files");
        writer.section("A place refuses another cluster, even after its backups are deleted");
        writer.check("backup delete @/copies/plain --number 1 --yes", "-");
        writer.checkExit(REFUSED, "backup create @/copies/plain" + B);
    }

    private void recordDeclarations() {
        writer.section("A promoted standby reports its primary's files and losses, and an earlier one does not repeat its report");
        writer.check("standby promote orders --yes" + B, "-");
        await("losses list" + B, answer -> answer.findValues("id").size() == 2);
        writer.poll("losses list" + B, "shard");
        writer.check("kv scan orders" + B, "key", "value");
        writer.section("The standby that was given up does not degrade the cluster");
        String loss = writer.check("losses list" + A, "id", "shard").findValue("id").asString("");
        writer.check("losses acknowledge " + loss + " --yes" + A, "-");
        writer.check("shards remove orders --yes" + A, "-");
        writer.poll("status" + A, "-");
    }
}
