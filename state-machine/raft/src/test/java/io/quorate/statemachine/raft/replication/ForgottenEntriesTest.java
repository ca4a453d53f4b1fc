package io.quorate.statemachine.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.replication.ForgottenEntries.Verdict;
import io.quorate.statemachine.shard.peer.PeerCalls.LogState;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The follower has acknowledged index 10 of term 2, and its replies ask for index 8. */
class ForgottenEntriesTest {
    private final CompletableFuture<LogState> answer = new CompletableFuture<>();
    private final AtomicLong now = new AtomicLong();
    private final ForgottenEntries entries =
            new ForgottenEntries(index -> answer.thenApply(its -> Verdict.of(its, index, 2)), now::get);

    private Set<Verdict> afterTenSecondsOfReplies() {
        Set<Verdict> verdicts = EnumSet.noneOf(Verdict.class);
        for (int second = 0; second < 10; second++) {
            now.addAndGet(TimeUnit.SECONDS.toNanos(1));
            verdicts.add(entries.judge(10, 8));
        }
        return verdicts;
    }

    @Test
    void lateRepliesOfAFollowerThatHasTheEntriesAreNoLoss() {
        assertThat(afterTenSecondsOfReplies()).containsExactly(Verdict.HOLDS);
        answer.complete(new LogState(2, 10, 2));
        assertThat(afterTenSecondsOfReplies()).containsExactly(Verdict.HOLDS);
    }

    @Test
    void aShorterLogIsALoss() {
        answer.complete(new LogState(2, 7, -1));
        assertThat(afterTenSecondsOfReplies()).contains(Verdict.LOST);
    }

    @Test
    void anotherEntryAtTheIndexIsALoss() {
        answer.complete(new LogState(2, 12, 1));
        assertThat(afterTenSecondsOfReplies()).contains(Verdict.LOST);
    }

    @Test
    void aFollowerThatDoesNotAnswerGetsTheEntriesWithoutAnAccusation() {
        answer.completeExceptionally(new TimeoutException());
        assertThat(afterTenSecondsOfReplies()).containsExactly(Verdict.HOLDS, Verdict.UNKNOWN);
    }
}
