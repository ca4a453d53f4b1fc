package io.quorate.gossip.replication;

import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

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

    PeerView(Origin origin, long nowMillis) {
        this.origin = origin;
        this.heardMillis = nowMillis;
    }

    /** Takes a status, which may be older than an earlier one. */
    void heard(Message.Status status, Origin self, long nowMillis) {
        heardMillis = nowMillis;
        version = Math.max(version, status.version());
        joined |= status.joined();
        floor = floor.join(status.floor());
        applied = applied.join(status.applied());
        durable = durable.join(status.durable());
        latest = Optional.of(status);
        if (joinTarget.isEmpty() && status.joined() && status.version() >= self.joined()) {
            joinTarget = Optional.of(status.durable());
        }
        long acknowledged = durable.get(self);
        while (!unacknowledged.isEmpty() && unacknowledged.peek().last() <= acknowledged) {
            unacknowledgedBytes -= unacknowledged.remove().bytes();
        }
    }

    /** Counts a batch against the window. Returns false if the window is full; the peer will then pull the batch. */
    boolean admit(WriteBatch batch, int windowBytes) {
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
            awaited = Optional.empty();
        } else if (awaited.isEmpty() || awaited.get().version() != currentVersion) {
            awaited = latest;
        } else if (appliedHere.covers(awaited.get().accepted())) {
            confirmed = awaited;
            awaited = latest;
        }
        return confirmed
                .filter(status -> status.version() == currentVersion)
                .map(Message.Status::applied)
                .orElse(VersionVector.EMPTY);
    }
}
