package io.quorate.statemachine.raft;

import io.quorate.statemachine.store.Position;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes checkpoints of one shard's replica, and lets the Raft log behind them go. */
final class ShardCheckpoints {
    private static final Logger log = LoggerFactory.getLogger(ShardCheckpoints.class);

    /** For Ratis to look at its log. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    /** From when Ratis has decided to purge until its log thread has done it. */
    private static final long PURGE_SECONDS = 1;

    private final ShardContext shard;
    private final RatisStateMachineAdapter machine;

    ShardCheckpoints(ShardContext shard, RatisStateMachineAdapter machine) {
        this.shard = shard;
        this.machine = machine;
    }

    /** As {@link io.quorate.statemachine.host.HostedShard#checkpoint}. */
    CompletableFuture<Lsn> make(Duration timeout) {
        Executor background = shard.node().executors().background();
        Executor afterPurge = CompletableFuture.delayedExecutor(PURGE_SECONDS, TimeUnit.SECONDS, background);
        return askVoters().thenApplyAsync(asked -> makeNow(), background).thenCompose(position -> {
            Optional<PurgedSegments> segments = segments();
            segments.ifPresent(PurgedSegments::hold);
            return letLogGo(timeout)
                    .thenApply(nothing -> position.lsn())
                    .whenComplete((lsn, failure) -> segments.ifPresent(held -> afterPurge.execute(held::free)));
        });
    }

    /** How far a witness may go. */
    private CompletableFuture<Void> askVoters() {
        AppliedState state = shard.state();
        return state.isWitness()
                ? shard.witnesses()
                        .heldByVoters(
                                state.appliedIndex().value(),
                                shard.node().executors().workers())
                        .thenAccept(held -> held.ifPresent(state::heldByVoters))
                : CompletableFuture.completedFuture(null);
    }

    /** Empty if the group is closed. */
    private Optional<PurgedSegments> segments() {
        return shard.view()
                .open()
                .map(division ->
                        division.getRaftStorage().getStorageDir().getRoot().toPath())
                .map(PurgedSegments::new);
    }

    private Position makeNow() {
        try {
            long began = System.nanoTime();
            long before = shard.state().checkpointIndex();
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
            throw new UncheckedIOException(
                    "checkpoint of shard " + shard.descriptor().shard() + " failed", e);
        }
    }

    private CompletableFuture<Void> letLogGo(Duration timeout) {
        NodeContext node = shard.node();
        SnapshotManagementRequest request = SnapshotManagementRequest.newCreate(
                node.calls().clientId(),
                node.server().get().getId(),
                shard.group(),
                node.calls().nextCallId(),
                timeout.toMillis(),
                1);
        return node.server().get().snapshotManagementAsync(request).thenAccept(reply -> {});
    }
}
