package io.quorate.server.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.failover.detector.Health;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverHold;
import io.quorate.failover.plan.FailoverPlan;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.status.NodeUsage;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** The bodies of responses. {@code openapi.json} documents the fields; an optional one is null here, and absent in JSON. */
final class ApiViews {
    private ApiViews() {}

    enum RebuildKind {
        CHECKPOINT,
        LOG,
        STRIPES
    }

    record TopologyView(
            String cluster,
            String answeredBy,
            String metadataLeader,
            HealthView health,
            List<NodeView> nodes,
            List<ShardView> shards,
            List<RouteView> routes,
            List<StandbyView> standbys,
            List<RebuildView> rebuilds,
            PlannerView planner,
            List<DecisionView> history,
            List<OperationView> operations,
            CallerView caller) {
        TopologyView seenBy(CallerView viewer) {
            return new TopologyView(
                    cluster,
                    answeredBy,
                    metadataLeader,
                    health,
                    nodes,
                    shards,
                    routes,
                    standbys,
                    rebuilds,
                    planner,
                    history,
                    operations,
                    viewer);
        }

        ShardView shard(ShardId id) {
            return shards.stream()
                    .filter(shard -> shard.name().equals(id.value()))
                    .findFirst()
                    .orElseThrow(() -> unknown("UNKNOWN_SHARD", "shard '" + id + "'"));
        }

        NodeView node(NodeId id) {
            return nodes.stream()
                    .filter(node -> node.name().equals(id.value()))
                    .findFirst()
                    .orElseThrow(() -> unknown("UNKNOWN_NODE", "node '" + id + "'"));
        }

        private HttpProblem unknown(String code, String what) {
            return metadataLeader == null
                    ? new HttpProblem(
                            503, "METADATA_UNAVAILABLE", what + " was not found, but the metadata shard has no leader")
                    : new HttpProblem(404, code, "no " + what + " in the cluster");
        }
    }

    record HealthView(
            ClusterStatus.State state,
            long nodesUp,
            int nodesKnown,
            long shardsHealthy,
            int shardsKnown,
            List<String> problems,
            List<ClusterFinding.Json> findings) {}

    record CallerView(String name, AccessRole role, boolean mayOperate, String reason) {}

    record NodeView(
            String name,
            String address,
            String zone,
            boolean reachable,
            Health health,
            String reason,
            boolean maintenance,
            boolean spare,
            String version,
            String release,
            String commit,
            Integer featureLevel,
            NodeUsage.Disk disk,
            NodeUsage.Writes writes,
            String httpOrigin) {}

    record ShardView(
            String name,
            String engine,
            String application,
            ShardRecord.State lifecycle,
            ClusterStatus.State state,
            boolean standby,
            String leader,
            long epoch,
            long appliedLsn,
            List<String> problems,
            List<MemberHealthView> replicas) {}

    record MemberHealthView(String node, Role role, Health health, String reason, Long lagEntries) {}

    record StandbyView(
            String shard,
            String name,
            String target,
            String state,
            boolean awaited,
            long lagEntries,
            Long lagMillis,
            String problem) {}

    record RebuildView(String shard, String node, RebuildKind kind, long done, Long total) {}

    record PlannerView(PolicyView policy, String node, List<ActionView> actions, List<HoldView> holds) {
        static PlannerView of(FailoverStatus status) {
            PlanView plan = PlanView.of(status.plan());
            return new PlannerView(
                    PolicyView.of(status.policy()), status.planner().value(), plan.actions(), plan.holds());
        }
    }

    record PlanView(List<ActionView> actions, List<HoldView> holds) {
        static PlanView of(FailoverPlan plan) {
            return new PlanView(
                    plan.actions().stream().map(ActionView::of).toList(),
                    plan.holds().stream()
                            .map(hold -> new HoldView(hold.subject(), hold.cause(), hold.reason()))
                            .toList());
        }
    }

    record PolicyView(
            boolean enabled,
            boolean paused,
            long replaceAfterMillis,
            int maxFailed,
            boolean balanceLeaders,
            List<String> preferredZones,
            List<String> spares,
            List<String> maintenance) {
        static PolicyView of(FailoverPolicy policy) {
            return new PolicyView(
                    policy.enabled(),
                    policy.paused(),
                    policy.replaceAfter().toMillis(),
                    policy.maxFailed(),
                    policy.balanceLeaders(),
                    policy.preferredZones(),
                    policy.spares().stream().map(NodeId::value).toList(),
                    policy.maintenance().stream().map(NodeId::value).toList());
        }
    }

    record ActionView(
            FailoverAction.Kind kind, String shard, String node, String target, String summary, String reason) {
        static ActionView of(FailoverAction action) {
            return new ActionView(
                    action.kind(),
                    action.shard().map(shard -> shard.id().value()).orElse(null),
                    action.peer().node().value(),
                    action.target().map(peer -> peer.id().node().value()).orElse(null),
                    action.summary(),
                    action.reason());
        }
    }

    record HoldView(String subject, FailoverHold.Cause cause, String reason) {}

    record DecisionView(
            long id, ActionView action, String began, String ended, FailoverDecision.Outcome outcome, String detail) {
        static DecisionView of(FailoverDecision decision) {
            return new DecisionView(
                    decision.id(),
                    ActionView.of(decision.action()),
                    decision.began().toString(),
                    decision.ended().map(Instant::toString).orElse(null),
                    decision.outcome(),
                    decision.detail().isEmpty() ? null : decision.detail());
        }
    }

    record LeadershipView(String shard, String leader) {}

    record PromotionView(String shard, long lsn, Long lostEntries, boolean diverged) {}

    record PositionView(
            String shard,
            long lsn,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}

    record MembersView(String shard, List<MemberView> members) {
        static MembersView of(ShardId shard, List<Peer> peers) {
            return new MembersView(
                    shard.value(),
                    peers.stream()
                            .map(peer -> new MemberView(peer.id().node().value(), peer.address(), peer.role()))
                            .sorted(Comparator.comparing(MemberView::node))
                            .toList());
        }
    }

    record MemberView(String node, String address, Role role) {}

    record SlotView(
            String name,
            String state,
            long confirmedLsn,
            long lagEntries,
            long retainedBytes,
            long maxBytes,
            String target) {}

    record WrittenView(Long version, String token, String concern, Set<String> missing) {}

    record EntriesView(List<EntryView> entries, String next) {}

    record EntryView(String key, String value, long version, String versionString) {}
}
