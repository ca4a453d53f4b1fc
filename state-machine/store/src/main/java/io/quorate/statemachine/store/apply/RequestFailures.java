package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.health.FailureStreak;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a failure of application code that changes no state into the result of its request. The reason is {@link RejectReason#INVALID}, at
 * which clients of every release neither retry nor look for another leader. An instance logs one failure in ten seconds. Thread-safe.
 */
public final class RequestFailures {
    private static final Logger log = LoggerFactory.getLogger(RequestFailures.class);

    /** A message may quote a large request, and the protocol's texts are short. */
    private static final int MAX_MESSAGE_CHARS = 1000;

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 32;

    private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ShardId shard;
    private final AtomicLong ofHandlers = new AtomicLong();
    private final FailureStreak streak;
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    public RequestFailures(ShardId shard) {
        this(shard, "code");
    }

    /** @param call names the application's method in a report of {@link #failing} */
    public RequestFailures(ShardId shard, String call) {
        this.streak = new FailureStreak("the application's " + call, FailureStreak.OF_CALLS);
        this.shard = shard;
    }

    /** Notes that a query was answered, or that a command has passed its check. */
    public void succeeded() {
        streak.succeeded();
    }

    /** Says so if the queries or the checks keep failing in a way that the application did not intend. */
    public Optional<String> failing(long nowNanos) {
        return streak.problem(nowNanos);
    }

    /** Returns the rejection of a command for what its check has thrown. */
    public static Rejected rejection(Throwable failure) {
        return new Rejected(RejectReason.INVALID, describe("check of the command", printable(failure)));
    }

    /** Returns the {@link #rejection}, and logs a failure that the application did not intend. */
    public Rejected ofCheck(Throwable failure) {
        report("check of a command", printable(failure));
        return rejection(failure);
    }

    /** Counts and logs a failure of {@code apply} that the application has turned into a refusal. */
    void ofHandler(RuntimeException failure) {
        ofHandlers.incrementAndGet();
        logRarely("handler of a command", printable(failure));
    }

    long ofHandlers() {
        return ofHandlers.get();
    }

    /**
     * Runs the application's part of a query.
     *
     * @throws IllegalArgumentException if the application has failed
     * @throws StateStoreException if the store has failed, even if the application wrapped that, because another replica may answer
     * @throws ReadUnavailableException for a final refusal, such as that of another shard's key
     */
    public <T> T inQuery(Callable<T> code) {
        try {
            return code.call();
        } catch (Exception | Error failure) {
            Optional<StateStoreException> ofStore = storeFailureIn(failure);
            if (ofStore.isPresent()) {
                throw ofStore.get();
            }
            if (failure instanceof ReadUnavailableException refusal && isFinal(refusal.reason())) {
                throw refusal;
            }
            Throwable shown = printable(failure);
            report("query", shown);
            throw new IllegalArgumentException(describe("query", shown), shown);
        }
    }

    /** An exception may compute its message, which is application code too. If that fails, a substitute names both failures. */
    private static Throwable printable(Throwable failure) {
        try {
            causesOf(failure).forEach(Throwable::toString);
            return failure;
        } catch (RuntimeException | Error ofMessage) {
            Throwable substitute =
                    new IllegalStateException("printing a " + failure.getClass().getName() + " threw "
                            + ofMessage.getClass().getName());
            substitute.setStackTrace(failure.getStackTrace());
            return substitute;
        }
    }

    /** Any other reason comes from a call that the application has made, and says nothing about this replica. */
    private static boolean isFinal(RejectReason reason) {
        return !reason.retryable() && reason != RejectReason.DEADLINE;
    }

    private static Stream<Throwable> causesOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }

    private static Optional<StateStoreException> storeFailureIn(Throwable failure) {
        return causesOf(failure)
                .filter(StateStoreException.class::isInstance)
                .map(StateStoreException.class::cast)
                .findFirst();
    }

    private void report(String call, Throwable failure) {
        if (!(failure instanceof IllegalArgumentException)) {
            streak.failed(System.nanoTime());
            logRarely(call, failure);
        }
    }

    private void logRarely(String call, Throwable failure) {
        long now = System.nanoTime();
        long due = nextLogNanos.get();
        if (now - due >= 0 && nextLogNanos.compareAndSet(due, now + LOG_EVERY_NANOS)) {
            log.warn(
                    "[{}] the application's {} failed; further failures are not logged for 10 s", shard, call, failure);
        }
    }

    /** An {@link IllegalArgumentException} is how an application refuses a request, so its message stands alone. */
    private static String describe(String call, Throwable failure) {
        String text = failure instanceof IllegalArgumentException && failure.getMessage() != null
                ? failure.getMessage()
                : "the application's " + call + " failed: " + failure;
        return text.codePointCount(0, text.length()) > MAX_MESSAGE_CHARS
                ? text.substring(0, text.offsetByCodePoints(0, MAX_MESSAGE_CHARS)) + "..."
                : text;
    }
}
