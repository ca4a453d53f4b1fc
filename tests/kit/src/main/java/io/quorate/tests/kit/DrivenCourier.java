package io.quorate.tests.kit;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Runs the courier of a node on the caller's thread.
 *
 * @param appends commits a command in one of the receivers, which include the sender
 * @param queries asks one of them, and throws if that is halted
 */
record DrivenCourier(
        DrivenReplica replica,
        Map<ShardId, Bytes> shards,
        BiFunction<ShardId, Bytes, AppendOutcome> appends,
        BiFunction<ShardId, Bytes, Bytes> queries)
        implements MessageSender.Network {
    /** All shards of a driver come from one by splits. */
    private static final UUID LOG = new UUID(0, 1);

    /**
     * Takes steps until each message is delivered or must wait.
     *
     * @return the courier at its end; empty if the steps were not enough
     */
    Optional<MessageSender.Courier> run(MessageSender sender, int maxSteps) {
        MessageSender.Courier courier = sender.courier(replica.site().shard(), this);
        long nowMillis = 0;
        for (int step = 0; step < maxSteps; step++) {
            Lsn applied = applied();
            long pauseMillis = courier.step(nowMillis, applied);
            if (applied().equals(applied)) {
                if (pauseMillis > MessageSender.Courier.RETRY_MILLIS / 2) {
                    return Optional.of(courier);
                }
                nowMillis += pauseMillis;
            }
        }
        return Optional.empty();
    }

    private Lsn applied() {
        return replica.machine().position().lsn();
    }

    @Override
    public Optional<Map<ShardId, Bytes>> receivers(boolean routed) {
        return Optional.of(shards);
    }

    @Override
    public void refreshReceivers() {
        // They do not change during a run.
    }

    @Override
    public CompletableFuture<QueryResult> read(Bytes query) {
        return CompletableFuture.completedFuture(new QueryResult(applied(), replica.query(query)));
    }

    @Override
    public CompletableFuture<AppendOutcome> append(ShardId shard, Bytes command) {
        return CompletableFuture.completedFuture(appends.apply(shard, command));
    }

    @Override
    public CompletableFuture<QueryResult> query(ShardId shard, Bytes query) {
        return CompletableFuture.completedFuture(query)
                .thenApply(any -> new QueryResult(applied(), queries.apply(shard, query)));
    }

    @Override
    public boolean counts() {
        return replica.machine().versions().featureLevel() >= VersionSupport.SERVICES;
    }

    @Override
    public long wallClockMillis() {
        return replica.machine().wallClockMillis().orElse(0);
    }

    @Override
    public CompletableFuture<Optional<UUID>> logOf(ShardId shard) {
        return CompletableFuture.completedFuture(Optional.of(LOG));
    }

    @Override
    public CompletableFuture<Optional<Lsn>> confirmedByStandbys(ShardId shard) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** No shard of a driver goes back, so a loss is a fault of the library. */
    @Override
    public CompletableFuture<Void> reportLoss(UUID id, String description) {
        return CompletableFuture.failedFuture(new IllegalStateException(description));
    }
}
