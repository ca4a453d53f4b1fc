package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.cluster.protocol.RepairOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A repair neither lets a replica vote without its memory nor destroys a last copy, and failover runs it unasked. */
@Tag("integration")
class ReplicaRepairTest {
    private static final List<String> ORDERED = List.of("raft", "paxos");

    private final DamagedCluster cluster = new DamagedCluster();
    private final Machine first = cluster.nodes.get(0);
    private final Machine second = cluster.nodes.get(1);
    private final Machine third = cluster.nodes.get(2);

    @BeforeEach
    void createShards() {
        for (String engine : List.of("raft", "paxos", "gossip")) {
            cluster.create(engine, engine, "kv");
        }
        cluster.write();
        cluster.awaitKeys(3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void flip(Machine node, String shard, String kind) {
        Harm.FLIP.apply(cluster.filesOf(node, shard).entrySet().stream()
                .filter(file -> file.getKey().contains(kind))
                .findFirst()
                .orElseThrow()
                .getValue());
    }

    @Test
    void aDamagedReplicaFormsNoMajorityWithOneThatSleptAndKeepsWhatOnlyItHas() {
        third.stop();
        cluster.write();
        second.stop();
        cluster.run("kv put gossip lonely only-on-n1 --concern one");
        first.stop();
        flip(first, "raft", "quorate-vote");
        flip(first, "gossip", ".wal");
        Harm.kinds(first.directory, "engines/paxos/.*wal").values().forEach(Harm.FLIP::apply);
        cluster.start(List.of(first, third));

        assertThat(cluster.run("repair gossip --node n1")).contains("so it is kept");
        Reply refused = cluster.attempt("repair --timeout 3s");
        assertThat(refused.code()).as(refused.text()).isEqualTo(7);
        assertThat(refused.text())
                .contains("node n2 was not checked", "raft on n1: not repaired", "paxos on n1: not repaired");
        assertThat(cluster.attempt("status --json").text()).contains("replica_damaged");
        await().atMost(Waiting.LIMIT).until(() -> cluster.setAside(first).size() == 3);
        assertThat(cluster.salvage(cluster.setAside(first).get(0))).contains("only-on-n1");
        assertThat(WriteLedger.keysIn(cluster.salvage(cluster.setAside(first).get(2))))
                .hasSize(6);

        cluster.start(List.of(second));
        ORDERED.forEach(this::assertCannotReturnAsItsOldSelf);
        cluster.run("repair");
        assertThat(Disk.contents(first.directory.resolve("shards/raft.shard")))
                .containsPattern("\"lastIndex\":([6-9]|\\d\\d)}");
        cluster.discardGossipCopies();
        cluster.awaitHealthy();
        second.stop();
        cluster.write();
        cluster.awaitKeys(2);
    }

    private void assertCannotReturnAsItsOldSelf(String name) {
        ShardDescriptor shard = cluster.shards.get(name);
        try (ClusterAdmin admin = cluster.admin()) {
            ClusterCalls calls = NodeModules.calls(admin);
            ThrowingCallable open = () -> calls.call(first.address(), ShardOps.OPEN, ShardOps.Open.of(shard, false));
            assertThatThrownBy(open).hasMessageContaining("stays closed");
            calls.call(first.address(), ShardOps.CLOSE, new ShardOps.Close(shard, Optional.empty()));
            RepairOps.Readmission answer = calls.onLeader(
                    shard.shard(),
                    RepairOps.FLOOR,
                    new RepairOps.Readmission(shard, PeerId.parse(first.peer()), Optional.empty()),
                    calls.deadline());
            assertThatThrownBy(() -> calls.call(first.address(), RepairOps.READMIT, answer))
                    .hasMessageContaining("must first leave");
            assertThatThrownBy(open).hasMessageContaining("has lost its votes");
        }
    }

    @Test
    void failoverRefillsWhatAScrubFindsAndAWipedNode() {
        cluster.run("peers remove raft n3");
        cluster.run("peers add raft " + third.address() + " --role witness");
        for (String shard : cluster.shards.keySet()) {
            cluster.run("snapshot take " + shard);
            flip(first, shard, "OPTIONS");
        }
        assertThat(cluster.run("repair --scrub --dry-run").lines())
                .filteredOn(line -> line.contains("on n1: would be repaired"))
                .hasSize(4);

        // The node stops in the middle of a repair, which it must remember.
        CompletableFuture<Reply> command =
                CompletableFuture.supplyAsync(() -> cluster.attempt("repair raft --timeout 2s"));
        await().atMost(Waiting.LIMIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> !cluster.setAside(first).isEmpty() || command.isDone());
        first.stop();
        command.join();
        cluster.start(List.of(first));
        cluster.run("failover enable");
        await().atMost(Waiting.LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(cluster.run("repair --dry-run")).contains("nothing needs"));
        // If the node led the metadata, it may have stopped with an entry that was never committed.
        cluster.setAside(first).stream()
                .filter(copy -> copy.shard().name().equals("meta"))
                .forEach(copy -> cluster.run("salvage discard " + copy.id() + " --yes"));
        cluster.discardGossipCopies();
        cluster.awaitHealthy();

        second.stop();
        Disk.delete(second.directory);
        cluster.start(List.of(second));
        await().atMost(Waiting.LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(cluster.run("repair --dry-run")).contains("nothing needs"));

        assertThat(cluster.run("losses list")).contains("the replica on n2");
        cluster.acknowledgeLosses();

        // A gossip replica that still runs hands its writes over, so no copy remains. A witness stays one.
        cluster.run("snapshot take gossip");
        flip(third, "gossip", "OPTIONS");
        cluster.run("snapshot take raft");
        flip(third, "raft", "WITNESS");
        assertThat(cluster.run("repair --scrub")).contains("raft on n3");
        cluster.awaitHealthy();
        cluster.write();
        cluster.awaitKeys(2);
        try (ClusterAdmin admin = cluster.admin()) {
            cluster.shards.forEach((name, shard) -> assertThat(
                            admin.members(shard.shard()).roles().values())
                    .containsExactly(Role.VOTER, Role.VOTER, name.equals("raft") ? Role.WITNESS : Role.VOTER));
        }
    }
}
