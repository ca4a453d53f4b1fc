package io.quorate.failover.arbiter;

import io.quorate.failover.arbiter.core.LeaseTiming;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a blocking step, one run at a time, and remembers and logs its problem. */
final class PacedTask {
    private static final Logger log = LoggerFactory.getLogger(PacedTask.class);

    private final ShardId shard;
    private final String name;
    private final Supplier<Optional<String>> step;
    private volatile boolean running;
    private volatile Optional<String> problem;
    private boolean warned;
    private long startedNanos = System.nanoTime() - LeaseTiming.INTERVAL_NANOS;

    /** @param step returns the problem that it found */
    PacedTask(ShardId shard, String name, Supplier<Optional<String>> step) {
        this.shard = shard;
        this.name = name;
        this.step = step;
        this.problem = Optional.of(name + " has not been answered yet");
    }

    void startIfDue(Executor workers, long intervalNanos) {
        long now = System.nanoTime();
        if (!running && now - startedNanos >= intervalNanos) {
            startedNanos = now;
            running = true;
            try {
                workers.execute(this::run);
            } catch (RejectedExecutionException | OutOfMemoryError e) {
                running = false;
                problem = Optional.of(name + " got no thread: " + e);
            }
        }
    }

    private void run() {
        try {
            note(step.get());
        } catch (AdminException e) {
            if (e.kind() != AdminError.INTERRUPTED) {
                note(Optional.of(name + " failed: " + e.getMessage()));
            }
        } catch (RuntimeException e) {
            log.error("[{}] {} failed", shard, name, e);
            problem = Optional.of(name + " failed: " + e);
        } finally {
            running = false;
        }
    }

    private void note(Optional<String> found) {
        if (found.isPresent() && !warned) {
            log.warn("[{}] {}", shard, found.get());
        } else if (found.isEmpty() && warned) {
            log.info("[{}] {} succeeds again", shard, name);
        }
        warned = found.isPresent();
        problem = found;
    }

    Optional<String> problem() {
        return problem;
    }
}
