package io.quorate.server.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.failover.detector.Health;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.server.api.ApiViews.Availability;
import io.quorate.server.api.ApiViews.DecisionView;
import io.quorate.server.api.ApiViews.HealthView;
import io.quorate.server.api.ApiViews.MemberHealthView;
import io.quorate.server.api.ApiViews.NodeView;
import io.quorate.server.api.ApiViews.PlanView;
import io.quorate.server.api.ApiViews.PlannerView;
import io.quorate.server.api.ApiViews.PolicyView;
import io.quorate.server.api.ApiViews.RebuildKind;
import io.quorate.server.api.ApiViews.RebuildView;
import io.quorate.server.api.ApiViews.ShardView;
import io.quorate.server.api.ApiViews.StandbyView;
import io.quorate.server.api.ApiViews.TopologyView;
import io.quorate.server.api.NodeReports.Verdict;
import io.quorate.statemachine.cluster.admin.ShardCondition;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.wal.log.LogStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Turns the reports of one survey into a topology. It judges shards by the rules of {@code quorate status}. Pure, and used once. */
final class TopologyAssembly {
    private static final int MAX_PROBLEMS = 20;

    private final NodeReports reports;
    private final Map<String, NodeView> nodes = new TreeMap<>();
    private final List<StandbyView> standbys = new ArrayList<>();
    private final List<RebuildView> rebuilds = new ArrayList<>();

    TopologyAssembly(NodeReports reports) {
        this.reports = reports;
    }

    TopologyView assemble(ClusterId cluster, Optional<FailoverStatus> status, List<FailoverDecision> history) {
        Optional<FailoverPolicy> policy = reports.policy().or(() -> status.map(FailoverStatus::policy));
        reports.addresses()
                .forEach(
                        (name, address) -> nodes.put(name, node(name, address, policy.orElse(FailoverPolicy.DEFAULT))));
        List<ShardView> shards = reports.shards().stream().map(this::shard).toList();
        PlanView plan = status.map(known -> PlanView.of(known.plan())).orElse(new PlanView(List.of(), List.of()));
        String planner = status.map(known -> known.planner().value()).orElse(null);
        return new TopologyView(
                cluster.toString(),
                reports.self().value(),
                reports.metadataLeader()
                        .map(leader -> leader.path("node").asText())
                        .orElse(null),
                health(shards),
                List.copyOf(nodes.values()),
                shards,
                standbys,
                rebuilds,
                policy.map(known -> new PlannerView(PolicyView.of(known), planner, plan.actions(), plan.holds()))
                        .orElse(null),
                history.stream().map(DecisionView::of).toList(),
                null);
    }

    private NodeView node(String name, String address, FailoverPolicy policy) {
        boolean reachable = reports.serving().contains(name);
        Verdict verdict = reachable
                ? reports.finding(name).orElse(Verdict.HEALTHY)
                : new Verdict(Health.FAILED, reports.failureAt(address));
        NodeId id = new NodeId(name);
        return new NodeView(
                name,
                address,
                reports.zone(name).orElse(null),
                reachable,
                verdict.health(),
                verdict.reason(),
                policy.maintenance().contains(id),
                policy.spares().contains(id));
    }

    private ShardView shard(String name) {
        JsonNode record = reports.shardRecord(name);
        JsonNode listed = record.path("descriptor").path("peers");
        List<JsonNode> replicas = reports.replicas(name);
        Optional<JsonNode> leader = reports.leader(name);
        leader.ifPresent(status -> addLeaderWork(name, status));
        List<MemberHealthView> members = new ArrayList<>();
        ShardCondition.members(replicas, listed).forEach(peer -> members.add(member(name, peer, replicas)));
        members.sort(Comparator.comparing(MemberHealthView::node));

        ShardCondition condition = ShardCondition.of(name, replicas, listed, reports.serving());
        boolean whole = condition.whole() && members.stream().allMatch(member -> member.health() == Health.HEALTHY);
        Availability serving = whole ? Availability.HEALTHY : Availability.DEGRADED;
        Stream<String> ofMembers = members.stream()
                .filter(member -> member.health() != Health.HEALTHY)
                .map(member -> member.node() + ": " + member.reason());
        JsonNode facts = leader.or(() -> replicas.stream().findFirst()).orElse(record.path("descriptor"));
        return new ShardView(
                name,
                facts.path("consensus").asText(Consensus.RAFT.engine()),
                facts.path("application").asText(),
                ShardRecord.State.valueOf(record.path("state").asText(ShardRecord.State.ACTIVE.name())),
                condition.serves() ? serving : Availability.DOWN,
                facts.path("standby").asBoolean(),
                leader.map(NodeReports::nodeOf).orElse(null),
                highest(replicas, "epoch"),
                highest(replicas, "appliedLsn"),
                Stream.concat(condition.stoppedBy().stream(), ofMembers).toList(),
                members);
    }

    private MemberHealthView member(String shard, JsonNode peer, List<JsonNode> replicas) {
        String node = ShardCondition.nodeOf(peer.path("id").asText());
        Role role = Role.valueOf(peer.path("role").asText());
        Optional<JsonNode> found = replicas.stream()
                .filter(replica -> replica.path("self").equals(peer.path("id")))
                .findFirst();
        if (found.isEmpty()) {
            String reason = reports.serving().contains(node)
                    ? "the node does not have the replica"
                    : "the node does not answer";
            return new MemberHealthView(node, role, Health.FAILED, reason, null);
        }
        JsonNode replica = found.get();
        long applied = Math.max(0, replica.path("appliedIndex").asLong());
        // A replica that is cut off does not know how much it lacks. Only gossip replicas have no common index.
        long committed = highest(ClusterCalls.isMultiMaster(replica) ? List.of(replica) : replicas, "committedIndex");
        if (replica.path("receivedBytes").asLong() > 0) {
            rebuilds.add(new RebuildView(
                    shard,
                    node,
                    RebuildKind.CHECKPOINT,
                    replica.path("receivedBytes").asLong(),
                    null));
        } else if (replica.path("committedIndex").asLong() - applied > LogStatus.MAX_LAG_ENTRIES) {
            rebuilds.add(new RebuildView(shard, node, RebuildKind.LOG, applied, committed));
        }
        Verdict verdict = reports.finding(shard, node)
                .or(() -> reports.finding(node))
                .or(() -> ShardCondition.complaint(replica).map(reason -> new Verdict(Health.DEGRADED, reason)))
                .orElse(Verdict.HEALTHY);
        return new MemberHealthView(node, role, verdict.health(), verdict.reason(), Math.max(0, committed - applied));
    }

    private void addLeaderWork(String shard, JsonNode leader) {
        for (JsonNode slot : leader.path("slots")) {
            if (slot.has("target")) {
                JsonNode progress = slot.has("standby") ? slot.get("standby") : slot;
                standbys.add(new StandbyView(
                        shard,
                        slot.path("name").asText(),
                        slot.path("target").asText(),
                        slot.path("condition").asText(),
                        slot.path("awaited").asBoolean(),
                        progress.path("lagEntries").asLong(),
                        progress.hasNonNull("lagMillis")
                                ? progress.get("lagMillis").asLong()
                                : null,
                        progress.path("problem").textValue()));
            }
        }
        long missing = leader.path("missingStripeParts").asLong();
        if (missing > 0) {
            long parts = leader.path("stripeParts").asLong();
            rebuilds.add(new RebuildView(shard, null, RebuildKind.STRIPES, Math.max(0, parts - missing), parts));
        }
    }

    private static long highest(List<JsonNode> replicas, String field) {
        return replicas.stream()
                .mapToLong(replica -> replica.path(field).asLong())
                .max()
                .orElse(0);
    }

    private HealthView health(List<ShardView> shards) {
        List<String> problems = new ArrayList<>();
        boolean down = reports.metadataLeader().isEmpty();
        if (down) {
            problems.add(
                    "the metadata shard has no leader that answers, so the lists of nodes and shards may be out of date");
        }
        nodes.values().stream()
                .filter(node -> node.health() != Health.HEALTHY)
                .forEach(node -> problems.add("node " + node.name() + ": " + node.reason()));
        problems.addAll(reports.stale());
        problems.addAll(reports.lapses());
        SetAsideReplica.finding(reports.setAside()).ifPresent(problems::add);
        List<ShardView> active = shards.stream()
                .filter(shard -> shard.lifecycle() == ShardRecord.State.ACTIVE)
                .sorted(Comparator.comparing(ShardView::state).reversed())
                .toList();
        for (ShardView shard : active) {
            down |= shard.state() == Availability.DOWN;
            if (shard.state() == Availability.DOWN || shard.replicas().stream().anyMatch(this::hasOwnProblem)) {
                problems.add("shard " + shard.name() + ": " + String.join("; ", shard.problems()));
            }
        }
        Availability serving = problems.isEmpty() ? Availability.HEALTHY : Availability.DEGRADED;
        return new HealthView(
                down ? Availability.DOWN : serving,
                reports.serving().size(),
                nodes.size(),
                shards.stream()
                        .filter(shard -> shard.state() == Availability.HEALTHY)
                        .count(),
                shards.size(),
                problems.stream().limit(MAX_PROBLEMS).toList());
    }

    /** A node's problem is listed once, and not again for each of its shards. */
    private boolean hasOwnProblem(MemberHealthView member) {
        NodeView node = nodes.get(member.node());
        return member.health() != Health.HEALTHY && (node == null || node.health() == Health.HEALTHY);
    }
}
