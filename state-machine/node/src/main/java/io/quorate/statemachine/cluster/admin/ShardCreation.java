package io.quorate.statemachine.cluster.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Creates a shard, waits until it has a leader, and lets its log begin with the newest version that all members have. Blocking. */
public final class ShardCreation {
    /** A majority has a leader before all members have opened the shard: so long the others are waited for. */
    private static final Duration STRAGGLERS = Duration.ofSeconds(5);

    private final ClusterCalls calls;
    private final VersionRaise versions;
    private final Consumer<String> progress;

    public ShardCreation(ClusterCalls calls, Consumer<String> progress) {
        this.calls = calls;
        this.versions = new VersionRaise(calls);
        this.progress = progress;
    }

    /**
     * As {@link io.quorate.statemachine.node.ClusterAdmin#createShard}.
     *
     * @param arguments made by {@link #arguments}
     */
    public JsonNode create(ShardId shard, ObjectNode arguments) {
        long deadline = calls.deadline();
        boolean standby = arguments.path("standby").asBoolean();
        JsonNode created = reserve(arguments, deadline);
        boolean exists = created.path("state").asText().equals(ShardRecord.State.ACTIVE.name());
        progress.accept("shard " + shard + (exists ? " exists already" : " is being created"));
        ShardDescriptor founded = DescriptorJson.readDescriptor(created.path("descriptor"));
        if (founded.consensus().isMultiMaster()) {
            awaitReplicas(founded, exists, calls.afterProgress(deadline));
            return created;
        }
        JsonNode leader = calls.eventually(
                calls.afterProgress(deadline), "leader of shard " + shard, () -> calls.findLeader(founded));
        boolean unused = leader.path("appliedLsn").asLong() == 0;
        if (!standby && (!exists || unused)) { // what serves already is raised by who says so: there is no way back
            beginAtNewestVersion(shard);
        }
        return created;
    }

    /** A shard without a leader serves as soon as one replica does. All members of a new one have just answered, so it waits for all. */
    private void awaitReplicas(ShardDescriptor shard, boolean exists, long deadline) {
        calls.leaderOrMaster(shard.shard(), deadline);
        for (Peer peer : exists ? List.<Peer>of() : shard.peers()) {
            calls.eventually(
                    calls.afterProgress(deadline),
                    "shard " + shard.shard() + " on " + peer.id().node(),
                    () -> calls.statusOf(shard.shard(), peer)
                            .filter(ClusterCalls::knowsMembers)
                            .orElseThrow(() -> new AdminException(
                                    "BEHIND", "node " + peer.id().node() + " has not opened shard " + shard.shard())));
        }
    }

    /** Writes the shard's record and returns it. Its members must pass the {@link EngineChecks} first. */
    public JsonNode reserve(ObjectNode arguments, long deadline) {
        ObjectNode request = arguments.deepCopy();
        plan(arguments, deadline).ifPresent(planned -> {
            new EngineChecks(calls).checkMembers(planned, deadline);
            // Placement could choose other nodes the second time.
            ArrayNode nodes = request.putArray("nodes");
            planned.peers().forEach(peer -> nodes.add(peer.id().node().value()));
        });
        return calls.onLeader(MetadataShard.ID, "shards.create", request, deadline);
    }

    /** Returns the shard that would be created, if its members need a check; empty for a shard that exists. */
    public Optional<ShardDescriptor> plan(ObjectNode arguments, long deadline) {
        Consensus consensus = DescriptorJson.readConsensus(arguments);
        if (consensus.equals(Consensus.RAFT)) {
            boolean custom =
                    !EngineChecks.isBuiltIn(arguments.path("application").asText());
            return custom && supportsDryRun(deadline) ? dryRun(arguments, deadline) : Optional.empty();
        }
        // A leader of an earlier build would ignore both the engine and the dry run. None can lead at the required
        // level.
        calls.eventually(deadline, "the cluster's feature level", () -> {
            JsonNode leader = calls.findLeader(MetadataShard.ID, List.of());
            String address = leader.path("address").asText();
            if (leader.path("versions").path("featureLevel").asInt() < VersionSupport.ENGINES) {
                // After this read, a leader that has just restarted has applied any raise.
                calls.call(address, "nodes.list", ClusterCalls.none(), ClusterCalls.STEP);
                leader = calls.findLeader(MetadataShard.ID, List.of());
            }
            MetadataShard.checkAllows(
                    leader.path("versions").path("featureLevel").asInt(), consensus);
            return leader;
        });
        return dryRun(arguments, deadline);
    }

    private boolean supportsDryRun(long deadline) {
        JsonNode leader = calls.eventually(
                deadline, "the cluster's feature level", () -> calls.findLeader(MetadataShard.ID, List.of()));
        return leader.path("versions").path("featureLevel").asInt() >= VersionSupport.ENGINES;
    }

    private Optional<ShardDescriptor> dryRun(ObjectNode arguments, long deadline) {
        JsonNode record = calls.onLeader(
                MetadataShard.ID, "shards.create", arguments.deepCopy().put("dryRun", true), deadline);
        return record.path("planned").asBoolean()
                ? Optional.of(DescriptorJson.readDescriptor(record.path("descriptor")))
                : Optional.empty();
    }

    /** Of {@code shards.create}; {@link DescriptorJson#putConsensus} adds the engine. */
    public static ObjectNode arguments(
            ShardId shard, String application, boolean standby, List<NodeId> nodes, int replicas) {
        ObjectNode arguments = ClusterCalls.none()
                .put("shard", shard.value())
                .put("application", application)
                .put("standby", standby)
                .put("replicas", replicas);
        arguments.putArray("nodes");
        nodes.forEach(node -> arguments.withArray("/nodes").add(node.value()));
        return arguments;
    }

    /** The log begins with the oldest version that its members may have; where all answer, it goes on with the newest. */
    private void beginAtNewestVersion(ShardId shard) {
        JsonNode survey = versions.survey(shard);
        if (!isWhole(survey)) {
            progress.accept("shard " + shard + " waits for members that have not opened it yet");
            survey = Attempts.settled(
                    System.nanoTime() + STRAGGLERS.toNanos(),
                    "members of shard " + shard,
                    () -> versions.survey(shard),
                    ShardCreation::isWhole);
        }
        boolean older = !survey.path("newest").equals(survey.path("versions"));
        if (older && isWhole(survey)) {
            versions.run(shard, OptionalInt.empty(), false);
        } else if (older) {
            progress.accept(
                    "shard " + shard + " begins with an older version, since not all of its members answer yet; "
                            + "raise it with 'quorate shards upgrade'");
        }
    }

    private static boolean isWhole(JsonNode survey) {
        return survey.path("silent").isEmpty();
    }
}
