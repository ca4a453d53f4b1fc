package io.quorate.failover.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.cluster.metadata.DeclaredVoters.Vacancy;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RejoinPlanTest {
    private static final Peer A = peer("a", Role.VOTER);
    private static final Peer B = peer("b", Role.VOTER);
    private static final Peer OBSERVER = peer("o", Role.OBSERVER);
    private static final Peer WITNESS = peer("w", Role.WITNESS);

    private static Peer peer(String node, Role role) {
        return new Peer(new PeerId(new NodeId(node), new Incarnation(1)), node + ":7001", role);
    }

    private static Vacancy place(String left, String successor, Role role) {
        return new Vacancy(new NodeId(left), new NodeId(successor), role);
    }

    private static RejoinPlan plan(List<Peer> members, Vacancy... vacancies) {
        ClusterId cluster = ClusterId.parse(new UUID(1, 2).toString());
        ShardDescriptor former = new ShardDescriptor(cluster, new ShardId("s"), Generation.FIRST, "kv", members);
        return new RejoinPlan(former, 3, List.of(vacancies), new RejoinPlan.Saved("/f", 0, true, false, 1), List.of());
    }

    @Test
    void theWitnessAndAMissingVoterKeepTheirPlacesButAnObserverDoesNot() {
        RejoinPlan plan = plan(List.of(A, B, OBSERVER, WITNESS));
        assertThat(plan.unfilled(List.of(A)))
                .containsExactly(place("b", "b", Role.VOTER), place("w", "w", Role.WITNESS));
        assertThat(plan.unfilled(List.of(A, B, WITNESS))).isEmpty();
    }

    @Test
    void anUnfinishedReplacementKeepsItsSuccessor() {
        Vacancy replacement = place("c", "o", Role.VOTER);
        List<Peer> members = List.of(A, B, OBSERVER);
        assertThat(plan(members, replacement).unfilled(members)).containsExactly(replacement);
    }
}
