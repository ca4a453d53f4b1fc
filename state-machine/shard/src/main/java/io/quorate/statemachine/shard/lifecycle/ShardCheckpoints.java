package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes checkpoints and digests of one shard's replica, and lets the engine's log behind them go. */
final class ShardCheckpoints {
    private static final Logger log = LoggerFactory.getLogger(ShardCheckpoints.class);

    /** For the engine to look at its log. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private final ShardContext shard;
    private final ReplicaDriver machine;
    private final LogKeeper keeper;
    private final BooleanSupplier shortOfSpace;
    private final Executor lane;
    private final Executor digests;
    private volatile Optional<Purge> purge = Optional.empty();

    /** What was deleted may be in the log up to one index, and in the checkpoints up to another. */
    private record Purge(long logIndex, long storeIndex) {}

    ShardCheckpoints(ShardContext shard, ReplicaDriver machine, LogKeeper keeper, BooleanSupplier shortOfSpace) {
        this.keeper = keeper;
        this.shortOfSpace = shortOfSpace;
        this.shard = shard;
        this.machine = machine;
        this.lane = shard.node()
                .executors()
                .backgroundLane("a checkpoint", shard.descriptor().shard());
        this.digests = shard.node()
                .executors()
                .backgroundLane("a digest", shard.descriptor().shard());
    }

    /** As {@link io.quorate.statemachine.store.hosted.ManagedShard#digest}. */
    CompletableFuture<StateDigest> digest() {
        return CompletableFuture.supplyAsync(shard.state().reader()::digest, digests);
    }

    /** As {@link io.quorate.statemachine.store.hosted.ManagedShard#checkpoint}. */
    CompletableFuture<Lsn> make(Duration timeout) {
        return shard.group()
                .prepareCheckpoint()
                .thenApplyAsync(prepared -> makeNow(), lane)
                .thenCompose(position -> keeper.compact(timeout).thenApply(compacted -> position.lsn()));
    }

    /** As {@link io.quorate.statemachine.store.hosted.ManagedShard.PurgeStep#BEGIN}. */
    CompletableFuture<Void> beginPurge() {
        return CompletableFuture.runAsync(
                () -> {
                    long deletedIndex = shard.state().appliedIndex().value();
                    keeper.releaseAll();
                    shard.state().reader().dropOutdatedSnapshot();
                    shard.state().upkeep().purge(shard.node().disk().workingBytes());
                    purge = Optional.of(
                            new Purge(deletedIndex, shard.state().appliedIndex().value()));
                },
                digests);
    }

    /** As {@link io.quorate.statemachine.store.hosted.ManagedShard.PurgeStep#CHECK}. */
    CompletableFuture<Void> checkPurge() {
        return shard.group()
                .compactedFilesGone()
                .thenRunAsync(
                        () -> {
                            Purge begun = purge.orElseThrow(
                                    () -> new IllegalStateException("the replica was reopened; try again"));
                            if (shard.group().progress().first() <= begun.logIndex()) {
                                throw new IllegalStateException(
                                        "the log stays for a member that is absent or lags; try again later");
                            } else if (oldestCheckpointIndex() <= begun.storeIndex()) {
                                throw new IllegalStateException(
                                        "an old checkpoint is still being sent or checked; try again later");
                            }
                        },
                        lane);
    }

    private long oldestCheckpointIndex() {
        try {
            return shard.state().checkpoints().list().stream()
                    .mapToLong(StateCheckpoint::index)
                    .min()
                    .orElse(-1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Position makeNow() {
        try {
            long began = System.nanoTime();
            long before = shard.state().checkpointIndex();
            shard.state().checkpoints().setShortOfSpace(shortOfSpace.getAsBoolean());
            boolean releases = shard.state().upkeep().beginCheckpoint() || shortOfSpace.getAsBoolean();
            if (releases && shard.state().bytesSinceCheckpoint() > 0) {
                shard.state().reader().reclaim(shard.node().disk().workingBytes());
            }
            Position position = machine.checkpoint();
            if (shard.state().isWitness()
                    && position.index() <= before
                    && shard.state().bytesSinceCheckpoint() > 0) {
                log.warn(
                        "[{}] this witness keeps its log from entry {} on for a voter that is behind or does not answer;"
                                + " start that, or remove it ('quorate peers remove'), before this disk is full",
                        shard.descriptor().shard(),
                        position.index() + 1);
            }
            shard.metrics().checkpointed(System.nanoTime() - began);
            return position;
        } catch (IOException e) {
            throw failed(new UncheckedIOException(
                    "checkpoint of shard " + shard.descriptor().shard() + " failed", e));
        } catch (RuntimeException e) {
            throw failed(e);
        }
    }

    /** A full disk is reported by itself, and only while it lasts. */
    private RuntimeException failed(RuntimeException failure) {
        if (!shard.node().disk().isFull()) {
            shard.metrics().failures().checkpointFailed(failure);
        }
        return failure;
    }
}
