package io.quorate.gossip.replication;

import io.quorate.wal.merge.VersionVector;

/** Picks, from batches that are offered with gaps and repetitions, those that continue a state in causal order. Not thread-safe. */
public final class CausalSelection {
    private VersionVector taken;
    private VersionVector known;

    public CausalSelection(VersionVector start) {
        this.taken = start;
        this.known = start;
    }

    /** Returns true if the batch is next, and then counts it as taken. */
    public boolean take(WriteBatch batch) {
        heardOf(batch.seen().with(batch.lastDot()));
        boolean next = taken.get(batch.origin()) == batch.first() - 1 && taken.covers(batch.seen());
        if (next) {
            taken = taken.with(batch.lastDot());
        }
        return next;
    }

    /** Notes that these writes have existed. */
    public void heardOf(VersionVector writes) {
        known = known.join(writes);
    }

    public VersionVector taken() {
        return taken;
    }

    /** Returns the writes that were offered, and those that they depend on. */
    public VersionVector known() {
        return known;
    }
}
