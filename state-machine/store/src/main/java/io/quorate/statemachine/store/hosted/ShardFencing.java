package io.quorate.statemachine.store.hosted;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.Slot;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** What a replica offers to the module that manages its {@link ShardGuard}. Thread-safe. */
public interface ShardFencing {
    /** Changes the guard, on the leader. The outcome is {@code Rejected} if the guard is not the expected one. */
    CompletableFuture<AppendOutcome> change(ShardGuard.Swap swap, Duration timeout);

    /** Keeps this leader of a standby from taking its primary's silence for a failure, until the primary is heard again. */
    void stopWaitingForPrimary();

    /** A linearizable read barrier that also passes on a standby and on a fenced primary. */
    CompletableFuture<Void> catchUp(Duration timeout);

    /** Completes when a majority has confirmed that this replica leads. Unlike {@link #catchUp}, it waits for no entry to be applied. */
    CompletableFuture<Void> confirmLeader(Duration timeout);

    /** Returns the epoch in which this replica leads, once it has applied the entries of all earlier leaders. */
    OptionalLong readyEpoch();

    /** Lets this replica serve under that guard until {@link System#nanoTime} reaches the given time. */
    void extendLease(ShardGuard guard, long untilNanos);

    /** Returns true if this replica needs a lease and holds none. */
    boolean isFenced();

    /** Returns why this replica could not log an entry now, such as a full disk. */
    Optional<String> appendProblem();

    /** Sets the gauge of what stands in the way of an automatic promotion. */
    void reportProblems(int count);

    /** Returns the count that was reported last. */
    int problems();

    /** Says which slots lead to the standby of a primary's guard, whose terms the shard cannot read. */
    void cover(ShardGuard guard, Predicate<Slot> slots);

    /** Returns whether a slot leads to the standby of this guard; empty until {@link #cover} was called for the guard. */
    Optional<Boolean> covers(ShardGuard guard, Slot slot);
}
