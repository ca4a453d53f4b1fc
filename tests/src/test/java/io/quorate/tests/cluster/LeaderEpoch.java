package io.quorate.tests.cluster;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.ReplicatedLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One leader in one epoch, for the steps of a test that a change of leaders interrupts. An election may happen at any time, so such a
 * step runs in {@link #repeat} and waits for its calls with {@link #join}. Any other failure, and above all a wrong result, fails the test.
 */
public final class LeaderEpoch {
    private static final Logger log = LoggerFactory.getLogger(LeaderEpoch.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

    private final ReplicatedLog leader;
    private final long epoch;

    private static final class InterruptedStepException extends RuntimeException {
        private static final long serialVersionUID = 1;

        InterruptedStepException(Object evidence) {
            super("the leader changed or was not ready: " + evidence);
            log.warn("repeating a step, because {}", getMessage());
        }
    }

    public LeaderEpoch(ReplicatedLog leader) {
        this.leader = leader;
        this.epoch = leader.status().epoch();
    }

    /** Runs a step until no change of leaders interrupts it. The appends of an interrupted run may have been committed. */
    public static void repeat(Runnable step) {
        repeatAndGet(() -> {
            step.run();
            return null;
        });
    }

    /** As {@link #repeat}, and returns the result of the last run. */
    public static <T> T repeatAndGet(Supplier<T> step) {
        return Awaitility.await("a step under one leader")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreException(InterruptedStepException.class)
                .until(() -> Optional.ofNullable(step.get()), result -> true) // Awaitility accepts no null.
                .orElse(null);
    }

    /** Returns an outcome, but interrupts the step if that is {@code NOT_LEADER}. */
    public static AppendOutcome unlessNotLeader(AppendOutcome outcome) {
        if (outcome instanceof Rejected rejected && rejected.reason() == RejectReason.NOT_LEADER) {
            throw new InterruptedStepException(outcome);
        }
        return outcome;
    }

    public ReplicatedLog leader() {
        return leader;
    }

    /**
     * Waits for an append, a read or a change of members. It interrupts the step if the answer is {@code NOT_LEADER} or {@code PASSING},
     * or if the call is undecided and this epoch has ended. So does a read that is {@code UNAVAILABLE}, as it is on a new leader until its
     * first entry is committed.
     */
    public <T> T join(CompletableFuture<T> call) {
        try {
            T result = call.join();
            if (result instanceof AppendOutcome outcome && isUndecided(unlessNotLeader(outcome)) && hasEnded()) {
                throw new InterruptedStepException(outcome);
            }
            return result;
        } catch (CompletionException failure) {
            if (interrupts(failure.getCause())) {
                throw new InterruptedStepException(failure.getCause());
            }
            throw failure;
        }
    }

    /** Runs assertions that hold only while this leader stays. If they fail and this epoch has ended, it interrupts the step. */
    public void whileLeading(Runnable assertions) {
        try {
            assertions.run();
        } catch (AssertionError failure) {
            if (hasEnded()) {
                throw new InterruptedStepException(failure);
            }
            throw failure;
        }
    }

    private static boolean isUndecided(AppendOutcome outcome) {
        return outcome instanceof Indeterminate
                || outcome instanceof Committed committed
                        && !committed.missing().isEmpty();
    }

    private boolean interrupts(Throwable failure) {
        if (failure instanceof MembershipException change) {
            boolean undecided = change.fate() == Fate.INDETERMINATE || change.fate() == Fate.BUSY;
            return change.fate() == Fate.PASSING || undecided && hasEnded();
        }
        return isNotLeader(failure)
                || failure instanceof ReadUnavailableException read
                        && (read.reason() == RejectReason.UNAVAILABLE || hasEnded());
    }

    private static boolean isNotLeader(Throwable failure) {
        return failure instanceof ReadUnavailableException read && read.reason() == RejectReason.NOT_LEADER;
    }

    /** A deposed leader may not know it yet, so a linearizable read asks a majority. */
    private boolean hasEnded() {
        if (knowsThatItEnded()) {
            return true;
        }
        Optional<Throwable> refusal = leader.readBarrier(ReadConsistency.LINEARIZABLE, PROBE_TIMEOUT)
                .handle((lsn, failure) -> Optional.ofNullable(failure))
                .join()
                .map(failure -> failure instanceof CompletionException ? failure.getCause() : failure);
        return refusal.filter(LeaderEpoch::isNotLeader).isPresent() || knowsThatItEnded();
    }

    private boolean knowsThatItEnded() {
        LogStatus status = leader.status();
        return !status.leads() || status.epoch() != epoch;
    }
}
