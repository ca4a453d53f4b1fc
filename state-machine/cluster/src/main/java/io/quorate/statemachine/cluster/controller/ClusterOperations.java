package io.quorate.statemachine.cluster.controller;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.Document;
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
        metadata.putIfAbsent(record.key(), record);
        metadata.putIfAbsent(MetadataShard.CLUSTER_KEY, Map.of("id", cluster));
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
        Document<ShardRecord> before = metadata.document(ShardRecord.key(shard.value()), ShardRecord.class);
        Optional<ShardRecord> known = before.value();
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
            List<MetadataShard.Change> changes = changesWith(descriptor.peers(), before.to(record));
            request.halfOf().map(this::whileRunning).ifPresent(changes::add);
            metadata.replaceAll(changes);
            census.created(descriptor);
        }
        return new ShardOps.Created(record, request.dryRun());
    }

    /** Returns a change that changes nothing, and fails if the split is finished or aborted meanwhile. */
    private MetadataShard.Change whileRunning(ShardOps.Split split) {
        Document<HandOverPlan> plan = metadata.document(HandOverPlan.PREFIX + split.shard(), HandOverPlan.class);
        split.checkRuns(plan.value());
        return plan.rewritten();
    }

    /** Adds to a change by which these become members, so that it fails if one of them is removed from the cluster meanwhile. */
    private List<MetadataShard.Change> changesWith(Collection<Peer> joining, MetadataShard.Change change) {
        List<MetadataShard.Change> changes = new ArrayList<>(List.of(change));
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
        Document<ShardRecord> before = document(shard);
        ShardRecord record = before.value().orElseThrow();
        if (record.state() == ShardRecord.State.REMOVING || record.state() == ShardRecord.State.REMOVED) {
            return record;
        }
        if (group.isPresent() && !group.get().equals(record.descriptor().groupId())) {
            throw new AdminException("CHANGED", "another command has created shard " + shard + " again");
        }
        ShardRecord removing = record.with(ShardRecord.State.REMOVING, Set.of());
        metadata.replace(before.to(removing));
        return removing;
    }

    /**
     * Notes the members of a shard after a change. While the shard is being removed none is struck
     * off: all of them have something to delete.
     */
    public ShardRecord noteMembers(ShardOps.Members request) {
        String shard = request.shard();
        Document<ShardRecord> before = document(shard);
        ShardRecord record = before.value().orElseThrow();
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
            metadata.replaceAll(changesWith(joining(record, request.peers()), before.to(update)));
        } catch (AdminException e) {
            throw e.error().equals(NodeRecord.REMOVED_NODE) ? memberOfNoCluster(shard, e) : e;
        }
        return update;
    }

    /** Declares how many voters a shard should have, before a repair or a replacement takes one out. */
    public AdminOperation.Empty vacate(ShardOps.Vacate request) {
        Document<ShardRecord> before = document(request.shard());
        ShardRecord record = before.value().orElseThrow();
        ShardRecord update = record.declaring(record.declared().vacating(request.voters(), request.vacancy()));
        if (record.state() == ShardRecord.State.ACTIVE
                && record.descriptor().generation().equals(request.generation())
                && !update.equals(record)) {
            metadata.replace(before.to(update));
        }
        return AdminOperation.EMPTY;
    }

    /** Writes its record again as it is, so that the topology's version grows with what only the shard's own log holds. */
    public ShardRecord touchShard(String shard) {
        Document<ShardRecord> document = document(shard);
        metadata.replace(document.rewritten());
        return document.value().orElseThrow();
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

    private Document<ShardRecord> document(String shard) {
        Document<ShardRecord> document = metadata.document(ShardRecord.key(shard), ShardRecord.class);
        if (document.value().isEmpty()) {
            throw new AdminException("UNKNOWN_SHARD", "no shard '" + shard + "' in the cluster");
        }
        return document;
    }

    /** Lists the shards. If the shard that the caller is looking for exists, the others are left out. */
    public ShardOps.Shards listShards(ShardOps.Find request) {
        return new ShardOps.Shards(request.lookingFor()
                .flatMap(shard -> metadata.get(ShardRecord.key(shard), ShardRecord.class))
                .filter(record -> record.state() != ShardRecord.State.REMOVED)
                .map(List::of)
                .orElseGet(() -> census.existing(metadata)));
    }

    /** Returns how far a bootstrap has come. A recovery ends it, because recovered metadata may lack the latest changes. */
    public NodeOps.Formed formed() {
        return new NodeOps.Formed(
                metadata.document(FORMED).value().isPresent()
                        || !metadata.generation().equals(Generation.FIRST),
                metadata.list(NodeRecord.PREFIX, NodeRecord.class).size());
    }

    /** Records that the initial shards have been created. */
    public NodeOps.Formed markFormed() {
        metadata.replace(Document.absent(FORMED).to(Map.of()));
        return formed();
    }
}
