package io.quorate.wal.engine;

import io.quorate.topology.Peer;
import io.quorate.wal.log.Membership;
import io.quorate.wal.recovery.LogSalvage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One replica's part of a replicated log. Thread-safe; only {@link #read} may block. */
public interface ConsensusGroup {
    /** What this replica does in its group. */
    enum Status {
        /** The group is not open yet, or not any more. */
        CLOSED,
        FOLLOWER,
        /** It was elected, but has not delivered all that earlier leaders committed. The node proposes nothing yet. */
        ELECTED,
        LEADER;

        /** Returns true for a replica that was elected, whether or not it is ready. */
        public boolean leads() {
            return this == ELECTED || this == LEADER;
        }
    }

    /** Called for every append, so it must be cheap. */
    Status status();

    /** Returns the newest epoch that this replica knows; 0 if there is none or the group is closed. */
    long epoch();

    /** Returns the leader, if one is known. */
    Optional<Peer> leader();

    /** Returns all members; none while the replica waits to be added or is closed. */
    List<Peer> peers();

    /**
     * Returns the voters of one configuration.
     *
     * @throws GroupClosedException if the group is closed
     */
    default GroupVoters voters() {
        return GroupVoters.among(peers());
    }

    LogProgress progress();

    /** Returns at least the durable and the committed index of {@link #progress}. It must not wait for a log whose disk hangs. */
    default LogProgress glance() {
        return progress();
    }

    /** Returns the highest commit index that a leader has announced, for display. It may be far ahead of this replica's log. */
    default long announcedCommit() {
        return progress().committed();
    }

    /** Returns {@link LogProgress#receivedBytes}, for display. It must not wait for a log whose disk hangs. */
    default long receivedBytes() {
        return progress().receivedBytes();
    }

    /** Returns the size of the log on disk. Only an engine with witnesses needs to measure it. */
    default long logBytes() {
        return 0;
    }

    /** Returns what is wrong with this replica's log, in words for an operator. */
    default Optional<String> problem() {
        return Optional.empty();
    }

    /** Returns true if this replica has stopped catching up for lack of disk space, which a checkpoint may free. Does not block. */
    default boolean waitsForRoom() {
        return false;
    }

    /** Returns why this leader cannot bring some other member up to date. */
    default Optional<String> followerProblem() {
        return Optional.empty();
    }

    /**
     * Appends a payload. The node calls this from one thread at a time, with a few proposals in flight. Of the proposals that a leader
     * is given in one epoch, those that commit are a prefix, in the same order: none overtakes one that failed or was lost. The one
     * exception is a proposal that fails before this call returns.
     */
    void propose(Proposal proposal);

    /**
     * Confirms, without relying on a clock, that this replica led at some moment after this call began. The node shares one call among
     * all reads that wait, and makes the next call only after this one has ended, which must happen within seconds.
     *
     * @return an index that covers everything acknowledged before the call; fails with {@link
     *     io.quorate.wal.log.ReadUnavailableException}
     */
    CompletableFuture<Long> readIndex();

    /**
     * Asks the leader how much of its log is on a voter's disk. The voter may be the leader itself. The node asks again until it is
     * satisfied, so an engine may answer from what it already knows.
     *
     * @param epoch the epoch in which this leader placed an entry at {@code index}
     * @return a number n such that the voter has this leader's entries up to the smaller of n and {@code index}; -1 if nothing is known
     */
    CompletableFuture<Long> durableOn(Peer voter, long epoch, long index);

    /** Returns an entry that was delivered before; empty if it was compacted. */
    Optional<ChosenEntry> read(long index) throws IOException;

    /** Completes when a checkpoint may be written. */
    default CompletableFuture<Void> prepareCheckpoint() {
        return CompletableFuture.completedFuture(null);
    }

    /** Deletes the log up to {@link GroupListener#compactableUpTo}. The node calls this after each checkpoint. */
    CompletableFuture<Void> compact(Duration timeout);

    /** Completes when the entries that {@link #compact} has given up so far are in no file. It may block, and may rewrite the log. */
    default CompletableFuture<Void> compactedFilesGone() {
        return CompletableFuture.completedFuture(null);
    }

    /** Lets later entries begin a new file, so that {@link #compact} can delete all earlier ones from the disk. It blocks. */
    default void closeSegment() {
        throw new UnsupportedOperationException("this engine cannot be purged");
    }

    Membership membership();

    /** A replica that is not electable gives up leadership and does not campaign. It still votes and logs. */
    void setElectable(boolean electable);

    /** Starts the first election of a new shard; does nothing if there has been one. */
    void campaign();

    /** Passes on at once what the engine holds back from followers or from the application, because a caller waits for it. */
    default void hurry() {}

    /** Returns this replica's log as it is now, for the recovery from a lost majority. May block. */
    default LogSalvage salvage() throws IOException {
        throw new IOException("this engine cannot recover from a lost majority");
    }

    /** Returns the number of the configuration in force; 0 if the engine does not number them. */
    default long configurationNumber() {
        return 0;
    }

    /**
     * Returns when this replica last knew that its group had a working leader. The node calls this once a second, also for idle groups,
     * so it must be cheap and must not count as activity. By default, that is whenever a leader is known.
     */
    default Optional<LeaderContact> leaderContact() {
        return leader().map(known -> new LeaderContact(Duration.ZERO, Duration.ZERO));
    }

    /** Returns true if every change of this group comes with {@link GroupListener#noteActivity}. Other groups are polled while they are idle. */
    default boolean reportsActivity() {
        return false;
    }
}
