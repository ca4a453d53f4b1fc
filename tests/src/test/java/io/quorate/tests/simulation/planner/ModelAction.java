package io.quorate.tests.simulation.planner;

import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverLedger;
import io.quorate.failover.plan.PlannerInput;
import io.quorate.failover.plan.RebalanceForecast;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The steps of one action, in the order of the real workflows. Any fault can strike between two steps. */
final class ModelAction {
    private static final int TIMEOUT_MILLIS = 30_000;

    final FailoverAction action;

    private final ModelCluster cluster;
    private final ModelNode runner;
    private final PlannerInput seen;
    private final ModelShard shard;
    private final ModelNode peer;
    private final ModelNode target;
    private Optional<FailoverDecision> open = Optional.empty();
    private boolean confirmed;
    private boolean withdrawn;
    private int stalledMillis;

    ModelAction(ModelCluster cluster, ModelNode runner, PlannerInput seen, FailoverAction action) {
        this.cluster = cluster;
        this.runner = runner;
        this.seen = seen;
        this.action = action;
        this.shard = action.shard().map(its -> cluster.shard(its.id())).orElse(cluster.meta());
        this.peer = cluster.node(action.peer());
        this.target = action.target().map(its -> cluster.node(its.id())).orElse(peer);
    }

    void tick() {
        stalledMillis += ModelCluster.TICK_MILLIS;
        if (action.kind() == Kind.MOVE_LEADER) {
            moveLeader();
        } else if (stalledMillis > TIMEOUT_MILLIS) {
            fail("timeout");
        } else if (!confirmed) {
            confirm();
        } else if (passesFence() && shard.commits() && runner.reaches(shard.leader) && cluster.simulator.chance(0.6)) {
            step();
        }
    }

    private boolean membersAreAsSeen() {
        return shard.configuration().equals(action.shard().orElseThrow());
    }

    private void moveLeader() {
        if (shard.leader == peer
                && runner.reaches(peer)
                && membersAreAsSeen()
                && shard.canLead(target)
                && target.writes()) {
            shard.lead(target);
            succeed();
        } else {
            fail("the transfer failed");
        }
    }

    private boolean canWriteLedger() {
        return cluster.meta().leader == runner && cluster.meta().commits();
    }

    private boolean passesFence() {
        return canWriteLedger() && open.equals(cluster.ledger.openFor(action));
    }

    private void confirm() {
        if (!canWriteLedger()
                || !cluster.policy.equals(seen.policy())
                || !cluster.ledger.openFor(action).equals(seen.ledger().openFor(action))) {
            fail("the metadata refused");
            return;
        }
        confirmed = true;
        if (action.kind() == Kind.REPLACE
                && cluster.ledger.openFor(action).isEmpty()
                && !RebalanceForecast.isMove(action)) {
            cluster.checkLost(shard, peer);
        }
        if (action.addsMember()) {
            cluster.apply(cluster.ledger.begin(FailoverDecision.begin(action, runner.peer.node(), Instant.EPOCH)));
        }
        open = cluster.ledger.openFor(action);
    }

    private void step() {
        if (action.addsMember()) {
            addMember();
        } else if (action.shard().isPresent() && !withdrawn && !membersAreAsSeen()) {
            fail("the members have changed");
        } else if (action.kind() == Kind.WITHDRAW) {
            withdraw();
        } else if (canWriteLedger()) {
            changeNode();
        }
    }

    private void addMember() {
        Predicate<Peer> other =
                member -> !member.id().equals(peer.peer) && !member.id().equals(target.peer);
        if (!shard.configuration().members().stream()
                .filter(other)
                .toList()
                .equals(action.shard().orElseThrow().members().stream()
                        .filter(other)
                        .toList())) {
            fail("the members have changed");
        } else if (target.refusesReplicas) {
            fail("the shard cannot be opened");
        } else if (shard.receives(target) && runner.reaches(target)) {
            admit();
        }
    }

    private void admit() {
        boolean oldIsMember = action.kind() == Kind.REPLACE && shard.members.containsKey(peer);
        boolean oldLeavesFirst = !peer.writes() || shard.halted.contains(peer);
        if (!shard.members.containsKey(target)) {
            shard.members.put(target, shard.gossip ? Role.VOTER : Role.OBSERVER);
            shard.copying.put(target, shard.copyMillis);
        } else if (shard.copying.containsKey(target)) {
            stalledMillis = 0;
        } else if (oldIsMember && (oldLeavesFirst || shard.votes(target))) {
            remove(peer);
        } else if (!shard.votes(target)) {
            shard.members.put(target, Role.VOTER);
        } else {
            conclude();
        }
    }

    /** The real workflow always checks the quorum. This one does so only just after a fault, which the planner cannot know of yet. */
    private void remove(ModelNode node) {
        List<ModelNode> staying =
                shard.voters().stream().filter(voter -> voter != node).toList();
        if (!shard.hasQuorum(staying, voter -> voter.up)) {
            RuleViolation.check(
                    cluster.hadRecentFault(), PlannerRule.KEEPS_QUORUM, () -> action.summary() + " leaves " + staying);
            fail("the quorum would be lost");
            return;
        }
        cluster.simulator.trace(() -> node + " leaves " + shard.id);
        shard.members.remove(node);
        shard.copying.remove(node);
        if (runner.reaches(node) && node.writes()) {
            shard.deleteReplica(node);
        }
    }

    private void withdraw() {
        if (withdrawn) {
            conclude();
        } else if (FailoverLedger.removesTarget(open.orElseThrow(), shard.configuration())) {
            remove(target);
        }
        withdrawn = true;
    }

    private void conclude() {
        if (canWriteLedger()) {
            cluster.apply(
                    cluster.ledger.conclude(open.orElseThrow(), shard.configuration(), action.reason(), Instant.EPOCH));
            succeed();
        }
    }

    private void changeNode() {
        if (action.kind() == Kind.DELETE_REPLICA) {
            if (!shard.members.containsKey(peer)) {
                shard.deleteReplica(peer);
            }
            cluster.ledger = cluster.ledger.withStale(peer.peer, shard.id, false);
        } else if (action.kind() == Kind.REMOVE_NODE) {
            cluster.remove(peer);
        } else {
            peer.drained = action.kind() == Kind.REBUILD_STRIPES;
            cluster.ledger = cluster.ledger.withRebuilding(
                    peer.peer, Optional.of("normal").filter(use -> peer.drained));
        }
        succeed();
    }

    void interrupt() {
        end("interrupted");
        runner.planner.stopped(action);
    }

    private void succeed() {
        end("done");
        cluster.simulator.count(action.kind());
        runner.planner.succeeded(action);
    }

    private void fail(String why) {
        end(why);
        runner.planner.failed(action, why);
    }

    private void end(String result) {
        cluster.simulator.trace(() -> runner + " ends " + action.summary() + ": " + result);
        runner.actions.remove(this);
    }
}
