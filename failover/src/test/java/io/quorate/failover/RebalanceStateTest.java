package io.quorate.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failover.execute.FailoverJson.BegunMove;
import io.quorate.failover.execute.FailoverJson.Rebalancing;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.RebalanceForecast;
import io.quorate.failover.plan.RebalanceOrder;
import io.quorate.failover.plan.ReplicaMove;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RebalanceStateTest {
    private static final ReplicaMove MOVE =
            new ReplicaMove(new ShardId("orders"), new NodeId("n1"), new NodeId("n2"), 5);

    private static BegunMove begun(Outcome outcome) {
        return new BegunMove(
                8,
                MOVE,
                new Peer(new PeerId(MOVE.to(), new Incarnation(1)), "127.0.0.1:7002", Role.VOTER),
                outcome,
                "why");
    }

    private static Rebalancing answer(List<ReplicaMove> left, String... obstacles) {
        return new Rebalancing(8, List.of(), new RebalanceForecast(left, List.of(obstacles)), List.of());
    }

    @Test
    void aMoveCountsOnceItHasEndedAndBarsItsWayBack() {
        RebalanceState running = RebalanceState.NEW.from(8).after(begun(Outcome.RUNNING));
        RebalanceState done = running.from(9).after(begun(Outcome.DONE));

        assertThat(running.seenId()).contains(7L);
        assertThat(done.barred()).containsExactly(new RebalanceOrder.Place(MOVE.shard(), MOVE.from()));
        assertThat(AdminJson.read(AdminJson.asReceived(done), RebalanceState.class))
                .isEqualTo(done);
        assertThat(done.report(answer(List.of()), false, false))
                .contains(new RebalanceReport(List.of(MOVE), List.of()));
    }

    @Test
    void aFailedMoveIsReportedAndNotTriedAgain() {
        RebalanceState failed = RebalanceState.NEW.after(begun(Outcome.FAILED));

        assertThat(failed.barred()).containsExactly(new RebalanceOrder.Place(MOVE.shard(), MOVE.to()));
        assertThat(failed.problems()).containsExactly("shard orders did not move to n2: why");
    }

    @Test
    void obstaclesGetTimeToPassAndMovesTheWholeTimeout() {
        RebalanceState state = RebalanceState.NEW;

        assertThat(state.report(answer(List.of(), "n3 is down"), false, false)).isEmpty();
        assertThat(state.report(answer(List.of(), "n3 is down"), true, false)
                        .orElseThrow()
                        .problems())
                .containsExactly("n3 is down");
        assertThat(state.report(answer(List.of(MOVE)), true, false)).isEmpty();
        assertThat(state.report(answer(List.of(MOVE)), true, true).orElseThrow().isComplete())
                .isFalse();
    }
}
