package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.shard.health.TransferBackoff;
import java.util.Iterator;
import java.util.Optional;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.Timestamp;

/**
 * Finds out how the checkpoint transfers to one follower end, which Ratis only logs, and paces them by a {@link TransferBackoff}.
 * Owned by the sender's thread, in which Ratis runs a transfer to its end; {@link #problem} is for any thread.
 */
final class CheckpointTransfers {
    private static final long NONE = -1;
    private static final String REMOTE_CAUSE =
            "the peer did not accept it; check the peer's disk, and both nodes' logs";

    private final FollowerInfo follower;
    private final TransferBackoff backoff;
    /** The index of the checkpoint whose transfer has started and has not been evaluated. */
    private long startedIndex = NONE;

    private String cause = REMOTE_CAUSE;
    private Timestamp answerAtLastFailure;

    CheckpointTransfers(FollowerInfo follower) {
        this.follower = follower;
        this.backoff = new TransferBackoff(follower.getId().toString());
        this.answerAtLastFailure = follower.getLastRpcResponseTime();
    }

    /** Starts the transfer of the checkpoint at an index; returns false during the pause after a failure. */
    boolean tryStart(long index) {
        if (!backoff.isDue(System.nanoTime())) {
            return false;
        }
        startedIndex = index;
        cause = REMOTE_CAUSE;
        return true;
    }

    /** Returns the same chunks, and keeps the cause if one of them cannot be read. */
    <T> Iterable<T> watch(Iterable<T> chunks) {
        return () -> new Iterator<>() {
            private final Iterator<T> source = chunks.iterator();

            @Override
            public boolean hasNext() {
                return source.hasNext();
            }

            @Override
            public T next() {
                try {
                    return source.next();
                } catch (RuntimeException e) {
                    cause = "this node cannot read it: " + (e.getCause() == null ? e : e.getCause());
                    throw e;
                }
            }
        };
    }

    /** Evaluates the transfer that has just ended, if there is one. */
    void finish() {
        if (startedIndex == NONE) {
            return;
        }
        if (follower.getSnapshotIndex() >= startedIndex) {
            backoff.reset();
        } else {
            Timestamp answer = follower.getLastRpcResponseTime();
            backoff.failed(System.nanoTime(), answer.compareTo(answerAtLastFailure) > 0, cause);
            answerAtLastFailure = answer;
        }
        startedIndex = NONE;
    }

    /** The follower needs no checkpoint. */
    void notNeeded() {
        backoff.reset();
    }

    Optional<String> problem() {
        return backoff.problem();
    }
}
