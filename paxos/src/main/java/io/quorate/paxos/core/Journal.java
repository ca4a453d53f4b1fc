package io.quorate.paxos.core;

import java.util.ArrayDeque;
import java.util.Deque;

/** Numbers a replica's records, and holds back the actions that rely on them until they are durable. */
final class Journal {
    /** Messages beyond this number are dropped while the disk is slow; their senders repeat them. */
    private static final int MAX_HELD = 64;

    private record Held(long sequence, Action action) {}

    private final Context context;
    private final Deque<Held> held = new ArrayDeque<>();
    private long appended;
    private long durable;
    private long waitingSince;

    Journal(Context context) {
        this.context = context;
    }

    /** Returns the record's sequence number. */
    long append(DurableRecord record) {
        if (!isWaiting()) {
            waitingSince = context.now;
        }
        context.emit(new Action.Persist(++appended, record));
        return appended;
    }

    /** Emits an action once all records appended so far are durable. */
    void afterSync(Action action) {
        if (!isWaiting()) {
            context.emit(action);
        } else if (held.size() < MAX_HELD || !(action instanceof Action.Send)) {
            held.add(new Held(appended, action));
        }
    }

    void durable(long sequence) {
        if (sequence > appended) {
            throw context.bug("record " + sequence + " is durable, but the last one is " + appended);
        }
        if (sequence > durable) {
            durable = sequence;
            waitingSince = context.now;
        }
        while (!held.isEmpty() && isDurable(held.peek().sequence())) {
            context.emit(held.remove().action());
        }
    }

    boolean isDurable(long sequence) {
        return sequence <= durable;
    }

    boolean isWaiting() {
        return durable < appended;
    }

    /** Returns true if the disk has completed nothing for the stall timeout. */
    boolean isStalled() {
        return isWaiting() && context.isOverdue(waitingSince, context.settings.stallTimeoutMillis(), context.self);
    }
}
