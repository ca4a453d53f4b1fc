package io.quorate.wal.engine;

import io.quorate.topology.Peer;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * One replica of a shard in which every replica takes writes: the counterpart of {@link ConsensusGroup} for an engine without a leader
 * or a total order. Such an engine also interprets the commands, because it has to resolve their conflicts. Thread-safe; only {@link
 * #query}, {@link #digest} and {@link #checkpoint} block, and changes of the roster wait for a replica that is being opened.
 */
public interface MultiMasterGroup {
    /** Receives the outcome of each command of a {@link #write} once, on any thread. Must not block. */
    @FunctionalInterface
    interface Outcomes {
        /** The position is that of the command in its list, from 0. */
        void completed(int position, AppendOutcome outcome);
    }

    /**
     * How far a replica is. Entries are counted over all origins, so equal counts do not imply equal states.
     *
     * @param peers the configured replicas; none while this one waits to be added
     * @param applied the entries that were applied here
     * @param known the entries that some replica is known to have
     * @param receivedBytes the bytes received so far of a checkpoint that is on its way here
     * @param problem what is wrong with this replica, in words for an operator
     */
    record Progress(List<Peer> peers, long applied, long known, long receivedBytes, Optional<String> problem) {
        public Progress {
            peers = List.copyOf(peers);
        }
    }

    /**
     * A fingerprint that is equal on replicas that have applied the same entries.
     *
     * @param applied as in {@link Progress}
     * @param sha256 64 hexadecimal digits
     * @param keys the number of keys that have a value
     */
    record Fingerprint(long applied, String sha256, long keys) {}

    Progress progress();

    /** Returns the roster in force here, without new replicas whose address is not known yet; empty while this one waits to be added. */
    Optional<ReplicaRoster> roster();

    /**
     * Logs and applies commands in their order; only under overload may a command pass those for other keys. A command that is sent twice is
     * applied twice. The LSN of a {@code Committed} outcome is the command's sequence number at this replica, and {@code missing} names the
     * replicas that had not confirmed it at the timeout.
     */
    void write(List<Bytes> commands, WriteConcern concern, Duration timeout, Outcomes outcomes);

    /**
     * Completes when this replica has applied all that the query's session token covers.
     *
     * @return fails with {@link io.quorate.wal.log.ReadUnavailableException} after the timeout, and with {@link
     *     IllegalArgumentException} if the query is malformed
     */
    CompletableFuture<Void> awaitSession(Bytes query, Duration timeout);

    /** Answers a query from the current state. */
    Bytes query(Bytes query);

    /** Returns why reads return siblings although the shard has a merge function. It may read a few keys. */
    default Optional<String> mergeProblem() {
        return Optional.empty();
    }

    /** Reads the whole state. */
    Fingerprint digest();

    /** Reads a snapshot of this replica's store. Snapshots with equal positions have equal fingerprints on all replicas. */
    default Fingerprint digest(ReplicaStore.View snapshot) {
        throw new ReadUnavailableException(RejectReason.INVALID, "this engine cannot compare its replicas");
    }

    /**
     * Reads such a snapshot from a key on. By default, the fingerprint covers the whole snapshot, and no key is reported.
     *
     * @param continues gets each key and value that the fingerprint covers, and returns false after the last one that is wanted
     */
    default Fingerprint digest(ReplicaStore.View snapshot, Bytes from, BiPredicate<Bytes, Bytes> continues) {
        return digest(snapshot);
    }

    /** Writes a checkpoint, then deletes the part of the logs that it covers and that all replicas have. */
    void checkpoint() throws IOException;

    /**
     * Takes a roster unless a newer one is known, and passes it on to the other replicas.
     *
     * @return completes when it is on disk; fails with {@link io.quorate.wal.log.MembershipException} of fate {@code MEMBERS_CHANGED} if
     *     the roster has added this peer again, so that this replica must be deleted first
     */
    CompletableFuture<Void> configure(ReplicaRoster roster);

    /**
     * Prepares this replica's removal from a roster. It completes when another replica has all that this one has; from then on, this one
     * refuses writes until it learns of a newer roster.
     */
    CompletableFuture<Void> handOver(ReplicaRoster roster, Duration timeout);

    /**
     * Takes a roster that lacks this replica, and passes the writes that only this replica has on to its members.
     *
     * @return completes when the replica may be deleted. It fails with {@link io.quorate.wal.log.MembershipException} of fate {@code
     *     REFUSED} if the writes cannot be passed on, and {@code MEMBERS_CHANGED} if a newer roster has this replica. At the timeout, the
     *     fate is {@code BUSY} if a member is taking the writes, and otherwise {@code INDETERMINATE}
     */
    default CompletableFuture<Void> retire(ReplicaRoster current, Duration timeout) {
        return CompletableFuture.failedFuture(
                new MembershipException("this engine cannot hand over the writes of a removed replica"));
    }

    /** Returns the version of the roster that added this replica, or -1 while it waits to be added. */
    long joinedVersion();

    /** Returns whether a {@link #handOver} has completed, and the removal that it prepares has not followed yet. */
    default boolean awaitsRemoval() {
        return false;
    }

    /**
     * Logs the keys that may hold something wrong although the replicas agree, and forgets them. Call it periodically.
     *
     * @param causes first gets each cause, in words for an operator and without keys. It must make the cause durable, or throw
     */
    default void reportSuspectKeys(Consumer<String> causes) {}

    /** Returns true if no write waits for its outcome. */
    boolean isIdle();

    /** Returns the engine's own metrics by name, such as {@code gossip.log.bytes}. */
    Map<String, LongSupplier> gauges();
}
