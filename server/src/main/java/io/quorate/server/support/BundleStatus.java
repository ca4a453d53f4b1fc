package io.quorate.server.support;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReplicaProblem;
import io.quorate.wal.log.VersionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The fields of a status that a bundle holds, as lines of JSON. Messages, routes, conflict policies and the places of archives are
 * not among them, because they may quote keys, values or credentials.
 */
final class BundleStatus {
    record NodeLine(
            PeerId peer,
            String address,
            Optional<ClusterId> cluster,
            Optional<String> release,
            Optional<String> commit,
            Optional<VersionRange> featureLevels,
            boolean serves,
            Set<String> unopened,
            Set<String> damaged) {}

    record ReplicaLine(
            ShardId shard,
            String application,
            String consensus,
            Generation generation,
            Optional<PeerId> leader,
            long epoch,
            long appliedLsn,
            long appliedIndex,
            long committedIndex,
            Optional<ReplicaProblem.Kind> problem,
            boolean catchingUp,
            boolean standby,
            Optional<Boolean> fenced,
            List<Peer> peers,
            List<SlotLine> slots) {}

    record SlotLine(String name, String condition, long confirmed, long lagEntries, long heldBytes) {}

    record HealthLine(NodeId observed, Optional<ShardId> shard, String state, String cause, long forMillis) {}

    record FindingLine(
            String code, String severity, String node, String shard, String nextStep, List<Advice.Step> steps) {}

    private BundleStatus() {}

    static List<String> of(NodeStatus node) {
        List<Record> lines = new ArrayList<>();
        lines.add(new NodeLine(
                node.peer(),
                node.address(),
                node.cluster(),
                node.release(),
                node.commit(),
                node.featureLevels(),
                node.outOfService().isEmpty(),
                node.unopened().keySet(),
                node.damaged().keySet()));
        node.health()
                .ifPresent(monitor -> Stream.concat(monitor.nodes().stream(), monitor.replicas().stream())
                        .forEach(seen -> lines.add(new HealthLine(
                                seen.node(), seen.shard(), seen.state(), seen.cause(), seen.forMillis()))));
        node.shards().forEach(replica -> lines.add(line(replica)));
        return json(lines);
    }

    private static ReplicaLine line(ReplicaStatus replica) {
        return new ReplicaLine(
                replica.shard(),
                replica.application(),
                replica.consensus(),
                replica.generation(),
                replica.leader(),
                replica.epoch(),
                replica.appliedLsn(),
                replica.appliedIndex(),
                replica.committedIndex(),
                replica.classifiedProblem().map(ReplicaProblem::kind),
                replica.catchingUp(),
                replica.isStandby(),
                replica.fenced(),
                replica.peers(),
                replica.slots().stream()
                        .map(slot -> new SlotLine(
                                slot.name(), slot.condition(), slot.confirmed(), slot.lagEntries(), slot.heldBytes()))
                        .toList());
    }

    static List<String> findings(ClusterStatus status) {
        Advice advice = Advice.forNodesOf(status);
        return json(status.findings().stream()
                .map(found -> found.withActions(found.actions().stream()
                        .map(action -> withoutUserData(action, found))
                        .toList()))
                .map(found -> new FindingLine(
                        found.name(),
                        found.severity().toString(),
                        found.node(),
                        found.shard(),
                        Advice.summary(found),
                        advice.steps(found)))
                .toList());
    }

    /** Keeps the command's name, its options, numbers, placeholders and the finding's subject. The rest may name a place or a file. */
    private static NextAction withoutUserData(NextAction action, ClusterFinding finding) {
        List<String> words = new ArrayList<>();
        boolean inName = true;
        for (String word : action.command()) {
            boolean subject = word.equals(finding.shard()) || word.equals(finding.node());
            inName &= word.matches("[a-z]+") && (words.size() < 2 || words.equals(List.of("standby", "arbiter")));
            boolean harmless = word.matches("--[a-z-]+|[0-9,]+|\\{[a-z]+}");
            words.add(inName || subject || harmless ? word : "{omitted}");
        }
        return new NextAction(action.kind(), action.node(), words, action.givesUpData(), action.text());
    }

    private static List<String> json(List<? extends Record> lines) {
        return lines.stream().map(line -> AdminJson.write(line).toString()).toList();
    }
}
