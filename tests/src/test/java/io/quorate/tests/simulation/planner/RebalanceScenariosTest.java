package io.quorate.tests.simulation.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.RebalanceOrder;
import io.quorate.tests.simulation.Simulator;
import io.quorate.topology.PeerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each scenario begins with five shards on n1, n2 and n3, two empty nodes, and failover disabled. */
class RebalanceScenariosTest {

    private final Simulator simulator = new Simulator(1);
    private final ModelCluster cluster = new ModelCluster(simulator, 5);
    private final ModelNode n4 = cluster.nodes.get(3);

    RebalanceScenariosTest() {
        IntStream.range(0, 5).forEach(i -> cluster.addShard("s" + i, i == 4, cluster.nodes.subList(0, 3)));
        cluster.policy = cluster.policy.withEnabled(false);
        simulator.runFor(20_000);
    }

    private void order(boolean byOperator, int seconds) {
        Map<PeerId, RebalanceOrder.Space> space = new HashMap<>();
        cluster.nodes.forEach(node -> space.put(node.peer, new RebalanceOrder.Space(0, Map.of())));
        for (int i = 0; i < seconds; i++) {
            cluster.meta().leader.rebalance(new RebalanceOrder(byOperator, space, Set.of()));
            simulator.runFor(1_000);
            assertThat(cluster.ledger.open()).hasSizeLessThan(2);
        }
    }

    private List<Long> replicas() {
        return cluster.nodes.stream()
                .map(node -> cluster.shards.stream()
                        .skip(1)
                        .filter(shard -> shard.members.containsKey(node))
                        .count())
                .toList();
    }

    private void beginMove() {
        cluster.shards.get(1).copyMillis = 20_000;
        order(true, 10);
        assertThat(cluster.shards.get(1).copying).containsKey(n4);
    }

    @Test
    void theNextPlannerFinishesTheMoveOfAStoppedCommandAndBeginsNoOther() {
        beginMove();
        cluster.meta().lead(cluster.nodes.get(1));
        simulator.runFor(60_000);
        assertThat(replicas()).containsExactly(4L, 5L, 5L, 1L, 0L);
    }

    @Test
    void aMoveToANodeThatDiesIsWithdrawnAndTheOthersGoOn() {
        beginMove();
        n4.kill();
        order(true, 150);
        assertThat(replicas()).containsExactly(4L, 4L, 4L, 0L, 3L);
    }

    @Test
    void maintenanceWithdrawsAMove() {
        beginMove();
        cluster.policy = cluster.policy.withPaused(true);
        order(true, 30);
        assertThat(replicas()).containsExactly(5L, 5L, 5L, 0L, 0L);
    }

    @Test
    void aShardWithADeadVoterStays() {
        cluster.nodes.get(2).kill();
        simulator.runFor(20_000);
        order(true, 20);
        assertThat(cluster.started).isEmpty();
    }

    @Test
    void failoverRebalancesOnlyIfAskedAndLeavesSparesEmpty() {
        cluster.policy = cluster.policy.withEnabled(true).withSpare(n4.peer.node(), true);
        order(false, 20);
        assertThat(cluster.started).noneMatch(FailoverAction::addsMember);
        cluster.policy = cluster.policy.withRebalance(true);
        order(false, 150);
        assertThat(replicas()).containsExactly(4L, 4L, 4L, 0L, 3L);
        assertThat(cluster.started).filteredOn(FailoverAction::addsMember).hasSize(3);
    }

    @Test
    void theOrderOfAStoppedCommandExpires() {
        cluster.policy = cluster.policy.withPaused(true);
        order(true, 1);
        simulator.runFor(5_000);
        cluster.policy = cluster.policy.withPaused(false);
        simulator.runFor(10_000);
        assertThat(cluster.started).isEmpty();
    }
}
