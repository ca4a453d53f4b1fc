package io.quorate.statemachine.node;

import io.quorate.statemachine.app.ShardListener;
import io.quorate.wal.apply.ReplicaFeed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.resource.BacklogRoom;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * What one listener has yet to hear. Its size is bounded: too many entries become a gap, and only the newest leadership is kept. A loss
 * of leadership overtakes the waiting entries, and a gain follows those that were applied before it. Thread-safe.
 */
final class ListenerQueue implements ReplicaFeed.Sink {
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    /** Every replica of a node may have a queue for a moment that no listener will need. */
    private static final long MAX_UNDECIDED_BYTES = 256 << 10;

    /** Stands in until {@link #deliverTo}, so that the queue keeps entries. */
    private static final ShardListener UNDECIDED = new ShardListener.OfEntries() {
        @Override
        public void applied(LogEntry entry, ApplyResult result) {
            throw new IllegalStateException("entry " + entry.lsn() + " has no listener");
        }

        @Override
        public void gap(Lsn resumesAfter) {
            throw new IllegalStateException("the gap up to " + resumesAfter + " has no listener");
        }
    };

    private ShardListener listener;
    private long maxBytes = BacklogRoom.MAX_QUEUE_BYTES;
    private Optional<BacklogRoom.Account> account = Optional.empty();
    private final Queue<ReplicaFeed.Applied> entries = new ArrayDeque<>();
    private long bytes;
    private Optional<ReplicaFeed> source = Optional.empty();

    /** Invariant: each entry up to this LSN was delivered, waits, or is covered by a gap. */
    private long position;

    /** It precedes all waiting entries. */
    private Optional<Lsn> gap = Optional.empty();

    private Optional<FencingToken> held = Optional.empty();
    private long heldSince;
    private Optional<FencingToken> announced = Optional.empty();
    private boolean closed;
    private boolean ended;

    ListenerQueue(ShardListener listener) {
        this.listener = listener;
    }

    /** Creates a small queue whose listener comes later. */
    ListenerQueue() {
        this.listener = UNDECIDED;
        this.maxBytes = MAX_UNDECIDED_BYTES;
    }

    synchronized void allowFullSize() {
        maxBytes = BacklogRoom.MAX_QUEUE_BYTES;
    }

    /** Counts the waiting entries against the room that all queues of the node share. */
    synchronized void countIn(BacklogRoom room) {
        account = Optional.of(room.newAccount());
        setBytes(bytes);
    }

    private void setBytes(long now) {
        bytes = now;
        account.ifPresent(own -> own.set(now));
    }

    private boolean hasRoomFor(long total) {
        return total <= maxBytes && (account.isEmpty() || account.get().allows(total));
    }

    /** Sets the listener, before the first {@link #take}. */
    synchronized void deliverTo(ShardListener chosen) {
        listener = chosen;
        if (!(chosen instanceof ShardListener.OfEntries)) {
            gap = Optional.empty();
            entries.clear();
            setBytes(0);
        }
    }

    /**
     * Leaves out what a half has inherited from its parent, before the first {@link #take}.
     *
     * @param heard true if the parent's listener has heard all of that; otherwise a gap stands for it
     */
    synchronized void continueAfter(Lsn fork, boolean heard) {
        while (!entries.isEmpty() && entries.peek().entry().lsn().compareTo(fork) <= 0) {
            setBytes(bytes - sizeOf(entries.remove()));
        }
        position = Math.max(position, fork.value());
        gap = gap.filter(after -> after.compareTo(fork) > 0).or(() -> heard ? Optional.empty() : Optional.of(fork));
    }

    synchronized long position() {
        return position;
    }

    /** Returns true if the listener needs no further entry up to this LSN. */
    synchronized boolean hasReached(Lsn lsn) {
        return position >= lsn.value() || !(listener instanceof ShardListener.OfEntries);
    }

    /** Takes nothing more, and ends after all that waits. */
    synchronized void finish() {
        closed = true;
        held = Optional.empty();
        notifyAll();
    }

    /** Returns true once the listener's last call has returned. */
    synchronized boolean hasEnded() {
        return ended;
    }

    @Override
    public synchronized void applied(ReplicaFeed from, long after, List<ReplicaFeed.Applied> applied, long upTo) {
        if (closed || !(listener instanceof ShardListener.OfEntries)) {
            return;
        }
        if (after > position || source.orElse(from) != from) {
            resumeAfter(after);
        }
        source = Optional.of(from);
        for (ReplicaFeed.Applied next : applied) {
            long lsn = next.entry().lsn().value();
            if (lsn > position && lsn <= upTo) {
                if (!entries.isEmpty() && !hasRoomFor(bytes + sizeOf(next))) {
                    resumeAfter(position);
                }
                entries.add(next);
                setBytes(bytes + sizeOf(next));
                position = lsn;
            }
        }
        position = Math.max(position, upTo);
        if (gap.isPresent() || !entries.isEmpty()) {
            notifyAll();
        }
    }

    private void resumeAfter(long lsn) {
        entries.clear();
        setBytes(0);
        position = lsn;
        gap = Optional.of(new Lsn(lsn));
    }

    private static long sizeOf(ReplicaFeed.Applied applied) {
        return (long) ENTRY_OVERHEAD_BYTES
                + applied.entry().record().length()
                + applied.result().value().length();
    }

    @Override
    public synchronized void leads(Optional<FencingToken> token) {
        if (!closed && !token.equals(held)) {
            held = token;
            heldSince = position;
            notifyAll();
        }
    }

    /** Drops all that waits, except for the loss of an announced leadership. */
    synchronized void close() {
        finish();
        gap = Optional.empty();
        entries.clear();
        setBytes(0);
    }

    /** Waits for the next call of the listener; empty after the last one. */
    synchronized Optional<Runnable> take() throws InterruptedException {
        Optional<Runnable> call = poll();
        while (call.isEmpty() && !closed) {
            wait();
            call = poll();
        }
        return call;
    }

    synchronized Optional<Runnable> poll() {
        if (announced.isPresent() && !announced.equals(held)) {
            FencingToken lost = announced.get();
            announced = Optional.empty();
            return Optional.of(() -> listener.leadershipLost(lost));
        }
        if (gap.isPresent()) {
            Lsn after = gap.get();
            gap = Optional.empty();
            return Optional.of(() -> ((ShardListener.OfEntries) listener).gap(after));
        }
        if (!announced.equals(held)
                && (entries.isEmpty() || entries.peek().entry().lsn().value() > heldSince)) {
            announced = held;
            return held.map(gained -> () -> listener.leadershipGained(gained));
        }
        if (entries.isEmpty()) {
            ended = closed;
            return Optional.empty();
        }
        ReplicaFeed.Applied next = entries.remove();
        setBytes(bytes - sizeOf(next));
        return Optional.of(() -> ((ShardListener.OfEntries) listener).applied(next.entry(), next.result()));
    }
}
