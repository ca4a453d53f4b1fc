package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.MembershipException.Fate;
import java.util.Optional;

/** What a replica asks of its shell, which must handle the actions in order and must not call the replica from within one. */
public sealed interface Action {
    /** Send the message now. The replica has already waited for the records that it relies on. */
    record Send(PeerId to, Message message) implements Action {}

    /**
     * Append the record, and report it with {@link PaxosReplica#durable}. A crash must keep a prefix of the group's records.
     *
     * @param sequence counts from 1 for each replica object
     */
    record Persist(long sequence, DurableRecord record) implements Action {}

    /**
     * Read the newest votes of consecutive slots from {@code from} to {@code to}, and answer with {@link PaxosReplica#loaded}. Stop
     * before the vote that takes their weight over {@code maxBytes}, unless it is the first. All of these slots have durable records.
     */
    record Load(long id, long from, long to, int maxBytes) implements Action {}

    /** The votes up to this slot are not needed any more, and a durable state record says so. */
    record Trim(long upTo) implements Action {}

    /**
     * Apply the next entry, and report it with {@link PaxosReplica#applied} or {@link PaxosReplica#halted}.
     *
     * @param payload empty for a no-op, a stop sign or a void proposal; otherwise, it was proposed with this epoch and index
     */
    record Deliver(long epoch, long index, Bytes payload) implements Action {}

    /** This replica leads, and the deliveries before this action include all that earlier leaders committed. */
    record Ready(long epoch) implements Action {}

    /** The epoch of the last {@link Ready} has ended. The outcome of proposals after {@code committed} is unknown. */
    record Deposed(long committed) implements Action {}

    /** The {@link PaxosReplica#view} has changed. */
    record ViewChanged(View view) implements Action {}

    /** A read may be served once {@code index} is applied. */
    record ReadConfirmed(long id, long index) implements Action {}

    /** This replica could not confirm that it leads. */
    record ReadFailed(long id, String reason) implements Action {}

    /**
     * Copy the peer's newest checkpoint and its {@linkplain PaxosReplica#prefixAt prefix}, if its index is at least {@code minIndex}.
     * Answer with {@link PaxosReplica#checkpointReceived} or {@link PaxosReplica#checkpointFailed}. There is one copy at a time.
     */
    record FetchCheckpoint(PeerId from, long minIndex) implements Action {}

    /** Install the received checkpoint after all earlier deliveries, and answer with {@link PaxosReplica#checkpointInstalled}. */
    record InstallCheckpoint(Prefix prefix) implements Action {}

    /** Delete the received checkpoint, which is not needed. */
    record DiscardCheckpoint() implements Action {}

    /** Hold back new proposals until this request has {@link Finished}, and call {@link PaxosReplica#paused} when none is in flight. */
    record Pause(long id) implements Action {}

    /** A change of members or a transfer has ended, with or without success. */
    record Finished(long id, Optional<Failure> failure) implements Action {}

    /** Why a change of members or a transfer did not succeed. */
    record Failure(Fate fate, String message) {}
}
