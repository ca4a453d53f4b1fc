package io.quorate.statemachine.cluster.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.List;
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

    /** As {@link io.quorate.statemachine.node.ClusterAdmin#createShard}. */
    public JsonNode create(ShardId shard, String application, boolean standby, List<NodeId> nodes, int replicas) {
        long deadline = calls.deadline();
        ObjectNode arguments = arguments(shard, application, standby, nodes, replicas);
        JsonNode created = calls.onLeader(MetadataShard.ID, "shards.create", arguments, deadline);
        boolean exists = created.path("state").asText().equals(ShardRecord.State.ACTIVE.name());
        progress.accept("shard " + shard + (exists ? " exists already" : " is being created"));
        ShardDescriptor founded = DescriptorJson.readDescriptor(created.path("descriptor"));
        JsonNode leader = calls.eventually(deadline, "leader of shard " + shard, () -> calls.findLeader(founded));
        boolean unused = leader.path("appliedLsn").asLong() == 0;
        if (!standby && (!exists || unused)) { // what serves already is raised by who says so: there is no way back
            beginAtNewestVersion(shard);
        }
        return created;
    }

    /** Of {@code shards.create}. */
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
