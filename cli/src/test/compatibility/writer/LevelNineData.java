package fixture;

import static fixture.WriteData.A;
import static fixture.WriteData.B;
import static fixture.WriteData.PRIMARY;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;
import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.FencingToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The fixture of what release 0.3 added: own states, timers, keys that expire, fences, idempotency keys, blob files, facts, backups and
 * the {@link UnfinishedWork}. The nodes n1 to n3 form the first cluster, and s1 is the second.
 */
final class LevelNineData implements WriteData.Content {
    private static final List<String> ENGINES = List.of("raft", "paxos");
    private static final String KEY = " --key @/archive.key";
    private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();

    /** The delay of the timers that are pending in the fixture and fire during its test. */
    private static final Duration SOON = Duration.ofSeconds(6);

    private final WriteData writer;
    private final UnfinishedWork unfinished;

    LevelNineData(WriteData writer) {
        this.writer = writer;
        this.unfinished = new UnfinishedWork(writer);
    }

    /** Takes the arguments of {@link WriteData}. */
    public static void main(String[] args) throws IOException {
        WriteData.write(args, LevelNineData::new);
    }

    /** The first round of writes is in the checkpoints, the second only in the engines' logs. */
    @Override
    public void fill() throws IOException {
        Files.writeString(ROOT.resolve("archive.key"), "0123456789abcdef".repeat(4) + "\n");
        Files.writeString(ROOT.resolve("file.bin"), "a striped file. ".repeat(300));
        WriteData.configurePrimary(7431, "bootstrap: {peers: [" + PRIMARY + "]}\n");
        WriteData.configure("s1", 7434, "");
        writer.start("n1", "n2", "n3", "s1");
        unfinished.setReplicasAside();
        await("status" + A, answer -> true);
        backUpAndRemoveAShard();
        for (String engine : ENGINES) {
            run("shards create kv-" + engine + " --consensus " + engine + A);
            run("shards create own-" + engine + " --application ledger --consensus " + engine + A);
        }
        run("slots create kv-raft reader" + A);
        writeRound("first");
        run("failover enable --rebalance on" + A);
        run("failover disable" + A);
        run("backup create @/backups/plain" + A);
        run("archive start own-raft @/archives/own --flush 1s --state-every 1s" + A);
        run("app append own-raft archived" + A);
        await("archive list @/archives/own", answer -> answer.findValuesAsString("kind").contains("state"));
        run("archive stop own-raft --yes" + A);
        run("archive start own-raft @/archives/own --flush 1s --state-every 24h" + A);
        unfinished.interruptHandOvers();
        unfinished.interruptRepairs();
        endWithPendingTimers();
        Files.createDirectories(ROOT.resolve("facts"));
        for (String node : List.of("n1", "s1")) {
            Files.copy(ROOT.resolve(node + "/FACTS"), ROOT.resolve("facts/" + node));
        }
        try (Stream<Path> files = Files.walk(ROOT)) {
            require(files.anyMatch(file -> file.toString().endsWith(".blob")), "there is no blob file");
        }
    }

    /** It comes first, because encrypted data does not compress. */
    private static void backUpAndRemoveAShard() {
        run("shards create secret --nodes n1" + A);
        run("kv put secret word swordfish --ttl 1000h" + A);
        run("raid put secret file.bin @/file.bin --redundancy raid1:2 --chunk 4KiB" + A);
        run("backup create @/backups/encrypted" + KEY + A);
        run("shards remove secret --yes" + A);
    }

    private static void writeRound(String round) {
        try (QuorateClient client = QuorateClient.of(PRIMARY.split(","));
                ClusterAdmin admin = ClusterAdmin.of(PRIMARY.split(","))) {
            for (String engine : ENGINES) {
                KvClient kv = KvClient.of(client.shard(new ShardId("kv-" + engine)));
                kv.put(utf8("lasting-" + round), utf8(round), Duration.ofMillis(YEAR_MILLIS));
                if (round.equals("first")) {
                    kv.put(utf8("~blob"), utf8("0123456789".repeat(27_000)));
                }
                String own = "own-" + engine;
                run("app append " + own + " after:" + YEAR_MILLIS + ":distant-" + round + A);
                WriteData.probe(keyedAppend(own, round, round));
                appendFenced(admin, client.shard(new ShardId(own)), round);
            }
        }
    }

    private static String keyedAppend(String shard, String round, String text) {
        return "append " + shard + " key-" + round + " " + text + " " + PRIMARY;
    }

    /** Both records are logged, and a replay must reject the second again. */
    private static void appendFenced(ClusterAdmin admin, ShardClient shard, String round) {
        ReplicaStatus leader = admin.typed().leader(shard.id());
        FencingToken token = new FencingToken(leader.descriptor().orElseThrow().groupId(), 1, leader.epoch());
        AppendOutcome fenced = shard.fenced(token).appendAndWait(utf8("fenced-" + round));
        require(fenced instanceof AppendOutcome.Committed, "the fenced append ended as " + fenced);
        AppendOutcome stale =
                shard.fenced(new FencingToken(token.group(), 1, token.epoch() - 1)).appendAndWait(utf8("stale"));
        require(stale instanceof AppendOutcome.Rejected, "the stale append ended as " + stale);
    }

    /** The node n3 is down by now, so it must also catch up in the test. */
    private void endWithPendingTimers() {
        ENGINES.forEach(engine -> await("app append own-" + engine + " after:1:fired" + A, answer -> true));
        ENGINES.forEach(engine -> await("app query own-" + engine + " all" + A, answer -> answer.toString().contains("fired")));
        ENGINES.forEach(engine -> await("kv get kv-" + engine + " lasting-first" + A, answer -> true));
        long began = System.nanoTime();
        scheduleSoon("first");
        try (ClusterAdmin admin = ClusterAdmin.of(PRIMARY.split(","))) {
            for (String engine : ENGINES) {
                admin.typed().checkpoint(new ShardId("kv-" + engine));
                admin.typed().checkpoint(new ShardId("own-" + engine));
            }
        }
        writeRound("second");
        scheduleSoon("second");
        writer.killNodes();
        Duration taken = Duration.ofNanos(System.nanoTime() - began);
        require(taken.compareTo(SOON) < 0, "the last writes took " + taken + ", so timers of " + SOON + " may have fired");
    }

    private static void scheduleSoon(String round) {
        for (String engine : ENGINES) {
            run("kv put kv-" + engine + " brief-" + round + " 1 --ttl " + SOON.toSeconds() + "s" + A);
            run("app append own-" + engine + " after:" + SOON.toMillis() + ":soon-" + round + A);
        }
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException(problem);
        }
    }

    @Override
    public void record() throws IOException {
        writer.start("n1", "n2", "n3", "s1");
        writer.section("The facts have every shard, and the lost node");
        writer.checkProbe("facts @/facts/n1");
        writer.checkProbe("facts @/facts/s1");
        unfinished.record();
        recordRestores();
        recordTimers();
        writer.section("A repeated append gets its first answer, and another under the same key is rejected");
        for (String engine : ENGINES) {
            for (String round : List.of("first", "second")) {
                writer.checkProbe(keyedAppend("own-" + engine, round, round));
                writer.checkProbe(keyedAppend("own-" + engine, round, "other"));
            }
        }
        writer.section("Every replica has the large value, takes new writes, and equals the others");
        for (String engine : ENGINES) {
            writer.poll("verify kv-" + engine + A, "result");
            writer.check("kv put kv-" + engine + " new 1 --concern all --ttl 1h" + A, "-");
            writer.check("app append own-" + engine + " new" + A, "value");
            writer.check("snapshot take kv-" + engine + A, "-");
            writer.check("snapshot take own-" + engine + A, "-");
            writer.checkProbe("value kv-" + engine + " ~blob " + PRIMARY);
        }
        writer.poll("verify" + A, "shard", "result");
        writer.poll("status" + A, "-");
        writer.poll("status" + B, "-");
    }

    private void recordRestores() {
        writer.section("The plain backup restores every shard, with its timers and idempotency keys");
        writer.check("backup verify @/backups/plain");
        writer.check("backup restore @/backups/plain" + B, "-");
        for (String engine : ENGINES) {
            writer.check("kv scan kv-" + engine + " --prefix lasting" + B, "entries");
            writer.checkProbe("value kv-" + engine + " ~blob " + WriteData.SECOND);
            writer.checkProbe("append own-" + engine + " key-first first " + WriteData.SECOND);
            writer.check("app query own-" + engine + " all" + B, "value");
            writer.check("app append own-" + engine + " cancel:distant-first" + B, "value");
        }
        writer.poll("failover status" + B, "policy");
        writer.poll("failover status" + A, "policy");
        writer.section("The encrypted backup restores a removed shard with its striped file");
        writer.check("backup verify @/backups/encrypted" + KEY);
        writer.check("backup restore @/backups/encrypted --only secret" + KEY + A, "-");
        writer.check("kv scan secret" + A, "entries");
        writer.check("raid get secret file.bin --save @/restored.bin" + A, "bytes");
        writer.sameFiles("@/file.bin @/restored.bin");
        writer.section("The archive of an own state restores");
        writer.check("archive verify @/copies/own");
        writer.check("restore archived --archive @/copies/own --to-lsn " + run("archive list @/copies/own").path("end")
                + " --replicas 1" + B, "lsn");
        writer.check("app append archived cancel:distant-first" + B, "value");
    }

    private void recordTimers() {
        writer.section("The timers that were due soon fire once, and the others stay pending");
        for (String engine : ENGINES) {
            String query = "app query own-" + engine + " all" + A;
            await(query, answer -> answer.toString().contains("soon-second"));
            writer.poll(query, "value");
            for (String timer : List.of("distant-first", "distant-second", "soon-first", "fired")) {
                writer.check("app append own-" + engine + " cancel:" + timer + A, "value");
            }
            String brief = "kv scan kv-" + engine + " --prefix brief" + A;
            await(brief, answer -> answer.path("entries").isEmpty());
            writer.poll(brief, "entries");
            writer.check("kv scan kv-" + engine + " --prefix lasting" + A, "entries");
        }
        writer.section("The slot has the puts with a time to live");
        writer.check("kv watch kv-raft --slot reader --prefix lasting --limit 1" + A);
    }
}
