package fixture;

import static fixture.WriteData.A;
import static fixture.WriteData.B;
import static fixture.WriteData.PRIMARY;
import static fixture.WriteData.SECOND;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;

/** What failover, a recovery, an arbiter, tiering and skipping leave in the fixture, and the checks of each. */
final class OperationsData {
    private static final String THIRD = "127.0.0.1:7435";
    private static final String C = " --server " + THIRD;
    private static final List<String> ENGINES = List.of("raft", "paxos");

    private final WriteData writer;
    private long firstTiered;

    OperationsData(WriteData writer) {
        this.writer = writer;
    }

    /** The third cluster loses one of its two nodes. */
    void recover() throws IOException {
        WriteData.configure("r2", 7436, "");
        writer.start("r2");
        await("init --voters 2" + C + ",127.0.0.1:7436", answer -> true);
        for (String engine : ENGINES) {
            run("shards create recovered-" + engine + " --replicas 2 --consensus " + engine + C);
            run("kv put recovered-" + engine + " before 1 --concern all" + C);
        }
        run("slots create recovered-raft reader" + C);
        writer.destroy("r2");
        await("recover --lost r2 --yes" + C, answer -> true);
        ENGINES.forEach(engine -> run("kv put recovered-" + engine + " after 2" + C));
    }

    /** The planner moves a leader and replaces a dead voter. Then it is paused, so that the checks see no further decision. */
    void failOver() throws IOException {
        WriteData.configure("n4", 7437, "");
        writer.start("n4");
        await("nodes add 127.0.0.1:7437" + A, answer -> true);
        run("shards create healed --nodes n1,n2,n4" + A);
        run("kv put healed key 1" + A);
        await("leader transfer healed n4" + A, answer -> true);
        run("failover enable --replace-after 1h --balance off" + A);
        run("failover maintenance on n4" + A);
        await("failover history" + A, answer -> answer.toString().contains("healed"));
        run("failover maintenance off n4" + A);
        writer.destroy("n4");
        run("failover enable --replace-after 1s" + A);
        await("nodes list" + A, answer -> answer.path("nodes").size() == 3);
        run("failover maintenance on" + A);
        run("failover enable --replace-after 7h --max-failed 2" + A);
    }

    void fill() {
        run("shards create guarded --nodes n2" + A);
        run("standby create guarded --replicas 1" + B);
        run("standby attach guarded " + SECOND + " --wait" + A);
        run("shards create arbiter --replicas 1" + C);
        run("kv put guarded before 1" + A);
        await("standby arbiter set guarded " + THIRD + " --promote-after 24h" + A, answer -> true);
        await("kv put guarded after 2" + A, answer -> true);
        run("snapshot take guarded" + A);
        tier();
        ENGINES.forEach(OperationsData::skip);
        run("failover enable --prefer-zones east,west" + A);
        run("failover spare on n3" + A);
        run("failover maintenance on n2" + A);
    }

    /** Only a full segment of 64 MiB moves to stripes, so the entries are made to compress well. */
    private void tier() {
        run("shards create tiered --application tally --nodes n1" + A);
        firstTiered = run("slots create tiered reader" + A).path("lsn").asLong() + 1;
        try (QuorateClient client = QuorateClient.of(PRIMARY.split(","))) {
            ShardClient shard = client.shard(new ShardId("tiered"));
            for (int i = 0; i < 137; i++) {
                AppendOutcome outcome = shard.appendAndWait(Bytes.utf8(i + "\0".repeat(500_000)));
                if (!(outcome instanceof AppendOutcome.Committed)) {
                    throw new IllegalStateException("entry " + i + " of the tiered log: " + outcome);
                }
            }
        }
        run("raid tier tiered --redundancy raid5:2+1 --copies 0B" + A);
        await("raid status tiered" + A, answer -> answer.path("files").size() == 1);
        run("snapshot take tiered" + A);
        run("app append tiered last" + A);
        run("snapshot take tiered" + A);
    }

    /** No checkpoint follows, so a build that misses the mark halts when it replays the entry. */
    private static void skip(String engine) {
        String shard = "skipped-" + engine;
        run("shards create " + shard + " --application tally --replicas 1 --consensus " + engine + B);
        try (QuorateClient client = QuorateClient.of(SECOND)) {
            ShardClient tally = client.shard(new ShardId(shard));
            AppendOutcome.Committed before = (AppendOutcome.Committed) tally.appendAndWait(Bytes.utf8("before"));
            tally.append(Bytes.utf8("poison"));
            await("shards skip " + shard + " --yes --lsn " + (before.lsn().value() + 1) + B, answer -> true);
        }
        run("app append " + shard + " after" + B);
    }

    void recordReads() {
        writer.section("The recovered shards have the writes from before and after the recovery");
        writer.poll("status" + C, "-");
        writer.check("nodes list" + C);
        writer.check("shards list" + C, "state", "descriptor", "versions");
        ENGINES.forEach(engine -> writer.check("kv scan recovered-" + engine + C));
        writer.check("slots list recovered-raft" + C, "name", "condition");
        writer.section("Failover has its policy and its history");
        writer.poll("failover status" + A, "policy");
        writer.check("failover history" + A);
        writer.check("kv scan healed" + A);
        writer.section("The tiered log has every entry");
        writer.check("raid status tiered" + A, "files");
        writer.digest("tiered " + firstTiered + " " + PRIMARY);
        writer.section("The skipped entries stay skipped");
        ENGINES.forEach(engine -> writer.check("app query skipped-" + engine + " total" + B, "value"));
        writer.section("The primary and the standby know their arbiter");
        writer.poll("kv scan guarded" + A);
        writer.poll("standby arbiter status guarded" + A, "state", "addresses", "arbiterShard", "slot", "promoteAfterMillis");
        writer.poll("standby arbiter status guarded" + B, "state", "addresses", "arbiterShard", "slot", "promoteAfterMillis");
    }

    void recordWrites() {
        writer.section("The recovered and tiered shards, and those with a skipped entry, take new writes");
        for (String engine : ENGINES) {
            writer.check("kv put recovered-" + engine + " new 3" + C, "-");
            writer.check("app append skipped-" + engine + " new" + B, "value");
        }
        writer.check("app append tiered new" + A, "value");
        writer.section("The failover policy takes a change");
        writer.check("failover maintenance off n2" + A, "-");
        writer.poll("failover status" + A, "policy");
        writer.section("The arbiter votes for the standby");
        writer.poll("kv put guarded new 3" + A, "-");
        writer.check("standby promote guarded --yes" + B, "-");
        writer.check("kv put guarded promoted 4" + B, "-");
        writer.check("kv scan guarded" + B, "key", "value");
    }
}
