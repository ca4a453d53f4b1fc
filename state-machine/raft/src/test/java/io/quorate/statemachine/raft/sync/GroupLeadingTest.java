package io.quorate.statemachine.raft.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/** When a peer that was elected does not lead. */
class GroupLeadingTest extends OneGroup {
    @Test
    void aPeerThatJoinsAgainDoesNotLeadWithoutTheEntriesThatItHad() throws IOException {
        RaftSync sync = new RaftSync(this::sync, (id, failure) -> failures.add(failure));
        sync.remember(groupId, new PeerMemory(new VoteRecord(7, ""), 6, 9));
        GroupSync joined = sync.register(groupId, storage, Optional.empty());
        joined.watch(log);
        vote(8, "n1");
        assertThatThrownBy(() -> joined.leaderChanged(SELF, SELF))
                .isInstanceOf(MustReopenException.class)
                .hasMessageContaining("it left this group before, has joined it again, and lacks entries that it had");
        assertThat(log.closed)
                .as("or its first entry would look like those that it lacks")
                .isTrue();
    }

    @Test
    void aPeerDoesNotLeadATermInWhichItVotedForAnother() throws IOException {
        group.watch(log);
        vote(4, "n1");
        group.leaderChanged(SELF, SELF);
        assertThat(VoteMirror.read(current())).contains(new VoteRecord(4, "n1"));
        vote(5, "n2");
        group.leaderChanged(SELF, RaftPeerId.valueOf("n2"));
        assertThat(log.closed).isFalse();
        assertThatThrownBy(() -> group.leaderChanged(SELF, SELF))
                .isInstanceOf(MustReopenException.class)
                .hasMessageContaining("n1 was elected and must not lead")
                .hasMessageContaining("it promised VoteRecord[term=5, votedFor=n2]");
        assertThat(failures).hasSize(1);
        assertThat(log.closed)
                .as("or its first entry would stand among those of n2, under the same term")
                .isTrue();
    }

    /** It would lead a later term by the votes of its own. */
    @Test
    void anElectionThatWasOvertakenByAnotherOneOfItsPeerDoesNotLead() throws Exception {
        group.watch(log);
        vote(4, "n1");
        ThreadGroup division = new ThreadGroup("division");
        CountDownLatch ended = new CountDownLatch(1);
        Thread later = new Thread(division, () -> HeldEntries.await(ended, "its votes"), "n1@group-LeaderElection8");
        Thread asking = new Thread(division, () -> HeldEntries.await(ended, "a vote"), "n1@group-LeaderElection7-1");
        asking.start();
        assertThat(leads(division))
                .as("those that ask for its votes are no other election")
                .isEmpty();
        later.start();
        assertThat(leads(division))
                .hasValueSatisfying(refusal -> assertThat(refusal)
                        .isInstanceOf(MustReopenException.class)
                        .hasMessageContaining("its election was overtaken"));
        ended.countDown();
        later.join();
        asking.join();
    }

    /** Why the peer does not lead at the end of an election. */
    private Optional<Throwable> leads(ThreadGroup division) throws Exception {
        CompletableFuture<Void> end = new CompletableFuture<>();
        Runnable election = () -> {
            try {
                group.leaderChanged(SELF, SELF);
                end.complete(null);
            } catch (SyncFailedException e) {
                end.completeExceptionally(e);
            }
        };
        Thread thread = new Thread(division, election, "n1@group-LeaderElection7");
        thread.start();
        thread.join();
        return Optional.ofNullable(end.handle((done, failure) -> failure).get());
    }

    @Test
    void aPeerDoesNotLeadWhoseLogWasCutSinceItNotedWhatItsFollowersNeed() throws IOException {
        group.watch(log);
        vote(4, "n1");
        group.leaderChanged(SELF, SELF);
        log.endsBeforeWhatFollowersNeed = true;
        group.leaderChanged(SELF, RaftPeerId.valueOf("n2"));
        assertThatThrownBy(() -> group.leaderChanged(SELF, SELF))
                .isInstanceOf(MustReopenException.class)
                .hasMessageContaining("its log was truncated as it was elected");
    }

    @Test
    void aLeaderWhoseVoteCannotBeMadeDurableTakesNothingIntoItsLog() throws IOException {
        group.watch(log);
        failing = true;
        vote(4, "n1");
        assertThatThrownBy(() -> group.leaderChanged(SELF, SELF)).isSameAs(failures.get(0));
        assertThat(failures.get(0)).isNotInstanceOf(MustReopenException.class);
        assertThat(log.closed).isTrue();
    }

    @Test
    void aPeerDoesNotLeadWhileItsLogIsBeingTruncated() throws Exception {
        LogDirectorySync segments = new LogDirectorySync(current(), 4, DirectorySync.FSYNC);
        log.directory = Optional.of(segments);
        group.watch(log);
        vote(4, "n1");
        group.leaderChanged(SELF, SELF);
        CompletableFuture<Void> truncation = segments.truncate(11);
        group.leaderChanged(SELF, RaftPeerId.valueOf("n2"));
        CompletableFuture<Void> leading = CompletableFuture.runAsync(() -> group.leaderChanged(SELF, SELF));
        assertThatThrownBy(() -> leading.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        truncation.get();
        segments.flush(11).join();
        leading.get(60, TimeUnit.SECONDS);
        assertThat(failures).isEmpty();
    }

    @Test
    void aPeerWhoseLogIsNotTruncatedInTimeGivesUpRatherThanLead() throws IOException {
        LogDirectorySync segments = new LogDirectorySync(current(), 4, DirectorySync.FSYNC);
        log.directory = Optional.of(segments);
        log.patience = Duration.ofMillis(10);
        group.watch(log);
        vote(4, "n1");
        segments.truncate(11);
        assertThatThrownBy(() -> group.leaderChanged(SELF, SELF))
                .isInstanceOf(MustReopenException.class)
                .hasMessageContaining("its log is still being truncated");
        assertThat(failures).hasSize(1);
    }
}
