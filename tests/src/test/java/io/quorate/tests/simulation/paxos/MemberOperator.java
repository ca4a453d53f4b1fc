package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.Change;
import io.quorate.paxos.core.MemberSet;
import io.quorate.tests.simulation.Simulator;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Changes the members and transfers leadership, one request at a time, at whichever replica claims to lead. */
final class MemberOperator {
    private final PaxosCluster cluster;
    private final Simulator simulator;
    private final int fewestVoters;
    private final Set<PeerId> deleted = new HashSet<>();
    private long requests;
    private long busyUntil;

    /** @param fewestVoters no working voter is removed from a configuration of this size */
    MemberOperator(PaxosCluster cluster, int fewestVoters) {
        this.cluster = cluster;
        this.simulator = cluster.simulator();
        this.fewestVoters = fewestVoters;
    }

    void changeMembers() {
        availableLeader().ifPresent(leader -> {
            MemberSet current = leader.view().configuration();
            List<Runnable> options = new ArrayList<>();
            for (PaxosNode node : cluster.nodes()) {
                if (current.member(node.id()).isEmpty()) {
                    options.add(() -> add(leader, node, simulator.chance(0.7) ? Role.VOTER : Role.OBSERVER));
                }
            }
            List<Peer> removable = new ArrayList<>();
            for (Peer member : current.members()) {
                if (cluster.isWiped(member.id())) {
                    options.add(() -> remove(leader, member));
                } else if (!member.role().votes()) {
                    options.add(() -> put(leader, member.withRole(Role.VOTER), Milestone.OBSERVER_PROMOTED));
                    removable.add(member);
                } else if (current.voters() > fewestVoters) {
                    removable.add(member);
                }
            }
            if (!removable.isEmpty() && (options.isEmpty() || simulator.chance(0.5))) {
                remove(leader, simulator.pick(removable));
            } else if (!options.isEmpty()) {
                simulator.pick(options).run();
            }
        });
    }

    void transfer() {
        availableLeader().ifPresent(leader -> {
            PeerId target = simulator.pick(ChosenLog.votersOf(leader.view().configuration()));
            request(leader, new Change.Transfer(target), () -> simulator.count(Milestone.TRANSFER));
        });
    }

    private Optional<ReplicaShell> availableLeader() {
        return cluster.anyLeader()
                .filter(leader ->
                        simulator.now() >= busyUntil && leader.node().process().isRunning());
    }

    private void add(ReplicaShell leader, PaxosNode node, Role role) {
        node.join();
        Milestone added = role.votes() ? Milestone.VOTER_ADDED : Milestone.OBSERVER_ADDED;
        put(leader, PaxosNode.peer(node.id(), role), deleted.contains(node.id()) ? Milestone.REJOIN : added);
    }

    private void put(ReplicaShell leader, Peer peer, Milestone milestone) {
        MemberSet before = leader.view().configuration();
        request(leader, new Change.Put(peer, expected(before)), () -> {
            checkTookEffect(before, after -> after.members().contains(peer), "put " + peer);
            simulator.count(milestone);
        });
    }

    private void remove(ReplicaShell leader, Peer member) {
        MemberSet before = leader.view().configuration();
        request(leader, new Change.Remove(member.id(), expected(before)), () -> {
            checkTookEffect(before, after -> after.member(member.id()).isEmpty(), "removed " + member);
            boolean wiped = cluster.isWiped(member.id());
            simulator.count(wiped ? Milestone.WIPED_PEER_REMOVED : Milestone.MEMBER_REMOVED);
            // Otherwise the removed replica keeps running, and may be added again as it is.
            boolean stillOut = cluster.log().inForce().member(member.id()).isEmpty();
            if (!wiped && stillOut && simulator.chance(0.7)) {
                cluster.nodeOf(member.id()).deleteReplica();
                deleted.add(member.id());
            }
        });
    }

    private static Optional<Set<Peer>> expected(MemberSet configuration) {
        return Optional.of(new LinkedHashSet<>(configuration.members()));
    }

    private void checkTookEffect(MemberSet before, Predicate<MemberSet> effect, String claim) {
        ChosenLog log = cluster.log();
        PaxosRule.REPORTS_ARE_TRUE.check(
                LongStream.rangeClosed(before.number() + 1, log.responsible().number())
                        .mapToObj(log::configuration)
                        .anyMatch(effect),
                () -> "the leader of configuration " + before.number() + " " + claim
                        + ", but no such configuration has chosen an entry");
    }

    /** An answer that comes after the operator has gone on to another request is ignored. */
    private void request(ReplicaShell leader, Change change, Runnable onSuccess) {
        long number = ++requests;
        int timeoutMillis = simulator.oneOf(1, 3, 6) * PaxosCluster.ELECTION_MILLIS;
        busyUntil = simulator.now() + timeoutMillis;
        leader.change(change, timeoutMillis, failure -> {
            if (number == requests) {
                busyUntil = simulator.now();
                if (failure.isEmpty()) {
                    onSuccess.run();
                }
            }
        });
    }
}
