package io.quorate.statemachine.node;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.engine.ThreadWatch;
import io.quorate.wal.engine.Work;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the calls of one listener, until its queue has ended. */
final class ListenerThread {
    /** How long a listener that was closed may take for its last calls. */
    static final long STOP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Logger log = LoggerFactory.getLogger(ListenerModule.class);

    private final String name;
    private final ListenerQueue queue;
    private final Thread thread;
    private final ThreadWatch watch;
    private final Work work;

    /** @param first runs on the thread before any call */
    ListenerThread(NodeId node, ShardId shard, ListenerQueue queue, ThreadOwner threads, Runnable first) {
        this.name = node + "/" + shard;
        this.queue = queue;
        this.watch = threads.watch();
        this.work = Work.of("a listener", shard, Work.Pace.PROMPT);
        this.thread = threads.task(node + "-listener-" + shard, Stop.FINISH, () -> {
            watch.run(work, first);
            deliver();
        });
    }

    void start() {
        thread.start();
    }

    boolean isAlive() {
        return thread.isAlive();
    }

    private void deliver() {
        while (true) {
            try {
                Optional<Runnable> call = queue.take();
                if (call.isEmpty()) {
                    return;
                }
                watch.run(work, call.get());
            } catch (InterruptedException e) {
                log.debug(
                        "[{}] a listener's thread was interrupted; it ends only when the listener is closed", name, e);
            } catch (Exception | Error e) { // Other JVM languages throw checked exceptions without declaring them.
                log.error("[{}] a listener failed; it gets the next event as usual", name, e);
            }
        }
    }

    /** Waits for the last calls after the queue was closed, and interrupts the listener at the deadline. */
    void awaitEnd(long deadlineNanos) {
        if (Thread.currentThread() == thread) {
            return;
        }
        try {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            log.warn("[{}] a listener that was closed has not returned; interrupting it", name);
            thread.interrupt();
        }
    }
}
