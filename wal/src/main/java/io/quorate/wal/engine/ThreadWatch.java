package io.quorate.wal.engine;

import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the threads that stay in one call for longer than its {@link Work.Pace} allows. A thread only publishes its current call, and
 * {@link #check} does the rest. Time is counted in checks, so a paused process blames no call. Nothing here logs, because the log may be
 * what blocks. Thread-safe.
 */
public final class ThreadWatch {
    /** How often {@link #check} is to be called. */
    public static final Duration PERIOD = Duration.ofSeconds(1);

    /** The limit of a prompt call, and of a log call. */
    static final int PROMPT_CHECKS = 10;
    /** How long steady work may wait in outside code. */
    static final int OUTSIDE_CHECKS = 30;
    /** How long steady work may wait in the node's own code, which is longer than any of its timeouts. */
    static final int INSIDE_CHECKS = 120;

    /** Reading stacks pauses the JVM briefly, so it is done for all threads together, and not at every check. */
    private static final int CHECKS_PER_SAMPLE = 5;

    private static final int MAX_FRAMES = 64;
    /** A thread that uses less processor time between two checks is waiting, even if it polls. */
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Set<Slot> slots = ConcurrentHashMap.newKeySet();
    private final ThreadLocal<Slot> own = ThreadLocal.withInitial(this::register);
    private volatile int pruneAtSize;
    private volatile List<Blocked> blocked = List.of();

    /** Guarded by this. */
    private long checks;

    /** Guarded by this. */
    private int skipped;

    /**
     * A call that is blocked.
     *
     * @param place the frames of the code that does not return
     */
    public record Blocked(Work work, String thread, Duration duration, String place) {}

    /** One call of one thread, which that thread must {@link #end}. Calls may be nested, and the innermost is watched. */
    public static final class Call {
        private final Work work;
        private final AtomicReference<Call> current;
        private final Call outer;
        private final AtomicLong deadlineNanos = new AtomicLong();
        private volatile boolean hasDeadline;

        private Call(Work work, AtomicReference<Call> current) {
            this.work = work;
            this.current = current;
            this.outer = current.getPlain();
        }

        /** Says that a caller waits for the call until then, by {@link System#nanoTime}. It does not count as blocked earlier. */
        public void allowUntil(long nanos) {
            deadlineNanos.lazySet(nanos);
            if (!hasDeadline) {
                hasDeadline = true;
            }
        }

        private boolean isAwaited() {
            return hasDeadline && deadlineNanos.get() - System.nanoTime() > 0;
        }

        public void end() {
            current.lazySet(outer);
        }
    }

    /** Begins a call on this thread, which need not belong to an owner. */
    public Call begin(Work work) {
        AtomicReference<Call> current = own.get().current;
        Call call = new Call(work, current);
        current.lazySet(call);
        return call;
    }

    /** Runs a task as one call. */
    public void run(Work work, Runnable task) {
        Call call = begin(work);
        try {
            task.run();
        } finally {
            call.end();
        }
    }

    /** Computes a value as one call. */
    public <T> T get(Work work, Supplier<T> task) {
        Call call = begin(work);
        try {
            return task.get();
        } finally {
            call.end();
        }
    }

    /** A watch that is never checked must forget its ended threads too. */
    private Slot register() {
        if (slots.size() >= pruneAtSize) {
            forgetEnded();
            pruneAtSize = 2 * slots.size() + 1;
        }
        Slot slot = new Slot();
        slots.add(slot);
        return slot;
    }

    private void forgetEnded() {
        slots.removeIf(slot -> !slot.thread.isAlive());
    }

    /** Returns a test of whether all the chosen calls that are running now have ended. */
    public BooleanSupplier endOfRunning(Predicate<Work> chosen) {
        List<Call> running = slots.stream()
                .flatMap(slot -> nested(slot.current))
                .filter(call -> chosen.test(call.work))
                .toList();
        return () -> running.stream().allMatch(call -> nested(call.current).noneMatch(call::equals));
    }

    private static Stream<Call> nested(AtomicReference<Call> innermost) {
        return Stream.iterate(innermost.get(), Objects::nonNull, call -> call.outer);
    }

    /** Returns what the last check found. It never waits. */
    public List<Blocked> blocked() {
        return blocked;
    }

    /** Leaves out some checks under a slowdown, because calls on a node that is short of CPU last longer without being blocked. */
    public synchronized void check(Slowdown slowdown) {
        if (++skipped >= Timeout.BLOCKED_CODE.of(1, slowdown)) {
            skipped = 0;
            check();
        }
    }

    /** Compares each thread's call with that of the previous check. */
    public synchronized void check() {
        forgetEnded();
        List<Slot> lasting = new ArrayList<>();
        for (Slot slot : slots) {
            if (slot.observe()) {
                lasting.add(slot);
            }
        }
        if (++checks % CHECKS_PER_SAMPLE == 0) {
            sample(lasting.stream().filter(slot -> slot.history.needsStack()).toList());
        }
        blocked = lasting.stream().flatMap(slot -> slot.verdict().stream()).toList();
    }

    private static void sample(List<Slot> wanted) {
        if (wanted.isEmpty()) {
            return;
        }
        long[] ids = wanted.stream().mapToLong(slot -> slot.thread.threadId()).toArray();
        ThreadInfo[] infos = ManagementFactory.getThreadMXBean().getThreadInfo(ids, MAX_FRAMES);
        for (int i = 0; i < infos.length; i++) {
            CallStack stack = Optional.ofNullable(infos[i])
                    .map(info -> new CallStack(
                            List.of(info.getStackTrace()), info.getThreadState() == Thread.State.TIMED_WAITING))
                    .orElse(CallStack.UNKNOWN);
            wanted.get(i).history.sampled(stack);
        }
    }

    /** What is known of one thread. */
    private static final class Slot {
        private final Thread thread = Thread.currentThread();
        /** Holds null between calls. */
        private final AtomicReference<Call> current = new AtomicReference<>();

        /** Of the call at the last check; null if there was none. Only the checks use it. */
        private History history;

        /** Returns true if the thread is in the same call as at the previous check. */
        boolean observe() {
            Call call = current.get();
            if (history == null || history.call != call) {
                history = call == null ? null : new History(call);
                return false;
            }
            ThreadMXBean threads = ManagementFactory.getThreadMXBean();
            history.lasted(threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(thread.threadId()) : -1);
            return true;
        }

        Optional<Blocked> verdict() {
            int since = history.blockedChecks();
            return since == 0 || current.get() != history.call
                    ? Optional.empty()
                    : Optional.of(new Blocked(
                            history.call.work, thread.getName(), PERIOD.multipliedBy(since), history.stack.describe()));
        }
    }

    /** What the checks have seen of one call. Its numbers count consecutive checks. */
    private static final class History {
        private final Call call;
        private int age;
        /** The thread has hardly run. */
        private int quiet;
        /** The thread has not run at all. */
        private int frozen;
        /** The thread was quiet, and its samples were in a log call. */
        private int logging;

        private long cpuNanos = -1;
        private CallStack stack = CallStack.UNKNOWN;
        private boolean stackIsCurrent;

        History(Call call) {
            this.call = call;
        }

        /** @param nowCpuNanos the thread's processor time; negative if it is unknown, and then the thread counts as running */
        void lasted(long nowCpuNanos) {
            long used = nowCpuNanos < 0 || cpuNanos < 0 ? Long.MAX_VALUE : nowCpuNanos - cpuNanos;
            cpuNanos = nowCpuNanos;
            age++;
            quiet = used < QUIET_NANOS ? quiet + 1 : 0;
            frozen = used == 0 ? frozen + 1 : 0;
            stackIsCurrent &= used == 0;
            if (quiet == 0 && call.work.pace() != Work.Pace.PROMPT) {
                stack = CallStack.UNKNOWN;
            }
            logging = quiet > 0 && stack.isInLogCall() ? logging + 1 : 0;
        }

        boolean needsStack() {
            return !stackIsCurrent && (quiet > 0 || call.work.pace() == Work.Pace.PROMPT);
        }

        void sampled(CallStack now) {
            stack = now;
            stackIsCurrent = true;
        }

        /** Returns for how long the call has been blocked, or 0 while it does not count as blocked. */
        int blockedChecks() {
            if (logging >= PROMPT_CHECKS) {
                return logging;
            }
            return switch (call.work.pace()) {
                case PROMPT -> age >= PROMPT_CHECKS && !call.isAwaited() ? age : 0;
                case STEADY -> standsStill() ? quiet : 0;
                case ANY -> 0;
            };
        }

        private boolean standsStill() {
            return stack.isInOutsideCode() ? quiet >= OUTSIDE_CHECKS : frozen >= INSIDE_CHECKS && !stack.timedWait();
        }
    }
}
