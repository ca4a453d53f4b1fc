package io.quorate.statemachine.store.hosted;

import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.segment.SealedSegment;
import io.quorate.wal.ship.DemotionTicket;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.EntryDetails;
import io.quorate.wal.slot.EntryOutcomes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A shard's replica as part of a primary, which others may follow, or of a standby, which follows one. Thread-safe. */
public interface ShardShipping {
    /** Whether the shard is a standby, and the lives of its log, as this replica knows them. */
    Standing standing();

    /** Returns the guard's side of the replica. Every replica of a node has one. */
    ShardFencing fencing();

    /** As {@link io.quorate.wal.log.ReplicatedLog#tail}, with the entries that are the log's own. */
    CompletableFuture<LogSlice> tail(Lsn from, SliceLimits limits, Duration wait);

    /**
     * Which of the entries from {@code first} to {@code last} had no effect.
     *
     * @throws io.quorate.wal.log.ReadUnavailableException if the replica's state cannot be read
     */
    EntryOutcomes outcomes(Lsn first, Lsn last);

    /** Returns the refusals and the wall-clock times that this replica remembers of the same entries. */
    EntryDetails details(Lsn first, Lsn last);

    /** The {@link LogEntry#checksum} of an entry; 0 if this replica has not applied it, or no longer knows it. Fails as {@link #tail} does. */
    CompletableFuture<Integer> checksum(Lsn lsn);

    /** Returns the target of the archive that this log had at an earlier primary, if it is now a primary without one. */
    Optional<String> endedArchive();

    /** This node's wall time less the shard's cluster time, in milliseconds; where it does not lead, that of the last entry. */
    long clockBehindMillis();

    /** Sealed segments of the committed log that are kept here for slots, oldest first. */
    List<SealedSegment.Range> keptSegments();

    /**
     * Opens one of them, to be read.
     *
     * @throws IOException if it is not here any more
     */
    BlockFile open(SealedSegment.Range segment) throws IOException;

    /**
     * What is sent of entries that {@link #tail} gave.
     *
     * @param before checksum of the entry before them; 0 if it is not known
     */
    ShippedEntries shipped(int before, List<LogEntry> entries);

    /**
     * Hands on the whole state in parts, as it is now, in this thread; the replica cannot be closed or replaced meanwhile.
     *
     * @param id not that of another copy
     */
    void copyState(long id, int partBytes, StateCopy.Receiver receiver);

    /** Returns true if the replica is to be closed or replaced, which waits until every {@link #copyState} has ended. */
    boolean awaitsEndOfCopies();

    /**
     * Takes what the primary sent, on the standby's leader: in the order of the calls, and all or nothing. A record without entries asks
     * how far the standby is. A {@link ShippedEntries#checksumQuery} is also answered if this is no standby.
     *
     * @param request for this shard
     */
    CompletableFuture<ShipAnswer> follow(ShipRequest request, Duration timeout);

    /**
     * Makes a standby go on by itself, on its leader. Entries of the primary that are not here by then are not part of its log.
     * @param besides whether the primary may go on, since this is a restored copy that takes nobody's place
     * @return {@code Rejected} if it is no standby, or lacks a part of the primary's state
     */
    CompletableFuture<AppendOutcome> promote(boolean besides, Duration timeout);

    /** Promotes a restored shard in the place of another. Like every restored shard, it gets the feature level that keeps its versions new. */
    CompletableFuture<AppendOutcome> promoteRestored(Duration timeout);

    /** Promotes a standby in a switchover or a split. It needs feature level 9. */
    CompletableFuture<AppendOutcome> inherit(Inheritance inheritance, Duration timeout);

    /** Returns the revisions and epochs of the entries applied here. */
    Numbering numbering();

    /** Returns the keys that splits have left to the shard. */
    OwnedKeys ownedKeys();

    /** Completes on the leader once each synchronous standby has an entry, and fails after the timeout. */
    CompletableFuture<Void> awaitStandbys(Lsn lsn, Duration timeout);

    /** On the leader, changes which keys the shard keeps. */
    CompletableFuture<AppendOutcome> changeKeys(KeysCommand command, Duration timeout);

    /** Returns the pending timers, which a successor inherits. */
    StoredTimers.Summary timers();

    /**
     * Makes a standby of a primary, on its leader: it takes no more appends.
     *
     * @param successor history of a log that followed this one and went on by itself; empty at an operator's word
     */
    CompletableFuture<AppendOutcome> demote(Optional<LogHistory> successor, Duration timeout);

    /** The same, after which this one is never promoted again. */
    CompletableFuture<AppendOutcome> succeed(LogHistory successor, Duration timeout);

    /** Demotes the shard if the ticket is still valid, or cancels the ticket. */
    CompletableFuture<AppendOutcome> applyTicket(DemotionTicket.Command command, Duration timeout);

    /** What the log of a slot is sent to. */
    enum Receiver {
        STANDBY,
        ARCHIVE
    }

    /** Who sends the log of a slot, on the leader, tells how that comes along from now on. */
    void sending(String slot, Receiver receiver, Supplier<ShipProgress> progress);

    /** Lets this replica refuse users' appends from now on, since a receiver is too far behind; empty to take them again. */
    void pushBack(Optional<AppendOutcome.Rejected> refusal);

    /** Ends {@link #sending}; may be repeated. */
    void sendingEnded(String slot);

    /** Bytes of the entries that are kept for slots from one on, here and in stripes; those of a segment count alike. */
    long keptBytes(Lsn from);

    /** A standby answered: it has everything up to an entry, on the disks of a majority. */
    void standbyHas(String slot, Lsn lsn, Duration after);

    /** How the standby of a slot comes along; empty if this replica does not send to it. */
    Optional<ShipProgress> progress(String slot);

    /** How far the primary is, on the leader of a standby; empty before it was heard of. */
    Optional<PrimaryNews> primary();

    /**
     * For how long the primary has sent nothing, on the leader of a standby. Empty if nobody waits for it: this leader has not heard of it since it
     * leads, or it said that it would send no more.
     */
    Optional<Duration> silence();

    /**
     * What a standby knows of its primary.
     *
     * @param lsn that the primary had
     * @param age at most this long ago
     */
    record PrimaryNews(Lsn lsn, Duration age) {}
}
