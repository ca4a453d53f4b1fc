package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Raises several shards to one apply version. It checks all of them before it changes one, and raises all before it waits for a checkpoint,
 * so that they differ only briefly. The raises are not atomic: after a failure between two of them, a repeat continues. Blocking.
 */
public final class RouteUpgrade {
    private final ClusterCalls calls;
    private final VersionRaise raise;
    private final Consumer<String> progress;

    public RouteUpgrade(ClusterCalls calls, Consumer<String> progress) {
        this.calls = calls;
        this.raise = new VersionRaise(calls, progress);
        this.progress = progress;
    }

    /** As {@code TypedAdmin.upgradeRoute}. */
    public Map<ShardId, Upgrade> run(List<ShardId> shards, OptionalInt applyVersion, boolean dryRun) {
        if (dryRun) {
            return plan(shards, applyVersion);
        }
        Map<ShardId, Upgrade> upgrades = calls.eventually(
                calls.deadline(), "the members of the shards " + shards, () -> unopposed(plan(shards, applyVersion)));
        upgrades.replaceAll(this::raise);
        upgrades.replaceAll((shard, done) -> done.wanted().applyVersion() == 1 ? done : raise.finish(shard, done));
        return upgrades;
    }

    private Map<ShardId, Upgrade> plan(List<ShardId> shards, OptionalInt applyVersion) {
        int version = applyVersion.orElseGet(() -> commonVersion(
                shards.stream().map(it -> raise.run(it, applyVersion, true)).toList()));
        Map<ShardId, Upgrade> plans = new LinkedHashMap<>();
        shards.forEach(shard -> plans.put(shard, plan(shard, version)));
        return plans;
    }

    private Upgrade plan(ShardId shard, int version) {
        Upgrade plan = raise.run(shard, OptionalInt.of(version), true);
        List<String> objections = new ArrayList<>(plan.objections());
        if (!plan.wanted().equals(plan.before()) && isStandby(shard)) {
            objections.add("it is a standby, and gets its versions from its primary");
        }
        return new Upgrade(plan.before(), plan.wanted(), objections, plan.lsn(), false);
    }

    private boolean isStandby(ShardId shard) {
        return calls.awaitLeaderOrMaster(shard, calls.deadline()).isStandby();
    }

    /** Returns the newest version that all shards can reach, unless one of them is above that already. */
    static int commonVersion(List<Upgrade> plans) {
        int reachable = plans.stream()
                .mapToInt(plan -> plan.wanted().applyVersion())
                .min()
                .orElseThrow();
        return plans.stream().mapToInt(plan -> plan.before().applyVersion()).reduce(reachable, Math::max);
    }

    private Map<ShardId, Upgrade> unopposed(Map<ShardId, Upgrade> plans) {
        List<ShardId> opposed = plans.keySet().stream()
                .filter(shard -> !plans.get(shard).objections().isEmpty())
                .toList();
        if (opposed.isEmpty()) {
            return plans;
        }
        boolean onlySilent = opposed.stream()
                .allMatch(shard -> raise.survey(shard).silent().size()
                        == plans.get(shard).objections().size());
        throw new AdminException(
                onlySilent ? AdminError.UNREACHABLE : AdminError.REFUSED,
                "no shard was upgraded: "
                        + opposed.stream()
                                .map(shard -> "shard " + shard + ": "
                                        + String.join(", ", plans.get(shard).objections()))
                                .collect(Collectors.joining("; ")));
    }

    private Upgrade raise(ShardId shard, Upgrade plan) {
        Upgrade done = raise.raise(shard, plan.wanted().applyVersion());
        if (done.raised()) {
            progress.accept("shard " + shard + " is raised");
        }
        return done;
    }
}
