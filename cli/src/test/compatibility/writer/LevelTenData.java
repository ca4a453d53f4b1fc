package fixture;

import static fixture.LevelNineData.require;
import static fixture.WriteData.A;
import static fixture.WriteData.B;
import static fixture.WriteData.PRIMARY;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.SECOND;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import io.quorate.failover.handover.ShardSplit;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.watch.LossReports;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The fixture of what release 0.4 added: {@link LevelTenBackups}, stored operations, lineage, possible losses, large results, the wall
 * clock, raises of the apply version, owned keys, timelines with their own revisions, and a cancelled demotion. The nodes n1 to n3 form
 * the first cluster, s1 and s2 the second, and r1 and r2 the third.
 */
public final class LevelTenData implements WriteData.Content {
    static final String C = " --server 127.0.0.1:7436";
    private static final String PLACES = "backupPlaces: [" + ROOT.resolve("archives") + "]\n";
    private static final List<String> ROUNDS = List.of("first", "second");
    private static final int REFUSED = 3;
    private static final int PARTLY = 7;

    private final WriteData writer;
    private final LevelTenBackups backups;

    /** The operations that were running when their nodes were killed, each with the option that names its cluster. */
    private final Map<String, String> interrupted = new LinkedHashMap<>();

    private long killedMillis;

    private LevelTenData(WriteData writer) {
        this.writer = writer;
        this.backups = new LevelTenBackups(writer);
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        WriteData.write(args, LevelTenData::new);
    }

    @Override
    public void fill() throws IOException {
        WriteData.configurePrimary(7431, PLACES);
        WriteData.configure("s1", 7434, "");
        WriteData.configure("s2", 7435, "");
        WriteData.configure("r1", 7436, PLACES);
        WriteData.configure("r2", 7438, PLACES);
        writer.start("n1", "n2", "n3", "s1", "s2", "r1", "r2");
        await("init" + A, answer -> true);
        await("init --voters 1" + B + ",127.0.0.1:7435", answer -> true);
        await("init --voters 1" + C + ",127.0.0.1:7438", answer -> true);
        backups.fill();
        leaveLineage();
        loseAGossipReplica();
        renumber();
        splitAndAbort();
        writeResultsAndTimes();
        interruptOperations();
        leaveAnUnsentLoss();
        require(Files.exists(ROOT.resolve("n1/LINEAGE")), "there is no lineage");
    }

    private static void createWithStandby(String shard) {
        run("shards create " + shard + " --nodes n1" + A);
        run("kv put " + shard + " shipped 1" + A);
        attachStandby(shard);
    }

    private static void attachStandby(String shard) {
        run("standby create " + shard + " --nodes s1" + B);
        run("standby attach " + shard + " " + SECOND + A);
        await("kv get " + shard + " shipped --consistency eventual" + B, answer -> true);
    }

    /** The shard is removed after its standby's promotion, so only the lineage can fence a restored copy. */
    private static void leaveLineage() {
        createWithStandby("succeeded");
        run("archive start succeeded @/archives/succeeded --flush 1s" + A);
        JsonNode last = run("kv put succeeded archived 2" + A).path("lsn");
        await("archive list @/archives/succeeded", answer -> answer.path("end").asLong() >= last.asLong());
        run("archive stop succeeded --yes" + A);
        run("backup create @/archives/lineage" + A);
        run("standby promote succeeded --yes" + B);
        run("shards remove succeeded --yes" + A);
    }

    private void loseAGossipReplica() throws IOException {
        WriteData.configure("n4", 7437, "");
        writer.start("n4");
        await("nodes add 127.0.0.1:7437" + A, answer -> true);
        run("shards create lossy --consensus gossip --nodes n1,n4" + A);
        run("kv put lossy key 1 --concern all" + A);
        writer.destroy("n4");
        WriteData.attempt("peers remove lossy n4" + A);
        run("nodes remove n4 --yes" + A);
        require(run("losses list" + A).findValues("id").size() == 1, "the metadata has no possible loss");
    }

    /** A restore begins a timeline with revisions of its own, which a standby then learns from the shipped entries. */
    private static void renumber() {
        run("shards create renumbered --nodes n2" + A);
        run("kv put renumbered shipped 1" + A);
        run("backup create @/archives/lineage" + A);
        run("shards remove renumbered --yes" + A);
        await("backup restore @/archives/lineage --only renumbered" + A, answer -> true);
        run("kv put renumbered restored 3" + A);
        run("snapshot take renumbered" + A);
        attachStandby("renumbered");
        run("kv put renumbered logged 4" + A);
    }

    private static void splitAndAbort() throws IOException {
        Files.writeString(ROOT.resolve("routes.yaml"), """
                shards:
                  split: {voters: [n1]}
                  aborted: {voters: [n2]}
                  splitting: {voters: [n3], consensus: paxos}
                routes:
                  by-split: {ranges: [{shard: split}]}
                  by-aborted: {ranges: [{shard: aborted}]}
                  by-splitting: {ranges: [{shard: splitting}]}
                """);
        run("topology apply @/routes.yaml --yes" + A);
        for (String shard : List.of("split", "aborted", "splitting")) {
            run("kv put " + shard + " apple 1" + A);
            run("kv put " + shard + " zebra 2" + A);
        }
        run("shards split split --at m --yes" + A);
        run("snapshot take split-a" + A);
        try (ClusterAdmin admin = ClusterAdmin.of(PRIMARY.split(","))) {
            ShardSplit.Request request =
                    new ShardSplit.Request(List.of(), Optional.of("m"), Optional.empty(), Duration.ofMinutes(1));
            UnfinishedWork.interrupt("sealing", steps -> new ShardSplit(admin, new ShardId("aborted"), steps).run(request));
        }
        run("shards split aborted --abort" + A);
        run("snapshot take aborted" + A);
    }

    /** The first round is in the checkpoints, the second only in the logs. */
    private static void writeResultsAndTimes() {
        run("shards create results --application ledger --nodes n2" + A);
        run("shards create versioned --application versioned --consensus paxos --nodes n3" + A);
        run("app append results " + "long".repeat(100) + A);
        for (String round : ROUNDS) {
            WriteData.probe(keyedAppend(round, round));
            run("app append versioned " + round + A);
            if (round.equals("first")) {
                run("snapshot take results" + A);
                run("snapshot take versioned" + A);
            }
        }
    }

    private static String keyedAppend(String round, String text) {
        return "append results key-" + round + " " + text + " " + PRIMARY;
    }

    private void interruptOperations() {
        createWithStandby("moved");
        run("standby switchover moved " + SECOND + " --yes" + A);
        run("shards create diverged --nodes s1" + B);
        run("standby create diverged --nodes n1" + A);
        run("standby attach diverged " + PRIMARY + B);
        run("kv put diverged shipped 1" + B);
        await("kv get diverged shipped --consistency eventual" + A, answer -> true);
        run("slots pause diverged standby" + B);
        run("kv put diverged unshipped 2" + B);
        run("standby promote diverged --yes" + A);
        run("kv put diverged promoted 3" + A);
        await("standby list diverged" + B, answer -> WriteData.attempt("kv put diverged late 4" + B).status() == REFUSED);
        run("shards create drained --nodes s2" + B);
        run("kv put drained key 1" + B);
        run("snapshot take meta" + A);

        begin("standby rejoin diverged --save @/diverged.saved --yes", B);
        begin("nodes drain s2", B);
        writer.kill("s1", "s2");
        begin("backup create @/archives/interrupted", A);
        begin("shards split splitting --at m --yes", A);
        writer.kill("n1", "n2", "n3");
        begin("backup restore @/archives/plain", C);
        writer.killNodes();
        killedMillis = System.currentTimeMillis();
    }

    private void begin(String command, String cluster) {
        String id = run(command + " --detach" + cluster).path("operation").asString("");
        require(!id.isEmpty(), command + " has ended at once");
        interrupted.put(id, cluster);
    }

    /** A node writes this file while the metadata has no leader. Here the release's class writes it for a node that is down. */
    private static void leaveAnUnsentLoss() {
        try (AdminConnector connector = new AdminConnector(Optional.empty(), new ThreadOwner(), address -> Optional.empty())) {
            new LossReports(ROOT.resolve("n2"), connector, Optional::empty, List::of)
                    .record(new PossibleLoss(
                            "raft-0123456789ab",
                            new ShardId("raft"),
                            Optional.empty(),
                            Optional.of("destroyed"),
                            "striped file 'destroyed' has damage",
                            System.currentTimeMillis()));
        }
    }

    @Override
    public void record() throws IOException {
        writer.start("n1", "n2", "n3", "s1", "s2", "r1", "r2");
        recordOperations();
        recordLosses();
        recordStates();
        backups.record();
        writer.section("Every replica equals the others, and the clusters are healthy");
        writer.poll("verify" + A, "shard", "result");
        List.of(A, B, C).forEach(cluster -> writer.poll("status" + cluster, "-"));
        writer.section("The lineage in a backup, and that on the nodes, fence a shard whose standby was promoted");
        writer.checkExit(PARTLY, "backup restore @/copies/lineage --number 1 --only succeeded" + C);
        writer.checkExit(REFUSED, "kv put succeeded fenced 1" + C);
        writer.checkExit(PARTLY, "restore succeeded --archive @/copies/succeeded --nodes n3" + A);
        writer.checkExit(REFUSED, "kv put succeeded fenced 1" + A);
        writer.check("kv put succeeded new 3" + B, "-");
    }

    private void recordOperations() {
        writer.section("The interrupted operations finish by themselves, and the finished ones keep their results");
        interrupted.forEach((id, cluster) -> {
            String show = "operations show " + id + cluster;
            JsonNode done = await(show, answer -> answer.path("state").asString("").equals("done"));
            require(done.path("updatedMillis").asLong() > killedMillis, id + " ended before its nodes were killed");
            writer.poll(show, "id", "kind", "subject", "state", "startedMillis");
        });
        for (String id : writer.check("operations list" + A, "id", "kind", "state").findValuesAsString("id")) {
            if (!interrupted.containsKey(id)) {
                writer.check("operations show " + id + A);
            }
        }
        writer.check("backup verify @/archives/interrupted", "-");
        writer.check("kv scan drained" + B, "entries");
        writer.check("standby attach diverged " + SECOND + A, "-");
        await("kv get diverged promoted --consistency eventual" + B, answer -> true);
        writer.poll("kv scan diverged --consistency eventual" + B, "entries");
        writer.check("kv put moved new 2" + B, "-");
        writer.poll("kv get moved new --consistency eventual" + A, "key", "value");
    }

    private void recordLosses() {
        writer.section("The possible losses of the metadata and of a node degrade the cluster until they are acknowledged");
        List<String> ids = await("losses list" + A, answer -> answer.findValues("id").size() == 2).findValuesAsString("id");
        writer.poll("losses list" + A);
        writer.checkExit(PARTLY, "status" + A);
        ids.forEach(id -> writer.check("losses acknowledge " + id + " --yes" + A, "-"));
    }

    private void recordStates() {
        writer.section("A repeated append gets its large result, and another under the same key is rejected");
        for (String round : ROUNDS) {
            writer.checkProbe(keyedAppend(round, round));
            writer.checkProbe(keyedAppend(round, "other"));
        }
        writer.section("The entries keep their apply version and their wall-clock time");
        writer.check("app query versioned all" + A, "value");
        writer.check("app append versioned new" + A, "value");
        writer.section("Each half has only its own keys, and refuses the others");
        for (String shard : List.of("split", "splitting")) {
            for (String half : List.of(shard + "-a", shard + "-b")) {
                await("kv scan " + half + A, answer -> answer.path("entries").size() == 1);
                writer.poll("kv scan " + half + A, "entries");
            }
            writer.checkExit(REFUSED, "kv put " + shard + "-a yak 3" + A);
            writer.checkExit(REFUSED, "kv put " + shard + "-b banana 3" + A);
        }
        writer.section("The shard whose split was aborted takes writes");
        writer.check("kv put by-aborted yak 3" + A, "-");
        writer.check("kv scan aborted" + A, "key", "value");
        writer.section("The restored shard and its standby continue the revisions of its timeline");
        long newest = writer.check("kv scan renumbered" + A, "entries").findValues("version").stream()
                .mapToLong(JsonNode::asLong)
                .max()
                .orElse(0);
        require(newest > 1L << 40, "the restore did not renumber the shard");
        writer.poll("kv scan renumbered --consistency eventual" + B, "entries");
        writer.check("kv put renumbered new 5" + A, "-");
        for (String read : List.of(A, " --consistency eventual" + B)) {
            writer.expect("~ kv get renumbered new" + read, "{\"value\":\"5\",\"version\":{\"above\":" + newest + "}}");
        }
    }
}
