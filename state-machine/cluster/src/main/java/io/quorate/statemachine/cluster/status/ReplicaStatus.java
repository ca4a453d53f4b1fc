package io.quorate.statemachine.cluster.status;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrEmpty;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrNull;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReplicaProblem;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a node reports about its replica of a shard.
 *
 * @param descriptor absent only in the brief form that the HTTP API asks for, like {@code versions}
 * @param comparesMembers whether it can make a change of members conditional on the present ones
 * @param stripes the redundancy of its tiered log
 * @param standby absent on a gossip shard, like {@code copying}, {@code life} and {@code history}
 * @param superseded whether its node does not let it serve
 * @param slots only in the brief form, where a leader also counts the stripe parts
 * @param address where it was found as the leader; otherwise empty
 * @param problemKind names the kind of {@code problem}; empty without one
 * @param catchingUp whether it leads, but has yet to apply entries of earlier leaders. What it reports of its state, such as
 *     {@code standby} and {@code appliedLsn}, may then be outdated
 * @param neededVersions absent for a witness and a gossip replica, and in the brief form
 * @param transfer the checkpoint that it fetches; absent if a Raft leader pushes one
 * @param haltedAt the entry that its application cannot apply, or that a skip holds
 * @param neededIndex the index that it must apply to have caught up after its start or a checkpoint transfer; otherwise 0
 */
@Stable
public record ReplicaStatus(
        ShardId shard,
        @OrEmpty String application,
        Generation generation,
        @OrEmpty String consensus,
        Optional<ShardDescriptor> descriptor,
        PeerId self,
        @OrNull Optional<PeerId> leader,
        boolean leads,
        long epoch,
        long appliedLsn,
        long appliedIndex,
        long committedIndex,
        long receivedBytes,
        Optional<LogVersions> versions,
        @OrNull Optional<String> problem,
        List<Peer> peers,
        @IfSet boolean comparesMembers,
        Optional<String> stripes,
        @IfSet boolean guarded,
        Optional<Boolean> fenced,
        Optional<Boolean> standby,
        Optional<Boolean> copying,
        Optional<Integer> life,
        Optional<Bytes> history,
        @OrNull Optional<Lsn> fork,
        @IfSet boolean superseded,
        @IfSet List<AdminReplies.SlotInfo> slots,
        @IfSet long stripeParts,
        @IfSet long missingStripeParts,
        @IfSet String address,
        @IfSet String problemKind,
        @IfSet boolean catchingUp,
        @Internal Optional<NeededVersions> neededVersions,
        @Internal Optional<TransferStatus> transfer,
        Optional<Lsn> haltedAt,
        @IfSet long neededIndex) {
    public ReplicaStatus {
        consensus = consensus.isEmpty() ? Consensus.RAFT.engine() : consensus;
        peers = List.copyOf(peers);
        slots = List.copyOf(slots);
    }

    /** Returns its problem with the kind. A kind that only a later release knows counts as a failure. */
    @Internal
    public Optional<ReplicaProblem> classifiedProblem() {
        return problem.map(text -> new ReplicaProblem(
                Stream.of(ReplicaProblem.Kind.values())
                        .filter(kind -> kind.name().equals(problemKind))
                        .findFirst()
                        .orElse(ReplicaProblem.Kind.FAILED),
                text));
    }

    /** Returns a copy with the address at which it was found. */
    public ReplicaStatus at(String found) {
        return AdminJson.read(AdminJson.<ObjectNode>write(this).put("address", found), ReplicaStatus.class);
    }

    /** Returns its node. */
    public NodeId node() {
        return self.node();
    }

    /** Returns its role, if it is a member. */
    public Optional<Role> role() {
        return peers.stream()
                .filter(peer -> peer.id().equals(self))
                .map(Peer::role)
                .findFirst();
    }

    /** Returns whether the shard is a standby. */
    public boolean isStandby() {
        return standby.orElse(false);
    }

    /** Returns whether it is a replica of a gossip shard. */
    public boolean isMultiMaster() {
        return consensus.equals(Consensus.GOSSIP.engine());
    }

    /** Returns whether it knows the present members: a leader can, and so can any member of a gossip shard. */
    public boolean knowsMembers() {
        return leads || isMultiMaster() && role().isPresent();
    }
}
