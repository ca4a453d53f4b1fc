package io.quorate.server;

import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A step of a server's start that runs once: when the starting thread reaches it, or on another thread if that takes too long. */
final class DeferredStart implements AutoCloseable {
    /** The work, which may block. */
    interface Step {
        void run() throws IOException;
    }

    private final Step step;
    private final ScheduledExecutorService timer;

    /** Guarded by this. */
    private boolean settled;

    DeferredStart(ThreadOwner threads, String name, long delayMillis, Step step) {
        this.step = step;
        this.timer = threads.timer(name, Stop.FINISH);
        // If it fails there, the starting thread tries again and gets the failure.
        timer.schedule(
                () -> {
                    finish();
                    return null;
                },
                delayMillis,
                TimeUnit.MILLISECONDS);
    }

    /** Runs the step, unless it has succeeded. If another thread is running it, this waits for that first. */
    synchronized void finish() throws IOException {
        if (!settled) {
            step.run();
            settled = true;
        }
    }

    /** After this call, the step is not running and never will. */
    @Override
    public synchronized void close() {
        settled = true;
        timer.shutdownNow();
    }
}
