package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.RepairOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.rpc.ExpectedMembers;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.DamagedReplicas;
import io.quorate.statemachine.shard.lifecycle.DeletionProofs;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Replaces this node's replica of a shard by a copy from the others. It leaves the group, is set aside, and joins as a new member. The metadata
 * lists it throughout, which tells a repeated call its role. Blocking; an instance serves one call.
 */
final class ReplicaRefill {
    private final ModuleContext node;
    private final ClusterCalls calls;
    private final Consumer<String> progress;
    private final MemberChanges changes;
    private final DamagedReplicas local;
    private final SetAsideDirectory kept;

    ReplicaRefill(ModuleContext node, ClusterAdmin admin, MemberChanges changes, SetAsideDirectory kept) {
        this.node = node;
        this.calls = admin.calls();
        this.progress = admin.progress();
        this.changes = changes;
        this.local = node.shards().damaged();
        this.kept = kept;
    }

    /** Returns what was done, for an operator. */
    String run(ShardId name) throws IOException {
        Optional<ShardDescriptor> recorded = recorded(name);
        if (recorded.isEmpty()) {
            return retire(name);
        }
        ShardDescriptor shard = recorded.get();
        boolean refill = local.needsRefill(shard);
        if (!refill && !local.reasons().containsKey(name.value())) {
            return "it is whole";
        }
        ShardMembers members = changes.members(name);
        if (!members.generation().equals(shard.generation())) {
            throw ExpectedMembers.recreated(name, shard.generation(), members.generation());
        }
        Optional<Peer> self = selfAmong(shard.peers())
                .or(() -> selfAmong(members.peers())
                        .filter(peer -> !shard.consensus().isMultiMaster()));
        if (self.isEmpty()) {
            return retire(name);
        }
        String why = "the damaged replica may hold writes that reached no other";
        if (shard.consensus().isMultiMaster()) {
            refillGossip(shard, members, self.get(), refill);
        } else {
            if (refill) {
                leave(shard, members, self.get());
            }
            changes.admit(asFound(changes.members(name)), self.get());
            changes.noteMembers(name, calls.deadline());
            why = discardCoveredCopies(shard.withPeers(List.copyOf(members.peers())))
                    .orElse(why);
        }
        local.end(name);
        return local.copiesOf(shard).isEmpty()
                ? "refilled"
                : "refilled; " + why + ", so it is kept (see 'quorate salvage list')";
    }

    private Optional<ShardDescriptor> recorded(ShardId name) {
        return calls.shards(calls.deadline()).stream()
                .filter(record ->
                        record.state() == ShardRecord.State.ACTIVE || record.state() == ShardRecord.State.CREATING)
                .map(ShardRecord::descriptor)
                .filter(shard -> shard.shard().equals(name))
                .findFirst();
    }

    private Optional<Peer> selfAmong(Collection<Peer> peers) {
        return peers.stream()
                .filter(peer -> peer.id().equals(node.self()))
                .findFirst()
                .map(peer -> new Peer(peer.id(), node.address(), peer.role()));
    }

    private static MemberCondition asFound(ShardMembers members) {
        return new MemberCondition(members, MemberCondition.Scope.GENERATION);
    }

    private String retire(ShardId name) throws IOException {
        local.retire(name);
        return "the node is no longer a member, so it was not refilled (see 'quorate salvage list')";
    }

    /** The files are touched only after the others have committed the removal, so that no majority counts on them. */
    private void leave(ShardDescriptor shard, ShardMembers members, Peer self) throws IOException {
        ShardId name = shard.shard();
        List<NodeId> sound = soundVoters(members);
        new DiskRoom(calls).requireForRefill(name, self, true);
        if (!sound.contains(calls.awaitLeader(name, calls.deadline()).node())) {
            changes.transferLeadership(name, sound.get(0));
        }
        // The leader must be able to readmit this replica before it removes it.
        calls.onLeader(
                name, RepairOps.FLOOR, new RepairOps.Readmission(shard, self.id(), Optional.empty()), calls.deadline());
        if (selfAmong(shard.peers()).isEmpty()) {
            changes.noteMembers(name, calls.deadline());
        }
        local.begin(name);
        changes.takeOut(asFound(members), self);
        progress.accept("setting the replica of " + name + " aside");
        local.clear(shard, Optional.empty());
    }

    private void refillGossip(ShardDescriptor shard, ShardMembers members, Peer self, boolean refill)
            throws IOException {
        RosterChanges roster = new RosterChanges(calls, shard, asFound(members), progress);
        if (refill) {
            soundVoters(members);
            // A replica that still runs hands its writes over, and is then deleted.
            new DiskRoom(calls).requireForRefill(shard.shard(), self, false);
            // A replica that is simply gone leaves no copy, and one from an earlier repair lacks its writes.
            boolean damaged = local.reasons().containsKey(shard.shard().value());
            local.begin(shard.shard());
            boolean handedOver = node.shards().find(shard.shard()).orElse(null) instanceof MultiMasterReplica running
                    && running.descriptor().groupId().equals(shard.groupId())
                    && roster.tryHandOver(self, running.group().joinedVersion());
            local.clear(shard, handedOver ? Optional.of(Warrant.handedOver()) : Optional.empty());
            roster.renew(self, handedOver || damaged && !local.copiesOf(shard).isEmpty());
        }
        roster.add(self);
    }

    /** Returns the other voters that have the data and know of no damage; fails if there is none. */
    private List<NodeId> soundVoters(ShardMembers members) {
        List<NodeId> sound = members.peers().stream()
                .filter(peer ->
                        peer.role() == Role.VOTER && !peer.id().equals(node.self()) && isSound(peer, members.shard()))
                .map(peer -> peer.id().node())
                .toList();
        if (sound.isEmpty()) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "no other replica of shard " + members.shard()
                            + " answers and is undamaged, so this one is left as it is; start the others, or back the shard up while it serves");
        }
        return sound;
    }

    private boolean isSound(Peer peer, ShardId shard) {
        try {
            NodeStatus status = Attempts.unlessAbsent(
                    "node " + peer.id().node(), () -> calls.call(peer, StatusRequest.STATUS, StatusRequest.of(shard)));
            return !status.damaged().containsKey(shard.value())
                    && status.replica(shard).flatMap(ReplicaStatus::role).isPresent();
        } catch (AdminException e) {
            progress.accept(peer.id().node() + " does not answer: " + e.getMessage());
            return false;
        }
    }

    /**
     * Returns why a copy stays, if one does. The report goes first, so that a crash leaves none without its copy, and again afterwards, in
     * case it was repeated in between.
     */
    private Optional<String> discardCoveredCopies(ShardDescriptor shard) throws IOException {
        Optional<String> why = Optional.empty();
        for (String id : local.copiesOf(shard)) {
            DeletionProofs.Outcome proof = node.shards().proofs().ofCopy(shard, id);
            if (proof.warrant().isEmpty()) {
                why = Optional.of("the damaged replica is set aside as " + id + ", and "
                        + proof.coverage().describe());
                continue;
            }
            SalvageOperations.Request report = new SalvageOperations.Request(id, 0);
            calls.onMetadata(SalvageOperations.FORGET, report);
            kept.discard(id, proof.warrant().get());
            calls.onMetadata(SalvageOperations.FORGET, report);
        }
        return why;
    }
}
