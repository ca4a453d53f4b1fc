package io.quorate.paxos.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Hands the chosen slots to the application in order, once they are on this replica's disk. It works one window ahead of the application.
 * A slot of which the disk has only a share or a damaged record waits for {@link Gathering}, and is then rewritten as a full copy.
 */
final class Delivery {
    private record Unapplied(long index, int weight) {}

    private final Context context;
    private final Journal journal;
    private final SlotLog log;
    private final LogReader reader;
    private final Deque<Staged> staged = new ArrayDeque<>(4);
    private final Deque<Unapplied> unapplied = new ArrayDeque<>(4);
    private long weight;
    private long delivered;
    private long restored;
    private long whole;
    private long lastRewrite;
    private boolean loading;
    private boolean suspended;
    private boolean halted;

    Delivery(Context context, Journal journal, SlotLog log, LogReader reader, long checkpointIndex) {
        this.context = context;
        this.journal = journal;
        this.log = log;
        this.reader = reader;
        resumeAfter(checkpointIndex, true);
    }

    long delivered() {
        return delivered;
    }

    /** Returns the slot up to which this replica's disk has full copies or a checkpoint. */
    long whole() {
        if (journal.isDurable(lastRewrite)) {
            whole = delivered;
        }
        return whole;
    }

    /** Returns the heap of the slots that are staged or not yet applied. */
    long heapBytes() {
        return weight + (long) (staged.size() + unapplied.size()) * CachedSlot.OBJECT_BYTES;
    }

    boolean isHalted() {
        return halted;
    }

    /** Returns the slots that wait for their value, or for an earlier slot's. */
    Deque<Staged> staged() {
        return staged;
    }

    void advance() {
        if (halted || suspended) {
            return;
        }
        while (!loading && next() <= log.stored() && context.cacheRoom(weight, heapBytes()) > 0) {
            if (next() >= log.first()) {
                CachedSlot slot = log.slot(next());
                stage(slot.vote, slot.wholeOnDisk);
            } else {
                load();
            }
        }
        while (!staged.isEmpty() && staged.peek().isWhole()) {
            deliver(staged.remove());
        }
    }

    private long next() {
        return delivered + staged.size() + 1;
    }

    private void load() {
        loading = true;
        long from = next();
        reader.read(from, log.stored(), votes -> {
            loading = false;
            if (from != next() || halted || suspended) {
                return;
            }
            for (Vote vote : votes.isEmpty() ? List.of(Vote.damaged(from)) : votes) {
                if (vote.slot() != next()) {
                    throw context.bug("slot " + vote.slot() + " was loaded in place of " + next());
                }
                stage(vote, vote.entry().isWhole());
            }
        });
    }

    private void stage(Vote vote, boolean wholeOnDisk) {
        Staged slot = new Staged(vote, wholeOnDisk);
        staged.add(slot);
        weight += slot.weight;
    }

    private void deliver(Staged slot) {
        if (slot.needsRewrite) {
            lastRewrite = log.write(slot.vote);
        }
        delivered++;
        unapplied.add(new Unapplied(delivered, slot.weight));
        Prefix prefix = log.history().covering(delivered);
        context.emit(new Action.Deliver(prefix.epoch(), delivered, prefix.payloadOf(slot.vote.entry())));
    }

    void applied(long index) {
        while (!unapplied.isEmpty() && unapplied.peek().index() <= index) {
            weight -= unapplied.remove().weight();
        }
    }

    /** The application has refused an entry. A report that an installed checkpoint has overtaken is ignored. */
    void halt(long index) {
        if (index > restored && index <= delivered) {
            halted = true;
            delivered = index - 1;
            clear();
        }
    }

    /** Stops until a checkpoint is installed. */
    void suspend() {
        suspended = true;
        clear();
    }

    /** The checkpoint was not installed, and the application's state may be gone, so only another checkpoint helps. */
    void haltSuspended() {
        suspended = false;
        halted = true;
    }

    void resumeAfter(long checkpointIndex, boolean healthy) {
        delivered = checkpointIndex;
        restored = checkpointIndex;
        whole = checkpointIndex;
        suspended = false;
        halted = !healthy;
    }

    private void clear() {
        staged.clear();
        unapplied.clear();
        weight = 0;
    }
}
