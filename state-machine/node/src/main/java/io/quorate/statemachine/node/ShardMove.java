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
 * Finishes or withdraws the move of a replica from one node to another. Failover, evacuations and repairs choose a move and remember
 * their choice, but not how far it has come. That follows from the shard's record, which lists the old member, and not the newcomer,
 * until the last step. So any caller may continue a move, and a change that comes second is refused by its condition on the members.
 *
 * <p>The newcomer catches up as an observer. The voters then change twice, by one peer each, because Ratis cannot safely exchange two
 * voters at once. A failed member leaves first and a healthy one last, so the configuration in between tolerates as many further
 * failures as the original one. Blocking.
 */
public final class ShardMove {
    private static final int MAX_ATTEMPTS = 3;

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final MemberChanges changes;
    private final Consumer<String> progress;
    private final MemberCondition condition;
    private final ShardId shard;
    private final NodeId old;

    /** @param before the members for which the move was chosen */
    public ShardMove(ClusterAdmin admin, ShardMembers before, NodeId old) {
        this.admin = admin;
        this.calls = admin.calls();
        this.changes = admin.memberChanges();
        this.progress = admin.progress();
        this.condition = new MemberCondition(before, MemberCondition.Scope.MEMBERS);
        this.shard = before.shard();
        this.old = old;
    }

    /** Returns the members after the node at this address has taken the old member's place. */
    public ShardMembers finish(String address) {
        return finish(address, condition);
    }

    /** The same for a caller that states no expectation. It also succeeds if the move was finished, and the newcomer is down since. */
    ShardMembers finishAsFound(String address) {
        MemberCondition asFound = new MemberCondition(condition.expected(), MemberCondition.Scope.GENERATION);
        return new CompletedChanges(calls, progress).replacePeer(shard, old, address, () -> finish(address, asFound));
    }

    private ShardMembers finish(String address, MemberCondition onRoster) {
        ShardDescriptor descriptor =
                calls.awaitLeaderOrMaster(shard, calls.deadline()).descriptor().orElseThrow();
        Peer newcomer = changes.introduce(address, calls.deadline());
        if (descriptor.consensus().isMultiMaster()) {
            return new RosterChanges(calls, descriptor, onRoster, progress).replace(old, newcomer);
        }
        ShardMembers seen = observe(newcomer);
        ShardMembers recorded = membersIn(recorded(calls, shard));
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
        return complete(seen, newcomer);
    }

    /** Withdraws the move, or finishes it if it is past its point of no return. Returns true if it was finished. */
    boolean abort(NodeId target, String address) {
        ShardDescriptor recorded = recorded(calls, shard);
        if (!recorded.generation().equals(condition.expected().generation())) {
            return false;
        }
        boolean gossip = recorded.consensus().isMultiMaster();
        if (!gossip) { // A promotion that is under way takes the newcomer out of the members for a moment.
            changes.registered(target, calls.deadline())
                    .ifPresent(peer -> JoiningPeer.awaitInOrOut(calls, shard, peer, calls.deadline()));
        }
        ShardMembers now = members(admin, shard);
        if (gossip ? !mayWithdrawFromGossip(target, now) : !mayWithdraw(condition.expected(), old, target, now)) {
            progress.accept("shard " + shard + " is past its point of no return, so its move is finished");
            finishAsFound(address);
            return true;
        }
        if (gossip || condition.expected().on(target).isEmpty()) {
            progress.accept(target + " leaves shard " + shard + " again");
            drop(admin, now, target);
        }
        return false;
    }

    /** Returns whether an abort takes the newcomer of a Raft or Paxos shard out again. Otherwise only finishing restores the voters. */
    static boolean mayWithdraw(ShardMembers before, NodeId old, NodeId target, ShardMembers now) {
        return !target.equals(old)
                && before.on(old).isPresent()
                && now.on(old).equals(before.on(old))
                && now.on(target).filter(peer -> peer.role().votes()).isEmpty();
    }

    /** A newcomer that has caught up, or that does not say, may have writes of its own and the old replica's last ones. */
    private boolean mayWithdrawFromGossip(NodeId target, ShardMembers now) {
        Optional<Peer> newcomer = now.on(target);
        return !target.equals(old)
                && now.on(old).isPresent()
                && (newcomer.isEmpty()
                        || calls.replicaOn(shard, newcomer.get())
                                .filter(status -> !status.peers().contains(newcomer.get()))
                                .isPresent());
    }

    /**
     * Takes a node out of a shard with these members and deletes its replica, without giving up a place. This withdraws a newcomer. For a
     * node that is not a member, it waits for a change in progress, records the members, and deletes what a move has left there.
     */
    public static ShardMembers drop(ClusterAdmin admin, ShardMembers expected, NodeId node) {
        MemberCondition exactly = new MemberCondition(expected, MemberCondition.Scope.MEMBERS);
        return admin.memberChanges().remove(exactly, node, MemberChanges.Purpose.REPLACE);
    }

    /** Returns the members that a change is compared with: those in the record of a gossip shard, and the leader's for any other. */
    public static ShardMembers members(ClusterAdmin admin, ShardId shard) {
        ShardDescriptor recorded = recorded(admin.calls(), shard);
        return recorded.consensus().isMultiMaster() ? membersIn(recorded) : admin.members(shard);
    }

    /** Returns those of a shard's members that an unfinished move may have added in place of the one on a node. */
    static List<Peer> successors(ClusterAdmin admin, ShardDescriptor recorded, List<Peer> members, NodeId old) {
        if (!recorded.consensus().isMultiMaster()) {
            return members.stream()
                    .filter(peer -> !recorded.peers().contains(peer))
                    .toList();
        }
        MemberCondition asFound = new MemberCondition(membersIn(recorded), MemberCondition.Scope.GENERATION);
        return new RosterChanges(admin.calls(), recorded, asFound, admin.progress())
                .successorOf(old).stream().toList();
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

    private static ShardDescriptor recorded(ClusterCalls calls, ShardId shard) {
        return calls.shards(calls.deadline()).stream()
                .map(ShardRecord::descriptor)
                .filter(descriptor -> descriptor.shard().equals(shard))
                .findFirst()
                .orElseThrow(
                        () -> new AdminException(AdminError.UNKNOWN_SHARD, "no shard '" + shard + "' in the cluster"));
    }

    private static ShardMembers membersIn(ShardDescriptor recorded) {
        return new ShardMembers(recorded.shard(), recorded.generation(), Set.copyOf(recorded.peers()));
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
                return complete(exchange(leaving, newcomer), newcomer);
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
    private ShardMembers complete(ShardMembers members, Peer newcomer) {
        progress.accept("completing the replacement of " + old + " in shard " + shard);
        if (newcomer.id().node().equals(old)) {
            changes.noteMembers(shard, calls.deadline());
            return members;
        }
        return drop(admin, members, old);
    }
}
