package io.quorate.statemachine.store.hosted;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** The failures of a replica that need an operator although it keeps serving. Times are nanoseconds of one monotonic clock. Thread-safe. */
public final class RecentFailures {
    /** One checkpoint may fail because a received snapshot replaces the state just then. */
    private static final int CHECKPOINTS_IN_A_ROW = 2;

    private static final long REJECTION_NANOS = Duration.ofMinutes(1).toNanos();

    private int failedCheckpoints;
    private String checkpointError = "";
    private OptionalLong keyRejectedNanos = OptionalLong.empty();
    private Optional<String> sessionLimit = Optional.empty();
    private long sessionsCheckedNanos;
    private Optional<String> mergeProblem = Optional.empty();
    private volatile Supplier<Optional<ShardTimes>> times = Optional::empty;
    private volatile LongPredicate stalled = nowNanos -> false;

    public void watchStalls(LongPredicate source) {
        stalled = source;
    }

    /** Returns whether the store has delayed its writes for most of the last half minute. */
    public boolean isStalled(long nowNanos) {
        return stalled.test(nowNanos);
    }

    public void watchTimes(Supplier<Optional<ShardTimes>> source) {
        times = source;
    }

    /** Returns the shard's times if this replica leads a primary. */
    public Optional<ShardTimes> times() {
        return times.get();
    }

    public synchronized void checkpointMade() {
        failedCheckpoints = 0;
    }

    public synchronized void checkpointFailed(Throwable cause) {
        failedCheckpoints++;
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        checkpointError = root.toString();
    }

    /** Returns why checkpoints keep failing, if they do. */
    public synchronized Optional<String> checkpointProblem() {
        return failedCheckpoints < CHECKPOINTS_IN_A_ROW
                ? Optional.empty()
                : Optional.of("its checkpoints keep failing, so its log grows: " + checkpointError);
    }

    public synchronized void mergeChecked(Optional<String> problem) {
        mergeProblem = problem;
    }

    /** Returns why the merge function of a gossip shard does not work, if that is so. */
    public synchronized Optional<String> mergeProblem() {
        return mergeProblem;
    }

    /** Notes which limit of the writer sessions is reached after a batch of this leader, if any. */
    public synchronized void sessionsChecked(Optional<String> limit, long nowNanos) {
        sessionLimit = limit;
        sessionsCheckedNanos = nowNanos;
    }

    /** Returns that limit for a minute. Only a batch expires sessions, so an idle shard may have room although it looks full. */
    public synchronized Optional<String> sessionLimit(long nowNanos) {
        return sessionLimit.filter(limit -> nowNanos - sessionsCheckedNanos < REJECTION_NANOS);
    }

    /** Notes that a write was rejected because the shard has no room for its idempotency key. */
    public synchronized void keyRejected(long nowNanos) {
        keyRejectedNanos = OptionalLong.of(nowNanos);
    }

    /** Returns whether that has happened within the last minute. */
    public synchronized boolean rejectsKeys(long nowNanos) {
        return keyRejectedNanos.isPresent() && nowNanos - keyRejectedNanos.getAsLong() < REJECTION_NANOS;
    }
}
