package io.quorate.statemachine.store.own;

import io.quorate.statemachine.client.concurrent.SharedUse;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** Controls access to an own state: many readers or one writer, and none once it is unusable or closed. Thread-safe. */
final class OwnStateLock {
    /** Readers share their threads with other shards, so they give up on a long save. */
    private static final long WAIT_SECONDS = 2;

    private final ShardId shard;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock(true);
    private final SharedUse use = new SharedUse();
    private volatile Optional<String> unusable = Optional.empty();

    OwnStateLock(ShardId shard) {
        this.shard = shard;
    }

    /** Refuses all later calls that need the lock. */
    void markUnusable(String why) {
        unusable = Optional.of(why);
    }

    <T> T alone(Callable<T> action) {
        lock.writeLock().lock();
        return thenUnlock(lock.writeLock(), action);
    }

    <T> T aloneInterruptibly(Callable<T> action) throws InterruptedException {
        lock.writeLock().lockInterruptibly();
        return thenUnlock(lock.writeLock(), action);
    }

    /** Returns empty if the state stays busy for a few seconds. */
    <T> Optional<T> tryAlone(Callable<T> action) {
        return attempt(lock.writeLock(), action);
    }

    boolean isShared() {
        return lock.getReadLockCount() > 0;
    }

    /** Fails if the state stays busy for a few seconds. */
    <T> T shared(Callable<T> action) {
        return attempt(lock.readLock(), action).orElseThrow(this::busy);
    }

    private <T> Optional<T> attempt(Lock wanted, Callable<T> action) {
        return call(() -> wanted.tryLock(WAIT_SECONDS, TimeUnit.SECONDS))
                ? Optional.of(thenUnlock(wanted, action))
                : Optional.empty();
    }

    private <T> T thenUnlock(Lock held, Callable<T> action) {
        try {
            if (unusable.isPresent()) {
                throw unavailable(unusable.get());
            }
            return inUse(action);
        } finally {
            held.unlock();
        }
    }

    /** Keeps the state open during an action that needs no lock. */
    <T> T inUse(Callable<T> action) {
        if (!use.enter()) {
            throw unavailable(unusable.orElse("the replica is closed"));
        }
        try {
            return call(action);
        } finally {
            use.exit();
        }
    }

    /** Frees the state after a short wait for its callers, or else when the last of them returns. */
    void close(Runnable free) {
        use.close(Duration.ofSeconds(WAIT_SECONDS), free);
    }

    ReadUnavailableException busy() {
        return unavailable("the state of shard " + shard + " is busy with a long save, apply, query or digest");
    }

    static ReadUnavailableException unavailable(String why) {
        return new ReadUnavailableException(RejectReason.UNAVAILABLE, why);
    }

    static <T> T call(Callable<T> action) {
        try {
            return action.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            keepInterrupt(e);
            throw new IllegalStateException(e);
        }
    }

    static void keepInterrupt(Throwable cause) {
        if (cause instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
    }
}
