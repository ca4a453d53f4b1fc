package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.compat.LogCache;
import io.quorate.statemachine.shard.apply.AppliedState;
import io.quorate.statemachine.shard.apply.CheckpointStorage;
import io.quorate.wal.engine.ConsensusGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shortens one group's log because its index takes too much heap, and first writes a checkpoint if that is necessary. Thread-safe. */
final class EarlyPurge {
    private static final Logger log = LoggerFactory.getLogger(EarlyPurge.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long RETRY_SECONDS = 10;

    private final ConsensusGroup group;
    private final AppliedState state;
    private final Supplier<CompletableFuture<?>> checkpoint;
    private final Executor threads;
    private final AtomicBoolean busy = new AtomicBoolean();

    EarlyPurge(ConsensusGroup group, AppliedState state, Supplier<CompletableFuture<?>> checkpoint, Executor threads) {
        this.group = group;
        this.state = state;
        this.checkpoint = checkpoint;
        this.threads = threads;
    }

    /**
     * Begins a purge, unless one is running or has failed lately. Never blocks.
     *
     * @param keepForTransfers whether the entries after a checkpoint that another member receives must stay
     */
    void begin(LogCache cache, long keptEntries, boolean keepForTransfers) {
        long limit = keepForTransfers ? state.checkpoints().oldestSentIndex().orElse(Long.MAX_VALUE) : Long.MAX_VALUE;
        long index = cache.purgeIndex(keptEntries, limit);
        if (index < 0 || !busy.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture.completedFuture(index)
                .thenComposeAsync(upTo -> purge(cache, upTo), threads)
                .whenComplete((purged, failure) -> {
                    if (failure != null && !cache.isClosed()) {
                        log.warn(
                                "[{}] cannot purge the log to free heap: {}",
                                state.descriptor().shard(),
                                failure.toString());
                    }
                    if (failure == null && purged) {
                        busy.set(false);
                    } else {
                        CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS, Runnable::run)
                                .execute(() -> busy.set(false));
                    }
                });
    }

    /** The log stays while it may be needed to replace a damaged checkpoint. */
    private CompletableFuture<Boolean> purge(LogCache cache, long index) {
        CheckpointStorage.Checks checks = state.checkpoints().checks();
        if (checks.keepsFallback()) {
            return CompletableFuture.completedFuture(false);
        }
        // Both calls also arrange for the files to be freed outside the log's thread.
        CompletableFuture<?> covered = index <= cache.checkpointIndex() ? group.compact(TIMEOUT) : checkpoint.get();
        return covered.thenApplyAsync(
                done -> {
                    if (!checks.keepsFallback()) {
                        cache.purge(index);
                    }
                    long purged = group.progress().first() - 1;
                    state.lsnIndex().forgetUpTo(purged);
                    return purged >= index;
                },
                threads);
    }
}
