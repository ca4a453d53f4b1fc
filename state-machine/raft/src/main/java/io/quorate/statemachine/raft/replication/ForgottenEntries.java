package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.apache.ratis.server.leader.FollowerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a follower that lacks entries which it has acknowledged to this leader. Ratis never lowers a match index, and so would not send
 * them again. A reply that asks for such entries may only be late, for seconds under overload, so the follower is asked what its log holds
 * now. Thread-safe.
 */
final class ForgottenEntries {
    private static final Logger log = LoggerFactory.getLogger(ForgottenEntries.class);

    private static final int REPLIES = 3;
    private static final long NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What a follower's log says about an entry that it has acknowledged. */
    enum Verdict {
        HOLDS,
        LOST,
        UNKNOWN;

        /** @param term of the entry in the leader's log, or -1 if the entry has left it */
        static Verdict of(PeerCalls.LogState follower, long index, long term) {
            if (follower.termAtIndex() == PeerCalls.PURGED) {
                return HOLDS;
            }
            if (follower.flushedIndex() < index) {
                return LOST;
            }
            return term < 0 ? UNKNOWN : follower.termAtIndex() == term ? HOLDS : LOST;
        }
    }

    private final LongFunction<CompletableFuture<Verdict>> ask;
    private final LongSupplier nanoTime;

    private long seenMatch = -1;
    private long sinceNanos;
    private int replies;
    private Optional<CompletableFuture<Verdict>> asked = Optional.empty();

    /** @param ask asks the follower about the entry at an index, without blocking */
    ForgottenEntries(LongFunction<CompletableFuture<Verdict>> ask, LongSupplier nanoTime) {
        this.ask = ask;
        this.nanoTime = nanoTime;
    }

    static ForgottenEntries of(RaftContext shard, Peer follower) {
        return new ForgottenEntries(
                index -> shard.node()
                        .peers()
                        .logState(follower, shard.descriptor().groupId(), index)
                        .thenApplyAsync(
                                its -> Verdict.of(its, index, shard.view().termAt(index)),
                                shard.node().executors().workers()),
                System::nanoTime);
    }

    /** Takes a reply in which the follower refuses a request and asks for an index. */
    void refused(FollowerInfo follower, long wanted) {
        long match = follower.getMatchIndex();
        Verdict verdict = judge(match, wanted);
        if (verdict == Verdict.HOLDS) {
            return;
        }
        if (verdict == Verdict.LOST) {
            log.warn(
                    "{} has lost the entries from {} to {}, which it had acknowledged; sending them again",
                    follower.getName(),
                    wanted,
                    match);
        }
        follower.setSnapshotIndex(-1); // This is the only public way to reset the match index.
        follower.setNextIndex(wanted);
    }

    /** Returns {@code HOLDS} until the follower has repeated its request for a while, and the question to it has ended. */
    synchronized Verdict judge(long match, long wanted) {
        if (wanted > match || match != seenMatch) {
            seenMatch = match;
            replies = 0;
            asked = Optional.empty();
        } else if (replies++ == 0) {
            sinceNanos = nanoTime.getAsLong();
        } else if (asked.isEmpty() && replies >= REPLIES && nanoTime.getAsLong() - sinceNanos >= NANOS) {
            asked = Optional.of(ask.apply(match).exceptionally(silent -> Verdict.UNKNOWN));
        }
        Optional<Verdict> answer = asked.filter(CompletableFuture::isDone).map(CompletableFuture::join);
        if (answer.isPresent()) {
            asked = Optional.empty();
            replies = 0;
        }
        return answer.orElse(Verdict.HOLDS);
    }
}
