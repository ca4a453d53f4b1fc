package io.quorate.statemachine.node;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.admin.EngineChecks;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.TransferStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.merge.AbsentReplicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Adds and removes the replicas of a gossip shard. The metadata shard decides each change, and the replicas that can be reached pass it
 * on to the others. Each call may be repeated after any failure. Blocking.
 */
final class RosterChanges {
    private static final Duration STEP = ClusterCalls.STEP;

    private final ClusterCalls calls;
    private final ShardDescriptor shard;
    private final MemberCondition condition;
    private final Consumer<String> progress;

    RosterChanges(ClusterCalls calls, ShardDescriptor shard, MemberCondition condition, Consumer<String> progress) {
        this.calls = calls;
        this.shard = shard;
        this.condition = condition;
        this.progress = progress;
    }

    private MemberOps.Roster send(
            MemberOps.Edit edit,
            Optional<MemberOps.Expected> expected,
            boolean dryRun,
            Optional<Boolean> mayLoseWrites) {
        long generation = condition.expected().generation().value();
        return calls.onMetadata(
                MemberOps.CHANGE_ROSTER,
                new MemberOps.Change(shard.shard(), generation, edit, expected, dryRun, mayLoseWrites));
    }

    private ReplicaRoster read() {
        return decide(MemberOps.Edit.NONE, false);
    }

    /** @param mayLoseWrites makes the metadata record a possible loss together with the change */
    private ReplicaRoster decide(MemberOps.Edit edit, boolean mayLoseWrites) {
        boolean conditional = condition.scope() != MemberCondition.Scope.GENERATION;
        return send(
                        edit,
                        conditional ? MemberCondition.on(condition.expected()) : Optional.empty(),
                        false,
                        Optional.of(mayLoseWrites))
                .roster();
    }

    private Empty configure(Peer peer, ReplicaRoster roster) {
        long generation = condition.expected().generation().value();
        MemberOps.Announce news = new MemberOps.Announce(shard.shard(), generation, Optional.of(peer.id()), 0, roster);
        return calls.call(peer, MemberOps.PUT_ROSTER, news);
    }

    /** Tells all that answer, and waits until at least one has the roster on its disk. */
    private void announce(ReplicaRoster roster, List<Peer> replicas) {
        calls.eventually(calls.deadline(), "the replicas of shard " + shard.shard(), () -> {
            List<String> failures = new ArrayList<>();
            for (Peer peer : replicas) {
                try {
                    configure(peer, roster);
                } catch (AdminException e) {
                    failures.add(peer.id().node() + " will learn of the change later: " + e.getMessage());
                }
            }
            if (failures.size() == replicas.size()) {
                throw new AdminException(
                        AdminError.BEHIND, "no replica has the change yet: " + String.join("; ", failures));
            }
            failures.forEach(progress);
            return EMPTY;
        });
    }

    /** Returns the replica that an unfinished replacement has added in place of the one on a node. */
    Optional<Peer> successorOf(NodeId old) {
        MemberOps.Roster current = send(MemberOps.Edit.NONE, Optional.empty(), true, Optional.empty());
        ReplicaRoster roster = current.roster();
        return roster.peers().stream()
                .filter(peer -> roster.joined().get(peer) == roster.version())
                .filter(peer -> current.replaces().equals(Optional.of(old)))
                .findFirst();
    }

    /** Adds the newcomer, and removes the replica on the old node once the newcomer has caught up. Returns the members afterwards. */
    ShardMembers replace(NodeId old, Peer newcomer) {
        ReplicaRoster before = read();
        ShardMembers seen = new ShardMembers(
                shard.shard(), shard.generation(), before.joined().keySet());
        if (condition.scope() != MemberCondition.Scope.GENERATION) {
            condition.checkReplacement(seen, old, newcomer.id());
        }
        Optional<Peer> leaving = seen.on(old).filter(peer -> !peer.id().equals(newcomer.id()));
        if (leaving.isEmpty() && !seen.has(newcomer.id())) {
            throw ShardMove.notAMember(shard.shard(), old);
        }
        if (leaving.isPresent() && seen.has(newcomer.id()) && !successorOf(old).equals(Optional.of(newcomer))) {
            throw ShardMove.alreadyAMember(shard.shard(), old, newcomer.id().node());
        }
        boolean wiped = leaving.isPresent() && newcomer.id().node().equals(old);
        expecting(seen)
                .add(
                        newcomer,
                        Optional.of(old),
                        wiped && handover(before, leaving.get()).mayHaveTakenWrites());
        progress.accept("completing the replacement of " + old + " in shard " + shard.shard());
        if (!newcomer.id().node().equals(old)) {
            leaving.or(() -> condition.expected().on(old))
                    .ifPresent(gone -> expecting(seen.with(newcomer)).remove(gone, false));
        } else {
            leaving.ifPresent(gone -> progress.accept(gone.id() + " is gone; " + AbsentReplicas.OUTSTANDING_WRITES));
        }
        return seen.without(old).with(newcomer);
    }

    /** Returns true if another replica has confirmed all writes of this one, which then takes no more. */
    boolean tryHandOver(Peer member, long joinedVersion) {
        try {
            ReplicaRoster roster = read();
            // A replica with an earlier origin answers without handing anything over.
            return roster.joined().getOrDefault(member, Long.MAX_VALUE) == joinedVersion
                    && handover(roster, member).attempt(calls.deadline()) == RosterHandover.Outcome.KEPT;
        } catch (AdminException e) {
            progress.accept(member.id().node() + " cannot hand its writes over: " + e.getMessage());
            return false;
        }
    }

    private RosterHandover handover(ReplicaRoster roster, Peer leaving) {
        return new RosterHandover(calls, shard, roster, leaving);
    }

    /**
     * Gives a member that has lost its replica a new origin, in one change.
     *
     * @param writesKept whether another replica or a set-aside copy has all its writes
     */
    void renew(Peer member, boolean writesKept) {
        ReplicaRoster before = read();
        NodeId node = member.id().node();
        Peer listed = before.on(node).orElseThrow(() -> ShardMove.notAMember(shard.shard(), node));
        ReplicaRoster after = decide(
                new MemberOps.Edit(
                        Optional.of(listed), Optional.of(node), Optional.empty(), Optional.of(before.version())),
                !writesKept && handover(before, listed).mayHaveTakenWrites());
        if (after.joined().getOrDefault(listed, -1L) <= before.version()) {
            throw new AdminException(
                    AdminError.MEMBERS_CHANGED,
                    "the replicas of shard " + shard.shard()
                            + " changed meanwhile, or the metadata leader needs an upgrade; repeat the repair");
        }
    }

    private RosterChanges expecting(ShardMembers members) {
        return new RosterChanges(calls, shard, condition.withMembers(members), progress);
    }

    void add(Peer peer) {
        add(peer, Optional.empty(), false);
    }

    private void add(Peer peer, Optional<NodeId> replaces, boolean mayLoseWrites) {
        new EngineChecks(calls).checkJoining(shard, shard.peers(), peer, calls.deadline());
        if (shard.peers().stream()
                .noneMatch(member -> member.id().node().equals(peer.id().node()))) {
            new DiskRoom(calls).requireForCopy(shard.shard(), peer);
        }
        ReplicaRoster roster = decide(
                new MemberOps.Edit(Optional.of(peer), replaces, Optional.empty(), Optional.empty()), mayLoseWrites);
        try {
            open(peer, roster);
        } catch (AdminException e) {
            if (e.kind() != AdminError.MEMBERS_CHANGED) {
                throw e;
            }
            progress.accept(peer.id().node()
                    + " still has the replica that was removed earlier; deleting it once its writes are safe");
            calls.eventually(
                    calls.deadline(),
                    "the earlier replica on " + peer.id().node(),
                    () -> delete(peer, roster, roster.joined().get(peer)));
            open(peer, roster);
        }
        announce(roster, roster.peers());
        progress.accept(peer.id().node() + " receives the shard, and takes writes once it has caught up");
        awaitJoined(peer);
    }

    private void open(Peer peer, ReplicaRoster roster) {
        long deadline = calls.deadline();
        // A replica that the shard was created with may not have been opened yet.
        boolean found = roster.joined().get(peer) == 0;
        ShardOps.Open opening =
                new ShardOps.Open(shard.withPeers(roster.peers()), found, Optional.of(peer.id()), Optional.empty());
        calls.eventually(deadline, "node " + peer.id().node() + " at " + peer.address(), () -> {
            calls.call(peer, ShardOps.OPEN, opening, ClusterCalls.remaining(deadline));
            try {
                return configure(peer, roster);
            } catch (AdminException e) {
                // Opening finds a replica that was removed earlier, which the node may delete at any moment.
                throw e.kind() == AdminError.UNKNOWN_SHARD
                        ? new AdminException(AdminError.BEHIND, e.getMessage(), e)
                        : e;
            }
        });
    }

    /** The timeout counts from the last progress, because a large state may take hours. */
    private void awaitJoined(Peer peer) {
        long[] deadline = {calls.deadline()};
        long[] seen = {0};
        AtomicReference<Optional<TransferStatus>> earlier = new AtomicReference<>(Optional.empty());
        Attempts.eventually(() -> deadline[0], peer.id().node() + " to catch up", () -> {
            Optional<ReplicaStatus> status = calls.replicaOn(shard.shard(), peer);
            if (status.filter(its -> its.peers().contains(peer)).isPresent()) {
                return status;
            }
            long now = status.map(its -> its.appliedLsn() + its.receivedBytes()).orElse(0L);
            Optional<TransferStatus> transfer = status.flatMap(ReplicaStatus::transfer);
            Optional<TransferStatus> before = earlier.getAndSet(transfer);
            if (now > seen[0]
                    || transfer.filter(its -> its.advancesSince(before)).isPresent()) {
                seen[0] = Math.max(seen[0], now);
                deadline[0] = calls.deadline();
            }
            throw new AdminException(
                    AdminError.BEHIND,
                    peer.id().node() + " has not caught up with shard " + shard.shard() + ": "
                            + transfer.filter(TransferStatus::stalled)
                                    .map(its -> "it " + its.describe())
                                    .or(() -> status.flatMap(ReplicaStatus::problem))
                                    .orElse("it needs one other replica that answers"));
        });
    }

    /**
     * @param known the node's replica, or the node as the cluster knows it if it has none
     * @param lossConfirmed whether an operator has agreed to give up the writes that only it has
     */
    void remove(Peer known, boolean lossConfirmed) {
        long deadline = calls.deadline();
        calls.eventually(deadline, "removal of " + known.id().node(), () -> {
            ReplicaRoster before = read();
            Optional<Peer> leaving = before.on(known.id().node());
            ShardMembers seen = new ShardMembers(
                    shard.shard(), shard.generation(), before.joined().keySet());
            if (leaving.isPresent()
                    && condition.scope() != MemberCondition.Scope.GENERATION
                    && !seen.equals(condition.expected())) {
                throw MemberCondition.changed(condition.expected(), seen);
            }
            try {
                remove(leaving.orElse(known), before, lossConfirmed, deadline);
            } catch (AdminException e) {
                throw MemberCondition.retried(e);
            }
            return EMPTY;
        });
    }

    /** The removal is conditional on the version, because two replicas that leave at once may each hand over to the other. */
    private void remove(Peer leaving, ReplicaRoster before, boolean lossConfirmed, long deadline) {
        NodeId node = leaving.id().node();
        RosterHandover handover = handover(before, leaving);
        RosterHandover.Outcome outcome =
                before.on(node).isPresent() && before.joined().size() > 1
                        ? handover.attempt(deadline)
                        : RosterHandover.Outcome.KEPT;
        ReplicaRoster after = decide(
                new MemberOps.Edit(
                        Optional.empty(), Optional.empty(), Optional.of(node), Optional.of(before.version())),
                outcome != RosterHandover.Outcome.KEPT && !lossConfirmed && handover.mayHaveTakenWrites());
        announce(after, after.peers());
        if (outcome == RosterHandover.Outcome.DOWN) {
            progress.accept(leaving.id() + " is down; " + AbsentReplicas.OUTSTANDING_WRITES);
            return;
        }
        try {
            // The node may be closing the replica by itself, since it has just heard of the removal.
            Attempts.unlessAbsent("the replica on " + node, () -> delete(leaving, after, after.version()));
        } catch (AdminException e) {
            progress.accept(
                    "the data of shard " + shard.shard() + " on " + node + " was not deleted: " + e.getMessage());
        }
    }

    /** Deletes a node's replica, unless that version of the roster or a later one has added it. */
    private ShardOps.Closed delete(Peer peer, ReplicaRoster current, long version) {
        MemberOps.Drop drop = new MemberOps.Drop(shard, Optional.of(peer.id()), version, current);
        return calls.callChecked(peer, MemberOps.DROP, drop, STEP);
    }
}
