package io.quorate.statemachine.cluster.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.rpc.AdminRecipient;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.VersionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Raises the versions of a shard's log. The feature level of the cluster's metadata is the cluster's: every node has to have it, also who is no
 * member of that shard. Blocking.
 */
public final class VersionRaise {
    private final ClusterCalls calls;

    public VersionRaise(ClusterCalls calls) {
        this.calls = calls;
    }

    /** As {@link io.quorate.statemachine.node.ClusterAdmin#surveyVersions}. */
    public JsonNode survey(ShardId shard) {
        ObjectNode arguments = ClusterCalls.none().put("shard", shard.value());
        return calls.onLeader(shard, "versions.survey", arguments, calls.deadline());
    }

    /** As {@link io.quorate.statemachine.node.ClusterAdmin#upgradeShard}. */
    public JsonNode run(ShardId shard, OptionalInt applyVersion, boolean dryRun) {
        ObjectNode arguments = ClusterCalls.none().put("shard", shard.value());
        applyVersion.ifPresent(version -> arguments.put("applyVersion", version));
        if (shard.equals(MetadataShard.ID)) {
            ObjectNode plan = ask(shard, arguments.put("dryRun", true)).deepCopy();
            int level = plan.path("wanted").path("featureLevel").asInt();
            boolean higher = level > plan.path("before").path("featureLevel").asInt();
            List<String> objections = higher ? ofOtherNodes(level) : List.of();
            if (dryRun) {
                objections.forEach(plan.withArray("/objections")::add);
                return plan;
            }
            if (!objections.isEmpty()) {
                throw new AdminException(
                        "REFUSED",
                        "the cluster was not raised to feature level " + level + ": " + String.join("; ", objections));
            }
            arguments.put("featureLevel", level);
        }
        return ask(shard, arguments.put("dryRun", dryRun));
    }

    private JsonNode ask(ShardId shard, ObjectNode arguments) {
        return calls.onLeader(shard, "versions.raise", arguments, calls.deadline());
    }

    private List<String> ofOtherNodes(int level) {
        List<String> objections = new ArrayList<>();
        JsonNode list = calls.onLeader(MetadataShard.ID, "nodes.list", ClusterCalls.none(), calls.deadline());
        for (JsonNode node : list.path("nodes")) {
            objection(node, level).ifPresent(objections::add);
        }
        return objections;
    }

    private Optional<String> objection(JsonNode node, int level) {
        NodeRecord record = NodeRecord.read(node);
        try {
            JsonNode hello = calls.call(
                    record.address(),
                    "hello",
                    AdminRecipient.name(record.node(), ClusterCalls.none()),
                    ClusterCalls.STEP);
            VersionRange levels = DescriptorJson.readRange(hello.path("featureLevels"));
            return levels.contains(level)
                    ? Optional.empty()
                    : Optional.of("node " + record.node() + " has feature levels " + levels
                            + "; restart it with a build that has " + level);
        } catch (AdminException silent) {
            return Optional.of("node " + record.node() + " does not say what it has (" + silent.getMessage()
                    + "); if it is gone for good, remove it with 'quorate nodes remove " + record.node() + "'");
        }
    }
}
