package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.group.GroupView;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.GroupClosedException;
import io.quorate.wal.engine.GroupVoters;
import io.quorate.wal.resource.Timeout;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Campaigns at once when the leader's process has ended, instead of after the election timeout. An election is safe at any time;
 * that a majority of the voters has lost the leader (a broken connection, and the next one refused) makes it worth while: one voter
 * with a broken link of its own deposes nobody, and no election could be won without such a majority anyway. Voters take turns in
 * the order of their ids, a witness last, so that they do not split the vote; if it comes to nothing, the election timeout is still there.
 *
 * <p>A leader that has been silent for the longest election timeout is replaced in the same way ({@link LeaderSilence}).
 */
public final class Succession {
    private static final Logger log = LoggerFactory.getLogger(Succession.class);
    /** Between two voters: an election takes a few fsyncs and round trips. */
    private static final long TURN_MILLIS = 150;
    /** Others may learn of it a little later: they are asked again, a few times at once, and then as long as the leader is gone. */
    private static final long ASK_AGAIN_MILLIS = 20;

    private static final int TIMES = 10;
    private static final long ASK_SLOWLY_MILLIS = 500;

    private final GroupView view;
    private final UUID group;
    private final PeerCalls peers;
    private final NodeExecutors executors;
    private final Predicate<String> gone;
    private final Consumer<PeerId> campaign;

    private volatile Optional<Lost> lost = Optional.empty();

    private record Lost(Peer leader, long term) {}

    /**
     * @param gone whether this voter has lost the leader at an address: its port takes no connection, or it has timed out
     * @param campaign begins an election against a leader; may block
     */
    public Succession(
            GroupView view,
            UUID group,
            PeerCalls peers,
            NodeExecutors executors,
            Predicate<String> gone,
            Consumer<PeerId> campaign) {
        this.view = view;
        this.group = group;
        this.peers = peers;
        this.executors = executors;
        this.gone = gone;
        this.campaign = campaign;
    }

    /**
     * What this voter answers to another that has lost the leader of a term. One that has not heard of any leader in that term, since it
     * was started a moment ago, loses none, and may not have heard of the term either: were it to say no, two voters of three would wait for
     * the election timeout.
     */
    public boolean agrees(long term) {
        return view.term() <= term
                && view.leader().map(Peer::address).map(gone::test).orElse(true);
    }

    /** Returns {@link #nodeGone} in a form that can wait for its turn. */
    public ElectionPermits.Attempt attemptAgainst(String address) {
        return new ElectionPermits.Attempt() {
            @Override
            public boolean isNeeded() {
                try {
                    return view.leader()
                            .map(Peer::address)
                            .map(leader -> leader.equals(address) && gone.test(address))
                            .orElse(true);
                } catch (GroupClosedException closed) {
                    return false;
                }
            }

            @Override
            public void begin() {
                nodeGone(address);
            }
        };
    }

    /** Called by any thread; does not block. */
    public void nodeGone(String address) {
        work(() -> takeTurn(address));
    }

    /**
     * Tries again to replace the last lost leader, if no election has followed. Call this when a node returns: it may complete a majority,
     * and lack the log to be elected itself. Does not block.
     */
    public void resume() {
        lost.ifPresent(last -> work(() -> {
            boolean unheard = view.leader().isEmpty() || gone.test(last.leader().address());
            if (unheard && view.term() == last.term()) {
                takeTurn(last);
            }
        }));
    }

    private void work(Runnable task) {
        try {
            executors.workers().execute(() -> {
                try {
                    task.run();
                } catch (GroupClosedException closed) {
                    log.debug("[{}] nobody succeeds here", group, closed);
                }
            });
        } catch (RejectedExecutionException closed) {
            log.debug("[{}] the host is closed", group, closed);
        }
    }

    /** Runs a task after a delay, which is longer while the node is short of CPU. */
    public void later(long millis, Runnable task) {
        try {
            long delay = Timeout.RETRY.of(millis, executors.threads().cpu().slowdown());
            executors.scheduler().schedule(() -> work(task), delay, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            log.debug("[{}] the host is closed", group, closed);
        }
    }

    private void takeTurn(String address) {
        Optional<Peer> dead = view.leader().filter(leader -> leader.address().equals(address));
        if (dead.isEmpty()) {
            return;
        }
        Lost last = new Lost(dead.get(), view.term());
        lost = Optional.of(last);
        takeTurn(last);
    }

    private void takeTurn(Lost last) {
        PeerId leader = last.leader().id();
        GroupVoters members = view.members();
        List<PeerId> heirs = members.voters().all().stream()
                .filter(id -> !id.equals(leader))
                .sorted(Comparator.comparing((PeerId id) -> isWitness(members, id))
                        .thenComparing(PeerId::toString))
                .toList();
        int turn = heirs.indexOf(view.self());
        if (turn >= 0) {
            Agreement agreement = new Agreement(last.leader(), last.term());
            agreement.askBehind(heirs.subList(0, turn));
        }
    }

    private static boolean isWitness(GroupVoters members, PeerId voter) {
        Peer peer = members.peers().get(voter);
        return peer != null && !peer.role().holdsData();
    }

    /** Whether the others have lost the leader, too. */
    private final class Agreement {
        private final PeerId leader;
        private final String address;
        private final long term;
        private final Set<PeerId> agreed = ConcurrentHashMap.newKeySet();
        private final Map<PeerId, CompletableFuture<Void>> questions = new ConcurrentHashMap<>();
        private final AtomicBoolean begun = new AtomicBoolean();

        Agreement(Peer leader, long term) {
            this.leader = leader.id();
            this.address = leader.address();
            this.term = term;
        }

        /** Nobody waits for the turn of one that has less of the log, as followers that no commit waited for have. */
        void askBehind(List<PeerId> earlier) {
            AtomicBoolean asked = new AtomicBoolean();
            Runnable inTurn = () -> {
                if (asked.compareAndSet(false, true)) {
                    ask(TIMES);
                }
            };
            AtomicInteger turn = new AtomicInteger(earlier.size());
            later(turn.get() * TURN_MILLIS, inTurn);
            earlier.stream()
                    .map(view.members().peers()::get)
                    .filter(Objects::nonNull)
                    .forEach(peer -> peers.logState(peer, group, -1).thenAccept(its -> {
                        if (its.flushedIndex() < view.logState(-1).flushedIndex()) {
                            later(turn.decrementAndGet() * TURN_MILLIS, inTurn);
                        }
                    }));
        }

        private void ask(int times) {
            boolean still = view.leader().map(Peer::id).map(leader::equals).orElse(true);
            if (!still || view.term() != term || begun.get()) {
                return;
            }
            GroupVoters members = view.members();
            agree(members, view.self());
            for (PeerId voter : members.voters().all()) {
                Peer peer = members.peers().get(voter);
                if (peer != null && !voter.equals(leader) && !agreed.contains(voter) && !isAnswering(voter)) {
                    questions.put(voter, ask(members, peer));
                }
            }
            if (times > 1) {
                later(ASK_AGAIN_MILLIS, () -> ask(times - 1));
            } else if (view.leader().isPresent() && gone.test(address)) {
                later(ASK_SLOWLY_MILLIS, () -> ask(1));
            }
        }

        /** A question that only waits for a processor is not repeated. */
        private boolean isAnswering(PeerId voter) {
            CompletableFuture<Void> last = questions.get(voter);
            return last != null && !last.isDone() && executors.threads().cpu().isShort();
        }

        private CompletableFuture<Void> ask(GroupVoters members, Peer peer) {
            return peers.leaderGone(peer, group, term)
                    .thenCompose(gone -> gone ? wouldVote(peer) : CompletableFuture.completedFuture(false))
                    .thenAccept(would -> {
                        if (would) {
                            agree(members, peer.id());
                        }
                    });
        }

        /**
         * False for one that has all entries of this log and more: it would refuse, in a new term, in which nobody knows a leader to succeed,
         * and all would wait for the election timeout. It campaigns itself. Who cannot say is worth a try.
         */
        private CompletableFuture<Boolean> wouldVote(Peer peer) {
            long last = view.logState(-1).flushedIndex();
            long termOfLast = view.termAt(last);
            return peers.logState(peer, group, last)
                    .handle((its, failure) ->
                            failure != null || its.flushedIndex() <= last || its.termAtIndex() != termOfLast);
        }

        private void agree(GroupVoters members, PeerId voter) {
            agreed.add(voter);
            if (members.voters().isMajority(agreed) && begun.compareAndSet(false, true)) {
                work(() -> campaign.accept(leader));
            }
        }
    }
}
