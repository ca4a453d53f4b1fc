package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.compat.PauseAwareTimeouts;
import io.quorate.statemachine.raft.election.Campaign;
import io.quorate.statemachine.raft.election.ElectionCrowd;
import io.quorate.statemachine.raft.election.FirstCandidate;
import io.quorate.statemachine.raft.election.Heirs;
import io.quorate.statemachine.raft.election.LaggingLeader;
import io.quorate.statemachine.raft.election.LeaderSilence;
import io.quorate.statemachine.raft.election.Resignation;
import io.quorate.statemachine.raft.election.Succession;
import io.quorate.statemachine.raft.group.ElectionTimes;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.group.RatisNode;
import io.quorate.statemachine.raft.heartbeat.ReportedSlowdown;
import io.quorate.statemachine.raft.replication.RaftContext;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Starvation;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Decides when one replica gives up on its leader and campaigns. The node's timer owns {@link #tick}; all else is thread-safe. */
final class GroupElections {
    private final RaftView view;
    private final RatisNode node;
    private final Campaign campaign;
    private final ElectionCrowd crowd;
    private final ReportedSlowdown leaderSlowdown;
    private final Starvation starvation;
    private final ElectionTimes times;
    private final LeaderSilence silence;
    private final Resignation resignation;
    private final Succession succession;
    private final FirstCandidate first;
    private final LaggingLeader lagging;

    /** Whether a client has asked for this group since it last learned of a leader. */
    private volatile boolean wanted;

    GroupElections(RaftContext shard, UUID group, Campaign campaign, ElectionCrowd crowd) {
        this.view = shard.view();
        this.node = shard.node();
        this.campaign = campaign;
        this.crowd = crowd;
        this.leaderSlowdown = new ReportedSlowdown(node.times().longest());
        this.starvation = new Starvation(node.times().longest().toMillis());
        this.times = node.times().slowedBy(this::slowdown);
        this.silence = new LeaderSilence(times, view::leaderSilenceMillis, System.nanoTime());
        this.resignation = new Resignation(view, group, node.peers());
        this.succession = new Succession(view, group, node.peers(), node.executors(), this::hasLost, this::succeed);
        this.first = new FirstCandidate(view, group);
        this.lagging = new LaggingLeader(
                view,
                group,
                node.peers(),
                new Heirs(shard, campaign),
                check -> succession.later(LaggingLeader.CHECK_MILLIS, check));
    }

    /** A follower waits longer only for a slow leader, and not because some other node is slow. */
    private Slowdown slowdown() {
        Slowdown own = node.times().slowdown().get();
        Slowdown followers = node.followersSlowdown().get();
        return followers.isShort() && view.leads()
                ? own.max(followers)
                : own.allowingFor(leaderSlowdown.at(System.nanoTime()));
    }

    PauseAwareTimeouts.Group timeouts() {
        return new PauseAwareTimeouts.Group(
                times::trustMillis, times::longestMillis, times.slowdown(), () -> wanted, first::claim);
    }

    /** @param elected whether this replica is the new leader */
    void leaderChanged(boolean elected) {
        lagging.leaderChanged(elected);
        wanted = false;
        leaderSlowdown.set(Slowdown.NONE, System.nanoTime());
    }

    /** Notes what a shared heartbeat said of the leader's node. */
    void leaderReported(Slowdown slowdown) {
        leaderSlowdown.set(slowdown, System.nanoTime());
    }

    /** Notes that a client waits for the group. */
    void want() {
        if (!wanted && crowd.isCrowded() && view.leader().isEmpty()) {
            wanted = true;
        }
    }

    /** As {@link Succession#agrees}. */
    boolean agrees(long term) {
        return succession.agrees(term);
    }

    /** Returns true if the next call is needed within a few milliseconds. */
    boolean tick(long nowNanos) {
        LeaderSilence.Verdict verdict = silence.check(nowNanos);
        if (hasBegunToStarve(nowNanos) || verdict == LeaderSilence.Verdict.TIMED_OUT) {
            view.leader().map(Peer::address).ifPresent(this::nodeGone);
        } else if (verdict == LeaderSilence.Verdict.LATE) {
            resignation.ask(this::nodeGone);
        }
        return silence.isLate();
    }

    /** This is true only once for each starvation, because a succession goes on for as long as the leader is lost. */
    private boolean hasBegunToStarve(long nowNanos) {
        boolean known = starvation.isLasting();
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos);
        boolean spareCpu = !node.times().slowdown().get().isShort();
        return starvation.observe(nowMillis, spareCpu, leaderSlowdown.at(nowNanos)) && !known;
    }

    /** The node at an address has ended, resigned, fallen silent or is starved of CPU. */
    void nodeGone(String address) {
        view.leader().filter(leader -> leader.address().equals(address)).ifPresent(leader -> {
            lagging.leaderLost(leader.id());
            crowd.succeed(succession.attemptAgainst(address));
        });
    }

    /** Another node answers again. With many groups, their permits decide when each one elects. */
    void nodeBack() {
        if (!crowd.isCrowded()) {
            succession.resume();
        }
    }

    private boolean hasLost(String leader) {
        return node.nodes().isGone(leader) || silence.isDistrusted() || resignation.isKnown() || starvation.isLasting();
    }

    /** The leader may have been heard again while the other voters were asked. */
    private void succeed(PeerId leader) {
        if (view.leader().map(Peer::address).map(this::hasLost).orElse(true)) {
            campaign.against(leader);
        }
    }
}
