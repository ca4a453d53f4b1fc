package io.quorate.statemachine.client.concurrent;

import io.quorate.wal.resource.TaskThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Does what there is to do one thing at a time, on threads that many share: after each it is others' turn. Nothing that comes while it
 * works is overlooked. Thread-safe.
 */
public final class SerialWork {
    private static final Duration REST = Duration.ofSeconds(1);

    /** What there is to do; one thread at a time asks. */
    public interface Source {
        /** @return false if there is nothing to do, until the next {@link #wake} */
        boolean doNext() throws IOException;

        /** What {@link #doNext} threw; it is tried again in a moment. */
        void failed(Throwable cause);
    }

    private final Executor executor;
    private final Source source;
    private boolean running;
    private boolean again;
    private boolean resting;

    public SerialWork(Executor executor, Source source) {
        this.executor = executor;
        this.source = source;
    }

    /** There may be something to do. */
    public synchronized void wake() {
        again = true;
        if (!running && !resting) {
            running = true;
            execute();
        }
    }

    /** Nothing is done for a moment, and then there may be something to do. */
    public synchronized void rest() {
        if (!resting) {
            resting = true;
            TaskThreads.after(REST).execute(this::endRest);
        }
    }

    private synchronized void endRest() {
        resting = false;
        wake();
    }

    private void execute() {
        again = false;
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException closed) {
            running = false; // with its host
        }
    }

    private void run() {
        boolean more = false;
        try {
            more = source.doNext();
        } catch (IOException | RuntimeException | Error e) {
            rest();
            source.failed(e);
        } finally {
            goOn(more);
        }
    }

    private synchronized void goOn(boolean more) {
        if ((more || again) && !resting) {
            execute();
        } else {
            running = false;
        }
    }
}
