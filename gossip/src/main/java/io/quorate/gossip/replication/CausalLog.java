package io.quorate.gossip.replication;

import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Takes batches from their arrival to their application: each once, and after all that it depends on. The order of acceptance is the
 * order of the log and of delivery.
 */
final class CausalLog {
    private final int maxPendingBytes;
    /** Batches that came before their predecessors or found no room, by origin and first sequence number. */
    private final Map<Origin, NavigableMap<Long, WriteBatch>> held = new TreeMap<>();
    /** Accepted, and not yet both durable and applied. By origin, because the caller may hold one origin back. */
    private final Map<Origin, Deque<WriteBatch>> pending = new TreeMap<>();

    private List<StoredItem> unwritten = new ArrayList<>();
    private List<StoredItem> writing = List.of();
    private Predicate<WriteBatch> admission = batch -> true;
    private long heldBytes;
    private long pendingBytes;
    private VersionVector accepted;
    private VersionVector durable;
    /** May run ahead of {@link #durable} in the replica's own origin. */
    private VersionVector applied;

    CausalLog(VersionVector recovered, int maxPendingBytes) {
        this.maxPendingBytes = maxPendingBytes;
        this.accepted = recovered;
        this.durable = recovered;
        this.applied = recovered;
    }

    VersionVector accepted() {
        return accepted;
    }

    VersionVector durable() {
        return durable;
    }

    VersionVector applied() {
        return applied;
    }

    boolean isFull() {
        return pendingBytes >= maxPendingBytes;
    }

    /** Peers get half of the room, so that a backlog does not shut out the replica's own clients. */
    boolean hasRoomForPeers() {
        return pendingBytes < maxPendingBytes / 2;
    }

    long pendingBytes() {
        return pendingBytes;
    }

    boolean isIdle() {
        return pendingBytes == 0;
    }

    void admitOnly(Predicate<WriteBatch> wanted) {
        admission = wanted;
    }

    boolean admits(WriteBatch batch) {
        return admission.test(batch);
    }

    boolean isNext(WriteBatch batch) {
        return batch.first() == accepted.get(batch.origin()) + 1 && accepted.covers(batch.seen());
    }

    void accept(WriteBatch batch) {
        accepted = accepted.with(batch.lastDot());
        unwritten.add(batch);
        pending.computeIfAbsent(batch.origin(), origin -> new ArrayDeque<>()).add(batch);
        pendingBytes += batch.sizeBytes();
    }

    void mark(StoredItem.Marker marker) {
        unwritten.add(marker);
    }

    /** Keeps a batch for {@link #release}, unless it is known or too many wait. Anti-entropy fetches a dropped one again. */
    void hold(WriteBatch batch) {
        if (heldBytes < maxPendingBytes / 2 && !accepted.covers(batch.dot(0))) {
            NavigableMap<Long, WriteBatch> queue = held.computeIfAbsent(batch.origin(), origin -> new TreeMap<>());
            if (queue.putIfAbsent(batch.first(), batch) == null) {
                heldBytes += batch.sizeBytes();
            }
        }
    }

    /** Accepts the held batches whose predecessors have arrived. */
    void release() {
        boolean progress = heldBytes > 0;
        while (progress) {
            progress = false;
            for (NavigableMap<Long, WriteBatch> queue : held.values()) {
                progress |= release(queue);
            }
        }
    }

    private boolean release(NavigableMap<Long, WriteBatch> queue) {
        boolean progress = false;
        while (!queue.isEmpty()) {
            WriteBatch batch = queue.firstEntry().getValue();
            if (hasRoomForPeers() && isNext(batch)) {
                accept(batch);
                progress = true;
            } else if (!accepted.covers(batch.dot(0))) {
                break;
            }
            queue.pollFirstEntry();
            heldBytes -= batch.sizeBytes();
        }
        return progress;
    }

    /** Returns the writes that are accepted, or that may be without a further message. */
    VersionVector acceptedOrHeld() {
        VersionVector all = accepted;
        for (NavigableMap<Long, WriteBatch> queue : held.values()) {
            if (!queue.isEmpty()) {
                all = all.with(queue.lastEntry().getValue().lastDot());
            }
        }
        return all;
    }

    /** Drops the held batches that their writer no longer has, because their predecessors may never come. */
    void dropForgotten(Origin writer, VersionVector has) {
        held.forEach((origin, queue) -> {
            while (origin.peer().equals(writer.peer()) && !queue.isEmpty() && queue.lastKey() > has.get(origin)) {
                heldBytes -= queue.pollLastEntry().getValue().sizeBytes();
            }
        });
    }

    void dropHeld() {
        held.clear();
        heldBytes = 0;
    }

    /** Returns all that waits for the disk, unless a write is under way. This is the group commit. */
    Optional<Action> nextWrite() {
        if (!writing.isEmpty() || unwritten.isEmpty()) {
            return Optional.empty();
        }
        writing = List.copyOf(unwritten);
        unwritten = new ArrayList<>();
        return Optional.of(new Action.Persist(writing));
    }

    /** Ends the write that is under way, and returns its items. */
    List<StoredItem> written() {
        if (writing.isEmpty()) {
            throw new IllegalStateException("persisted() without an outstanding Persist");
        }
        List<StoredItem> items = writing;
        writing = List.of();
        for (StoredItem item : items) {
            if (item instanceof WriteBatch batch) {
                durable = durable.with(batch.lastDot());
            }
        }
        trim();
        return items;
    }

    void applied(VersionVector state) {
        if (!accepted.covers(state)) {
            throw new IllegalStateException("applied " + state + ", but accepted only " + accepted);
        }
        applied = applied.join(state);
        trim();
    }

    private void trim() {
        pending.forEach((origin, queue) -> {
            long done = Math.min(applied.get(origin), durable.get(origin));
            while (!queue.isEmpty() && queue.peek().last() <= done) {
                pendingBytes -= queue.remove().sizeBytes();
            }
        });
    }

    /** Continues after a snapshot, which is durable and applied. */
    void skipTo(VersionVector snapshot) {
        if (!snapshot.covers(accepted)) {
            throw new IllegalStateException("the snapshot " + snapshot + " lacks writes of " + accepted);
        }
        accepted = snapshot;
        durable = snapshot;
        applied = snapshot;
        trim();
    }
}
