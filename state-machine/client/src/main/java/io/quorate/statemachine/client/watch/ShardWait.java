package io.quorate.statemachine.client.watch;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The wait for a change of one shard's answer. */
record ShardWait(ShardClient shard, ReadPreference preference, Bytes query, Bytes digest) {
    /** A replica holds a wait for up to half of this. */
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    /**
     * A replica that lags still sees each write later, so a wait needs no round of consensus of its own. The bound keeps it away from a
     * replica that is cut off, and from a shard that was split.
     */
    private static final ReadConsistency RECENT = new ReadConsistency.BoundedStaleness(Duration.ofSeconds(1));

    boolean isSameAs(ShardWait other) {
        return digest.equals(other.digest) && query.equals(other.query);
    }

    CompletableFuture<WaitQuery.Outcome> send(boolean first) {
        return CompletableFuture.completedFuture(new WaitQuery(query, digest, first).encode())
                .thenCompose(wait -> shard.query(wait, RECENT, preference, TIMEOUT))
                .thenApply(answer -> WaitQuery.Outcome.decode(answer.value()));
    }
}
