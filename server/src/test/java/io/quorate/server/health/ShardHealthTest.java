package io.quorate.server.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReplicaProblem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShardHealthTest {
    private static final PeerId N1 = new PeerId(new NodeId("n1"), new Incarnation(1));
    private static final PeerId N2 = new PeerId(new NodeId("n2"), new Incarnation(2));
    private static final List<Peer> BOTH = List.of(voter(N1), voter(N2));

    private static Peer voter(PeerId id) {
        return new Peer(id, "127.0.0.1:1", Role.VOTER);
    }

    private static LogStatus status(
            Optional<PeerId> leader, long applied, long committed, List<Peer> peers, Optional<ReplicaProblem> problem) {
        return new LogStatus(
                N1,
                leader,
                3,
                new Lsn(applied),
                applied,
                committed,
                0,
                peers,
                LogVersions.FIRST,
                problem.map(ReplicaProblem::text),
                problem.map(ReplicaProblem::kind),
                0);
    }

    private static ShardHealth judge(LogStatus status) {
        return ShardHealth.of("s", status);
    }

    @Test
    void aLeaderInOrderIsReady() {
        LogStatus status = status(Optional.of(N1), 5, 7, BOTH, Optional.empty());
        assertThat(judge(status).ready()).isTrue();
        assertThat(judge(status).problems()).isEmpty();
        assertThat(ShardHealth.role(status)).isEqualTo("leader");
        assertThat(ShardHealth.lag(status)).isEqualTo(2);
    }

    @Test
    void withoutALeaderItIsHealthyAndNotReady() {
        ShardHealth health = judge(status(Optional.empty(), 5, 5, BOTH, Optional.empty()));
        assertThat(health.healthy()).isTrue();
        assertThat(health.ready()).isFalse();
        assertThat(health.problems()).containsExactly("no leader is known");
    }

    @Test
    void beyondTheLagItIsNotReady() {
        assertThat(judge(status(Optional.of(N2), 5, 1005, BOTH, Optional.empty()))
                        .ready())
                .isTrue();
        assertThat(judge(status(Optional.of(N2), 5, 1006, BOTH, Optional.empty()))
                        .problems())
                .containsExactly("1001 entries behind: applied 5 of 1006");
    }

    @Test
    void aReplicaThatHasYetToCatchUpIsHealthyButNotReadyHoweverSmallItsLag() {
        LogStatus status = new LogStatus(
                N1,
                Optional.of(N2),
                3,
                new Lsn(5),
                5,
                7,
                0,
                BOTH,
                LogVersions.FIRST,
                Optional.empty(),
                Optional.empty(),
                7);
        assertThat(List.of(judge(status), ShardHealth.ofMultiMaster("s", status)))
                .allMatch(health -> health.healthy() && !health.ready());
    }

    @Test
    void whatTheReplicaComplainsOfIsUnhealthy() {
        ShardHealth health = judge(status(
                Optional.of(N2),
                5,
                5,
                BOTH,
                Optional.of(new ReplicaProblem(ReplicaProblem.Kind.FAILED, "its Raft division is closed"))));
        assertThat(health.healthy()).isFalse();
        assertThat(health.problems()).containsExactly("its Raft division is closed");
    }

    @Test
    void aLeaderThatCannotSendACheckpointIsUnhealthyButStaysReady() {
        String problem = "the checkpoint transfer to n2 failed 3 times in a row and is retried: its disk is full";
        ShardHealth health = judge(status(
                Optional.of(N1), 5, 5, BOTH, Optional.of(new ReplicaProblem(ReplicaProblem.Kind.WARNING, problem))));
        assertThat(health.healthy()).isFalse();
        assertThat(health.ready()).isTrue();
        assertThat(health.problems()).containsExactly(problem);
        assertThat(judge(status(
                                Optional.of(N1),
                                5,
                                1006,
                                BOTH,
                                Optional.of(new ReplicaProblem(ReplicaProblem.Kind.WARNING, problem))))
                        .ready())
                .isFalse();
        assertThat(judge(status(
                                Optional.of(N1),
                                5,
                                5,
                                BOTH,
                                Optional.of(new ReplicaProblem(ReplicaProblem.Kind.FAILED, "disk full"))))
                        .ready())
                .isFalse();
    }

    @Test
    void readinessFollowsTheKindOfAProblemAndNotItsText() {
        for (ReplicaProblem.Kind kind : ReplicaProblem.Kind.values()) {
            for (String text : List.of("reworded", "warning: reworded")) {
                LogStatus status = new LogStatus(
                        N1,
                        Optional.of(N1),
                        3,
                        new Lsn(5),
                        5,
                        5,
                        0,
                        BOTH,
                        LogVersions.FIRST,
                        Optional.of(text),
                        Optional.of(kind),
                        0);
                assertThat(judge(status).ready())
                        .as("%s: %s", kind, text)
                        .isEqualTo(kind == ReplicaProblem.Kind.WARNING || kind == ReplicaProblem.Kind.DISPUTED);
            }
        }
    }

    @Test
    void aReplicaThatIsNoMemberYetIsNotReady() {
        LogStatus status = status(Optional.of(N2), 5, 5, List.of(voter(N2)), Optional.empty());
        assertThat(judge(status).problems()).containsExactly("this node is no member yet");
        assertThat(ShardHealth.role(status)).isEqualTo("none");
    }

    @Test
    void aNodeIsReadyOnlyWhileItServesAndAllShardsAre() {
        ShardHealth good = judge(status(Optional.of(N2), 5, 5, BOTH, Optional.empty()));
        ShardHealth bad = judge(status(Optional.empty(), 5, 5, BOTH, Optional.empty()));
        assertThat(new NodeHealth(
                                N1.node(),
                                Optional.of(N1),
                                NodePhase.SERVING,
                                List.of(good),
                                Map.of(),
                                Optional.empty())
                        .ready())
                .isTrue();
        assertThat(new NodeHealth(
                                N1.node(),
                                Optional.of(N1),
                                NodePhase.SERVING,
                                List.of(good, bad),
                                Map.of(),
                                Optional.empty())
                        .ready())
                .isFalse();
        assertThat(new NodeHealth(
                                N1.node(),
                                Optional.of(N1),
                                NodePhase.DRAINING,
                                List.of(good),
                                Map.of(),
                                Optional.empty())
                        .ready())
                .isFalse();
        NodeHealth unreadable = new NodeHealth(
                N1.node(), Optional.of(N1), NodePhase.SERVING, List.of(good), Map.of("t", "closed"), Optional.empty());
        assertThat(unreadable.ready()).isFalse();
        assertThat(unreadable.healthy()).isFalse();
        assertThat(unreadable.toJson()).contains("\"shard\":\"t\"", "\"problems\":[\"closed\"]");
    }

    @Test
    void contradictionsAreRefused() {
        LogStatus status = status(Optional.of(N1), 5, 5, BOTH, Optional.empty());
        assertThatThrownBy(() -> new ShardHealth("s", status, true, true, List.of("but")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new ShardHealth("s", status, false, true, List.of()))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
