package io.quorate.statemachine.raft.group;

import io.quorate.topology.PeerId;
import io.quorate.topology.quorum.VoterSets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides whether a majority was still in the leader's term after a round of reads began (Raft thesis, section 6.4). A reply counts only
 * if it comes from a voter, names that term, and answers a request that was sent after the round began. When the reply arrives proves
 * nothing, because it may have been on its way during an election.
 *
 * <p>Pure, and not thread-safe. The first verdict other than {@link Verdict#OPEN} is final.
 */
final class ReadQuorum {
    enum Verdict {
        OPEN,
        CONFIRMED,
        /** A voter is in a later term. */
        DEPOSED,
        /** Too many voters have failed to confirm. */
        NO_MAJORITY
    }

    private final VoterSets<PeerId> voters;
    private final long term;
    private final long firstRequestId;
    private final Set<PeerId> confirmed = new HashSet<>();
    private final Map<PeerId, String> failed = new TreeMap<>();
    private Verdict verdict = Verdict.OPEN;
    private String reason = "";

    /** @param firstRequestId requests with a lower id may have been sent before the round began */
    ReadQuorum(PeerId leader, VoterSets<PeerId> voters, long term, long firstRequestId) {
        this.voters = voters;
        this.term = term;
        this.firstRequestId = firstRequestId;
        answered(leader, term);
    }

    /** Takes a reply on a stream, which may belong to any request. */
    void replied(PeerId peer, long requestId, long itsTerm) {
        if (requestId >= firstRequestId) {
            answered(peer, itsTerm);
        }
    }

    /** Takes the answer to a question that this round has asked. */
    void answered(PeerId peer, long itsTerm) {
        if (!counts(peer)) {
            return;
        }
        if (itsTerm == term) {
            confirmed.add(peer);
            failed.remove(peer);
            verdict = voters.isMajority(confirmed) ? Verdict.CONFIRMED : Verdict.OPEN;
        } else if (itsTerm > term) {
            verdict = Verdict.DEPOSED;
            reason = peer + " is in term " + itsTerm + ", not in " + term;
        } else {
            failed(peer, "still in term " + itsTerm);
        }
    }

    /** Takes the failure of the last way to ask a peer. It does not undo a confirmation. */
    void failed(PeerId peer, String why) {
        if (!counts(peer) || confirmed.contains(peer)) {
            return;
        }
        failed.put(peer, why);
        if (!voters.isMajority(voters.missing(failed.keySet()))) {
            verdict = Verdict.NO_MAJORITY;
            reason = "no majority of the voters answers; without " + failed;
        }
    }

    private boolean counts(PeerId peer) {
        return verdict == Verdict.OPEN
                && (voters.current().contains(peer) || voters.previous().contains(peer));
    }

    Verdict verdict() {
        return verdict;
    }

    /** Explains a verdict that refuses the reads. */
    String reason() {
        return reason;
    }

    /** Returns the voters that have confirmed, with the leader if it votes. */
    Set<PeerId> confirmed() {
        return Set.copyOf(confirmed);
    }

    /** Returns the voters that have neither confirmed nor failed. */
    Set<PeerId> awaited() {
        Set<PeerId> awaited = voters.missing(confirmed);
        awaited.removeAll(failed.keySet());
        return awaited;
    }
}
