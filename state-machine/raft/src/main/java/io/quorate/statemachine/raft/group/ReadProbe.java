package io.quorate.statemachine.raft.group;

import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.engine.GroupVoters;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Confirms, after reads have arrived, that this replica still leads, without any clock: it takes its term T and its commit index,
 * asks a majority of the voters (of both configurations in a change) whether their term is still T, and checks that it leads T.
 *
 * <p>Why this is enough: a leader of a later term was elected by a majority, each of which had moved to that term when it voted.
 * That majority and ours share a voter, which was still in T after the read arrived. So at that moment no later leader existed, and
 * all that had been acknowledged was committed in T or before, and is covered by the commit index once that has reached an
 * entry of T (before, it may lag behind what the last leader acknowledged). Ratis' own ways are not used: see the guide.
 *
 * <p>Thread-safe.
 */
public final class ReadProbe {
    private final GroupView view;
    private final UUID group;
    private final PeerCalls peers;

    public ReadProbe(GroupView view, UUID group, PeerCalls peers) {
        this.view = view;
        this.group = group;
        this.peers = peers;
    }

    /** Completes with the index that must be applied before a read that began before this call may be answered. */
    public CompletableFuture<Long> readIndex() {
        CompletableFuture<Long> round = new CompletableFuture<>();
        try {
            probe(round);
        } catch (RuntimeException e) {
            round.completeExceptionally(e);
        }
        return round;
    }

    /**
     * As {@link io.quorate.wal.engine.ConsensusGroup#durableOn}. A voter that has the entry of some index and term has all before it (log
     * matching).
     */
    public CompletableFuture<Long> durableOn(Peer voter, long term, long index) {
        CompletableFuture<PeerCalls.LogState> state;
        if (voter.id().equals(view.self())) {
            state = CompletableFuture.completedFuture(view.logState(index));
        } else {
            try {
                state = peers.logState(voter, group, index);
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        return state.thenApply(
                its -> its.termAtIndex() == term || its.termAtIndex() == PeerCalls.PURGED ? its.flushedIndex() : -1);
    }

    private void probe(CompletableFuture<Long> round) {
        long term = view.term();
        checkLeads(term);
        long committed = view.committedIndex();
        if (view.termAt(committed) != term) {
            throw new ReadUnavailableException(
                    RejectReason.UNAVAILABLE, "the leader has not committed an entry of its own term yet; try again");
        }
        GroupVoters members = view.members(); // once: all that follows must be of one configuration
        Votes votes = new Votes(round, term, committed, members.voters());
        votes.add(view.self());
        for (PeerId voter : members.voters().all()) {
            Peer peer = members.peers().get(voter);
            if (voter.equals(view.self())) {
                continue;
            } else if (peer == null) {
                votes.fail(voter, "no address");
            } else {
                peers.logState(peer, group, -1).whenComplete((state, failure) -> votes.heard(voter, state, failure));
            }
        }
    }

    private void checkLeads(long term) {
        if (!view.leads() || view.term() != term) {
            throw new ReadUnavailableException(RejectReason.NOT_LEADER, "this replica does not lead (any more)");
        }
    }

    /** Answers of one round. */
    private final class Votes {
        private final CompletableFuture<Long> round;
        private final long term;
        private final long committed;
        private final VoterSets<PeerId> voters;
        private final Set<PeerId> confirmed = new HashSet<>();
        private final Map<PeerId, String> failed = new ConcurrentHashMap<>();

        Votes(CompletableFuture<Long> round, long term, long committed, VoterSets<PeerId> voters) {
            this.round = round;
            this.term = term;
            this.committed = committed;
            this.voters = voters;
        }

        void heard(PeerId peer, PeerCalls.LogState state, Throwable failure) {
            if (failure == null && state.term() == term) {
                add(peer);
            } else if (failure == null && state.term() > term) {
                round.completeExceptionally(new ReadUnavailableException(
                        RejectReason.NOT_LEADER, peer + " is in term " + state.term() + ", not in " + term));
            } else {
                fail(peer, failure == null ? "still in term " + state.term() : failure.getMessage());
            }
        }

        void add(PeerId peer) {
            synchronized (this) {
                confirmed.add(peer);
                if (!voters.isMajority(confirmed)) {
                    return;
                }
            }
            try {
                checkLeads(term);
                round.complete(committed);
            } catch (RuntimeException e) {
                round.completeExceptionally(e);
            }
        }

        private void fail(PeerId peer, String why) {
            synchronized (this) {
                failed.put(peer, String.valueOf(why));
                Set<PeerId> possible = new HashSet<>(voters.all());
                possible.removeAll(failed.keySet());
                if (voters.isMajority(possible)) {
                    return;
                }
            }
            round.completeExceptionally(new ReadUnavailableException(
                    RejectReason.UNAVAILABLE, "no majority of the voters answers; without " + failed));
        }
    }
}
