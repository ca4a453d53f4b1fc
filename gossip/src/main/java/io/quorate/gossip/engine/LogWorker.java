package io.quorate.gossip.engine;

import io.quorate.gossip.replication.Action;
import io.quorate.gossip.replication.GossipReplica;
import io.quorate.gossip.replication.LogRange;
import io.quorate.gossip.storage.ReplicaLog;
import io.quorate.gossip.storage.ReplicaLogException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Appends to and reads a replica's log on other threads, and reports the results to the core. The event loop owns it. */
final class LogWorker {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STALL_SECONDS = 5;

    private final ReplicaLog log;
    private final GossipReplica core;
    private final GossipThreads threads;
    private final Executor loop;

    private boolean persisting;
    private CompletableFuture<Void> appending = CompletableFuture.completedFuture(null);

    /** The append that found the disk full, and is tried again. */
    private Optional<Action.Persist> unwritten = Optional.empty();

    private Optional<String> diskFull = Optional.empty();
    private long retryNanos;
    private long beganNanos;

    /** @param loop runs a task on the event loop, and stops the replica if the task throws */
    LogWorker(ReplicaLog log, GossipReplica core, GossipThreads threads, Executor loop) {
        this.log = log;
        this.core = core;
        this.threads = threads;
        this.loop = loop;
    }

    /** Returns true while the core waits for an append. */
    boolean isPersisting() {
        return persisting;
    }

    Optional<String> diskFull() {
        return diskFull;
    }

    /** Returns a message while an append is overdue. */
    Optional<String> stall(long nowNanos) {
        return !appending.isDone() && nowNanos - beganNanos > TimeUnit.SECONDS.toNanos(STALL_SECONDS)
                ? Optional.of("the disk has not synced the log for more than " + STALL_SECONDS + " s")
                : Optional.empty();
    }

    /** Completes when no thread appends. */
    CompletableFuture<Void> idle() {
        return appending;
    }

    void tick(long nowNanos) {
        if (nowNanos - retryNanos >= 0) {
            unwritten.ifPresent(this::persist);
        }
    }

    void persist(Action.Persist persist) {
        unwritten = Optional.empty();
        persisting = true;
        beganNanos = System.nanoTime();
        appending = CompletableFuture.runAsync(() -> append(persist), threads.disk());
    }

    private void append(Action.Persist persist) {
        try {
            log.append(persist.items());
            loop.execute(() -> {
                diskFull = Optional.empty();
                persisting = false;
                core.persisted();
            });
        } catch (ReplicaLogException e) {
            if (e.reason() == ReplicaLogException.Reason.DISK_FULL) {
                loop.execute(() -> {
                    diskFull = Optional.of(e.getMessage());
                    unwritten = Optional.of(persist);
                    retryNanos = System.nanoTime() + RETRY_NANOS;
                });
            } else {
                fail(e);
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    void read(Action.ReadRange request) {
        threads.readers().execute(() -> {
            try {
                LogRange range = log.read(request.have(), request.maxBytes());
                loop.execute(() -> core.rangeRead(request, range));
            } catch (ReplicaLogException | RuntimeException | Error e) {
                fail(e);
            }
        });
    }

    private void fail(Throwable cause) {
        loop.execute(() -> {
            throw new IllegalStateException(cause.getMessage(), cause);
        });
    }
}
