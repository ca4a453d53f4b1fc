package io.quorate.statemachine.store.hosted;

import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripedObjects;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A replica as the rest of its node uses it: what applications may call, and what only Quorate calls. Thread-safe. */
public interface ManagedShard extends HostedShard {
    /** Answers a query as part of a call, which a replica of tables reports under the tag. */
    default CompletableFuture<QueryResult> query(
            Bytes query, ReadConsistency consistency, Duration timeout, CallTag tag) {
        return query(query, consistency, timeout);
    }

    /** Fingerprint of the state as it is now; reads all of it. */
    CompletableFuture<StateDigest> digest();

    /** Returns what removes deleted rows from the files of a replica that has a total order. */
    default ReplicaPurge purge() {
        throw new UnsupportedOperationException("shard " + descriptor().shard() + " has no total order");
    }

    /** Returns how long a replica that has a total order keeps idempotency keys. */
    default Duration idempotencyLifetime() {
        throw new UnsupportedOperationException("shard " + descriptor().shard() + " has no total order");
    }

    /** Appends a new lifetime of idempotency keys, on the leader. It is rejected below feature level 14. */
    default CompletableFuture<AppendOutcome> setIdempotencyLifetime(IdempotencyLifetime lifetime, Duration timeout) {
        throw new UnsupportedOperationException("shard " + descriptor().shard() + " has no total order");
    }

    /** Asks every member which versions it can apply; members that do not answer are named. */
    CompletableFuture<VersionSurvey> surveyVersions();

    /** The shard as a primary or a standby of others. */
    ShardShipping shipping();

    /** Returns the application's side of a replica that has a total order. */
    default ShardApplication hostedApplication() {
        throw new UnsupportedOperationException("shard " + descriptor().shard() + " has no total order");
    }

    /** Returns true if the application takes the names of its callers. The replica drops them while its log is below feature level 13. */
    default boolean knowsCallers() {
        return ordering() == Ordering.TOTAL
                && Inspectable.knowsCallers(hostedApplication().instance());
    }

    /** The shard's replication slots, as this replica knows them. */
    List<SlotStatus> slots();

    /** The shard's striped objects, as this replica knows them. */
    StripedObjects.Listing objects();

    /**
     * Changes a striped object, on the leader: from the committed entry on, on every replica.
     *
     * @return {@code Committed} with a refusal where the change makes no sense; {@code Rejected} if the log is of a feature level without
     *     striped objects
     */
    CompletableFuture<AppendOutcome> changeObject(StripeCommand command, Duration timeout);

    /** Returns the failures that need an operator although this replica serves. */
    default RecentFailures recentFailures() {
        return new RecentFailures();
    }
}
