package io.quorate.tables.wire;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Deletes delivered events in one shard, with several commands if one would exceed the node's limit. */
public record EventDeletion(String outbox, Function<Bytes, CompletableFuture<AppendOutcome>> append) {
    /** Returns the outcome of the first command that has failed, or else of the last one. */
    public CompletableFuture<AppendOutcome> delete(List<Bytes> keys) {
        int half = keys.size() / 2;
        return append.apply(new Reserved.Acknowledge(outbox, keys).encode()).thenCompose(whole -> {
            if (half == 0
                    || !(whole instanceof AppendOutcome.Rejected rejected)
                    || rejected.reason() != RejectReason.TOO_LARGE) {
                return CompletableFuture.completedFuture(whole);
            }
            return delete(keys.subList(0, half))
                    .thenCompose(first -> succeeded(first)
                            ? delete(keys.subList(half, keys.size()))
                            : CompletableFuture.completedFuture(first));
        });
    }

    public static boolean succeeded(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Committed done && !done.result().refused();
    }
}
