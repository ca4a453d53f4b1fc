package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.admin.EntrySkipping;
import io.quorate.statemachine.cluster.admin.RemainingVoters;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Replaces one member of a shard by a newcomer in the same role. The newcomer catches up as an observer. The voters then change twice, by
 * one peer each, because Ratis cannot safely exchange two voters at once. A failed member leaves first and a healthy one last, so the
 * configuration in between tolerates as many further failures as the original one.
 *
 * <p>The metadata lists the old member, and not the newcomer, until the last step. That is how a repeated call recognizes an interrupted
 * replacement. Blocking; an instance serves one call.
 */
final class ShardMove {
    private static final int MAX_ATTEMPTS = 3;

    private final ClusterCalls calls;
    private final MemberChanges changes;
    private final Consumer<String> progress;
    private final MemberCondition condition;
    private final ShardId shard;
    private final NodeId old;

    ShardMove(
            ClusterCalls calls,
            MemberChanges changes,
            Consumer<String> progress,
            MemberCondition condition,
            NodeId old) {
        this.calls = calls;
        this.changes = changes;
        this.progress = progress;
        this.condition = condition;
        this.shard = condition.shard();
        this.old = old;
    }

    /** Returns the members after the node at this address has taken the old member's place. */
    ShardMembers by(String address) {
        ShardDescriptor descriptor =
                calls.awaitLeaderOrMaster(shard, calls.deadline()).descriptor().orElseThrow();
        Peer newcomer = changes.introduce(address, calls.deadline());
        if (descriptor.consensus().isMultiMaster()) {
            return new RosterChanges(calls, descriptor, condition, progress).replace(old, newcomer);
        }
        ShardMembers seen = observe(newcomer);
        ShardMembers recorded = recorded();
        Optional<Peer> leaving = Stream.of(condition.expected(), recorded)
                .flatMap(members -> members.on(old).stream())
                .filter(peer -> !peer.id().equals(newcomer.id()))
                .findFirst();
        if (leaving.isPresent()) {
            Peer successor = newcomer.withRole(leaving.get().role());
            prepare(seen, recorded, leaving.get(), successor);
            return exchangeWithRetries(leaving.get(), successor);
        }
        if (!seen.has(newcomer.id())) {
            throw notAMember(shard, old);
        }
        return finish(seen, newcomer);
    }

    static AdminException notAMember(ShardId shard, NodeId old) {
        return new AdminException(AdminError.UNKNOWN_PEER, "node " + old + " is not a member of shard " + shard);
    }

    static AdminException alreadyAMember(ShardId shard, NodeId old, NodeId newcomer) {
        return new AdminException(
                AdminError.REFUSED,
                "node " + newcomer + " is already a member of shard " + shard + ", so it cannot take the place of "
                        + old
                        + "; choose another node, or shrink the shard with 'quorate peers remove " + shard + " " + old
                        + "'");
    }

    private ShardMembers recorded() {
        for (ShardRecord record : calls.shards(calls.deadline())) {
            ShardDescriptor descriptor = record.descriptor();
            if (descriptor.shard().equals(shard)) {
                return new ShardMembers(shard, descriptor.generation(), Set.copyOf(descriptor.peers()));
            }
        }
        throw new AdminException(AdminError.UNKNOWN_SHARD, "no shard '" + shard + "' in the cluster");
    }

    private ShardMembers observe(Peer newcomer) {
        ShardMembers seen = changes.members(shard);
        condition.checkReplacement(seen, old, newcomer.id());
        return seen;
    }

    /** Refuses a newcomer that has a place of its own, and makes sure that the metadata knows the old member's role. */
    private void prepare(ShardMembers seen, ShardMembers recorded, Peer leaving, Peer newcomer) {
        NodeId node = newcomer.id().node();
        Optional<Peer> present = seen.on(node).filter(peer -> !peer.equals(leaving));
        present.ifPresent(peer -> PeerAdmission.checkSame(shard, peer, newcomer));
        boolean hasOwnPlace = present.filter(
                        peer -> peer.role().votes() || !leaving.role().votes())
                .filter(peer -> recorded.has(peer.id()) && recorded.roles().get(node) == peer.role())
                .isPresent();
        if (hasOwnPlace && (seen.has(leaving.id()) || recorded.has(leaving.id()))) {
            throw alreadyAMember(shard, old, node);
        }
        if (present.isEmpty() && seen.has(leaving.id()) && !recorded.peers().contains(leaving)) {
            changes.noteMembers(shard, calls.deadline());
        }
    }

    /**
     * A leader that fails during a promotion drops the newcomer, which looks like a removal by another caller. That ends the replacement
     * only while the old member is still there; afterwards the shard would be left a member short.
     */
    private ShardMembers exchangeWithRetries(Peer leaving, Peer newcomer) {
        for (int attempt = 1; ; attempt++) {
            try {
                return finish(exchange(leaving, newcomer), newcomer);
            } catch (AdminException e) {
                if (e.kind() != AdminError.MEMBERS_CHANGED || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                ShardMembers seen = observe(newcomer);
                if (seen.has(leaving.id()) && !seen.has(newcomer.id())) {
                    throw e;
                }
            }
        }
    }

    /** Returns members in which the newcomer has its role, with or without the old member. */
    private ShardMembers exchange(Peer leaving, Peer newcomer) {
        ShardMembers members = observe(newcomer);
        if (members.has(leaving.id()) && !members.peers().contains(newcomer)) {
            boolean leavesFirst = newcomer.id().node().equals(old);
            if (leaving.role() == Role.WITNESS) {
                checkTakesNewWitness(members, newcomer);
                leavesFirst = true;
            } else if (leaving.role() == Role.VOTER && !leavesFirst) {
                members = changes.admit(condition.withMembers(members), newcomer.withRole(Role.OBSERVER));
                leavesFirst = isFailedAndDispensable(members, leaving);
            }
            if (leavesFirst) {
                progress.accept(leaving.id() + " leaves shard " + shard);
                changes.takeOut(
                        condition.withMembers(members), leaving, newcomer.id().node());
                members = members.without(old);
            }
        }
        progress.accept(newcomer.id().node() + " takes the place of " + old + " in shard " + shard);
        return changes.admit(condition.withMembers(members), newcomer);
    }

    private List<Peer> otherVoters(ShardMembers members) {
        return members.without(old).peers().stream()
                .filter(peer -> peer.role().votes())
                .toList();
    }

    private boolean isFailedAndDispensable(ShardMembers members, Peer leaving) {
        ReplicaStatus leader = calls.awaitLeader(shard, calls.deadline());
        List<Peer> staying = otherVoters(members);
        return staying.size() > 1
                && !isHealthy(leader, leaving)
                && RemainingVoters.look(calls, shard, leader, staying).areQuorum();
    }

    private boolean isHealthy(ReplicaStatus leader, Peer peer) {
        return RemainingVoters.look(calls, shard, leader, List.of(peer)).areQuorum();
    }

    /** A shard has one witness at most, so the old one leaves first. Whatever would keep the new one out is found before that. */
    private void checkTakesNewWitness(ShardMembers members, Peer newcomer) {
        long deadline = calls.deadline();
        calls.eventually(deadline, "the voters of shard " + shard, () -> {
            ReplicaStatus leader = calls.locateLeader(shard, List.of());
            for (Peer voter : otherVoters(members)) {
                if (!isHealthy(leader, voter)) {
                    throw new AdminException(
                            AdminError.BEHIND,
                            "a new witness of shard " + shard + " needs all voters with data, and "
                                    + voter.id().node() + " is down or lags; replace that node first");
                }
            }
            ShardDescriptor joining = leader.descriptor().orElseThrow().forJoining(newcomer);
            return new PeerAdmission(calls, new EntrySkipping(calls, progress), progress)
                    .open(joining, newcomer.id(), newcomer.address(), deadline);
        });
    }

    /** Removes the old member if it is still there, records the members, and deletes the old replica. */
    private ShardMembers finish(ShardMembers members, Peer newcomer) {
        progress.accept("completing the replacement of " + old + " in shard " + shard);
        if (newcomer.id().node().equals(old)) {
            changes.noteMembers(shard, calls.deadline());
            return members;
        }
        return changes.remove(condition.withMembers(members), old, MemberChanges.Purpose.REPLACE);
    }
}
