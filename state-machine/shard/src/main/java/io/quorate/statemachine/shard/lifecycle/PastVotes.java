package io.quorate.statemachine.shard.lifecycle;

/**
 * What a peer promised in a Raft group from which it was removed. The shard file keeps it for the case that the peer joins again.
 *
 * @param term the peer's last term
 * @param votedFor its vote in that term; empty if it had not voted
 * @param lastTerm the term of its last entry; 0 if it had none
 * @param lastIndex the index of that entry; -1 if it had none
 */
public record PastVotes(long term, String votedFor, long lastTerm, long lastIndex) {
    /** Stands for promises that cannot be read any more. Such a peer joins again only with a {@link VoteFloor}. */
    public static final PastVotes LOST = new PastVotes(0, "", Long.MAX_VALUE, Long.MAX_VALUE);

    public PastVotes {
        if (term < 0 || lastTerm < 0 || lastIndex < -1) {
            throw new IllegalArgumentException("term " + term + ", last entry " + lastIndex + " of term " + lastTerm);
        }
    }

    boolean isLost() {
        return lastTerm == Long.MAX_VALUE;
    }
}
