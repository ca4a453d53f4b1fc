package io.quorate.paxos.core;

/** An acceptor's entry for a slot, and the ballot in which it was accepted. */
public record Vote(long slot, Ballot ballot, Entry entry) implements DurableRecord {
    public Vote {
        if (slot < 0) {
            throw new IllegalArgumentException("slot < 0: " + slot);
        }
    }

    /** Returns what storage reports for a slot whose newest record cannot be read. */
    public static Vote damaged(long slot) {
        return new Vote(slot, Ballot.ZERO, new Entry.Damaged());
    }

    /** Returns true if the record could not be read. */
    public boolean isDamaged() {
        return entry instanceof Entry.Damaged;
    }
}
