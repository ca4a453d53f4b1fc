package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.protocol.VersionNeed;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogVersions;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** Raises the versions of a shard, or of all shards of a route. */
final class UpgradeApi {
    record NewUpgrade(Integer applyVersion, boolean dryRun) {}

    record VersionsView(int featureLevel, int applyVersion) {
        static VersionsView of(LogVersions versions) {
            return new VersionsView(versions.featureLevel(), versions.applyVersion());
        }
    }

    record UpgradeView(
            String shard,
            VersionsView before,
            VersionsView wanted,
            boolean raised,
            List<String> objections,
            List<String> stillNeeded) {}

    private UpgradeApi() {}

    static HttpReply upgrade(ClusterGateway cluster, HttpCall call) {
        ShardId name = ApiInput.shard(call);
        NewUpgrade request = ApiJson.read(call, NewUpgrade.class);
        OptionalInt version =
                request.applyVersion() == null ? OptionalInt.empty() : OptionalInt.of(request.applyVersion());
        if (version.orElse(1) < 1) {
            throw HttpProblem.invalid("'applyVersion' must be at least 1, not " + request.applyVersion());
        }
        Map<ShardId, Upgrade> upgrades = cluster.change(
                call,
                admin -> RouteShards.ifRoute(NodeModules.calls(admin), name).isEmpty()
                        ? Map.of(name, admin.typed().upgradeShard(name, version, request.dryRun()))
                        : admin.typed().upgradeRoute(name.value(), version, request.dryRun()));
        return ApiJson.ok(Map.of(
                "shards",
                upgrades.entrySet().stream()
                        .map(it -> view(it.getKey(), it.getValue()))
                        .toList()));
    }

    private static UpgradeView view(ShardId shard, Upgrade upgrade) {
        return new UpgradeView(
                shard.value(),
                VersionsView.of(upgrade.before()),
                VersionsView.of(upgrade.wanted()),
                upgrade.raised(),
                upgrade.objections(),
                upgrade.stillNeeded().stream().map(VersionNeed::describe).toList());
    }
}
