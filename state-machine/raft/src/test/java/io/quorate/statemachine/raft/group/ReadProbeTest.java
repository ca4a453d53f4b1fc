package io.quorate.statemachine.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.client.concurrent.SharedRounds;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReadProbeTest {
    private final TestGroup group = new TestGroup("a", "b", "c");
    private final TestPeers peers = new TestPeers();
    private final ShardMetrics metrics = new ShardMetrics(new ShardId("s1"));
    private final ReadProbe engine = new ReadProbe(group, UUID.randomUUID(), peers, new TestStreams());
    private final SharedRounds probe = SharedRounds.of(engine::readIndex, metrics::probed);

    private void confirm() {
        peers.take().answer().complete(new PeerCalls.LogState(1, 0, 0));
    }

    @Test
    void aMajorityInTheSameTermConfirmsTheLeader() {
        CompletableFuture<Long> read = probe.join();
        assertThat(read).isNotDone();
        confirm();
        assertThat(read).isCompletedWithValue(group.committedIndex());
    }

    @Test
    void aRoundEndsAlsoWithAVoterWhoseAddressIsGoneAndTheNextBegins() {
        group.become("a");
        group.leave("b"); // two voters become one: b's address is gone with the configuration
        CompletableFuture<Long> read = probe.join();
        assertThatThrownBy(read::join).hasCauseInstanceOf(ReadUnavailableException.class);
        group.become("a", "b");
        CompletableFuture<Long> next = probe.join();
        confirm();
        assertThat(next).isCompletedWithValue(group.committedIndex());
    }

    @Test
    void aRoundEndsWhenNoMajorityCanAnswerAnyMore() {
        CompletableFuture<Long> read = probe.join();
        CompletableFuture<Long> later = probe.join();
        peers.take().answer().completeExceptionally(new IllegalStateException("down"));
        assertThat(read).isNotDone();
        peers.take().answer().completeExceptionally(new IllegalStateException("down"));
        assertThatThrownBy(read::join).hasCauseInstanceOf(ReadUnavailableException.class);
        confirm();
        assertThat(later).isCompletedWithValue(group.committedIndex());
    }

    @Test
    void readsThatCameBeforeARoundBeganShareItAndCostOneQuestionToEachVoter() {
        CompletableFuture<Long> first = probe.join();
        List<CompletableFuture<Long>> waiting = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            waiting.add(probe.join());
        }
        assertThat(peers.open()).as("questions to the two others").hasSize(2);
        confirm();
        assertThat(first).isDone();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        peers.take();
        assertThat(peers.open()).as("one further round for all thousand").hasSize(2);
        confirm();
        assertThat(waiting).allMatch(CompletableFuture::isDone);
        peers.take();
        assertThat(peers.open()).as("no round without a read").isEmpty();
        assertThat(metrics.registry()
                        .getTimers()
                        .get("quorate.read.probe;shard=s1")
                        .getCount())
                .isEqualTo(2);
    }

    @Test
    void theReadsOfOneMessageShareOneRoundThatBeginsAfterTheLast() {
        List<CompletableFuture<Long>> reads = new ArrayList<>();
        DeferredWakeups.during(() -> {
            reads.add(probe.join());
            reads.add(probe.join());
            assertThat(peers.open()).isEmpty();
        });
        CompletableFuture<Long> later = probe.join();
        confirm();
        assertThat(reads).allMatch(CompletableFuture::isDone);
        assertThat(later).isNotDone();
    }

    @Test
    void roundsOfASingleVoterFollowEachOtherHoweverManyThereAre() {
        AtomicInteger left = new AtomicInteger(100_000);
        CompletableFuture<Long> last = new CompletableFuture<>();
        probe.join();
        readAgain(probe.join(), left, last);
        group.become("a");
        confirm();
        assertThat(last).isCompletedWithValue(group.committedIndex());
    }

    /** As whoever reads one thing after another. */
    private void readAgain(CompletableFuture<Long> read, AtomicInteger left, CompletableFuture<Long> last) {
        read.whenComplete((index, failure) -> {
            if (failure != null) {
                last.completeExceptionally(failure);
            } else if (left.decrementAndGet() == 0) {
                last.complete(index);
            } else {
                readAgain(probe.join(), left, last);
            }
        });
    }

    @Test
    void aHigherTermEndsTheRound() {
        CompletableFuture<Long> read = probe.join();
        peers.take().answer().complete(new PeerCalls.LogState(2, 0, 0));
        assertThatThrownBy(read::join).hasCauseInstanceOf(ReadUnavailableException.class);
    }

    /** Its commit index may lag behind what the leader before it acknowledged. */
    @Test
    void aNewLeaderConfirmsNothingBeforeAnEntryOfItsTermIsCommitted() {
        group.leadAnew(2);
        assertFails(probe.join(), RejectReason.UNAVAILABLE, "has not committed an entry of its own term yet");
        assertThat(peers.open()).as("nobody is asked").isEmpty();
        group.commitInTerm();
        CompletableFuture<Long> read = probe.join();
        peers.take().answer().complete(new PeerCalls.LogState(2, 0, 0));
        assertThat(read).isCompletedWithValue(group.committedIndex());
    }

    @Test
    void whoIsDeposedWhileItAsksConfirmsNothingAlsoIfItLeadsAgain() {
        CompletableFuture<Long> deposed = probe.join();
        group.follow("b");
        confirm();
        assertFails(deposed, RejectReason.NOT_LEADER, "does not lead (any more)");
        peers.take();

        group.leadAnew(1);
        CompletableFuture<Long> elected = probe.join();
        group.leadAnew(3);
        group.commitInTerm();
        confirm();
        assertFails(elected, RejectReason.NOT_LEADER, "does not lead (any more)");
    }

    private static void assertFails(CompletableFuture<Long> read, RejectReason reason, String message) {
        assertThat(read).isCompletedExceptionally();
        assertThatThrownBy(read::join)
                .hasMessageContaining(message)
                .cause()
                .isInstanceOfSatisfying(
                        ReadUnavailableException.class,
                        e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
