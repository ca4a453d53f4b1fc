package io.quorate.paxos.core;

import java.util.ArrayList;
import java.util.List;

/**
 * A replica's votes, which have no holes. Invariant: {@code base <= stored <= committed <= last}, and all slots after {@code stored} are in
 * memory. Older slots stay in memory only while they are of use.
 */
final class SlotLog {
    private static final int MIN_CAPACITY = 8;

    private final Context context;
    private final Journal journal;
    private final PrefixHistory history;
    private CachedSlot[] ring = new CachedSlot[MIN_CAPACITY];
    private long first;
    private long last;
    private long committed;
    private long stored;
    private long lastDurable;
    private long weightInMemory;
    private long committedWeight;

    SlotLog(Context context, Journal journal, Recovered recovered) {
        this.context = context;
        this.journal = journal;
        AcceptorState state = recovered.state();
        if (recovered.checkpointIndex() < state.base()) {
            throw new IllegalArgumentException("the checkpoint at index " + recovered.checkpointIndex()
                    + " is older than the Paxos log, which begins after index " + state.base());
        }
        history = new PrefixHistory(state.history());
        committed = state.committed();
        stored = committed;
        last = committed;
        first = committed + 1;
        state.incoming()
                .filter(prefix -> prefix.index() <= recovered.checkpointIndex())
                .ifPresent(this::rebase);
        restore(recovered.votes());
        // The application has applied these slots, so their votes are for the chosen values.
        while (committed < Math.min(last, Math.max(recovered.checkpointIndex(), recovered.applied()))
                && !vote(committed + 1).isDamaged()) {
            commit(committed + 1);
        }
        refresh();
    }

    private void restore(List<Vote> votes) {
        for (Vote vote : votes) {
            while (last < vote.slot()) {
                // An acceptor writes its slots in order, so a missing one was lost.
                Vote next = last + 1 == vote.slot() ? vote : Vote.damaged(last + 1);
                keep(next).wholeOnDisk = next.entry().isWhole();
            }
        }
    }

    PrefixHistory history() {
        return history;
    }

    MemberSet configuration() {
        return history.head().configuration();
    }

    long base() {
        return history.base();
    }

    /** Returns the oldest slot in memory. */
    long first() {
        return first;
    }

    long last() {
        return last;
    }

    long lastDurable() {
        return lastDurable;
    }

    long committed() {
        return committed;
    }

    /** Returns the slot up to which the votes for the chosen values are on disk. */
    long stored() {
        return stored;
    }

    /** Returns the weight of all that this object has committed. */
    long committedWeight() {
        return committedWeight;
    }

    long heapBytes() {
        return weightInMemory + (last - first + 1) * CachedSlot.OBJECT_BYTES;
    }

    CachedSlot slot(long slot) {
        if (slot < first || slot > last) {
            throw context.bug("slot " + slot + " is not in memory, which holds " + first + " to " + last);
        }
        return ring[position(slot, ring)];
    }

    Vote vote(long slot) {
        return slot(slot).vote;
    }

    /** Returns the votes in memory from one slot to another, as far as they fit into a message. */
    List<Vote> page(long from, long to) {
        List<Vote> votes = new ArrayList<>();
        long weight = 0;
        for (long slot = from; slot <= to; slot++) {
            weight += vote(slot).entry().weight();
            if (weight > context.settings.messageBytes() && !votes.isEmpty()) {
                break;
            }
            votes.add(vote(slot));
        }
        return votes;
    }

    /** Writes a vote for any slot up to the one after the last, and returns the record's sequence number. */
    long write(Vote vote) {
        return write(vote, vote);
    }

    /** Keeps one vote in memory and writes another, which may hold only a share of its value. */
    long write(Vote vote, Vote record) {
        long sequence = journal.append(record);
        if (vote.slot() >= first) {
            CachedSlot slot = keep(vote);
            slot.sequence = sequence;
            slot.wholeOnDisk = record.entry().isWhole();
        }
        return sequence;
    }

    private CachedSlot keep(Vote vote) {
        if (vote.slot() == last + 1) {
            if (last - first + 1 == ring.length) {
                resize(2 * ring.length);
            }
            ring[position(++last, ring)] = new CachedSlot();
        } else {
            weightInMemory -= vote(vote.slot()).entry().weight();
        }
        CachedSlot slot = slot(vote.slot());
        slot.vote = vote;
        weightInMemory += vote.entry().weight();
        return slot;
    }

    /** Marks the votes up to a slot as chosen. */
    void commit(long upTo) {
        while (committed < upTo) {
            Vote vote = vote(committed + 1);
            if (vote.isDamaged()) {
                throw context.bug("the damaged slot " + vote.slot() + " is committed");
            }
            history.append(++committed, vote.entry());
            committedWeight += vote.entry().weight();
        }
    }

    /** Takes account of commits and of records that have become durable. */
    void refresh() {
        while (stored < committed && isDurable(stored + 1)) {
            stored++;
        }
        lastDurable = Math.max(lastDurable, stored);
        while (lastDurable < last && isDurable(lastDurable + 1)) {
            lastDurable++;
        }
    }

    boolean isDurable(long slot) {
        return journal.isDurable(slot(slot).sequence);
    }

    /** Lets a durable checkpoint replace the log up to its prefix. Does nothing if the log begins later. */
    void rebase(Prefix prefix) {
        if (prefix.index() <= base()) {
            return;
        }
        history.rebase(prefix);
        while (first <= Math.min(last, prefix.index())) {
            dropFirst();
        }
        first = Math.max(first, prefix.index() + 1);
        last = Math.max(last, prefix.index());
        committed = Math.max(committed, prefix.index());
        stored = Math.max(stored, prefix.index());
    }

    /** Frees the stored slots up to {@code unwanted}, and further ones while memory is over the window. */
    void evict(long unwanted) {
        while (first <= stored
                && isDurable(first)
                && (first <= unwanted || context.cacheRoom(weightInMemory, heapBytes()) < 0)) {
            dropFirst();
        }
        if (first > last && ring.length > context.settings.maxOpenSlots() + MIN_CAPACITY) {
            ring = new CachedSlot[MIN_CAPACITY];
        }
    }

    private void dropFirst() {
        weightInMemory -= vote(first).entry().weight();
        ring[position(first++, ring)] = null;
    }

    private void resize(int capacity) {
        CachedSlot[] larger = new CachedSlot[capacity];
        for (long slot = first; slot <= last; slot++) {
            larger[position(slot, larger)] = slot(slot);
        }
        ring = larger;
    }

    private static int position(long slot, CachedSlot[] slots) {
        return (int) slot & slots.length - 1;
    }

    void checkInvariants() {
        if (base() > stored || stored > committed || committed > last || first > stored + 1) {
            throw context.bug("slots out of order: base " + base() + ", first in memory " + first + ", stored " + stored
                    + ", committed " + committed + ", last " + last);
        }
    }
}
