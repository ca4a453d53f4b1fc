package io.quorate.tests.kit;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Runs the courier of a node on the caller's thread.
 *
 * @param appends commits a command in one of the receivers, which include the sender
 */
record DrivenCourier(
        DrivenReplica replica, Map<ShardId, Bytes> shards, BiFunction<ShardId, Bytes, AppendOutcome> appends)
        implements MessageSender.Network {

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
}
