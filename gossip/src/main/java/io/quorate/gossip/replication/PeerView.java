package io.quorate.gossip.replication;

import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What a replica knows of one configured replica, which may be itself. Volatile: statuses rebuild it after a restart. */
final class PeerView {
    private record Pushed(long last, int bytes) {}

    final Origin origin;
    long version = -1;
    boolean joined;
    long heardMillis;
    VersionVector floor = VersionVector.EMPTY;
    VersionVector applied = VersionVector.EMPTY;
    VersionVector durable = VersionVector.EMPTY;
    /** The value of {@link #durable} one exchange ago. Pushes have had time to bring these writes. */
    VersionVector overdue = VersionVector.EMPTY;
    /** A new replica may take writes once it has applied this. */
    Optional<VersionVector> joinTarget = Optional.empty();

    /** What the peer had when this replica first heard it, without what the peer has lost since. */
    Optional<VersionVector> earliest = Optional.empty();

    /** No range is asked for earlier, because the last one held a batch that was not admitted. */
    long nextPullMillis = Long.MIN_VALUE;

    boolean statusDue;
    boolean reading;

    private final Deque<Pushed> unacknowledged = new ArrayDeque<>();
    private long unacknowledgedBytes;
    private Optional<Message.Status> latest = Optional.empty();
    /** An older status, kept so that a replica that always lags the latest one still confirms some. */
    private Optional<Message.Status> awaited = Optional.empty();

    private Optional<Message.Status> confirmed = Optional.empty();
    private boolean confirmedInRound;

    PeerView(Origin origin, long nowMillis) {
        this.origin = origin;
        this.heardMillis = nowMillis;
    }

    /** Takes a status in place of the last one. It may name fewer writes, because it was delayed or because the peer has lost some. */
    void heard(Message.Status status, Origin self, Origin writer, long nowMillis) {
        heardMillis = nowMillis;
        version = status.version();
        joined = status.joined();
        floor = status.floor();
        applied = status.applied();
        durable = status.durable();
        latest = Optional.of(status);
        awaited = awaited.filter(older -> status.accepted().covers(older.accepted()));
        confirmed = confirmed.filter(older -> applied.covers(older.applied()));
        earliest = Optional.of(earliest.orElse(status.accepted()).meet(status.accepted()));
        if (status.joined() && status.version() >= self.joined()) {
            joinTarget = Optional.of(joinTarget.orElse(durable).meet(durable));
        }
        long acknowledged = durable.get(writer);
        while (!unacknowledged.isEmpty() && unacknowledged.peek().last() <= acknowledged) {
            unacknowledgedBytes -= unacknowledged.remove().bytes();
        }
    }

    /** Sends own batches as far as the window allows, in messages of bounded size. */
    void push(List<WriteBatch> batches, ReplicationSettings settings, Consumer<Action> actions) {
        List<WriteBatch> message = new ArrayList<>();
        long bytes = 0;
        for (WriteBatch batch : batches) {
            if (admit(batch, settings.windowBytes())) {
                int size = batch.sizeBytes();
                if (bytes + size > settings.rangeBytes()) {
                    flush(message, actions);
                    bytes = 0;
                }
                message.add(batch);
                bytes += size;
            }
        }
        flush(message, actions);
    }

    private void flush(List<WriteBatch> message, Consumer<Action> actions) {
        if (!message.isEmpty()) {
            actions.accept(new Action.Send(origin, List.of(new Message.Push(message))));
            message.clear();
        }
    }

    /** Counts a batch against the window. Returns false if the window is full; the peer will then pull the batch. */
    private boolean admit(WriteBatch batch, int windowBytes) {
        if (unacknowledgedBytes >= windowBytes) {
            return false;
        }
        Pushed pushed = new Pushed(batch.last(), batch.sizeBytes());
        unacknowledged.add(pushed);
        unacknowledgedBytes += pushed.bytes();
        return true;
    }

    /**
     * Returns writes that the peer has applied and to which it can add no concurrent write. A status counts only once this replica has
     * applied all that the peer had accepted, of any origin: the peer may be the last holder of a removed replica's writes. It must also
     * be of the current replica set, so that the peer has fenced the same replicas.
     */
    VersionVector settled(VersionVector appliedHere, long currentVersion) {
        if (latest.isPresent() && appliedHere.covers(latest.get().accepted())) {
            confirmed = latest;
            confirmedInRound = true;
            awaited = Optional.empty();
        } else if (awaited.isEmpty() || awaited.get().version() != currentVersion) {
            awaited = latest;
        } else if (appliedHere.covers(awaited.get().accepted())) {
            confirmed = awaited;
            confirmedInRound = true;
            awaited = latest;
        }
        return confirmed
                .filter(status -> status.version() == currentVersion)
                .map(Message.Status::applied)
                .orElse(VersionVector.EMPTY);
    }

    /** Discards the statuses that {@link #settled} has not counted, so that the next one that it counts arrives after this call. */
    void beginRound() {
        latest = Optional.empty();
        awaited = Optional.empty();
        confirmedInRound = false;
    }

    /** Returns whether {@link #settled} has counted a status that arrived after {@link #beginRound}. */
    boolean isConfirmedInRound() {
        return confirmedInRound;
    }

    /** Returns whether the peer could still take writes of a removed replica after the status that {@link #settled} counted. */
    boolean awaitsRemoved() {
        return confirmed.filter(status -> !status.awaited().isEmpty()).isPresent();
    }
}
