package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.status.ReplicaFitness;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.wal.engine.CpuShortage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports that a node is still opening its replicas, or that it is short of CPU while some of them wait for a leader or lag. */
final class LoadFindings {
    private LoadFindings() {}

    static Stream<ClusterFinding> of(LocalNode node, List<ReplicaStatus> replicas) {
        String name = node.identity().node().value();
        Optional<ShardHost> starting =
                node.startingHost().filter(host -> host.served().storedAtStart() > 0);
        boolean waits = replicas.stream()
                .map(ReplicaFitness::of)
                .anyMatch(fitness -> !fitness.connected() || fitness.isBehind());
        Optional<CpuShortage> shortage = starting.or(() -> node.host().filter(host -> waits))
                .map(host -> host.executors().threads().cpu())
                .filter(CpuShortage::isShort);
        return Stream.concat(
                starting.map(host -> starting(name, host)).stream(),
                shortage.map(cpu -> overloaded(name, cpu)).stream());
    }

    private static ClusterFinding starting(String node, ShardHost host) {
        return new ClusterFinding(
                Code.NODE_STARTING,
                node,
                "",
                node + " is starting, and has opened " + host.all().size() + " of "
                        + host.served().storedAtStart() + " replicas");
    }

    private static ClusterFinding overloaded(String node, CpuShortage cpu) {
        return new ClusterFinding(
                Code.NODE_OVERLOADED,
                node,
                "",
                node + " is overloaded: its threads wait " + cpu.delayMillis() + " ms for a processor");
    }
}
