package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One replica of one Multi-Paxos group: acceptor, learner and, when elected, leader. It is deterministic and owned by one thread. Each
 * call is an event, and passes its {@link Action actions} to the sink before it returns. The argument {@code now} is a time in
 * milliseconds that never falls. An {@link IllegalStateException} means a bug, after which the replica must not be used.
 */
public final class PaxosReplica {
    /**
     * Starts a replica, which may emit actions at once.
     *
     * @throws IllegalArgumentException if the checkpoint is older than the log's base
     */
    public PaxosReplica(
            long now,
            PeerId self,
            PaxosSettings settings,
            Recovered recovered,
            RandomGenerator random,
            Consumer<Action> sink) {
        throw new UnsupportedOperationException();
    }

    /** Takes a message that was addressed to this peer's incarnation. The sender need not be a member. */
    public void receive(long now, PeerId from, Message message) {
        throw new UnsupportedOperationException();
    }

    /** Takes an event of the node's {@link Liveness}, about any peer. */
    public void peerChanged(long now, PeerId peer, PeerEvent event) {
        throw new UnsupportedOperationException();
    }

    /** Lets time pass. Call this every {@link PaxosSettings#tickMillis} unless the replica {@link #isIdle}. */
    public void tick(long now) {
        throw new UnsupportedOperationException();
    }

    /** Returns true if the replica needs no tick before the next other call. */
    public boolean isIdle() {
        throw new UnsupportedOperationException();
    }

    /** Reports that all records up to this sequence number are on disk. */
    public void durable(long now, long sequence) {
        throw new UnsupportedOperationException();
    }

    /** Answers a {@link Action.Load}. An unreadable slot is {@link Vote#damaged}; the list is empty if the first slot was trimmed. */
    public void loaded(long now, long id, List<Vote> votes) {
        throw new UnsupportedOperationException();
    }

    /** Returns why {@link #propose} must not be called now: {@code NOT_LEADER} or {@code QUEUE_FULL}. */
    public Optional<RejectReason> refusal() {
        throw new UnsupportedOperationException();
    }

    /** Places a payload that is not empty, in the epoch of the {@link #view}, and returns its index. There must be no {@link #refusal}. */
    public long propose(long now, Bytes payload) {
        throw new UnsupportedOperationException();
    }

    /** Begins a linearizable read, which ends with {@link Action.ReadConfirmed} or {@link Action.ReadFailed}. */
    public void read(long now, long id) {
        throw new UnsupportedOperationException();
    }

    /** Tells the followers at once what is committed, instead of with the next proposal or tick. */
    public void hurry(long now) {
        throw new UnsupportedOperationException();
    }

    /** Reports that the application has applied the deliveries up to this index. */
    public void applied(long now, long index) {
        throw new UnsupportedOperationException();
    }

    /** Reports that the application refused the delivery at this index. The shell drops later deliveries until a checkpoint is installed. */
    public void halted(long now, long index) {
        throw new UnsupportedOperationException();
    }

    /** Gives up the log up to an index that a durable checkpoint covers. A {@link Action.Trim} follows, even if nothing changes. */
    public void compact(long now, long upTo) {
        throw new UnsupportedOperationException();
    }

    /** Reports that the requested checkpoint is on this node's disk, and not yet installed. */
    public void checkpointReceived(long now, Prefix prefix) {
        throw new UnsupportedOperationException();
    }

    /** Reports that the requested checkpoint could not be copied, or was too old. */
    public void checkpointFailed(long now) {
        throw new UnsupportedOperationException();
    }

    /** Reports that a restart would now begin at the received checkpoint. If the application is not {@code healthy}, it is halted. */
    public void checkpointInstalled(long now, boolean healthy) {
        throw new UnsupportedOperationException();
    }

    /** Begins a change, which ends with {@link Action.Finished} within the timeout. There is one at a time. */
    public void change(long now, long id, Change change, long timeoutMillis) {
        throw new UnsupportedOperationException();
    }

    /** Answers a {@link Action.Pause}. */
    public void paused(long now, long id) {
        throw new UnsupportedOperationException();
    }

    /** A replica that is not electable gives up leadership and does not campaign. A new replica is electable. */
    public void setElectable(long now, boolean electable) {
        throw new UnsupportedOperationException();
    }

    /** Starts the first election of a new group without the usual wait; does nothing if there has been one. */
    public void campaign(long now) {
        throw new UnsupportedOperationException();
    }

    /** Returns the status, the leader and the members. */
    public View view() {
        throw new UnsupportedOperationException();
    }

    /** Returns the extent of the log. */
    public Progress progress() {
        throw new UnsupportedOperationException();
    }

    /** Returns the slot up to which a member has this leader's log on disk; -1 if this replica does not lead in that epoch or does not know. */
    public long durableOn(PeerId member, long epoch) {
        throw new UnsupportedOperationException();
    }

    /** Returns the prefix that ends at an index from the base to the committed slot: for a checkpoint, or to read an old entry. */
    public Optional<Prefix> prefixAt(long index) {
        throw new UnsupportedOperationException();
    }

    /** Returns what is wrong with this replica, in words for an operator. */
    public Optional<String> problem() {
        throw new UnsupportedOperationException();
    }
}
