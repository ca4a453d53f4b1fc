package io.quorate.tests.simulation.paxos;

import static io.quorate.tests.simulation.paxos.PaxosCluster.ELECTION_MILLIS;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.Vote;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.Swarm;
import io.quorate.tests.simulation.VirtualNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Injects one seed's subset of the faults: at random times, and just after the actions at which a fault is most likely to do harm.
 * Permanent loss stays within what a group must survive, which is the loss of one node's data.
 */
final class FaultInjector {
    /** Faults that begin at one moment. Most of them end by themselves. */
    enum Fault {
        CRASH,
        CRASH_ALL,
        /** Several leaders in a row crash during their first accepts, and each crash brings the previous leader back. */
        LEADER_CHURN,
        REOPEN,
        PAUSE,
        CLOCK_JUMP,
        ISOLATION,
        PARTITION,
        ONE_WAY_CUTS,
        BROKEN_STREAM,
        HUNG_DISK,
        FULL_DISK,
        SLOW_APPLICATION,
        HALT,
        UNELECTABLE
    }

    /** Actions after which a fault may strike the node that took them. */
    enum Moment {
        PREPARE,
        PROMISE,
        RECOVERY,
        SHARE,
        STOP_SIGN,
        READY,
        CHECKPOINT,
        TAKE_OVER
    }

    /** How the one node loses data. */
    private enum Loss {
        NONE,
        WIPED_DISK,
        DELETED_REPLICA,
        DAMAGED_VOTES
    }

    private final PaxosCluster cluster;
    private final Simulator simulator;
    private final Swarm<Fault> faults;
    private final Swarm<Moment> moments;
    private final Loss loss;
    private final double aimedShare;
    private final int latencyMillis;
    private final int meanGapMillis;
    private long nextAimedAt;
    private int leadersToCrash;
    private Ballot newestBallot = Ballot.ZERO;
    private Optional<PaxosNode> crashedLeader = Optional.empty();
    private Optional<PaxosNode> victim = Optional.empty();
    private boolean ended;

    FaultInjector(PaxosCluster cluster) {
        this.cluster = cluster;
        this.simulator = cluster.simulator();
        this.faults = new Swarm<>(simulator, Fault.class);
        this.moments = new Swarm<>(simulator, Moment.class);
        this.loss = simulator.chance(0.4)
                ? Loss.NONE
                : simulator.pick(
                        List.of(Loss.WIPED_DISK, Loss.DELETED_REPLICA, Loss.DAMAGED_VOTES, Loss.DAMAGED_VOTES));
        this.aimedShare = simulator.oneOf(20, 80) / 100.0;
        this.latencyMillis = simulator.oneOf(1, 3, 8);
        this.meanGapMillis = simulator.oneOf(60, 150, 400);
    }

    boolean losesData() {
        return loss != Loss.NONE;
    }

    void begin() {
        cluster.network()
                .set(new VirtualNetwork.Conditions(
                        simulator.oneOf(0, 0, 1, 5, 20) / 100.0,
                        simulator.oneOf(0, 0, 2, 20) / 100.0,
                        simulator.oneOf(0, 0, 10, 100) / 100.0,
                        simulator.oneOf(0, 0, 2, 10) / 1000.0,
                        latencyMillis,
                        3 * ELECTION_MILLIS));
        cluster.onAction(this::aim);
        scheduleNext();
    }

    /** Ends all faults. Wiped disks stay wiped, damage stays, and a halted replica is left to recover from a checkpoint if it can. */
    void end() {
        ended = true;
        cluster.network().set(VirtualNetwork.Conditions.reliable(latencyMillis));
        cluster.network().mendAll();
        for (PaxosNode node : cluster.nodes()) {
            node.disk().setHung(false);
            node.disk().setFull(false);
            node.shell().ifPresent(replica -> replica.application().setHaltsNext(false));
            node.process().resume();
            node.start();
            node.shell().ifPresent(replica -> replica.setElectable(true));
        }
        List<ReplicaShell> halted = cluster.replicas();
        halted.removeIf(replica -> !replica.application().isHalted());
        if (halted.size() > 1
                || cluster.log().responsible().voters() < 3
                || cluster.log().inForce().voters() < 3) {
            halted.forEach(replica -> replica.node().close());
        }
    }

    private void scheduleNext() {
        simulator.after(simulator.between(1, 2 * meanGapMillis), () -> {
            if (!ended) {
                strike(cluster.anyLeader()
                        .filter(leader -> simulator.chance(0.5))
                        .map(ReplicaShell::node)
                        .orElseGet(() -> simulator.pick(cluster.nodes())));
                scheduleNext();
            }
        });
    }

    private void aim(PaxosNode node, Action action) {
        if (action instanceof Action.Send send
                && send.message() instanceof Message.Accept accept
                && accept.ballot().isAbove(newestBallot)) {
            newestBallot = accept.ballot();
            if (leadersToCrash > 0) {
                leadersToCrash--;
                simulator.after(simulator.between(0, 3 * latencyMillis), () -> crashLeader(node));
            }
        }
        if (!ended && simulator.now() >= nextAimedAt && isAimedAt(action) && simulator.chance(aimedShare)) {
            nextAimedAt = simulator.now() + simulator.between(0, simulator.oneOf(10, 2 * meanGapMillis));
            simulator.after(simulator.between(0, 2 * latencyMillis), () -> strike(node));
        }
    }

    private boolean isAimedAt(Action action) {
        if (action instanceof Action.Send send) {
            return send.message() instanceof Message.Prepare && moments.has(Moment.PREPARE)
                    || send.message() instanceof Message.Promise && moments.has(Moment.PROMISE)
                    || send.message() instanceof Message.TakeOver && moments.has(Moment.TAKE_OVER);
        }
        if (action instanceof Action.Persist persist && persist.record() instanceof Vote vote) {
            return vote.entry() instanceof Entry.StopSign && moments.has(Moment.STOP_SIGN)
                    || vote.entry() instanceof Entry.Share && moments.has(Moment.SHARE) && simulator.chance(0.1)
                    || !vote.ballot().equals(vote.entry().origin()) && moments.has(Moment.RECOVERY);
        }
        return action instanceof Action.Ready && moments.has(Moment.READY)
                || action instanceof Action.InstallCheckpoint && moments.has(Moment.CHECKPOINT);
    }

    private void strike(PaxosNode node) {
        if (!ended) {
            faults.next().ifPresent(fault -> {
                int millis = simulator.between(1, simulator.oneOf(20, 200, 200, 700));
                simulator.trace(() -> "FAULT " + fault + " at " + node + " for " + millis + " ms");
                inject(fault, node, millis);
            });
            if (loss == Loss.DAMAGED_VOTES) {
                damage(victim.orElse(node));
            } else if (loss != Loss.NONE && victim.isEmpty() && simulator.chance(0.15)) {
                erase(node);
            }
        }
    }

    private void inject(Fault fault, PaxosNode node, int millis) {
        switch (fault) {
            case CRASH -> crash(node, millis);
            case CRASH_ALL -> cluster.nodes().forEach(each -> crash(each, simulator.between(1, millis)));
            case LEADER_CHURN -> {
                leadersToCrash = simulator.between(1, 3);
                cluster.anyLeader().ifPresent(leader -> {
                    cluster.write(leader);
                    simulator.after(simulator.between(0, 4 * latencyMillis), () -> crashLeader(leader.node()));
                });
            }
            case REOPEN -> node.process().run(node::close);
            case PAUSE -> {
                node.process().pause();
                simulator.after(millis, node.process()::resume);
            }
            case CLOCK_JUMP -> node.advanceClock(millis);
            case ISOLATION -> isolate(node, millis);
            case PARTITION -> partition(node, millis);
            case ONE_WAY_CUTS -> cut(millis, (from, to) -> simulator.chance(0.25));
            case BROKEN_STREAM ->
                node.process()
                        .run(() ->
                                node.streamBroke(simulator.pick(cluster.nodes()).id()));
            case HUNG_DISK -> during(millis, node.disk()::setHung);
            case FULL_DISK -> during(millis, node.disk()::setFull);
            case SLOW_APPLICATION ->
                node.shell().ifPresent(replica -> replica.application().stall(millis));
            case HALT -> node.shell().ifPresent(replica -> replica.application().setHaltsNext(true));
            case UNELECTABLE ->
                node.shell()
                        .ifPresent(replica ->
                                during(millis, on -> replica.later(0, () -> replica.setElectable(!on || ended))));

            default -> throw new AssertionError("unhandled: " + fault);
        }
    }

    private void during(int millis, Consumer<Boolean> fault) {
        fault.accept(true);
        simulator.after(millis, () -> fault.accept(false));
    }

    private void crash(PaxosNode node, int millis) {
        node.crash(simulator.chance(0.5));
        simulator.after(millis, node::start);
    }

    private void crashLeader(PaxosNode node) {
        if (!ended) {
            crashedLeader.ifPresent(PaxosNode::start);
            crashedLeader = Optional.of(node);
            crash(node, 3 * ELECTION_MILLIS);
        }
    }

    private void isolate(PaxosNode node, int millis) {
        boolean inbound = simulator.chance(0.75);
        boolean outbound = !inbound || simulator.chance(0.67);
        cut(millis, (from, to) -> inbound && to == node || outbound && from == node);
    }

    private void partition(PaxosNode node, int millis) {
        List<PaxosNode> side = new ArrayList<>(cluster.nodes());
        side.removeIf(other -> other != node && simulator.chance(0.65));
        cut(millis, (from, to) -> side.contains(from) != side.contains(to));
    }

    private void cut(int millis, BiPredicate<PaxosNode, PaxosNode> affected) {
        for (PaxosNode from : cluster.nodes()) {
            for (PaxosNode to : cluster.nodes()) {
                if (from != to && affected.test(from, to)) {
                    cluster.network().cutOneWay(from.host(), to.host());
                    simulator.after(millis, () -> cluster.network().mendOneWay(from.host(), to.host()));
                }
            }
        }
    }

    /** Damages a recent vote. The replica notices it at a restart, or when it loads the slot. */
    private void damage(PaxosNode node) {
        victim = Optional.of(node);
        long slot = node.image().lastSlot() - simulator.oneOf(0, 0, 0, 1, 2, 5, 20);
        simulator.trace(() -> "FAULT damages slot " + slot + " of " + node);
        node.image().damage(slot);
        if (simulator.chance(0.5)) {
            crash(node, simulator.between(1, 30));
        }
    }

    private void erase(PaxosNode node) {
        victim = Optional.of(node);
        if (loss == Loss.WIPED_DISK) {
            node.wipe();
            simulator.after(simulator.between(1, 200), node::start);
        } else {
            simulator.count(Milestone.MEMBER_LOST_ITS_REPLICA);
            node.loseReplica();
        }
    }
}
