package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.recovery.ClusterRecovery;
import io.quorate.failover.recovery.RecoveryResult;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The voter n3 is lost. The voter n1 is the source of the recovery, and the observer n2 receives the shard from it. */
@Tag("integration")
class RecoveryTransferTest {
    private static final NodeId N1 = new NodeId("n1");

    private LocalCluster nodes;
    private ClusterAdmin admin;
    private final List<ShardId> shards = List.of(new ShardId("paxos"), new ShardId("raft"));

    @BeforeEach
    void loseAVoter(@TempDir Path directory) throws IOException {
        nodes = LocalCluster.embedded(directory, name -> new LogApplication()).init(1);
        admin = nodes.admin();
        nodes.start(2);
        for (ShardId shard : shards) {
            admin.typed().createShard(shard, KvApplication.NAME, List.of(N1), 1, Consensus.of(shard.value()));
            admin.addPeer(shard, nodes.address(2), Role.OBSERVER);
            nodes.run("kv put " + shard + " paid yes");
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> nodes.shard("n2", shard).status().applied().value() > 0);
        }
        nodes.stop(2);
        nodes.start(3);
        shards.forEach(shard -> admin.addPeer(shard, nodes.address(3), Role.VOTER));
        nodes.stop(3);
        nodes.start(2);
    }

    @AfterEach
    void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    private RecoveryResult recover(Consumer<String> progress) {
        ClusterRecovery recovery = new ClusterRecovery(admin, progress);
        return recovery.recover(recovery.plan(Set.of(new NodeId("n3"))));
    }

    /** Ends the recovery where n2 has joined the new generations, and has received nothing of them. */
    private void interruptBeforeTheTransfers() throws IOException {
        assertThatThrownBy(() -> recover(step -> {
                    if (step.endsWith("copying it to n2")) {
                        throw new IllegalStateException("killed");
                    }
                }))
                .hasMessage("killed");
        for (ShardId shard : shards) {
            nodes.host("n2").shards().join(nodes.shard("n1", shard).descriptor(), Optional.empty());
        }
    }

    @Test
    void aSurvivorKeepsItsWritesIfTheSourceIsLostBeforeTheTransfer() throws IOException {
        interruptBeforeTheTransfers();
        nodes.stop(1);

        List<SetAsideReplica> copies = new SetAsideDirectory(nodes.data(2)).list();
        assertThat(copies).extracting(copy -> copy.shard().name()).containsExactly("paxos", "raft");
        assertThat(nodes.attempt("recover --lost n1,n3 --yes", step -> {}).out())
                .contains("no survivor has its data");
        for (SetAsideReplica copy : copies) {
            Path saved = nodes.directory().resolve(copy.id());
            nodes.run("salvage read " + copy.id() + " --save " + saved);
            assertThat(saved).content().contains("\"key\":\"paid\"");
        }
    }

    @Test
    void aRecoveryThatFinishesLeavesNoCopy() throws IOException {
        interruptBeforeTheTransfers();
        nodes.start(2);

        assertThat(recover(step -> {}).failures()).isEmpty();

        assertThat(NodeModules.calls(admin).everybody().setAside()).isEmpty();
        shards.forEach(
                shard -> assertThat(nodes.run("kv get " + shard + " paid")).contains("yes"));
    }

    @Test
    void theOldReplicasStayUntilTheLastTransferHasEnded() {
        List<Integer> kept = new ArrayList<>();

        recover(step -> {
            if (step.startsWith("removing the lost nodes")) {
                kept.add(new SetAsideDirectory(nodes.data(2)).ids().size());
            }
        });

        assertThat(kept).containsExactly(shards.size());
        assertThat(NodeModules.calls(admin).everybody().setAside()).isEmpty();
    }
}
