package io.quorate.server.api;

import io.quorate.failover.detector.Health;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.failover.procedure.OperationStatus;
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
import io.quorate.statemachine.cluster.protocol.AdminReplies.StandbyProgress;
import io.quorate.statemachine.cluster.status.MetadataCopy;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.NodeStatus.Observation;
import io.quorate.statemachine.cluster.status.NodeUsage;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.TransferStatus;
import io.quorate.statemachine.cluster.verdict.Advice;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.cluster.verdict.ShardCondition;
import io.quorate.statemachine.cluster.verdict.ShardVerdict;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.VersionRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Presents a {@link ClusterStatus} as the API's topology. Pure, and used once. */
final class TopologyAssembly {
    private static final int MAX_PROBLEMS = 20;

    /** The findings that a shard's {@code problems} word by its leader and its members. */
    private static final Set<Code> OF_MEMBERS = Set.of(
            Code.SHARD_DOWN,
            Code.PRIMARY_FENCED,
            Code.REPLICA_DIVERGED,
            Code.REPLICA_MISSING,
            Code.REPLICA_PROBLEM,
            Code.REPLICA_BEHIND,
            Code.REPLICA_SUSPECT);

    private final ClusterStatus status;
    private final Optional<FailoverPolicy> policy;
    private final Map<String, NodeStatus> answers;
    private final List<StandbyView> earlierStandbys;
    private final Optional<MetadataCopy.Routes> routes;
    private final Map<String, NodeView> nodes = new TreeMap<>();
    private final Map<String, ShardView> shards = new TreeMap<>();
    private final List<StandbyView> standbys = new ArrayList<>();
    private final List<RebuildView> rebuilds = new ArrayList<>();

    /**
     * @param answers the nodes' own reports, by address
     * @param earlierStandbys those of the previous topology, for shards of which no replica answers
     */
    TopologyAssembly(
            ClusterStatus status,
            Optional<FailoverPolicy> policy,
            Map<String, NodeStatus> answers,
            List<StandbyView> earlierStandbys,
            Optional<MetadataCopy.Routes> routes) {
        this.routes = routes;
        this.answers = answers;
        this.earlierStandbys = earlierStandbys;
        this.status = status;
        this.policy = policy;
    }

    TopologyView assemble(
            ClusterId cluster,
            NodeId self,
            Optional<FailoverStatus> failover,
            List<FailoverDecision> history,
            List<OperationStatus> operations) {
        status.nodes().forEach(node -> nodes.put(node.name(), node(node)));
        status.verdicts().forEach(verdict -> shards.put(verdict.condition().name(), shard(verdict)));
        PlanView plan = failover.map(known -> PlanView.of(known.plan())).orElse(new PlanView(List.of(), List.of()));
        String planner = failover.map(known -> known.planner().value()).orElse(null);
        return new TopologyView(
                cluster.toString(),
                self.value(),
                status.metadataLeader().map(leader -> leader.node().value()).orElse(null),
                health(),
                List.copyOf(nodes.values()),
                List.copyOf(shards.values()),
                routes.map(known -> RouteView.of(known.byName())).orElse(null),
                standbys,
                rebuilds,
                policy.map(known -> new PlannerView(PolicyView.of(known), planner, plan.actions(), plan.holds()))
                        .orElse(null),
                history.stream().map(DecisionView::of).toList(),
                operations.stream().map(OperationView::brief).toList(),
                null);
    }

    private NodeView node(ClusterStatus.Node node) {
        PolicyView marks = PolicyView.of(policy.orElse(FailoverPolicy.DEFAULT));
        Optional<NodeStatus> answer = answers.values().stream()
                .filter(own -> own.node().value().equals(node.name()))
                .findFirst();
        Optional<NodeUsage> usage = answer.flatMap(NodeStatus::usage);
        return new NodeView(
                node.name(),
                node.address(),
                node.zone().isEmpty() ? null : node.zone(),
                node.failure().isEmpty(),
                healthOf(node.suspicion(), node.failure().isEmpty() ? Health.HEALTHY : Health.FAILED),
                node.suspicion().map(Observation::reason).or(node::failure).orElse(null),
                marks.maintenance().contains(node.name()),
                marks.spares().contains(node.name()),
                usage.map(NodeUsage::version).orElse(null),
                answer.flatMap(NodeStatus::release).orElse(null),
                answer.flatMap(NodeStatus::commit).orElse(null),
                answer.flatMap(NodeStatus::featureLevels)
                        .map(VersionRange::newest)
                        .orElse(null),
                usage.flatMap(NodeUsage::disk).orElse(null),
                usage.map(NodeUsage::writes).orElse(null),
                usage.flatMap(NodeUsage::httpOrigin).orElse(null));
    }

    private static Health healthOf(Optional<Observation> suspicion, Health otherwise) {
        return suspicion.map(seen -> Health.valueOf(seen.state())).orElse(otherwise);
    }

    private ShardView shard(ShardVerdict verdict) {
        ShardCondition shard = verdict.condition();
        shard.leader().ifPresentOrElse(leader -> addLeaderWork(shard.name(), leader), () -> addIdleStandbys(shard));
        List<MemberHealthView> members = shard.members().stream()
                .map(member -> member(shard, member))
                .sorted(Comparator.comparing(MemberHealthView::node))
                .toList();
        Optional<ReplicaStatus> replica =
                shard.leader().or(() -> shard.replicas().stream().findFirst());
        Supplier<ShardDescriptor> listed = () -> shard.listed().orElseThrow().descriptor();
        return new ShardView(
                shard.name(),
                replica.isPresent()
                        ? replica.get().consensus()
                        : listed.get().consensus().engine(),
                replica.isPresent() ? replica.get().application() : listed.get().application(),
                shard.lifecycle(),
                verdict.state(),
                replica.isPresent() ? replica.get().isStandby() : listed.get().standby(),
                shard.leader().map(leader -> leader.node().value()).orElse(null),
                highest(shard, ReplicaStatus::epoch),
                highest(shard, ReplicaStatus::appliedLsn),
                problems(verdict, members),
                members);
    }

    /** Words what is wrong with the leader and the members, and adds the other findings that are no notices. */
    private static List<String> problems(ShardVerdict verdict, List<MemberHealthView> members) {
        List<String> problems =
                new ArrayList<>(verdict.condition().stoppedBy().stream().toList());
        members.stream()
                .filter(member -> member.health() != Health.HEALTHY)
                .forEach(member -> problems.add(member.node() + ": " + member.reason()));
        verdict.findings().stream()
                .filter(finding -> finding.severity() != ClusterFinding.Severity.NOTICE)
                .filter(finding -> !OF_MEMBERS.contains(finding.code()) && finding.code() != Code.SHARD_AT_RISK)
                .forEach(finding -> problems.add(finding.message()));
        return problems;
    }

    private MemberHealthView member(ShardCondition shard, ShardCondition.Member member) {
        String node = member.node();
        if (member.replica().isEmpty()) {
            String reason = member.nodeAnswers() ? "the node does not have the replica" : "the node does not answer";
            return new MemberHealthView(node, member.peer().role(), Health.FAILED, reason, null);
        }
        ReplicaStatus replica = member.replica().get();
        long applied = Math.max(0, replica.appliedIndex());
        // A replica that is cut off does not know how much it lacks. Only gossip replicas have no common index.
        long committed =
                replica.isMultiMaster() ? replica.committedIndex() : highest(shard, ReplicaStatus::committedIndex);
        if (replica.receivedBytes() > 0 || replica.transfer().isPresent()) {
            long done = replica.transfer().map(TransferStatus::receivedBytes).orElse(replica.receivedBytes());
            Optional<Long> total =
                    replica.transfer().map(TransferStatus::totalBytes).filter(bytes -> bytes > 0);
            rebuilds.add(new RebuildView(shard.name(), node, RebuildKind.CHECKPOINT, done, total.orElse(null)));
        } else if (ShardCondition.isBehind(replica)) {
            rebuilds.add(new RebuildView(shard.name(), node, RebuildKind.LOG, applied, committed));
        }
        Optional<String> reason =
                member.suspicion().map(Observation::reason).or(() -> ShardCondition.complaint(replica));
        Health health = healthOf(member.suspicion(), reason.isEmpty() ? Health.HEALTHY : Health.DEGRADED);
        return new MemberHealthView(
                node, member.peer().role(), health, reason.orElse(null), Math.max(0, committed - applied));
    }

    /** Slots are replicated, so the most advanced replica stands in for the leader. */
    private void addIdleStandbys(ShardCondition shard) {
        shard.replicas().stream()
                .filter(replica -> replica.role().filter(Role::holdsData).isPresent())
                .max(Comparator.comparingLong(ReplicaStatus::appliedIndex))
                .map(replica -> standbysOf(shard.name(), replica))
                .orElseGet(() ->
                        earlierStandbys.stream().filter(known -> known.shard().equals(shard.name())))
                .map(known -> new StandbyView(
                        known.shard(),
                        known.name(),
                        known.target(),
                        known.state(),
                        known.awaited(),
                        known.lagEntries(),
                        null,
                        "the shard has no leader that answers; this is the last known state"))
                .forEach(standbys::add);
    }

    private static Stream<StandbyView> standbysOf(String shard, ReplicaStatus replica) {
        return replica.slots().stream()
                .filter(slot -> !slot.target().isEmpty())
                .map(slot -> new StandbyView(
                        shard,
                        slot.name(),
                        slot.target(),
                        slot.condition(),
                        slot.awaited().orElse(false),
                        slot.standby().map(StandbyProgress::lagEntries).orElse(slot.lagEntries()),
                        slot.standby().flatMap(StandbyProgress::lagMillis).orElse(null),
                        slot.standby().flatMap(StandbyProgress::problem).orElse(null)));
    }

    private void addLeaderWork(String shard, ReplicaStatus leader) {
        standbysOf(shard, leader).forEach(standbys::add);
        if (leader.missingStripeParts() > 0) {
            long done = Math.max(0, leader.stripeParts() - leader.missingStripeParts());
            rebuilds.add(new RebuildView(shard, null, RebuildKind.STRIPES, done, leader.stripeParts()));
        }
    }

    private static long highest(ShardCondition shard, ToLongFunction<ReplicaStatus> field) {
        return shard.replicas().stream().mapToLong(field).max().orElse(0);
    }

    private HealthView health() {
        Advice advice = Advice.forNodesOf(status);
        return new HealthView(
                status.state(),
                status.nodesUp(),
                nodes.size(),
                status.shardsHealthy(),
                status.shardsKnown(),
                status.findings().stream()
                        .filter(finding ->
                                finding.code() != Code.SHARD_AT_RISK && finding.code() != Code.METADATA_VOTERS_FEW)
                        .map(this::asProblem)
                        .distinct()
                        .limit(MAX_PROBLEMS)
                        .toList(),
                status.findings().stream()
                        .map(finding -> finding.toJson(advice))
                        .toList());
    }

    /** Words a finding for {@code problems}, which has one line for a node or a shard. */
    private String asProblem(ClusterFinding finding) {
        if (OF_MEMBERS.contains(finding.code())) {
            return "shard " + finding.shard() + ": "
                    + String.join("; ", shards.get(finding.shard()).problems());
        }
        return switch (finding.code()) {
            case METADATA_UNAVAILABLE ->
                "the metadata shard has no leader that answers, so the lists of nodes and shards may be out of date";
            case NODE_DOWN, NODE_NOT_SERVING, NODE_SUSPECT ->
                Optional.ofNullable(nodes.get(finding.node()))
                        .map(NodeView::reason)
                        .map(reason -> "node " + finding.node() + ": " + reason)
                        .orElse(finding.message());
            default -> finding.message();
        };
    }
}
