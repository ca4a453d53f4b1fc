package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.store.apply.ChainListener;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.statemachine.store.replica.LogRun;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.LogProgress;
import io.quorate.wal.log.ReplicaProblem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares one replica's applied log with its peers' reports, and guards its elections.
 *
 * <p>A replica that starts or has no leader takes the highest committed index that a peer holds as its <em>floor</em>. Until its log
 * reaches the floor, it helps to elect no candidate that is known to lack it, including itself. Every majority has a member with that
 * index unless a voter has lost data, so only then does this keep a shard without a leader.
 *
 * <p>The package-private methods are called by the thread of {@link LogExchange}, and the others by the engine.
 */
final class ComparedLog implements ChainListener {
    private static final int RECENT_BATCHES = 128;

    /** @param settledAt this replica's applied index when both were last found at the same position; -2 if they were not */
    private record Heard(LogReport report, boolean forked, long settledAt) {}

    final ComparedReplica replica;

    private final PeerId self;
    private final ConsensusGroup group;
    private final AppliedMark mark;
    private final LogExchange exchange;
    private final Map<PeerId, Heard> heard = new ConcurrentHashMap<>();
    private final Map<PeerId, Long> heldBy = new ConcurrentHashMap<>();

    /** The newest run as it was after each recent batch. Runs are immutable and stay true, so a stale element does no harm. */
    private final LogRun[] recent = new LogRun[RECENT_BATCHES];

    private volatile BooleanSupplier mayBeReplaced = () -> true;
    private volatile LogChain chain = LogChain.EMPTY;
    private volatile Optional<LogRun> beforeRestart;
    private volatile long marked;
    private volatile long floor = -1;
    private volatile boolean withheldVote;

    /** The index that this replica had reported before it returned with less; -1 if it lost nothing. */
    private volatile long lostUpTo = -1;

    ComparedLog(PeerId self, ComparedReplica replica, ConsensusGroup group, AppliedMark mark, LogExchange exchange) {
        this.self = self;
        this.replica = replica;
        this.group = group;
        this.mark = mark;
        this.exchange = exchange;
        this.beforeRestart = mark.read();
        this.marked = appliedBefore();
    }

    /** Sets a further condition for installing a checkpoint. */
    void installOnlyIf(BooleanSupplier allowed) {
        mayBeReplaced = allowed;
    }

    /** Keeps the floor when the group is opened again, which is also what follows an election that the floor has refused. */
    void succeed(ComparedLog closed) {
        floor = closed.floor;
    }

    @Override
    public void logOpened(long logEnd) throws IOException {
        if (logEnd < appliedBefore()) { // A repair has shortened the log, or the entry was only on other voters' disks.
            mark.delete();
            beforeRestart = Optional.empty();
            marked = chain.through();
        }
        exchange.heardBeforeOpening(replica.group).forEach((peer, report) -> {
            hear(peer, report, true);
            if (report.receiverHeld() > logEnd) {
                lostUpTo = Math.max(lostUpTo, report.receiverHeld());
            }
        });
        floor = Math.max(floor, lostUpTo);
        replica.warnOfLog(lossWarning(logEnd).map(ReplicaProblem::warning));
    }

    @Override
    public long appliedBefore() {
        return beforeRestart.map(LogRun::last).orElse(-1L);
    }

    @Override
    public void applied(LogChain now) {
        now.newest().ifPresent(run -> recent[(int) (run.last() % RECENT_BATCHES)] = run);
    }

    @Override
    public void published(LogChain now) {
        chain = now;
        now.newest().filter(run -> run.last() > marked).ifPresent(run -> {
            marked = run.last();
            mark.write(run);
        });
    }

    @Override
    public void close() {
        mark.release();
    }

    @Override
    public boolean mayElect(PeerId candidate) {
        Heard its = heard.get(candidate);
        if (replica.isStopped() || its != null && its.forked) {
            return false;
        }
        if (isBelowFloor() && (candidate.equals(self) || its != null && its.report.logEnd() < floor)) {
            withheldVote = true;
            return false;
        }
        return true;
    }

    @Override
    public boolean hasForked(PeerId peer) {
        Heard its = heard.get(peer);
        return its != null && its.forked;
    }

    private boolean isBelowFloor() {
        return chain.through() < floor && group.progress().logged() < floor;
    }

    @Override
    public boolean mayInstallFrom(PeerId leader) {
        if (!mayBeReplaced.getAsBoolean()) {
            return false;
        }
        if (replica.isStopped() || chain.runs().isEmpty() && beforeRestart.isEmpty()) {
            return !replica.isStopped();
        }
        return exchange.chainOf(leader, group.peers(), replica.group)
                .map(this::mayInstall)
                .orElse(false);
    }

    @Override
    public boolean mayInstall(LogChain received) {
        if (chain.contradicts(received)
                || beforeRestart.filter(received::contradicts).isPresent()) {
            stop("the checkpoint that it was offered");
        }
        return !replica.isStopped();
    }

    @Override
    public void forkedAt(long index) {
        stop("the leader's at index " + index);
    }

    private void stop(String other) {
        replica.stop("its log has forked from " + other + ", probably because a voter went back to a disk image."
                + " It may hold acknowledged writes that the shard lacks");
    }

    @Override
    public LogChain chain() {
        return chain;
    }

    boolean isOpen() {
        return group.status() != ConsensusGroup.Status.CLOSED && !replica.isStopped();
    }

    /** Returns the peers with which there is something to compare; none for an idle shard whose replicas agree. */
    List<Peer> peersToAsk() {
        mark.release();
        List<Peer> others = group.peers().stream()
                .filter(peer -> peer.role().holdsData() && !peer.id().equals(self))
                .toList();
        List<PeerId> ids = others.stream().map(Peer::id).toList();
        heard.keySet().retainAll(ids);
        heldBy.keySet().retainAll(ids);
        boolean all = chain.through() < floor
                || group.leader().isEmpty()
                || !opponents().isEmpty();
        return others.stream()
                .filter(peer ->
                        all || !heard.containsKey(peer.id()) || heard.get(peer.id()).settledAt != chain.through())
                .toList();
    }

    /** @param theirs the peer's chain, if this is an answer */
    LogReport reportTo(PeerId peer, LogChain theirs) {
        LogChain own = chain;
        LogProgress log = group.progress();
        long held = Math.min(log.durable(), Math.max(own.through(), appliedBefore()));
        return new LogReport(
                replica.group,
                own,
                extraRuns(theirs.runs()),
                Math.max(log.logged(), own.through()),
                replica.health.problem().isPresent() ? -1 : held,
                heldBy.getOrDefault(peer, -1L),
                group.status() == ConsensusGroup.Status.LEADER ? group.epoch() : -1);
    }

    private List<LogRun> extraRuns(List<LogRun> theirs) {
        List<LogRun> runs = new ArrayList<>(beforeRestart.stream().toList());
        for (LogRun run : theirs) {
            LogRun own = recent[Math.floorMod(run.last(), RECENT_BATCHES)];
            if (own != null && own.last() == run.last()) {
                runs.add(own);
            }
        }
        return runs;
    }

    void hear(PeerId peer, LogReport report) {
        boolean leaderless = group.leader().isEmpty();
        hear(peer, report, leaderless);
        if (!leaderless && leads(peer) && report.logEnd() < floor) {
            // The shard has gone on without those entries. Their holder is set aside, so waiting for them would never
            // end.
            floor = report.logEnd();
            lostUpTo = Math.min(lostUpTo, floor);
        }
    }

    private void hear(PeerId peer, LogReport report, boolean leaderless) {
        LogChain own = chain;
        List<LogRun> theirs = Stream.concat(report.chain().runs().stream(), report.extra().stream())
                .toList();
        boolean forked = new LogReport(replica.group, own, extraRuns(theirs), -1, -1, -1, -1).contradicts(report);
        heard.put(peer, new Heard(report, forked, report.chain().through() == own.through() ? own.through() : -2));
        if (!report.chain().equals(LogChain.EMPTY)) {
            heldBy.merge(peer, report.held(), Math::max);
        }
        if (leaderless && !forked) {
            floor = Math.max(floor, report.held());
        }
    }

    /** The peer did not answer, or has no open replica. */
    void missed(PeerId peer) {
        heard.remove(peer);
    }

    private Set<PeerId> opponents() {
        return heard.keySet().stream().filter(peer -> heard.get(peer).forked).collect(Collectors.toSet());
    }

    /** Acts on what was heard, at the end of a round. */
    void judge() {
        Set<PeerId> opponents = opponents();
        if (beforeRestart.filter(chain::contradicts).isPresent()) {
            stop("what it had applied before its restart");
        } else if (opponents.isEmpty()) {
            replica.warnOfLog(
                    floorWarning().or(() -> lossWarning(chain.through())).map(ReplicaProblem::warning));
        } else if (Verdicts.losesFork(
                group.peers(), opponents, allies(opponents), opponents.stream().anyMatch(this::leads))) {
            stop("that of " + Verdicts.names(opponents));
        } else {
            replica.warnOfLog(Optional.of(new ReplicaProblem(
                    ReplicaProblem.Kind.DISPUTED,
                    ReplicaComparisons.FORKED + Verdicts.names(opponents)
                            + "; start all voters, so that the smaller side is set aside")));
        }
    }

    private Set<PeerId> allies(Set<PeerId> opponents) {
        Set<PeerId> allies = new HashSet<>(Set.of(self));
        heard.forEach((peer, its) -> {
            if (!its.forked
                    && opponents.stream()
                            .anyMatch(other -> heard.get(other).report.contradicts(its.report))) {
                allies.add(peer);
            }
        });
        return allies;
    }

    private boolean leads(PeerId peer) {
        return heard.get(peer).report.leadsEpoch() >= group.epoch()
                && group.leader().map(Peer::id).orElse(peer).equals(peer);
    }

    private Optional<String> lossWarning(long reached) {
        return reached >= lostUpTo
                ? Optional.empty()
                : Optional.of("it had acknowledged the log up to index " + lostUpTo
                        + " and returned with less, as from a disk image; it does not lead until it has caught up");
    }

    private Optional<String> floorWarning() {
        return withheldVote && group.leader().isEmpty() && isBelowFloor()
                ? Optional.of("it waits for a leader that has the committed log up to index " + floor
                        + "; start the other voters, or see 'quorate recover' if they are lost")
                : Optional.empty();
    }
}
