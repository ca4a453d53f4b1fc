package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.topology.NodeId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.engine.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs periodic duties, any of which may block. At each tick, one worker runs all that are due in turn, so an idle node wakes only that
 * worker and the timer. If a duty blocks, each of those after it gets a thread of its own at the next tick. A duty that was slow starts on its
 * own thread until it is quick again, and so delays no other.
 *
 * <p>A duty never overlaps itself, so there is at most one thread for each, and each run sees what the previous one wrote. The thread carries
 * the name of the duty that it runs. One thread adds all duties, and then calls {@link #start}.
 */
public final class DutyRunner {
    private static final Logger log = LoggerFactory.getLogger(DutyRunner.class);

    /** The shortest period. Longer ones are rounded down to a multiple of it. */
    public static final Duration TICK = Duration.ofMillis(300);

    private static final Duration SLOW = Duration.ofMillis(50);

    /** A duty that stands still beyond all timeouts is reported as a blocked thread. */
    public static final Work DUTY = Work.of("a periodic duty", Work.Pace.STEADY);

    private final NodeId node;
    private final ThreadOwner owner;
    private final Executor workers;
    private final LongSupplier nanoTime;
    private final List<Duty> duties = new ArrayList<>();

    /** The duties of the latest tick that its worker has not begun. */
    private final Queue<Duty> waiting = new ConcurrentLinkedQueue<>();

    /** A stop of the owner interrupts the duties. */
    public DutyRunner(NodeId node, ThreadOwner owner) {
        this(node, owner, owner.cachedPool(node + "-duty", Stop.INTERRUPT), System::nanoTime);
    }

    DutyRunner(NodeId node, ThreadOwner owner, Executor workers, LongSupplier nanoTime) {
        this.node = node;
        this.owner = owner;
        this.workers = workers;
        this.nanoTime = nanoTime;
    }

    /** Adds a duty that runs at every tick. */
    public void add(String name, Runnable work) {
        add(name, TICK, work);
    }

    /** Adds a duty. If it throws, that is logged, and it runs again in its next period. */
    public void add(String name, Duration period, Runnable work) {
        duties.add(new Duty(node + "-duty-" + name, Math.max(1, period.dividedBy(TICK)), work));
    }

    /** Ticks until the timer is shut down. The timer runs no duty itself. */
    public void start(ScheduledExecutorService timer) {
        PeriodicWork.onSharedInstants(timer, "[" + node + "] starting the periodic duties", this::tick, TICK::toMillis);
    }

    void tick() {
        for (Duty late = waiting.poll(); late != null; late = waiting.poll()) {
            runAlone(late);
        }
        for (Duty duty : duties) {
            if (!duty.pending && ++duty.idleTicks >= duty.periodTicks) {
                duty.idleTicks = 0;
                duty.pending = true;
                if (duty.slow) {
                    runAlone(duty);
                } else {
                    waiting.add(duty);
                }
            }
        }
        if (!waiting.isEmpty()) {
            workers.execute(this::runWaiting);
        }
    }

    private void runAlone(Duty duty) {
        try {
            workers.execute(duty::run);
        } catch (RuntimeException | Error e) { // The system may have no thread to spare for the moment.
            duty.pending = false;
            throw e;
        }
    }

    private void runWaiting() {
        for (Duty duty = waiting.poll(); duty != null; duty = waiting.poll()) {
            duty.run();
        }
    }

    private final class Duty {
        private final String name;
        private final long periodTicks;
        private final Runnable work;

        /** Owned by the timer. */
        private long idleTicks;

        /** True while it waits or runs. Clearing it publishes {@link #slow}, and whatever the work wrote. */
        private volatile boolean pending;

        private boolean slow;

        Duty(String name, long periodTicks, Runnable work) {
            this.name = name;
            this.periodTicks = periodTicks;
            this.work = work;
        }

        void run() {
            Thread thread = Thread.currentThread();
            String idleName = thread.getName();
            long beginNanos = nanoTime.getAsLong();
            try {
                thread.setName(name);
                if (!owner.isStopped()) {
                    owner.watch().run(DUTY, work);
                }
            } catch (RuntimeException | Error e) {
                if (owner.isStopped()) {
                    log.debug("{} was cut off by the stop", name, e);
                } else {
                    log.error("{} failed; it is tried again", name, e);
                }
            } finally {
                slow = nanoTime.getAsLong() - beginNanos > SLOW.toNanos();
                pending = false;
                thread.setName(idleName);
            }
        }
    }
}
