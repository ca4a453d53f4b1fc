package io.quorate.failover.monitor;

import io.quorate.failover.detector.Assessment;
import io.quorate.failover.detector.HealthCause;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.NodeAssessment;
import io.quorate.failover.detector.ReplicaAssessment;
import io.quorate.failover.detector.ShardAssessment;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A report as JSON. It lists every node, but only the replicas that have a symptom of their own. */
final class HealthJson {
    private static final Set<HealthCause> UNLISTED =
            Set.of(HealthCause.NONE, HealthCause.NODE, HealthCause.NOT_OBSERVED);

    private HealthJson() {}

    static NodeStatus.Monitor write(HealthReport report) {
        List<NodeStatus.Observation> nodes = report.nodes().stream()
                .map(node -> write(report, node.peer(), node.health(), Optional.of(node), Optional.empty()))
                .toList();
        List<NodeStatus.Observation> replicas = new ArrayList<>();
        for (ShardAssessment shard : report.shards().values()) {
            for (ReplicaAssessment replica : shard.replicas()) {
                if (!UNLISTED.contains(replica.health().cause())) {
                    replicas.add(write(
                            report,
                            replica.member().id(),
                            replica.health(),
                            Optional.empty(),
                            Optional.of(shard.shard())));
                }
            }
        }
        replicas.sort(
                Comparator.comparing(replica -> replica.shard().orElseThrow().value()));
        return new NodeStatus.Monitor(
                report.observer().node(), report.trustsTimers(), report.reachesMajority(), nodes, replicas);
    }

    private static NodeStatus.Observation write(
            HealthReport report,
            PeerId peer,
            Assessment health,
            Optional<NodeAssessment> node,
            Optional<ShardId> shard) {
        return new NodeStatus.Observation(
                peer.node(),
                peer,
                health.state().name(),
                health.cause().name(),
                health.reason(),
                report.timeIn(health).toMillis(),
                node.map(NodeAssessment::address),
                node.map(NodeAssessment::answers),
                shard);
    }
}
