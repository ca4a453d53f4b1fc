package io.quorate.failover.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.recovery.plan.RecoveryPlan;
import io.quorate.failover.recovery.plan.ShardRecovery;
import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.failover.recovery.plan.ShardRemains;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.RosterJson;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.cluster.recovery.RecoveryIntent;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.recovery.SurvivingReplica;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Carries out the plan of one census. Every step may have been done before, by a run that was interrupted. Blocking. */
final class RecoveryRun {
    private final String id = UUID.randomUUID().toString();
    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final Survivors census;
    private final RecoveryPlan plan;
    private final Consumer<String> progress;
    private final Map<ShardId, RecoveryResult.Rebuilt> rebuilt = new HashMap<>();
    private final Map<ShardId, String> failures = new HashMap<>();

    RecoveryRun(ClusterAdmin admin, Survivors census, RecoveryPlan plan, Consumer<String> progress) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.census = census;
        this.plan = plan;
        this.progress = progress;
    }

    void resumeMetadata() {
        ShardDescriptor next = plan.shards().get(0).shard();
        if (census.inventoryOf(next.peers().get(0).id()).intent().sourceOf(next).isPresent()) {
            rebuild(next);
        }
    }

    RecoveryResult run() {
        RecoveryIntent intent = new RecoveryIntent(
                census.all(),
                plan.shards(Treatment.REBUILD).stream()
                        .map(ShardRecovery::shard)
                        .toList(),
                Survivors.losesMetadata(plan));
        ObjectNode declaration = ClusterCalls.none().put("run", id).set("lost", RecoveryProtocol.texts(plan.lost()));
        declaration.set("intent", intent.write());
        for (PeerId survivor : plan.survivors()) {
            progress.accept("fencing the lost nodes on " + survivor.node());
            call(survivor, RecoveryProtocol.DECLARE, declaration);
        }
        calls.addContacts(census.all().stream().map(Peer::address).toList());
        calls.ignoreLost(plan.lost());
        plan.shards(Treatment.BLOCKED)
                .forEach(shard -> failures.put(shard.name(), shard.warnings().get(0)));
        each(Treatment.REBUILD, this::rebuild);
        progress.accept("recording the shards in the metadata");
        calls.onLeader(ShardId.METADATA, RecoveryProtocol.ADOPT, adoption(), calls.deadline());
        each(Treatment.NONE, this::announceRoster);
        each(Treatment.REBUILD, this::readmit);
        each(Treatment.DROP_LOST, this::dropLost);
        progress.accept("removing the lost nodes from the cluster");
        ObjectNode removal = declaration
                .deepCopy()
                .set("nodes", RecoveryProtocol.array(plan.lost(), peer -> DescriptorJson.write(census.locate(peer))));
        calls.onLeader(ShardId.METADATA, RecoveryProtocol.REMOVE, removal, calls.deadline());
        if (!intent.shards().isEmpty()) {
            excludeEarlierBuilds();
        }
        if (failures.isEmpty()) {
            plan.survivors()
                    .forEach(survivor ->
                            call(survivor, RecoveryProtocol.FINISH, declaration, AdminProtocol.MOST_TIMEOUT));
        }
        return new RecoveryResult(plan, rebuilt, failures);
    }

    private void each(Treatment treatment, Consumer<ShardDescriptor> step) {
        for (ShardRecovery shard : plan.shards(treatment)) {
            try {
                if (!failures.containsKey(shard.name())) {
                    step.accept(shard.shard());
                }
            } catch (AdminException e) {
                if (shard.name().equals(ShardId.METADATA)
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                failures.put(shard.name(), e.getMessage());
            }
        }
    }

    private void rebuild(ShardDescriptor next) {
        PeerId source = next.peers().get(0).id();
        ObjectNode arguments = ClusterCalls.none().put("run", id).set("next", DescriptorJson.write(next));
        if (next.shard().equals(ShardId.METADATA) && Survivors.losesMetadata(plan)) {
            progress.accept("shard " + next.shard() + ": starting generation " + next.generation() + " empty");
            call(source, RecoveryProtocol.BEGIN, arguments, AdminProtocol.MOST_TIMEOUT);
            return;
        }
        List<PeerId> logs = census.remainsOf(next.shard()).current().stream()
                .filter(SurvivingReplica::open)
                .map(SurvivingReplica::peer)
                .toList();
        List<String> others = logs.stream()
                .filter(peer -> !peer.equals(source))
                .map(census::addressOf)
                .toList();
        awaitNoOldLeader(next);
        progress.accept("shard " + next.shard() + ": merging the surviving logs on " + source.node());
        JsonNode sealed = call(
                source,
                RecoveryProtocol.SEAL,
                arguments.set("others", RecoveryProtocol.texts(others)),
                AdminProtocol.MOST_TIMEOUT);
        arguments.set("index", sealed.get("index"));
        // A source that has deleted its old replica keeps the state of an earlier run, and reads no log.
        List<PeerId> merged = logs.contains(source) ? logs : List.of();
        Optional<RecoveryResult.Rebuilt> result = Optional.ofNullable(sealed.get("lsn"))
                .map(lsn -> new RecoveryResult.Rebuilt(
                        new Lsn(lsn.asLong()),
                        sealed.path("unused").asLong(),
                        setChunksAside(arguments.set("lsn", lsn), merged)));
        progress.accept("shard " + next.shard() + ": starting generation " + next.generation()
                + result.map(kept -> " after lsn " + kept.keptUpTo()).orElse(""));
        call(source, RecoveryProtocol.BEGIN, arguments, AdminProtocol.MOST_TIMEOUT);
        result.ifPresent(kept -> rebuilt.put(next.shard(), kept));
        if (census.metadata().shards().stream()
                .anyMatch(
                        record -> record.split() && record.descriptor().shard().equals(next.shard()))) {
            admin.demoteShard(next.shard()); // Its log may have lost the entry that ended it.
        }
    }

    private int setChunksAside(ObjectNode arguments, List<PeerId> merged) {
        return plan.survivors().stream()
                .mapToInt(survivor -> call(
                                survivor,
                                RecoveryProtocol.SET_ASIDE,
                                arguments.put("merged", merged.contains(survivor)))
                        .path("files")
                        .asInt())
                .sum();
    }

    /** A leader without a majority soon steps down. Until then the logs may move, and commands would find that leader. */
    private void awaitNoOldLeader(ShardDescriptor next) {
        for (SurvivingReplica replica : superseded(next)) {
            calls.eventually(calls.deadline(), "the old leader of " + next.shard(), () -> {
                JsonNode status = calls.statusOf(next.shard(), census.addressOf(replica.peer()))
                        .orElseGet(ClusterCalls::none);
                if (status.path("leads").asBoolean()
                        && status.path("generation").asLong()
                                < next.generation().value()) {
                    throw new AdminException(
                            "BEHIND",
                            replica.peer().node() + " still leads shard " + next.shard() + ", so it has a majority");
                }
                return status;
            });
        }
    }

    private List<SurvivingReplica> superseded(ShardDescriptor next) {
        return census.remainsOf(next.shard()).replicas().stream()
                .filter(replica -> replica.shard().generation().compareTo(next.generation()) < 0)
                .toList();
    }

    /** Metadata that kept its majority is right about all that the loss did not touch, unless an earlier recovery missed a survivor. */
    private ObjectNode adoption() {
        boolean metadataRebuilt = plan.shards().get(0).treatment() == Treatment.REBUILD;
        boolean mayLack = !plan.shards().get(0).shard().generation().equals(Generation.FIRST);
        Set<NodeId> recorded =
                census.metadata().nodes().stream().map(NodeRecord::node).collect(Collectors.toSet());
        List<Peer> nodes = census.registered().stream()
                .filter(node -> metadataRebuilt
                        || mayLack && !recorded.contains(node.id().node()))
                .toList();
        List<ShardRecovery> shards = plan.shards().stream()
                .filter(shard -> metadataRebuilt
                        || shard.treatment() != Treatment.NONE
                        || mayLack && census.remainsOf(shard.name()).recorded().isEmpty())
                .filter(shard -> shard.treatment() == Treatment.REBUILD
                        || metadataRebuilt && shard.treatment() == Treatment.NO_SURVIVOR && !isRecorded(shard.shard())
                        || !census.remainsOf(shard.name()).current().isEmpty())
                .toList();
        List<SkipRecord> skips = nodes.stream()
                .flatMap(node -> census.inventoryOf(node.id()).knowledge().stream())
                .flatMap(known -> known.skips().stream())
                .toList();
        ObjectNode arguments = ClusterCalls.none().set("nodes", RecoveryProtocol.array(nodes, DescriptorJson::write));
        arguments.set("skips", RecoveryProtocol.array(skips, SkipRecord::write));
        return arguments.set("shards", RecoveryProtocol.array(shards, this::asServed));
    }

    private boolean isRecorded(ShardDescriptor shard) {
        return census.metadata().shards().stream()
                .anyMatch(record -> record.descriptor().groupId().equals(shard.groupId()));
    }

    private JsonNode asServed(ShardRecovery shard) {
        if (shard.treatment() == Treatment.REBUILD && !failures.containsKey(shard.name())) {
            return DescriptorJson.write(
                    shard.shard().withPeers(shard.shard().peers().subList(0, 1)));
        }
        ShardRemains remains = census.remainsOf(shard.name());
        ObjectNode found = DescriptorJson.write(remains.found());
        remains.bestInformed()
                .map(replica -> census.inventoryOf(replica.peer()).rosters().get(shard.name()))
                .ifPresent(roster -> found.set("roster", RosterJson.write(roster)));
        return found;
    }

    /** Gives the replicas of a gossip shard the roster that outranks all of the lost metadata. Removing a lost member does that too. */
    private void announceRoster(ShardDescriptor shard) {
        if (!shard.consensus().isMultiMaster()
                || census.remainsOf(shard.shard()).bestInformed().isEmpty()) {
            return;
        }
        ObjectNode arguments = ClusterCalls.none()
                .put("shard", shard.shard().value())
                .put("generation", shard.generation().value());
        JsonNode roster = calls.onLeader(ShardId.METADATA, AdminProtocol.ROSTER_CHANGE, arguments, calls.deadline());
        arguments.set("roster", roster);
        for (Peer member : RosterJson.read(roster).peers()) {
            if (plan.survivors().contains(member.id())
                    && census.inventoryOf(member.id()).rosters().containsKey(shard.shard())) {
                call(
                        member.id(),
                        AdminProtocol.ROSTER_PUT,
                        arguments.put("peer", member.id().toString()));
            }
        }
    }

    /** The other survivors join empty and are sent the state, so no two replicas can differ. */
    private void readmit(ShardDescriptor next) {
        dropLost(next);
        for (Peer peer : next.peers().subList(1, next.peers().size())) {
            progress.accept(
                    "shard " + next.shard() + ": copying it to " + peer.id().node());
            admin.addPeer(next.shard(), peer.address(), peer.role());
        }
        for (SurvivingReplica replica : superseded(next)) {
            // Nodes after release 0.2 delete these or set them aside when the recovery finishes.
            if (census.inventoryOf(replica.peer()).knowledge().isEmpty()
                    && replica.open()
                    && replica.shard().generation().recovered().equals(next.generation())) {
                call(replica.peer(), "shard.close", DescriptorJson.write(replica.shard()));
            }
        }
    }

    private void dropLost(ShardDescriptor shard) {
        for (Peer member : admin.members(shard.shard()).peers()) {
            if (plan.lost().contains(member.id())) {
                progress.accept(
                        "shard " + shard.shard() + ": removing " + member.id().node());
                admin.removePeer(shard.shard(), member.id().node());
            }
        }
    }

    /** As the metadata's leader, a build without recovery would collect the chunks of recovered shards. */
    private void excludeEarlierBuilds() {
        if (admin.leader(ShardId.METADATA).path("versions").path("featureLevel").asInt() < VersionSupport.ENGINES) {
            progress.accept("raising the cluster's feature level");
            admin.upgradeShard(ShardId.METADATA, OptionalInt.empty(), false);
        }
    }

    private JsonNode call(PeerId survivor, String operation, ObjectNode arguments) {
        return call(survivor, operation, arguments, ClusterCalls.remaining(calls.deadline()));
    }

    private JsonNode call(PeerId survivor, String operation, ObjectNode arguments, Duration timeout) {
        return calls.call(
                census.addressOf(survivor), operation, SurvivorCensus.addressedTo(survivor, arguments), timeout);
    }
}
