package io.quorate.server.api;

import io.quorate.failover.operations.DrainOptions;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.operations.RebalanceOptions;
import io.quorate.failover.operations.RepairOptions;
import io.quorate.failover.operations.ReplaceOptions;
import io.quorate.failover.operations.SplitOptions;
import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.failover.operations.rejoin.RejoinOptions;
import io.quorate.failover.operations.rejoin.RejoinPreview;
import io.quorate.failover.procedure.OperationStatus;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The routes of long operations. */
final class OperationApi {
    record NewSplit(List<String> into, String at, String archive, Long maxPauseMillis, boolean confirm) {
        SplitOptions of(ShardId shard) {
            return new SplitOptions(
                    shard,
                    into == null ? List.of() : into.stream().map(ShardId::new).toList(),
                    Optional.ofNullable(at),
                    Optional.ofNullable(archive),
                    Objects.requireNonNullElse(
                            maxPauseMillis, SplitOptions.of(shard).maxPauseMillis()));
        }
    }

    record NewSwitchover(
            List<String> standby,
            String slot,
            List<String> returnTo,
            boolean endSlots,
            Long maxPauseMillis,
            boolean confirm) {
        SwitchoverOptions of(ShardId shard) {
            SwitchoverOptions usual = SwitchoverOptions.of(shard, Objects.requireNonNullElse(standby, List.of()));
            return new SwitchoverOptions(
                    shard,
                    usual.standby(),
                    Optional.empty(),
                    Objects.requireNonNullElse(slot, usual.slot()),
                    Objects.requireNonNullElse(returnTo, List.of()),
                    endSlots,
                    Objects.requireNonNullElse(maxPauseMillis, usual.maxPauseMillis()));
        }
    }

    record NewRejoin(String version, boolean dropFiles, boolean confirm) {}

    record RejoinView(String shard, long fork, long lastLsn, boolean exact, List<String> files, String version) {}

    record NewReplacement(String address, boolean confirm) {}

    record NewRepair(String shard, String node, boolean scrub) {
        RepairOptions options() {
            return new RepairOptions(
                    Optional.ofNullable(shard).map(ShardId::new),
                    Optional.ofNullable(node).map(NodeId::new),
                    scrub);
        }
    }

    private OperationApi() {}

    static HttpReply list(ClusterGateway cluster, HttpCall call) {
        List<OperationStatus> all =
                cluster.read(call, admin -> OperationsAdmin.of(admin).list());
        return ApiJson.ok(
                Map.of("operations", all.stream().map(OperationView::of).toList()));
    }

    static HttpReply get(ClusterGateway cluster, HttpCall call) {
        return ApiJson.ok(OperationView.of(
                cluster.read(call, admin -> OperationsAdmin.of(admin).get(id(call)))));
    }

    static HttpReply abort(ClusterGateway cluster, HttpCall call) {
        return ApiJson.ok(OperationView.of(
                cluster.change(call, admin -> OperationsAdmin.of(admin).abort(id(call), line -> {}))));
    }

    private static String id(HttpCall call) {
        return call.text("operation").orElseThrow();
    }

    static HttpReply split(ClusterGateway cluster, HttpCall call) {
        NewSplit request = ApiJson.read(call, NewSplit.class);
        ShardId shard = ApiInput.shard(call);
        SplitOptions options = HttpProblem.validated(() -> request.of(shard));
        ApiInput.requireConfirmed(
                request.confirm(),
                "shard " + shard + " will take no more writes, and only clients that use a route will find its halves");
        return accepted(cluster.change(call, admin -> OperationsAdmin.of(admin).startSplit(options)));
    }

    static HttpReply switchover(ClusterGateway cluster, HttpCall call) {
        NewSwitchover request = ApiJson.read(call, NewSwitchover.class);
        ShardId shard = ApiInput.shard(call);
        SwitchoverOptions options = HttpProblem.validated(() -> request.of(shard));
        ApiInput.requireConfirmed(
                request.confirm(),
                "shard " + shard + " will take no more writes here, and its clients must move to the standby");
        SwitchoverOptions checked = cluster.authorize(options, call);
        return accepted(cluster.change(call, admin -> OperationsAdmin.of(admin).startSwitchover(checked)));
    }

    static HttpReply previewRejoin(ClusterGateway cluster, HttpCall call) {
        ShardId shard = ApiInput.shard(call);
        RejoinPreview preview =
                cluster.read(call, admin -> OperationsAdmin.of(admin).previewRejoin(shard));
        return ApiJson.ok(new RejoinView(
                shard.value(), preview.fork(), preview.lastLsn(), preview.exact(), preview.files(), preview.version()));
    }

    /** A request names no file, because that would be one of the node's. */
    static HttpReply rejoin(ClusterGateway cluster, HttpCall call) {
        NewRejoin request = ApiJson.read(call, NewRejoin.class);
        ShardId shard = ApiInput.shard(call);
        ApiInput.requireConfirmed(
                request.confirm(),
                "shard " + shard + " will be set aside on one node, and recreated as an empty standby");
        RejoinOptions options =
                new RejoinOptions(shard, Optional.empty(), request.dropFiles(), Optional.ofNullable(request.version()));
        return accepted(cluster.change(call, admin -> OperationsAdmin.of(admin).startRejoin(options, note -> {})));
    }

    static HttpReply replace(ClusterGateway cluster, HttpCall call) {
        NewReplacement request = ApiJson.read(call, NewReplacement.class);
        NodeId node = ApiInput.node(call);
        ReplaceOptions options =
                ApiInput.required("address", request.address(), address -> new ReplaceOptions(node, address));
        ApiInput.requireConfirmed(request.confirm(), "node " + node + " will be removed from the cluster permanently");
        return accepted(cluster.change(call, admin -> OperationsAdmin.of(admin).startReplace(options)));
    }

    static HttpReply drain(ClusterGateway cluster, HttpCall call) {
        DrainOptions options = new DrainOptions(ApiInput.node(call));
        return accepted(cluster.change(call, admin -> OperationsAdmin.of(admin).startDrain(options)));
    }

    static HttpReply repair(ClusterGateway cluster, HttpCall call) {
        RepairOptions options = HttpProblem.validated(ApiJson.read(call, NewRepair.class)::options);
        return accepted(cluster.change(call, admin -> OperationsAdmin.of(admin).startRepair(options)));
    }

    static HttpReply rebalance(ClusterGateway cluster, HttpCall call) {
        return accepted(
                cluster.change(call, admin -> OperationsAdmin.of(admin).startRebalance(new RebalanceOptions())));
    }

    static HttpReply accepted(OperationStatus operation) {
        return ApiJson.reply(202, OperationView.of(operation));
    }
}
