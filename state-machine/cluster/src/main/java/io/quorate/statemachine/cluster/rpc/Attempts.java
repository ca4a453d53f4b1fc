package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.service.AdminException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Which failures of an operator's call pass, and how it is tried again until a deadline. Blocking. */
public final class Attempts {
    private static final long SHORTEST_PAUSE_MILLIS = 50;
    private static final long LONGEST_PAUSE_MILLIS = 1000;

    private Attempts() {}

    /**
     * Tries again what failed for a reason that passes, and what was not confirmed: the operations look at how things are before they
     * change anything.
     */
    public static <T> T eventually(long deadline, String what, Supplier<T> attempt) {
        return eventually(() -> deadline, what, attempt);
    }

    /** The same with a deadline that may move while it is tried. */
    public static <T> T eventually(LongSupplier deadline, String what, Supplier<T> attempt) {
        AdminException before = null;
        long began = System.nanoTime();
        while (true) {
            try {
                return attempt.get();
            } catch (AdminException e) {
                if (!mayPass(e) || remaining(deadline.getAsLong()).isZero()) {
                    throw before == null ? e : withReason(e, before);
                }
                // A call that ended just short of the deadline has only run out of time, as the last one will.
                boolean hadTime = remaining(deadline.getAsLong()).toMillis() >= SHORTEST_PAUSE_MILLIS;
                before = before == null || hasReason(e) || !hasReason(before) && hadTime ? e : before;
                pause(began, what);
            }
        }
    }

    /** Retries a call to one node until the deadline, but only until {@code reachBy} if no attempt has reached that node. */
    public static <T> T eventuallyIfReached(long reachBy, long deadline, String what, Supplier<T> attempt) {
        AtomicLong until = new AtomicLong(Math.min(reachBy, deadline));
        return eventually(until::get, what, () -> {
            try {
                return attempt.get();
            } catch (AdminException e) {
                if (!e.error().equals(AdminClient.UNREACHABLE)) {
                    until.set(deadline);
                }
                throw e;
            }
        });
    }

    /**
     * Makes a call whose failure the caller takes for the absence of a node. One unanswered call does not prove that, so a failure that may
     * pass is thrown only after at least two calls and a second.
     */
    public static <T> T unlessAbsent(String what, Supplier<T> call) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LONGEST_PAUSE_MILLIS);
        try {
            return call.get();
        } catch (AdminException e) {
            if (!mayPass(e)) {
                throw e;
            }
            pause(System.nanoTime(), what);
            return eventually(deadline, what, call);
        }
    }

    /** Looks again until things are as wanted, or the deadline has come: the last look. */
    public static <T> T settled(long deadline, String what, Supplier<T> look, Predicate<T> wanted) {
        long began = System.nanoTime();
        T now = look.get();
        while (!wanted.test(now) && !remaining(deadline).isZero()) {
            pause(began, what);
            now = look.get();
        }
        return now;
    }

    /** For workflows that go on without a failed node: one that refuses the caller is alive, and will refuse again. */
    public static void rethrowIfDenied(AdminException failure) {
        if (failure.error().equals(PermissionDeniedException.ERROR)) {
            throw failure;
        }
    }

    /** The last try may have had no time left and say so only: what was said before is why it took so long. */
    private static AdminException withReason(AdminException last, AdminException before) {
        return hasReason(last) || last.getMessage().equals(before.getMessage())
                ? last
                : new AdminException(last.error(), last.getMessage() + "; before that: " + before.getMessage(), last);
    }

    /** Returns whether a later attempt may succeed without an operator's help. */
    public static boolean mayPass(AdminException failure) {
        return failure.kind().mayPass();
    }

    /** Returns whether a call failed because its node did not answer. */
    public static boolean isSilence(AdminException failure) {
        return !hasReason(failure);
    }

    private static boolean hasReason(AdminException failure) {
        return !failure.error().equals(AdminClient.NO_ANSWER)
                && !failure.error().equals(AdminClient.UNREACHABLE);
    }

    /** An eighth of the time that it has taken: who waits for long is one of many, or for something that does not come sooner for it. */
    private static void pause(long beganNanos, String what) {
        long taken = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
        rest(Duration.ofMillis(Math.max(SHORTEST_PAUSE_MILLIS, Math.min(LONGEST_PAUSE_MILLIS, taken / 8))), what);
    }

    public static void rest(Duration time, String what) {
        try {
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdminException("INTERRUPTED", "interrupted while waiting for " + what, e);
        }
    }

    /** @param deadline by {@link System#nanoTime} */
    static Duration remaining(long deadline) {
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }
}
