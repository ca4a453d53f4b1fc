package io.quorate.failover.execute;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.FailoverHold;
import io.quorate.failover.plan.FailoverPlan;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.failover.plan.RankedNode;
import io.quorate.failover.plan.RebalanceForecast;
import io.quorate.failover.plan.RebalanceOrder;
import io.quorate.failover.plan.ReplicaMove;
import io.quorate.failover.plan.ShardConfiguration;
import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrEmpty;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The JSON form of the planner's records, which is the same in the metadata, in calls and in the output of commands. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class FailoverJson {
    private FailoverJson() {}

    /** @param after asks for the moves whose decisions have a higher id */
    public record Rebalance(@IfSet boolean dryRun, Optional<Long> after, List<RebalanceOrder.Place> barred) {}

    /** @param holds why the planner waits */
    public record Rebalancing(long lastId, List<BegunMove> begun, RebalanceForecast forecast, List<String> holds) {}

    public record BegunMove(long id, ReplicaMove move, Peer target, Outcome outcome, String detail) {}

    public record Status(
            NodeId planner,
            StoredPolicy policy,
            @JsonUnwrapped Plan plan) {
        public FailoverStatus value() {
            return new FailoverStatus(valueOf(policy), planner, plan.value());
        }
    }

    public record Plan(List<Action> actions, List<FailoverHold> holds) {
        public FailoverPlan value() {
            return new FailoverPlan(actions.stream().map(Action::value).toList(), holds);
        }
    }

    public record History(List<Decision> decisions) {
        public List<FailoverDecision> value() {
            return decisions.stream().map(Decision::value).toList();
        }
    }

    public record Decision(
            long id,
            NodeId planner,
            long beganMillis,
            Optional<Long> endedMillis,
            Outcome outcome,
            @OrEmpty String detail,
            @JsonUnwrapped Action action) {
        FailoverDecision value() {
            Optional<Instant> ended = endedMillis.map(Instant::ofEpochMilli);
            return DescriptorJson.parse(() -> new FailoverDecision(
                    id, action.value(), planner, Instant.ofEpochMilli(beganMillis), ended, outcome, detail));
        }
    }

    public record Action(
            Kind kind,
            PeerId peer,
            Optional<ShardId> shard,
            @IfSet long generation,
            Optional<List<Peer>> members,
            Optional<Peer> target,
            @OrEmpty String reason,
            List<RankedNode> candidates,
            Optional<FailoverAction.Purpose> purpose) {
        FailoverAction value() {
            Optional<ShardConfiguration> about =
                    shard.map(id -> new ShardConfiguration(id, new Generation(generation), members.orElse(List.of())));
            return purpose.map(known -> new FailoverAction(kind, peer, about, target, reason, candidates, known))
                    .orElseGet(() -> new FailoverAction(kind, peer, about, target, reason, candidates));
        }
    }

    public static FailoverPolicy valueOf(StoredPolicy policy) {
        return DescriptorJson.parse(() -> new FailoverPolicy(
                policy.enabled(),
                policy.paused(),
                Duration.ofMillis(policy.replaceAfterMillis()),
                policy.maxFailed(),
                policy.balanceLeaders(),
                policy.preferredZones(),
                policy.spares(),
                policy.maintenance(),
                policy.rebalance()));
    }

    public static StoredPolicy write(FailoverPolicy policy) {
        return new StoredPolicy(
                policy.enabled(),
                policy.paused(),
                policy.replaceAfter().toMillis(),
                policy.maxFailed(),
                policy.balanceLeaders(),
                policy.preferredZones(),
                policy.spares(),
                policy.maintenance(),
                policy.rebalance());
    }

    public static FailoverPolicy readPolicy(JsonNode json) {
        return valueOf(AdminJson.read(json, StoredPolicy.class));
    }

    public static Status write(FailoverStatus status) {
        return new Status(status.planner(), write(status.policy()), write(status.plan()));
    }

    public static Plan write(FailoverPlan plan) {
        return new Plan(plan.actions().stream().map(FailoverJson::writeAction).toList(), plan.holds());
    }

    public static History writeHistory(List<FailoverDecision> decisions) {
        return new History(decisions.stream().map(FailoverJson::writeDecision).toList());
    }

    static Decision writeDecision(FailoverDecision it) {
        long began = it.began().toEpochMilli();
        Optional<Long> ended = it.ended().map(Instant::toEpochMilli);
        return new Decision(it.id(), it.planner(), began, ended, it.outcome(), it.detail(), writeAction(it.action()));
    }

    private static Action writeAction(FailoverAction action) {
        return new Action(
                action.kind(),
                action.peer(),
                action.shard().map(ShardConfiguration::id),
                action.shard().map(shard -> shard.generation().value()).orElse(0L),
                action.shard().map(ShardConfiguration::members),
                action.target(),
                action.reason(),
                action.candidates(),
                Optional.of(action.purpose()).filter(purpose -> purpose != FailoverAction.Purpose.FAILOVER));
    }
}
