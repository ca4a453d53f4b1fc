package io.quorate.statemachine.shard.standby;

import io.quorate.statemachine.shard.log.LogTailer;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.StateFacts;
import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.ship.ShippedState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Finds the checksums of a replica's entries, in its log or among the few that its state keeps. Thread-safe. */
record EntryChecksums(AppliedState state, LogTailer tailer) {
    /** The store has an entry a moment before readers of the log do. */
    private static final Duration PUBLICATION = Duration.ofSeconds(5);

    /** As {@link ShardShipping#checksum}. */
    CompletableFuture<Integer> of(Lsn lsn) {
        if (lsn.value() < 1 || lsn.value() > state.appliedLsn().value()) {
            return CompletableFuture.completedFuture(0);
        }
        return tailer.tail(lsn, entry -> true, new SliceLimits(1, 1), System.nanoTime())
                .thenApply(slice -> slice.entries().stream()
                        .findFirst()
                        .map(LogEntry::checksum)
                        .orElseGet(() -> stored(lsn)))
                .exceptionallyCompose(failure -> failure.getCause() instanceof LogTruncatedException
                        ? CompletableFuture.completedFuture(stored(lsn))
                        : CompletableFuture.failedFuture(failure));
    }

    private int stored(Lsn lsn) {
        StateFacts.Followed followed = state.facts().followed();
        return followed.lsn().equals(lsn) ? followed.checksum() : state.reader().slotStartChecksum(lsn);
    }

    /**
     * Adds the checksum to the last part of a copied state, so that a primary can compare its log with whatever is made of the copy. A copy
     * is also usable without it. Blocking.
     */
    ShippedState addTo(ShippedState part) {
        if (!part.last()) {
            return part;
        }
        Lsn lsn = part.copy().lsn();
        return part.withChecksum(state.appliedLsn()
                .await(lsn.value(), System.nanoTime() + PUBLICATION.toNanos())
                .thenCompose(applied -> of(lsn))
                .exceptionally(unreadableNow -> 0)
                .join());
    }
}
