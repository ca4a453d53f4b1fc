package io.quorate.failover.monitor;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.detector.Assessment;
import io.quorate.failover.detector.HealthCause;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.NodeAssessment;
import io.quorate.failover.detector.ReplicaAssessment;
import io.quorate.failover.detector.ShardAssessment;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** A report as JSON. It lists every node, but only the replicas that have a symptom of their own. */
final class HealthJson {
    private static final Set<HealthCause> UNLISTED =
            Set.of(HealthCause.NONE, HealthCause.NODE, HealthCause.NOT_OBSERVED);

    private HealthJson() {}

    static ObjectNode write(HealthReport report) {
        ObjectNode json = DescriptorJson.object()
                .put("observer", report.observer().node().value())
                .put("trustsTimers", report.trustsTimers())
                .put("reachesMajority", report.reachesMajority());
        ArrayNode nodes = json.putArray("nodes");
        for (NodeAssessment node : report.nodes()) {
            nodes.add(write(report, node.peer(), node.health())
                    .put("address", node.address())
                    .put("answers", node.answers()));
        }
        List<ObjectNode> replicas = new ArrayList<>();
        for (ShardAssessment shard : report.shards().values()) {
            for (ReplicaAssessment replica : shard.replicas()) {
                if (!UNLISTED.contains(replica.health().cause())) {
                    replicas.add(write(report, replica.member().id(), replica.health())
                            .put("shard", shard.shard().value()));
                }
            }
        }
        replicas.sort(Comparator.comparing(replica -> replica.path("shard").asText()));
        json.putArray("replicas").addAll(replicas);
        return json;
    }

    private static ObjectNode write(HealthReport report, PeerId peer, Assessment health) {
        return DescriptorJson.object()
                .put("node", peer.node().value())
                .put("peer", peer.toString())
                .put("state", health.state().name())
                .put("cause", health.cause().name())
                .put("reason", health.reason())
                .put("forMillis", report.timeIn(health).toMillis());
    }
}
