package io.quorate.statemachine.raft.group;

import io.quorate.statemachine.raft.group.ReadQuorum.Verdict;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.GroupVoters;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Confirms, after reads have arrived, that this replica still leads, without any clock: it takes its term T and its commit index,
 * asks a majority of the voters (of both configurations in a change) whether their term is still T, and checks that it leads T.
 *
 * <p>Why this is enough: a leader of a later term was elected by a majority, each of which had moved to that term when it voted.
 * That majority and ours share a voter, which was still in T after the read arrived. So at that moment no later leader existed, and
 * all that had been acknowledged was committed in T or before, and is covered by the commit index once that has reached an
 * entry of T (before, it may lag behind what the last leader acknowledged). Ratis' own ways are not used: see the guide.
 *
 * <p>It asks on the streams of entries, and at first only the voters that confirmed the last round. A voter whose stream is closed,
 * congested or silent gets a unary call. These choices affect only speed, because {@link ReadQuorum} alone decides.
 *
 * <p>Thread-safe.
 */
public final class ReadProbe implements FollowerStreams.Listener {
    /** One round in so many asks all voters, to find the fastest majority again. */
    static final int ROUNDS_PER_RACE = 32;

    private final GroupView view;
    private final UUID group;
    private final PeerCalls peers;
    private final FollowerStreams streams;
    private final List<Round> open = new CopyOnWriteArrayList<>();
    private final AtomicLong rounds = new AtomicLong();

    /** The voters that confirmed the last round. */
    private volatile Set<PeerId> fastest = Set.of();

    /** The caller must pass the replies on the streams to {@link #replied}, and must call {@link #tick}. */
    public ReadProbe(GroupView view, UUID group, PeerCalls peers, FollowerStreams streams) {
        this.streams = streams;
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

    private void probe(CompletableFuture<Long> result) {
        long term = view.term();
        checkLeads(term);
        long committed = view.committedIndex();
        if (view.termAt(committed) != term) {
            throw new ReadUnavailableException(
                    RejectReason.UNAVAILABLE, "the leader has not committed an entry of its own term yet; try again");
        }
        GroupVoters members = view.members(); // once: all that follows must be of one configuration
        new Round(result, term, committed, members).begin();
    }

    @Override
    public void replied(PeerId follower, long requestId, long term) {
        for (Round round : open) {
            round.update(quorum -> quorum.replied(follower, requestId, term));
        }
    }

    /** Called every few milliseconds. A round that has lasted from one call to the next asks more voters, or in another way. */
    public void tick() {
        for (Round round : open) {
            if (round.ticks.getAndIncrement() > 0) {
                round.widen(true);
            }
        }
    }

    public boolean hasOpenRounds() {
        return !open.isEmpty();
    }

    private void checkLeads(long term) {
        if (!view.leads() || view.term() != term) {
            throw new ReadUnavailableException(RejectReason.NOT_LEADER, "this replica does not lead (any more)");
        }
    }

    /** One round. Its monitor guards the quorum and the two sets, and is never held while it sends or completes. */
    private final class Round {
        private final CompletableFuture<Long> result;
        private final long term;
        private final long committed;
        private final GroupVoters members;
        private final ReadQuorum quorum;
        private final Set<PeerId> probed = new HashSet<>();
        private final Set<PeerId> called = new HashSet<>();
        private final AtomicInteger ticks = new AtomicInteger();

        Round(CompletableFuture<Long> result, long term, long committed, GroupVoters members) {
            this.result = result;
            this.term = term;
            this.committed = committed;
            this.members = members;
            this.quorum = new ReadQuorum(view.self(), members.voters(), term, streams.nextRequestId());
        }

        void begin() {
            if (quorum.verdict() != Verdict.OPEN) { // The leader is the only voter.
                end();
                return;
            }
            open.add(this);
            if (rounds.getAndIncrement() % ROUNDS_PER_RACE == 0 || !probeFastest()) {
                widen(false);
            }
        }

        /** Returns true if the voters that confirmed the last round are still a majority, and all were asked on their streams. */
        private boolean probeFastest() {
            Set<PeerId> chosen = fastest;
            if (!members.voters().isMajority(chosen)) {
                return false;
            }
            for (PeerId voter : chosen) {
                if (!voter.equals(view.self()) && !(claim(probed, voter) && send(voter))) {
                    call(voter);
                    return false;
                }
            }
            return true;
        }

        /** Asks each awaited voter that was not asked yet. If the round is late, it also calls those that are silent on their streams. */
        void widen(boolean late) {
            Set<PeerId> awaited;
            synchronized (this) {
                awaited = quorum.awaited();
            }
            for (PeerId voter : awaited) {
                if (claim(probed, voter) ? !send(voter) : late) {
                    call(voter);
                }
            }
        }

        /** Probes a claimed voter. A stream that takes no probe now is tried again at the next tick. */
        private boolean send(PeerId voter) {
            if (streams.probe(voter)) {
                return true;
            }
            synchronized (this) {
                probed.remove(voter);
            }
            return false;
        }

        /** Returns true once for each voter, and only while the round is open. */
        private synchronized boolean claim(Set<PeerId> asked, PeerId voter) {
            return quorum.verdict() == Verdict.OPEN && asked.add(voter);
        }

        /** Asks by a unary call, which no entries delay and which always ends. */
        private void call(PeerId voter) {
            if (!claim(called, voter)) {
                return;
            }
            logState(voter).whenComplete((state, failure) -> {
                if (failure != null) {
                    update(it -> it.failed(voter, String.valueOf(failure.getMessage())));
                    return;
                }
                update(it -> it.answered(voter, state.term()));
                if (state.term() == term) {
                    streams.open(voter);
                }
            });
        }

        private CompletableFuture<PeerCalls.LogState> logState(PeerId voter) {
            Peer peer = members.peers().get(voter);
            try {
                return peer == null
                        ? CompletableFuture.failedFuture(new IllegalStateException("no address"))
                        : peers.logState(peer, group, -1);
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        void update(Consumer<ReadQuorum> event) {
            boolean decided;
            synchronized (this) {
                boolean wasOpen = quorum.verdict() == Verdict.OPEN;
                event.accept(quorum);
                decided = wasOpen && quorum.verdict() != Verdict.OPEN;
            }
            if (decided) {
                open.remove(this);
                end();
            }
        }

        /** The quorum does not change after its verdict. */
        private void end() {
            if (quorum.verdict() != Verdict.CONFIRMED) {
                RejectReason reason =
                        quorum.verdict() == Verdict.DEPOSED ? RejectReason.NOT_LEADER : RejectReason.UNAVAILABLE;
                fastest = Set.of();
                result.completeExceptionally(new ReadUnavailableException(reason, quorum.reason()));
                return;
            }
            fastest = quorum.confirmed();
            try {
                checkLeads(term);
                result.complete(committed);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        }
    }
}
