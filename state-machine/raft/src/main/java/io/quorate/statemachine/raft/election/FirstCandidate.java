package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.group.GroupView;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.GroupClosedException;
import io.quorate.wal.engine.GroupVoters;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * Chooses the voter that campaigns first after a group is opened. All voters compute the same choice, so they split no votes, and the
 * groups are divided evenly among their nodes. Thread-safe.
 */
public final class FirstCandidate {
    /** The first attempts may find the other nodes still closed. A voter with a shorter log loses them all. */
    private static final int MAX_ATTEMPTS = 3;

    private final GroupView view;
    private final UUID group;
    private int attempts;
    private long openedInTerm;

    public FirstCandidate(GroupView view, UUID group) {
        this.view = view;
        this.group = group;
    }

    /** Counts an attempt, and returns true if this replica is the choice. It no longer is once any election has raised the term. */
    public synchronized boolean claim() {
        if (attempts == MAX_ATTEMPTS) {
            return false;
        }
        try {
            long term = view.term();
            if (attempts++ == 0) {
                openedInTerm = term;
            }
            return term == openedInTerm && isChosen(view.members());
        } catch (GroupClosedException | IllegalStateException membersUnknown) {
            return false;
        }
    }

    private boolean isChosen(GroupVoters members) {
        List<PeerId> voters = members.peers().values().stream()
                .filter(peer -> peer.role().holdsData())
                .map(Peer::id)
                .filter(members.voters().all()::contains)
                .sorted(Comparator.comparing(PeerId::toString))
                .toList();
        return !voters.isEmpty()
                && voters.get(Math.floorMod(group.hashCode(), voters.size())).equals(view.self());
    }
}
