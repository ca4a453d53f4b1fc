package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.Zones;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Fits a backup's members and layouts to the nodes of the cluster that it is restored onto. Pure. */
record RestoreTarget(List<NodeRecord> nodes) {
    /** Keeps the voters' nodes if the cluster has all their names, and otherwise only their number, as far as there are nodes. */
    ShardOps.Create request(SavedShard shard, Consensus engine) {
        List<NodeId> voters = voters(shard);
        boolean sameNames = wantedVoters(shard) == voters.size()
                && nodes.stream().map(NodeRecord::node).toList().containsAll(voters);
        boolean preloaded = shard.state().isPresent();
        // An ordered shard is loaded as a standby, and then promoted.
        boolean standby = shard.standby() || preloaded && !engine.isMultiMaster();
        return new ShardOps.Create(
                        shard.name(),
                        shard.descriptor().application(),
                        standby,
                        Optional.of(Math.min(wantedVoters(shard), nodes.size())),
                        sameNames ? voters : List.of(),
                        preloaded,
                        preloaded ? engine : engine.explicit(),
                        false)
                .loading(shard.diskBytes());
    }

    /** Returns the number of voters with data, including those that the shard lacked when it was backed up. */
    static int wantedVoters(SavedShard shard) {
        int declared = shard.protection().map(BackupManifest.Protection::voters).orElse(0);
        return voters(shard).size()
                + Math.max(0, declared - DeclaredVoters.among(shard.descriptor().peers()));
    }

    static List<NodeId> voters(SavedShard shard) {
        return shard.descriptor().peers().stream()
                .filter(peer -> peer.role() == Role.VOTER)
                .map(peer -> peer.id().node())
                .toList();
    }

    /** Returns a node that is not a member: the one of this name, or else one in another zone than the members. */
    Optional<NodeRecord> freeNode(NodeId preferred, List<Peer> members) {
        List<NodeId> taken = members.stream().map(peer -> peer.id().node()).toList();
        Map<NodeId, String> zones = nodes.stream().collect(Collectors.toMap(NodeRecord::node, NodeRecord::zone));
        return nodes.stream()
                .filter(node -> !taken.contains(node.node()))
                .min(Comparator.comparing((NodeRecord node) -> !node.node().equals(preferred))
                        .thenComparing(NodeRecord::node, Zones.apartFrom(taken, node -> zones.getOrDefault(node, ""))));
    }

    Optional<StripeForm> fit(StripeForm form) {
        int usable = (int)
                nodes.stream().filter(node -> node.chunks() == ChunkUse.NORMAL).count();
        return fit(form.redundancy(), usable).map(layout -> new StripeForm(layout, form.chunkBytes()));
    }

    /** Narrows a layout so that it survives as many failures as before, if that is possible. One node can hold no layout. */
    static Optional<Redundancy> fit(Redundancy layout, int nodes) {
        if (layout.width() <= nodes) {
            return Optional.of(layout);
        }
        if (nodes < 2) {
            return Optional.empty();
        }
        int parity = layout.failuresSurvived();
        if (nodes - parity < 2) {
            return Optional.of(new Redundancy(Redundancy.Level.RAID1, 1, nodes, 0));
        }
        Redundancy.Level level = switch (parity) {
            case 0 -> Redundancy.Level.RAID0;
            case 1 -> Redundancy.Level.RAID5;
            case 2 -> Redundancy.Level.RAID6;
            default -> Redundancy.Level.RS;
        };
        return Optional.of(new Redundancy(level, nodes - parity, 1, parity));
    }
}
