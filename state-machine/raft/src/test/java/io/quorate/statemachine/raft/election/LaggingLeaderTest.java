package io.quorate.statemachine.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.group.TestGroup;
import io.quorate.statemachine.raft.group.TestPeers;
import io.quorate.topology.Peer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replica a is elected with 1000 committed entries. */
class LaggingLeaderTest {
    private static final Peer B = TestGroup.peer("b");
    private static final Peer C = TestGroup.peer("c");

    private final TestGroup group = new TestGroup("a", "b", "c");
    private final TestPeers peers = new TestPeers();
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private final Elected replica = new Elected();
    private final LaggingLeader leader = new LaggingLeader(group, UUID.randomUUID(), peers, replica, checks::add);

    private static final class Elected implements LaggingLeader.Replica {
        private final List<Peer> handedTo = new ArrayList<>();
        private List<Peer> heirs = List.of(C);
        private boolean ready;
        private long applied;

        @Override
        public boolean isElectedButNotReady() {
            return !ready;
        }

        @Override
        public long appliedIndex() {
            return applied;
        }

        @Override
        public List<Peer> heirs() {
            return heirs;
        }

        @Override
        public CompletableFuture<?> handTo(Peer heir) {
            handedTo.add(heir);
            return CompletableFuture.completedFuture(null);
        }
    }

    private void succeedB() {
        leader.leaderChanged(false);
        leader.leaderLost(B.id());
        leader.leaderChanged(true);
    }

    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "0, 50, 1000, true, it replays and the other has applied everything",
        "0, 0, 750, true, the other has a quarter of the backlog",
        "0, 0, 749, false, both replay",
        "0, 200, 1000, false, it is done within four checks",
        "900, 900, 1000, false, it has paused with the lag of any follower"
    })
    void itHandsOverOnlyIfThatIsFaster(long atElection, long atCheck, long other, boolean handsOver, String when) {
        replica.applied = atElection;
        succeedB();
        replica.applied = atCheck;
        peers.setApplied(C, other);

        checks.remove().run();

        assertThat(replica.handedTo).as(when).isEqualTo(handsOver ? List.of(C) : List.of());
    }

    @Test
    void itChecksAgainUntilAVoterHasTheWholeLogAndAnswers() {
        replica.heirs = List.of();
        succeedB();
        checks.remove().run();
        replica.heirs = List.of(C);
        checks.remove().run();
        assertThat(replica.handedTo).isEmpty();

        peers.setApplied(C, 1000);
        checks.remove().run();

        assertThat(replica.handedTo).containsExactly(C);
    }

    @Test
    void aReplicaThatHasKnownNoLeaderSinceItsStartTriesEachVoter() {
        replica.heirs = List.of(B, C);
        peers.setApplied(B, 0);
        peers.setApplied(C, 1000);
        leader.leaderChanged(true);

        checks.remove().run();
        checks.remove().run();

        assertThat(replica.handedTo).containsExactly(C);
    }

    @Test
    void theLeaderThatWasReplacedIsNoHeir() {
        replica.heirs = List.of(B);
        peers.setApplied(B, 1000);
        succeedB();

        checks.remove().run();

        assertThat(replica.handedTo).isEmpty();
    }

    @Test
    void theTargetOfAPlannedTransferKeepsTheLeadership() {
        leader.leaderChanged(false);
        leader.leaderChanged(true);

        assertThat(checks).isEmpty();
    }

    @Test
    void theChecksEndWhenTheLeaderIsReadyOrItsTermIsOver() {
        peers.setApplied(C, 1000);
        succeedB();
        group.leadAnew(2);
        checks.remove().run();
        succeedB();
        replica.ready = true;
        checks.remove().run();

        assertThat(checks).isEmpty();
        assertThat(replica.handedTo).isEmpty();
    }
}
