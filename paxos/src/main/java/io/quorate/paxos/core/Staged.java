package io.quorate.paxos.core;

import java.util.ArrayList;
import java.util.List;

/** A chosen slot that waits for its delivery, with the parts of its value that are known so far. */
final class Staged {
    private final List<Entry> parts = new ArrayList<>(0);

    /** What the slot is charged in the window of deliveries. */
    final int weight;

    Vote vote;

    /** True if the slot's record is not a whole entry, and is to be replaced by one. */
    final boolean needsRewrite;

    Staged(Vote vote, boolean wholeOnDisk) {
        this.vote = vote;
        needsRewrite = !wholeOnDisk;
        weight = vote.entry() instanceof Entry.Share share
                ? Entry.OVERHEAD_BYTES + share.length()
                : vote.entry().weight();
    }

    boolean isWhole() {
        return vote.entry().isWhole();
    }

    /**
     * Adds a peer's vote if it is for the chosen value, and restores that value when it can.
     *
     * @param isChosen true if the peer knows that its vote is for the chosen value
     */
    void add(Vote offered, boolean isChosen, Coding coding) {
        if (isWhole() || offered.isDamaged()) {
            return;
        }
        if (vote.isDamaged()) {
            vote = isChosen ? offered : vote;
        } else if (offered.entry().origin().equals(vote.entry().origin()) && !parts.contains(offered.entry())) {
            if (parts.isEmpty()) {
                parts.add(vote.entry());
            }
            parts.add(offered.entry());
            coding.restore(parts).ifPresent(whole -> vote = new Vote(vote.slot(), vote.ballot(), whole));
        }
    }
}
