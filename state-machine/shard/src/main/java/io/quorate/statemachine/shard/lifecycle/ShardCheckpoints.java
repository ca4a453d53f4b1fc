package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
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
