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
import io.quorate.failover.handover.StandbySwitchover;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Leaves set-aside replicas, and splits, a switchover and repairs that were interrupted. Its checks finish each of them. */
final class UnfinishedWork {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String LOST = " --data-directory @/s2";
    private static final List<String> SPLITS = List.of("demoted", "sealed");

    private final WriteData writer;

    UnfinishedWork(WriteData writer) {
        this.writer = writer;
    }

    /** The second cluster recovers without s2, which then returns. */
    void setReplicasAside() throws IOException {
        String lost = "127.0.0.1:7435";
        WriteData.configure("s2", 7435, "");
        writer.start("s2");
        await("init --voters 2" + B + "," + lost, answer -> true);
        run("shards create lost-kv --replicas 2" + B);
        run("shards create lost-own --replicas 2 --application ledger --consensus paxos" + B);
        run("shards create lost-gossip --replicas 2 --consensus gossip" + B);
        for (String round : List.of("first", "second")) {
            run("snapshot take lost-kv" + B);
            run("snapshot take lost-own" + B);
            run("app append lost-own " + round + B);
            run("kv put lost-kv " + round + " 1 --concern all" + B);
            run("kv put lost-gossip " + round + " 1 --concern all" + B);
        }
        await("verify" + B, answer -> true);
        writer.kill("s2");
        await("recover --lost s2 --yes" + B, answer -> true);
        writer.start("s2");
        await("salvage list" + B, answer -> answer.findValues("id").size() >= 2);
        writer.kill("s2");
        // The test starts a node for each PLACE, and this one must stay down.
        Files.delete(ROOT.resolve("s2/PLACE"));
    }

    /** One split stops before its seal and one after its first promotion. The switchover stops after its point of no return. */
    void interruptHandOvers() throws IOException {
        Files.writeString(ROOT.resolve("routes.yaml"), """
                shards:
                  demoted: {voters: [n1], consensus: paxos}
                  sealed: {voters: [n2]}
                routes:
                  by-demoted: {ranges: [{shard: demoted}]}
                  by-sealed: {ranges: [{shard: sealed}]}
                """);
        run("topology apply @/routes.yaml --yes" + A);
        for (String shard : SPLITS) {
            run("slots create " + shard + " reader" + A);
            run("kv put " + shard + " apple 1 --ttl 1000h" + A);
            run("kv put " + shard + " zebra 2 --ttl 1000h" + A);
        }
        run("shards create moved --application ledger --nodes n1" + A);
        run("app append moved copied" + A);
        run("app append moved after:1000000000:distant" + A);
        run("snapshot take moved" + A);
        run("standby create moved --application ledger --replicas 1" + B);
        run("standby attach moved " + SECOND + A);
        run("app append moved shipped" + A);
        try (ClusterAdmin first = ClusterAdmin.of(PRIMARY.split(","));
                ClusterAdmin second = ClusterAdmin.of(SECOND)) {
            ShardSplit.Request split = new ShardSplit.Request(List.of(), Optional.of("m"), Optional.empty(), TIMEOUT);
            interrupt("sealing", steps -> new ShardSplit(first, new ShardId("demoted"), steps).run(split));
            interrupt("promoting shard sealed-b", steps -> new ShardSplit(first, new ShardId("sealed"), steps).run(split));
            interrupt("promoting the standby", steps -> new StandbySwitchover(first, second, new ShardId("moved"), steps)
                    .run(new StandbySwitchover.Request("standby", List.of(), false, TIMEOUT)));
        }
    }

    /** Ends a workflow at a step without any cleanup, as the death of its process would. */
    static void interrupt(String step, Consumer<Consumer<String>> workflow) {
        try {
            workflow.accept(reached -> {
                if (reached.startsWith(step)) {
                    throw new CancellationException(reached);
                }
            });
        } catch (CancellationException interrupted) {
            return;
        }
        throw new IllegalStateException("the workflow has no step '" + step + "'");
    }

    /** Damages two checkpoints of n3, and kills it as soon as the repair of the first has changed that shard's file. */
    void interruptRepairs() throws IOException {
        List<String> shards = List.of("repairing", "damaged");
        run("shards create repairing" + A);
        run("shards create damaged --consensus paxos" + A);
        for (String shard : shards) {
            run("kv put " + shard + " key 1 --concern all" + A);
            run("snapshot take " + shard + A);
        }
        writer.kill("n3");
        try (ClusterAdmin admin = ClusterAdmin.of(PRIMARY.split(","))) {
            for (String shard : shards) {
                damageTables(admin.find(new ShardId(shard)).groupId().toString());
            }
        }
        writer.start("n3");
        await("repair --dry-run" + A, answer -> answer.findValuesAsString("kind").equals(List.of("DAMAGED", "DAMAGED")));
        Path mark = ROOT.resolve("n3/shards/repairing.damaged");
        Path file = ROOT.resolve("n3/shards/repairing.shard");
        byte[] before = Files.readAllBytes(file);
        CompletableFuture<JsonNode> repair = CompletableFuture.supplyAsync(() -> run("repair repairing --timeout 10s" + A));
        while (!repair.isDone() && (Files.notExists(mark) || Arrays.equals(before, Files.readAllBytes(file)))) {
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(200));
        }
        writer.kill("n3");
        repair.handle((answer, failure) -> answer).join();
        require(Files.exists(mark), "the repair ended before its node was killed");
    }

    private static void damageTables(String group) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve("n3"))) {
            for (Path table : files.filter(file -> file.toString().matches(".*" + group + ".*\\.sst")).toList()) {
                Files.write(table, new byte[(int) Files.size(table)]);
            }
        }
    }

    void record() {
        recordSalvage();
        writer.section("The interrupted repair and the damaged replica are reported, and repaired");
        await("repair --dry-run" + A, answer -> answer.path("repairs").size() == 2);
        writer.poll("repair --dry-run" + A, "kind", "node", "shard");
        writer.check("repair" + A, "complete", "shard", "repaired");
        for (String shard : List.of("repairing", "damaged")) {
            writer.check("kv put " + shard + " new 2 --concern all" + A, "-");
            writer.check("kv scan " + shard + A, "key", "value");
        }
        writer.section("The interrupted splits finish at the recorded key");
        for (String shard : SPLITS) {
            writer.check("shards split " + shard + " --yes" + A, "shard", "successors");
            writer.check("kv put by-" + shard + " banana 3" + A, "-");
            writer.check("kv put by-" + shard + " yak 4" + A, "-");
            for (String half : List.of(shard + "-a", shard + "-b")) {
                writer.check("kv scan " + half + A, "key", "value");
                writer.check("slots list " + half + A, "name", "condition");
            }
        }
        writer.check("topology show" + A, "routes");
        writer.section("The interrupted switchover finishes, and the old primary follows");
        writer.check("standby switchover moved " + SECOND + " --yes" + A, "shard", "successors");
        writer.check("app append moved cancel:distant" + B, "value");
        String words = writer.check("app append moved new" + B, "value").path("value").asString("");
        String follower = "app query moved all --consistency eventual" + A;
        await(follower, answer -> answer.path("value").asString("").equals(words));
        writer.poll(follower, "value");
    }

    private void recordSalvage() {
        writer.section("The set-aside replicas are listed, read and discarded");
        writer.poll("salvage list" + B);
        for (String id : writer.check("salvage list" + LOST).findValuesAsString("id")) {
            writer.check("salvage read " + id + " --save @/" + id + LOST, "-");
            if (id.startsWith("lost-gossip")) {
                writer.check("shards create salvaged --consensus gossip --replicas 1" + B, "-");
                writer.check("kv load salvaged --input @/" + id + B, "keys");
                writer.check("kv scan salvaged" + B, "key", "value");
            } else {
                writer.checkProbe("lines @/" + id);
            }
        }
        run("salvage list" + B).findValuesAsString("id").forEach(id -> writer.check("salvage discard " + id + " --yes" + B, "-"));
    }
}
