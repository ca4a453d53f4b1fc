package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.FailoverRecord;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.NodeSpaces;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** The operations that change the metadata of shards: carried out on the metadata shard's leader. Blocking. */
public final class ClusterOperations {
    private static final int DEFAULT_REPLICAS = 3;
    private static final String FORMED = "formed";

    private final ClusterId cluster;
    private final MetadataShard metadata;
    private final NodeRegistry nodes;
    private final ClusterFacts facts;
    private final ShardCensus census;
    private final ApplicationCatalog applications;
    private final NodeSpaces spaces;

    /** @param applications what this node offers; the others of its cluster are taken to offer the same */
    public ClusterOperations(
            MetadataShard metadata,
            ApplicationCatalog applications,
            ClusterFacts facts,
            ShardCensus census,
            NodeSpaces spaces) {
        this.spaces = spaces;
        this.census = census;
        this.facts = facts;
        this.applications = applications;
        this.cluster = metadata.cluster();
        this.metadata = metadata;
        this.nodes = new NodeRegistry(metadata);
    }

    /** Begins the metadata of a new cluster with its own shard's descriptor; a no-op if it was begun. */
    public ShardRecord seed(ShardDescriptor own) {
        Set<NodeId> everywhere =
                own.peers().stream().map(peer -> peer.id().node()).collect(Collectors.toSet());
        ShardRecord record = new ShardRecord(own, ShardRecord.State.ACTIVE, everywhere);
        if (metadata.get(record.key()).isEmpty()) {
            metadata.replace(record.key(), Optional.empty(), Optional.of(record.write()));
        }
        String key = "cluster";
        if (metadata.get(key).isEmpty()) {
            ObjectNode document = DescriptorJson.object().put("id", cluster.toString());
            metadata.replace(key, Optional.empty(), Optional.of(document));
        }
        return record;
    }

    /**
     * Creates a shard.
     * Repeating it for one that exists answers with it. A dry run answers with the record that would be written, marked {@code planned}.
     */
    public ShardOps.Created createShard(ShardOps.Create request) {
        return census.inOrder(() -> create(request));
    }

    private ShardOps.Created create(ShardOps.Create request) {
        ShardId shard = request.shard();
        String application = request.application();
        boolean standby = request.standby();
        Consensus consensus = request.engine();
        metadata.requireRepaired();
        MetadataShard.checkAllows(metadata.featureLevel(), consensus);
        // the oldest that this node still has: a node that was not restarted yet has it, too
        int applyVersion =
                DescriptorJson.parse(() -> applications.create(application)).oldestVersion();
        Optional<ObjectNode> before = metadata.get(ShardRecord.key(shard.value()));
        Optional<ShardRecord> known = before.map(ShardRecord::read);
        if (request.initial() && known.filter(ClusterOperations::wasRemoved).isPresent()) {
            throw new AdminException(
                    "EXISTS", "shard " + shard + " was removed, so the bootstrap does not create it again");
        }
        if (known.isPresent() && known.get().state() != ShardRecord.State.REMOVED) {
            return new ShardOps.Created(repeated(known.get(), application, standby, consensus), false);
        }
        RouteOperations.checkNameFree(metadata, shard, known);
        Generation generation = facts.nextGeneration(
                shard, known.map(record -> record.descriptor().generation()), metadata.generation());
        // A state that is loaded into the shard was written under the conflict rule of its source.
        Consensus stored = request.preloaded() ? consensus : consensus.forNewShard();
        ShardDescriptor descriptor = DescriptorJson.parse(() -> new ShardDescriptor(
                cluster, shard, generation, application, applyVersion, standby, members(request), stored));
        new RoomForShard(spaces, request).require(descriptor.peers());
        ShardRecord empty = new ShardRecord(descriptor, ShardRecord.State.CREATING, Set.of());
        ShardRecord record = request.preloaded() ? empty.on(ShardRecord.AWAITED) : empty;
        if (!request.dryRun()) {
            List<MetadataShard.Change> changes = changesWith(descriptor.peers(), record.key(), before, record.write());
            request.halfOf().map(this::whileRunning).ifPresent(changes::add);
            metadata.replaceAll(changes);
            census.created(descriptor);
        }
        return new ShardOps.Created(record, request.dryRun());
    }

    /** Returns a change that changes nothing, and fails if the split is finished or aborted meanwhile. */
    private MetadataShard.Change whileRunning(ShardOps.Split split) {
        String key = HandOverPlan.PREFIX + split.shard();
        Optional<ObjectNode> plan = metadata.get(key);
        split.checkRuns(plan.map(json -> AdminJson.read(json, HandOverPlan.class)));
        return new MetadataShard.Change(key, plan, plan);
    }

    /** A change of a shard by which these become members; fails if one of them is removed from the cluster meanwhile. */
    private void changeWith(Collection<Peer> joining, String key, Optional<ObjectNode> before, ObjectNode update) {
        metadata.replaceAll(changesWith(joining, key, before, update));
    }

    private List<MetadataShard.Change> changesWith(
            Collection<Peer> joining, String key, Optional<ObjectNode> before, ObjectNode update) {
        List<MetadataShard.Change> changes = new ArrayList<>();
        changes.add(new MetadataShard.Change(key, before, Optional.of(update)));
        changes.addAll(nodes.joining(joining));
        return changes;
    }

    private static boolean wasRemoved(ShardRecord record) {
        return record.state() == ShardRecord.State.REMOVING
                || record.state() == ShardRecord.State.REMOVED
                || !record.descriptor().generation().equals(Generation.FIRST);
    }

    private static ShardRecord repeated(ShardRecord known, String application, boolean standby, Consensus consensus) {
        if (known.state() == ShardRecord.State.REMOVING) {
            throw new AdminException(
                    "REMOVING", "shard " + known.descriptor().shard() + " is being removed; wait for it");
        }
        ShardDescriptor descriptor = known.descriptor();
        if (!descriptor.application().equals(application) || descriptor.standby() != standby) {
            throw new AdminException(
                    "EXISTS",
                    "shard " + descriptor.shard() + " exists, with application " + descriptor.application()
                            + (descriptor.standby() ? ", created as a standby" : ""));
        }
        if (!consensus.isMetBy(descriptor.consensus())) {
            throw new AdminException(
                    "EXISTS",
                    "shard " + descriptor.shard() + " exists with consensus engine "
                            + descriptor.consensus().explicit() + ", which cannot be changed to "
                            + consensus.forNewShard());
        }
        return known;
    }

    private List<Peer> members(ShardOps.Create request) {
        Map<NodeId, NodeRecord> known = nodes.registered();
        List<NodeId> wanted = new ArrayList<>(request.nodes());
        if (wanted.isEmpty()) {
            int replicas = request.replicas().orElse(DEFAULT_REPLICAS);
            if (replicas > Math.max(DEFAULT_REPLICAS, known.size())) {
                throw new AdminException(
                        "TOO_FEW_NODES",
                        replicas + " replicas are wanted, and the cluster has " + known.size()
                                + (known.size() == 1 ? " node" : " nodes") + "; add nodes, or ask for fewer replicas");
            }
            wanted.addAll(place(request, known, replicas));
        }
        List<Peer> peers = new ArrayList<>();
        for (NodeId name : wanted) {
            NodeRecord node = known.get(name);
            if (node == null) {
                throw new AdminException(
                        "UNKNOWN_NODE", "no node " + name + " in the cluster; it has " + known.keySet());
            }
            peers.add(new Peer(node.peer(), node.address(), Role.VOTER));
        }
        if (peers.isEmpty()) {
            throw new AdminException("NO_NODES", "a shard needs at least one node");
        }
        return peers;
    }

    private List<NodeId> place(ShardOps.Create request, Map<NodeId, NodeRecord> known, int replicas) {
        Placement placement = census.placement(metadata, node -> known.get(node).zone());
        List<Peer> all =
                known.values().stream().map(node -> node.as(Role.VOTER)).toList();
        return new RoomForShard(spaces, request).choose(all, left -> {
            Map<NodeId, NodeRecord> candidates = new HashMap<>(known);
            candidates.keySet().retainAll(left);
            return placement.choose(
                    request.shard(), FailoverRecord.placeable(metadata, candidates, replicas), replicas);
        });
    }

    /** Removes a shard and its data. Repeating it is a no-op. With a group, it refuses to remove a later shard of the same name. */
    public ShardRecord removeShard(String shard, Optional<UUID> group) {
        if (shard.equals(MetadataShard.ID.value())) {
            throw new AdminException("REFUSED", "the metadata shard cannot be removed");
        }
        ObjectNode before = document(shard);
        ShardRecord record = ShardRecord.read(before);
        if (record.state() == ShardRecord.State.REMOVING || record.state() == ShardRecord.State.REMOVED) {
            return record;
        }
        if (group.isPresent() && !group.get().equals(record.descriptor().groupId())) {
            throw new AdminException("CHANGED", "another command has created shard " + shard + " again");
        }
        ShardRecord removing = record.with(ShardRecord.State.REMOVING, Set.of());
        metadata.replace(record.key(), Optional.of(before), Optional.of(removing.write()));
        return removing;
    }

    /**
     * Notes the members of a shard after a change. While the shard is being removed none is struck
     * off: all of them have something to delete.
     */
    public ShardRecord noteMembers(ShardOps.Members request) {
        String shard = request.shard();
        ObjectNode before = document(shard);
        ShardRecord record = ShardRecord.read(before);
        Generation generation = request.generation();
        if (record.state() == ShardRecord.State.REMOVED
                || !record.descriptor().generation().equals(generation)) {
            throw new AdminException(
                    "UNKNOWN_SHARD",
                    "generation " + generation + " of shard '" + shard + "' is over, or was never created");
        }
        if (record.state() == ShardRecord.State.CREATING) {
            throw new AdminException("BEHIND", "shard '" + shard + "' is being created; its members are noted then");
        }
        DeclaredVoters declared = request.removal()
                .map(removal ->
                        record.declared().lowered(removal, record.descriptor().peers()))
                .orElse(record.declared());
        ShardRecord update = record.declaring(declared).withMembers(request.peers());
        try {
            changeWith(joining(record, request.peers()), record.key(), Optional.of(before), update.write());
        } catch (AdminException e) {
            throw e.error().equals(NodeRecord.REMOVED_NODE) ? memberOfNoCluster(shard, e) : e;
        }
        return update;
    }

    /** Declares how many voters a shard should have, before a repair or a replacement takes one out. */
    public AdminOperation.Empty vacate(ShardOps.Vacate request) {
        ObjectNode before = document(request.shard());
        ShardRecord record = ShardRecord.read(before);
        ShardRecord update = record.declaring(record.declared().vacating(request.voters(), request.vacancy()));
        if (record.state() == ShardRecord.State.ACTIVE
                && record.descriptor().generation().equals(request.generation())
                && !update.equals(record)) {
            metadata.replace(record.key(), Optional.of(before), Optional.of(update.write()));
        }
        return AdminOperation.EMPTY;
    }

    /** Writes its record again as it is, so that the topology's version grows with what only the shard's own log holds. */
    public ShardRecord touchShard(String shard) {
        ObjectNode record = document(shard);
        metadata.replace(ShardRecord.key(shard), Optional.of(record), Optional.of(record));
        return ShardRecord.read(record);
    }

    /** Who is to be noted as a member and was none; nobody joins a shard that is being removed. */
    private static List<Peer> joining(ShardRecord record, List<Peer> peers) {
        Set<PeerId> before = record.descriptor().peers().stream().map(Peer::id).collect(Collectors.toSet());
        return record.state() == ShardRecord.State.REMOVING
                ? List.of()
                : peers.stream().filter(peer -> !before.contains(peer.id())).toList();
    }

    private static AdminException memberOfNoCluster(String shard, AdminException removed) {
        return new AdminException(
                removed.error(),
                "shard '" + shard
                        + "' has a member that the cluster does not have: take that out of the shard again with"
                        + " 'quorate peers remove " + shard + " NODE'. " + removed.getMessage(),
                removed);
    }

    private ObjectNode document(String shard) {
        return metadata.get(ShardRecord.key(shard))
                .orElseThrow(() -> new AdminException("UNKNOWN_SHARD", "no shard '" + shard + "' in the cluster"));
    }

    /** Lists the shards. If the shard that the caller is looking for exists, the others are left out. */
    public ShardOps.Shards listShards(ShardOps.Find request) {
        List<ShardRecord> found = existing(request.lookingFor().map(ShardRecord::key).flatMap(metadata::get).stream());
        return new ShardOps.Shards(found.isEmpty() ? census.existing(metadata) : found);
    }

    private static List<ShardRecord> existing(Stream<ObjectNode> documents) {
        return documents
                .map(ShardRecord::read)
                .filter(record -> record.state() != ShardRecord.State.REMOVED)
                .toList();
    }

    /** Returns how far a bootstrap has come. A recovery ends it, because recovered metadata may lack the latest changes. */
    public NodeOps.Formed formed() {
        return new NodeOps.Formed(
                metadata.get(FORMED).isPresent() || !metadata.generation().equals(Generation.FIRST),
                metadata.list(NodeRecord.PREFIX).size());
    }

    /** Records that the initial shards have been created. */
    public NodeOps.Formed markFormed() {
        metadata.replace(FORMED, Optional.empty(), Optional.of(DescriptorJson.object()));
        return formed();
    }
}
