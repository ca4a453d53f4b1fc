package io.quorate.statemachine.node;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.admin.EngineChecks;
import io.quorate.statemachine.cluster.admin.EntrySkipping;
import io.quorate.statemachine.cluster.admin.LeaderSpread;
import io.quorate.statemachine.cluster.admin.RemainingVoters;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.FailoverRecord;
import io.quorate.statemachine.cluster.protocol.AdminReplies.LeaderMove;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.MetadataCopy;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Changes of a shard's members and of its leader, step by step: every one may be repeated after any failure and then goes on where it
 * was. What was not confirmed is looked up before it is tried again. Blocking.
 */
final class MemberChanges {
    private static final Duration STEP = ClusterCalls.STEP;

    private final ClusterCalls calls;
    private final Duration patience;
    private final Consumer<String> progress;
    private final EntrySkipping skips;
    private final PeerAdmission admission;

    /** A node that has just joined a cluster closes its port for a moment. */
    private static final Duration JOIN = Duration.ofSeconds(5);

    /** A voter that was just opened takes part by then, if nothing is wrong with it. */
    private static final Duration OPENING = Duration.ofSeconds(5);

    /** Why a member is removed. */
    enum Purpose {
        /** The shard is to be smaller. */
        SHRINK,
        /** The same, and the operator has confirmed that the writes which only this member has are given up. */
        GIVE_UP,
        /** Another member has or will have its place. */
        REPLACE
    }

    MemberChanges(ClusterCalls calls, Duration patience, Consumer<String> progress) {
        this.calls = calls;
        this.patience = patience;
        this.progress = progress;
        this.skips = new EntrySkipping(calls, progress);
        this.admission = new PeerAdmission(calls, skips, progress);
    }

    private ReplicaStatus leader(ShardId shard) {
        return calls.awaitLeader(shard, calls.deadline());
    }

    /** The members of a shard, as its leader has them. */
    ShardMembers members(ShardId shard) {
        return MemberCondition.membersIn(calls.awaitLeaderOrMaster(shard, calls.deadline()));
    }

    /** For a caller that states no expectation: its change does not depend on the other members. */
    private MemberCondition asFound(ShardId shard) {
        return new MemberCondition(members(shard), MemberCondition.Scope.GENERATION);
    }

    /** Hands leadership to the voter on a node. */
    PeerId transferLeadership(ShardId shard, NodeId node) {
        ReplicaStatus leader = leader(shard);
        Peer target = member(leader, node)
                .orElseThrow(
                        () -> new AdminException("UNKNOWN_PEER", "node " + node + " is no member of shard " + shard));
        return isSelf(leader, target) ? target.id() : transfer(shard, leader, target, patience);
    }

    /** Moves leaders from nodes that lead more than others could; what fails is named, and the others are moved all the same. */
    List<LeaderMove> balanceLeaders(boolean dryRun) {
        calls.cluster(); // or says why there is none
        List<LeaderMove> moves = new ArrayList<>();
        List<NodeStatus> nodes = calls.everybody().nodes();
        for (LeaderSpread.Move move : LeaderSpread.moves(LeaderSpread.led(nodes, inMaintenance(nodes)))) {
            Optional<String> error = Optional.empty();
            if (!dryRun) {
                progress.accept("shard " + move.shard() + " goes from " + move.from() + " to " + move.to());
                try {
                    transferLeadership(move.shard(), move.to());

                } catch (AdminException e) {
                    Attempts.rethrowIfDenied(e);
                    error = Optional.of(e.getMessage());
                }
            }
            moves.add(new LeaderMove(move.shard(), move.from(), move.to(), !dryRun && error.isEmpty(), error));
        }
        return moves;
    }

    /** Reads the failover policy from a node that has the metadata. Without one, no node counts as being in maintenance. */
    private Set<NodeId> inMaintenance(List<NodeStatus> nodes) {
        StatusRequest copy = new StatusRequest(Optional.of(ShardId.METADATA), Optional.of(MetadataCopy.Revision.NONE));
        return nodes.stream()
                .filter(node -> node.replica(ShardId.METADATA).isPresent())
                .max(Comparator.comparingLong(
                        node -> node.replica(ShardId.METADATA).orElseThrow().appliedLsn()))
                .flatMap(node ->
                        calls.call(node.address(), StatusRequest.STATUS, copy).metadata())
                .flatMap(MetadataCopy::policy)
                .map(FailoverRecord::inMaintenance)
                .orElse(Set.of());
    }

    private static boolean isSelf(ReplicaStatus status, Peer peer) {
        return status.self().equals(peer.id());
    }

    /** @param rest of the time for it; more than one call may take is cut to that */
    private PeerId transfer(ShardId shard, ReplicaStatus leader, Peer target, Duration rest) {
        Duration timeout = ClusterCalls.ofOneCall(rest);
        MemberOps.Transfer request = new MemberOps.Transfer(shard, target.id(), Math.max(1, timeout.toMillis()));
        try {
            return calls.call(leader.address(), MemberOps.TRANSFER, request, timeout.plus(STEP))
                    .leader();
        } catch (AdminException e) {
            boolean leadsNow =
                    calls.replicaOn(shard, target).filter(ReplicaStatus::leads).isPresent();
            if (leadsNow) {
                return target.id();
            }
            throw e;
        }
    }

    private static Optional<Peer> member(ReplicaStatus leader, NodeId node) {
        return leader.peers().stream()
                .filter(peer -> peer.id().node().equals(node))
                .findFirst();
    }

    /**
     * Adds the node at an address to a shard: the node joins the cluster if it has not, is brought up to date as an observer (Ratis'
     * listener), which is counted nowhere, and votes once it has caught up. A witness has nothing to apply, and votes once it has the log.
     */
    void add(ShardId shard, String address, Role role) {
        MemberCondition condition = asFound(shard);
        new CompletedChanges(calls, progress).addPeer(shard, address, role, () -> add(condition, address, role));
    }

    /** The same under a condition; returns the expected members with this change. */
    ShardMembers add(MemberCondition condition, String address, Role role) {
        long deadline = calls.deadline();
        ShardDescriptor shard = descriptorOf(calls.awaitLeaderOrMaster(condition.shard(), deadline));
        Peer peer = introduce(address, deadline).withRole(role);
        if (shard.consensus().isMultiMaster()) {
            new RosterChanges(calls, shard, condition, progress).add(peer);
            return condition.expected().with(peer);
        }
        admit(
                condition.shard(),
                new JoiningPeer(calls, condition, peer.id().node()),
                peer,
                address,
                calls.afterProgress(deadline));
        noteMembers(condition.shard(), calls.deadline());
        return condition.expected().with(peer);
    }

    /** Gives a node of the cluster its role without recording that in the metadata; returns the expected members with it. */
    ShardMembers admit(MemberCondition condition, Peer peer) {
        JoiningPeer joining = new JoiningPeer(calls, condition, peer.id().node());
        admit(condition.shard(), joining, peer, peer.address(), calls.deadline());
        return condition.expected().with(peer);
    }

    private void admit(ShardId shard, JoiningPeer joining, Peer peer, String address, long deadline) {
        Role role = peer.role();
        boolean vote = role == Role.VOTER;
        ReplicaStatus leader = leader(shard);
        Optional<Peer> present = joining.check(leader, peer).on(peer.id().node());
        present.ifPresent(member -> PeerAdmission.checkSame(shard, member, peer));
        if (role == Role.WITNESS && present.isEmpty()) {
            PeerAdmission.checkTakesWitness(shard, leader);
        }
        ShardDescriptor descriptor = descriptorOf(leader);
        new EngineChecks(calls).checkJoining(descriptor, leader.peers(), peer, deadline);
        if (present.isEmpty()) {
            new DiskRoom(calls).requireForCopy(shard, peer);
        }
        // before it can apply anything; also where it is a member by an earlier call that was broken off
        skips.tell(descriptor, peer, deadline);
        if (vote && present.isPresent() && present.get().role() == Role.VOTER) {
            awaitRole(joining, shard, peer, Role.VOTER, deadline);
            return;
        }
        // who has just become part of the cluster goes from waiting to serving: its port is closed in between
        calls.eventually(
                deadline,
                "node " + peer.id().node() + " at " + address,
                () -> admission.open(descriptor.forJoining(peer), peer.id(), address, deadline));
        if (role == Role.WITNESS) {
            admission.put(descriptor, peer, joining);
            awaitRole(joining, shard, peer, role, calls.deadline());
            return;
        }
        progress.accept(peer.id().node() + " receives the shard as an observer"
                + (vote ? ", and votes once it has caught up" : ""));
        if (!vote || present.isEmpty()) {
            letObserve(descriptor, peer, vote, joining);
        }
        catchUp(descriptor, peer, joining);
        if (vote) {
            giveVote(descriptor, peer, joining);
        }
    }

    /** @param mayVote whether it is as well if the same command, given twice, has made it a voter meanwhile */
    private void letObserve(ShardDescriptor shard, Peer peer, boolean mayVote, JoiningPeer joining) {
        try {
            admission.put(shard, peer.withRole(Role.OBSERVER), joining);
        } catch (AdminException e) {
            if (!mayVote || !isAtLeast(leader(shard.shard()), peer, Role.VOTER)) {
                throw e;
            }
        }
    }

    /** May take hours. */
    private void catchUp(ShardDescriptor shard, Peer peer, JoiningPeer joining) {
        admission.awaitCaughtUp(shard.shard(), peer, joining);
        awaitRole(joining, shard.shard(), peer, Role.OBSERVER, calls.deadline());
        // a skip that was decided while the leader brought it up to date did not ask this peer
        skips.tell(shard, peer, calls.deadline());
    }

    private void giveVote(ShardDescriptor shard, Peer peer, JoiningPeer joining) {
        try {
            admission.put(shard, peer.withRole(Role.VOTER), joining);
        } catch (AdminException e) {
            if (e.error().equals(ShardMembers.CHANGED)) {
                throw e;
            }
            throw new AdminException(
                    e.error(),
                    e.getMessage() + "; node " + peer.id().node()
                            + " may be no observer any more: go on with 'quorate peers add " + shard.shard() + " "
                            + peer.address() + "'",
                    e);
        }
        skips.tell(shard, peer, calls.deadline()); // for a moment it was no member
        awaitRole(joining, shard.shard(), peer, Role.VOTER, calls.deadline());
    }

    private static boolean isAtLeast(ReplicaStatus status, Peer peer, Role role) {
        List<Peer> members = status.peers();
        return members.contains(peer.withRole(role)) || members.contains(peer.withRole(Role.VOTER));
    }

    /** Makes an observer of a shard a voter, once it has caught up. Where it breaks off, {@link #add} goes on. */
    void promote(ShardId shard, NodeId node) {
        ReplicaStatus leader = leader(shard);
        Peer peer = member(leader, node)
                .orElseThrow(() -> new AdminException(
                        "UNKNOWN_PEER",
                        "node " + node + " is no member of shard " + shard
                                + "; 'quorate peers add' makes it one, and goes on with a promotion that broke off"));
        PeerAdmission.checkSame(shard, peer, peer.withRole(Role.VOTER));
        if (peer.role() == Role.VOTER && calls.replicaOn(shard, peer).isEmpty()) {
            progress.accept("node " + node + " votes already, but does not answer");
            noteMembers(shard, calls.deadline());
            return;
        }
        new EngineChecks(calls)
                .checkJoining(descriptorOf(leader), leader.peers(), peer.withRole(Role.VOTER), calls.deadline());
        MemberCondition asFound =
                new MemberCondition(MemberCondition.membersIn(leader), MemberCondition.Scope.GENERATION);
        JoiningPeer joining = new JoiningPeer(calls, asFound, node);
        catchUp(descriptorOf(leader), peer, joining);
        giveVote(descriptorOf(leader), peer, joining);
        noteMembers(shard, calls.deadline());
    }

    private void awaitRole(JoiningPeer joining, ShardId shard, Peer peer, Role role, long deadline) {
        calls.eventually(deadline, peer.id().node() + " to learn that it is " + role, () -> {
            boolean knows = calls.replicaOn(shard, peer)
                    .filter(status -> isAtLeast(status, peer, role))
                    .isPresent();
            if (!knows) {
                joining.check(calls.locateLeader(shard, List.of()), peer);
                throw new AdminException("BEHIND", peer.id().node() + " does not know yet that it is " + role);
            }
            return EMPTY;
        });
    }

    /** Makes the node at an address part of the cluster, if it is not. */
    Peer introduce(String address, long deadline) {
        ClusterId cluster = ClusterId.parse(calls.cluster());

        long reachBy = System.nanoTime() + JOIN.toNanos();
        NodeOps.Hello hello = Attempts.eventuallyIfReached(
                reachBy,
                deadline,
                "node at " + address,
                () -> calls.call(address, NodeOps.JOIN, new NodeOps.Join(cluster)));
        Peer peer = new Peer(hello.peer(), hello.address(), Role.VOTER);
        calls.eventually(deadline, "node at " + address, () -> {
            NodeStatus now = calls.call(address, StatusRequest.STATUS, StatusRequest.ALL);
            return calls.call(now.address(), NodeOps.HELLO, EMPTY);
        });
        calls.register(peer, hello.featureLevels(), deadline);
        return peer;
    }

    private static ShardDescriptor descriptorOf(ReplicaStatus leaderStatus) {
        return leaderStatus.descriptor().orElseThrow();
    }

    /**
     * Copies the leader's members into the metadata. Another caller's later copy may be overwritten by this one, so the members are
     * read again afterwards, until what was written is current.
     *
     * @return the leader's last status
     */
    ReplicaStatus noteMembers(ShardId shard, long deadline) {
        return noteMembers(shard, Optional.empty(), deadline);
    }

    private ReplicaStatus noteMembers(ShardId shard, Optional<DeclaredVoters.Removal> removal, long deadline) {
        return calls.eventually(deadline, "the members of shard " + shard + " to be recorded", () -> {
            ReplicaStatus leader = leader(shard);
            ShardOps.Members arguments = new ShardOps.Members(
                    shard.value(),
                    leader.generation(),
                    leader.peers(),
                    removal.filter(it -> member(leader, it.node()).isEmpty()));
            calls.onMetadata(ShardOps.NOTE_MEMBERS, arguments, deadline);
            ReplicaStatus after = leader(shard);
            if (!MemberCondition.membersIn(after).equals(MemberCondition.membersIn(leader))) {
                throw new AdminException(AdminProtocol.CHANGING, "the members of shard " + shard + " keep changing");
            }
            return after;
        });
    }

    /**
     * Removes a node from a shard. Leadership leaves it first; refused if the voters that remain, are well and have caught up are no
     * majority.
     */
    void remove(ShardId shard, NodeId node) {
        remove(shard, node, Purpose.SHRINK);
    }

    void remove(ShardId shard, NodeId node, Purpose purpose) {
        remove(asFound(shard), node, purpose);
    }

    /** Removes a member whose data is given up. A Raft or Paxos shard keeps the place of a voter. */
    void removeLost(ShardId shard, NodeId node) {
        MemberCondition condition = asFound(shard);
        Optional<Peer> member = condition.expected().on(node);
        if (calls.awaitLeaderOrMaster(shard, calls.deadline()).isMultiMaster()) {
            remove(condition, node, Purpose.GIVE_UP);
        } else {
            member.ifPresent(peer -> takeOut(condition, peer));
            remove(shard, node, Purpose.REPLACE);
        }
    }

    /** The same under a condition; returns the expected members with this change. */
    ShardMembers remove(MemberCondition condition, NodeId node) {
        return remove(condition, node, Purpose.SHRINK);
    }

    ShardMembers remove(MemberCondition condition, NodeId node, Purpose purpose) {
        long deadline = calls.deadline();
        ShardId shard = condition.shard();
        // before anything changes: that there is no such node is a refusal
        Optional<Peer> found = condition.expected().on(node).or(() -> registered(node, deadline));
        if (found.isEmpty() && new CompletedChanges(calls, progress).wasRemoved(node)) {
            ReplicaStatus status = calls.awaitLeaderOrMaster(shard, deadline);
            condition.checkRemoval(status, node);
            if (!status.isMultiMaster()) { // The shard may still keep a place for it.
                noteMembers(shard, removal(status, node, purpose), deadline);
            }
            return condition.expected();
        }
        Peer known = found.orElseThrow(() -> new AdminException("UNKNOWN_PEER", "the cluster has no node " + node));
        ShardDescriptor descriptor = descriptorOf(calls.awaitLeaderOrMaster(shard, deadline));
        if (descriptor.consensus().isMultiMaster()) {
            new RosterChanges(calls, descriptor, condition, progress).remove(known, purpose == Purpose.GIVE_UP);
            return condition.expected().without(node);
        }
        ReplicaStatus before =
                calls.eventually(deadline, "removal of " + node, () -> takeOut(condition, known, deadline));
        // also where it is no member (any more): a removal that was broken off before this goes on here
        ReplicaStatus after = noteMembers(shard, removal(before, node, purpose), calls.afterProgress(deadline));
        if (member(after, node).isPresent()) {
            throw new AdminException(
                    ShardMembers.CHANGED,
                    "another caller added node " + node + " to shard " + shard
                            + " while it was being removed; it is a member and keeps its data");
        }
        ShardOps.Close close =
                new ShardOps.Close(descriptorOf(before).withPeers(after.peers()), Optional.of(after.committedIndex()));
        forget(shard, close, member(before, node).orElse(known));
        return condition.expected().without(node);
    }

    private static Optional<DeclaredVoters.Removal> removal(ReplicaStatus before, NodeId node, Purpose purpose) {
        boolean voted = member(before, node).filter(peer -> peer.role().votes()).isPresent();
        return purpose == Purpose.REPLACE ? Optional.empty() : Optional.of(new DeclaredVoters.Removal(node, voted));
    }

    /** As {@link #takeOut(MemberCondition, Peer, NodeId)}, for a member whose own node is to join again. */
    void takeOut(MemberCondition condition, Peer member) {
        takeOut(condition, member, member.id().node());
    }

    /** Removes a member without deleting its replica. The metadata still lists it, and keeps a voter's place for the successor. */
    void takeOut(MemberCondition condition, Peer member, NodeId successor) {
        keepPlace(condition.expected(), member.id().node(), successor);
        long deadline = calls.deadline();
        calls.eventually(deadline, "removal of " + member.id().node(), () -> takeOut(condition, member, deadline));
        // Another caller may have recorded the members in between, which ends the declaration of a complete shard.
        keepPlace(condition.expected(), member.id().node(), successor);
    }

    private void keepPlace(ShardMembers members, NodeId leaving, NodeId successor) {
        Optional<Role> role = members.on(leaving).map(Peer::role).filter(Role::votes);
        if (role.isEmpty()) {
            return;
        }
        DeclaredVoters.Vacancy vacancy = new DeclaredVoters.Vacancy(leaving, successor, role.get());
        calls.onMetadata(
                ShardOps.VACATE,
                new ShardOps.Vacate(
                        members.shard().value(), members.generation(), DeclaredVoters.among(members.peers()), vacancy));
    }

    /**
     * One attempt: the removal is conditional on the members whose quorum was checked.
     *
     * @return the leader's status before the removal
     */
    private ReplicaStatus takeOut(MemberCondition condition, Peer known, long deadline) {
        ShardId shard = condition.shard();
        NodeId node = known.id().node();
        ReplicaStatus first = leader(shard);
        ReplicaStatus leader = condition.checkRemoval(first, node).on(node).isPresent()
                ? first
                : JoiningPeer.awaitInOrOut(calls, shard, known, deadline);
        ShardMembers seen = condition.checkRemoval(leader, node);
        Optional<Peer> leaving = seen.on(node);
        if (leaving.isEmpty()) {
            progress.accept("node " + node + " is no member of shard " + shard);
            return leader;
        }
        List<Peer> staying = leader.peers().stream()
                .filter(peer -> peer.role().votes() && !peer.id().node().equals(node))
                .toList();
        checkQuorum(shard, leader, leaving.get(), staying, deadline);
        handOver(shard, leaving.get(), staying, calls.afterProgress(deadline));
        MemberOps.Remove removal = new MemberOps.Remove(shard, leaving.get().id(), MemberCondition.on(seen));
        long removeBy = calls.afterProgress(deadline);
        try {
            calls.eventually(removeBy, "'peer.remove' on the leader of " + shard, () -> {
                ReplicaStatus heir = calls.locateLeader(shard, List.of());
                condition.withMembers(seen).checkRemoval(heir, node);
                return calls.call(heir.address(), MemberOps.REMOVE, removal, ClusterCalls.remaining(removeBy));
            });
        } catch (AdminException e) {
            throw MemberCondition.retried(e);
        }
        return leader;
    }

    /** What speaks against a voter may pass: one that was just opened applies its log again, and hears of its leader soon. */
    private void checkQuorum(ShardId shard, ReplicaStatus leader, Peer leaving, List<Peer> staying, long deadline) {
        long soon = Math.min(deadline, System.nanoTime() + OPENING.toNanos());
        RemainingVoters remaining = Attempts.settled(
                soon,
                "voters of " + shard,
                () -> RemainingVoters.look(calls, shard, leader, staying),
                voters -> voters.areQuorum() && !voters.needOthers());
        if (!remaining.areQuorum() || remaining.needOthers()) { // One unanswered call can use up that time.
            remaining = RemainingVoters.look(calls, shard, leader, staying);
        }
        if (remaining.areSettling()) {
            remaining = Attempts.settled(
                    calls.afterProgress(soon),
                    "voters of " + shard,
                    () -> RemainingVoters.look(calls, shard, leader, staying),
                    voters -> !voters.areSettling());
        }
        remaining.checkQuorum();
        remaining.checkRoom(calls, leader, leaving);
        if (leaving.role() == Role.VOTER
                && remaining.needOthers()
                && RemainingVoters.look(calls, shard, leader, List.of(leaving)).areQuorum()) {
            throw remaining.needed(leaving);
        }
    }

    /** Until somebody else leads: whoever it is, since an election may come between. */
    private void handOver(ShardId shard, Peer leaving, List<Peer> staying, long deadline) {
        calls.eventually(deadline, leaving.id().node() + " to hand over " + shard, () -> {
            ReplicaStatus leader = calls.locateLeader(shard, List.of());
            if (!isSelf(leader, leaving)) {
                return leader;
            }
            Peer heir = RemainingVoters.look(calls, shard, leader, staying).heir();
            progress.accept("leadership of " + shard + " goes to " + heir.id().node());
            return transfer(shard, leader, heir, ClusterCalls.remaining(deadline));
        });
    }

    Optional<Peer> registered(NodeId node, long deadline) {
        return calls.nodes(deadline).stream()
                .filter(known -> known.node().equals(node))
                .map(known -> known.as(Role.VOTER))
                .findFirst();
    }

    private void forget(ShardId shard, ShardOps.Close close, Peer peer) {
        try {
            calls.callChecked(peer, ShardOps.CLOSE, close, STEP);
        } catch (AdminException e) {
            progress.accept(
                    "the data of shard " + shard + " on " + peer.id().node() + " was not deleted: " + e.getMessage());
        }
    }
}
