package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.group.GroupView;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.GroupClosedException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a new leader that would need long to apply its log hand over to a voter that has applied it. Votes depend only on the log, so a
 * replica that has just restarted can win, and writes would wait for its whole replay. The target of a planned transfer keeps the
 * leadership, because its predecessor may be about to stop. Thread-safe.
 */
public final class LaggingLeader {
    /** The time between two checks. */
    public static final long CHECK_MILLIS = 100;

    /** A backlog that is applied within this many checks costs less than another election. */
    private static final long TOLERATED_CHECKS = 4;

    /** A follower under load lags by fewer entries, even if it has just paused. */
    private static final long TOLERATED_ENTRIES = 100;

    /** The heir's backlog must be this many times smaller, so that replicas which replay together do not pass the leadership around. */
    private static final long ADVANTAGE = 4;

    private static final Logger log = LoggerFactory.getLogger(LaggingLeader.class);

    /** The replica that may have to hand over. No method blocks. */
    public interface Replica {
        boolean isElectedButNotReady();

        long appliedIndex();

        /** Returns the voters with data that have the whole log; none unless this replica leads. */
        List<Peer> heirs();

        /** Makes a voter campaign, unless it is unable to lead, or this replica can append by then. */
        CompletableFuture<?> handTo(Peer heir);
    }

    private record Progress(long term, long committed, long applied) {}

    private final GroupView view;
    private final UUID group;
    private final PeerCalls peers;
    private final Replica replica;
    private final Executor nextCheck;

    /** Whether this replica follows a leader that it has not lost. Its election is then a planned transfer. */
    private volatile boolean following;

    /** The last leader that was lost. It is no heir, since it may be starved of CPU. */
    private volatile Optional<PeerId> lost = Optional.empty();

    /** @param nextCheck runs a task after {@link #CHECK_MILLIS} */
    public LaggingLeader(GroupView view, UUID group, PeerCalls peers, Replica replica, Executor nextCheck) {
        this.view = view;
        this.group = group;
        this.peers = peers;
        this.replica = replica;
        this.nextCheck = nextCheck;
    }

    public void leaderLost(PeerId leader) {
        lost = Optional.of(leader);
        following = false;
    }

    /** Call this whenever the replica learns of a new leader, which may be itself. */
    public void leaderChanged(boolean elected) {
        if (elected && !following) {
            checkLater(0);
        }
        following = !elected;
    }

    private void checkLater(int attempts) {
        try {
            Progress now = new Progress(view.term(), view.committedIndex(), replica.appliedIndex());
            nextCheck.execute(() -> check(now, attempts));
        } catch (GroupClosedException closed) {
            log.debug("[{}] the group is closed", group, closed);
        }
    }

    /** Only entries that were committed at the last check count, so that waiting for a commit does not look like slow applying. */
    private void check(Progress before, int attempts) {
        if (!replica.isElectedButNotReady() || view.term() != before.term()) {
            return;
        }

        long applied = replica.appliedIndex();
        long backlog = before.committed() - applied;
        List<Peer> heirs = replica.heirs().stream()
                .filter(heir -> !lost.equals(Optional.of(heir.id())))
                .toList();
        if (heirs.isEmpty()
                || backlog <= Math.max(TOLERATED_ENTRIES, TOLERATED_CHECKS * (applied - before.applied()))) {
            checkLater(attempts);
            return;
        }

        if (attempts == 0) {
            log.info(
                    "[{}] elected with {} entries left to apply; looking for a voter that has applied them",
                    view.self(),
                    backlog);
        }
        Peer heir = heirs.get(attempts % heirs.size());
        peers.appliedIndex(heir, group)
                .thenCompose(its -> before.committed() - its <= backlog / ADVANTAGE
                        ? replica.handTo(heir)
                        : CompletableFuture.completedFuture(null))
                .whenComplete((done, failure) -> checkLater(attempts + 1));
    }
}
