package io.quorate.server.api;

import io.quorate.server.api.ApiViews.MembersView;
import io.quorate.server.api.ApiViews.PositionView;
import io.quorate.server.api.ApiViews.SlotView;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.node.EndingCopies;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The routes of shards and their replication slots. */
final class ShardApi {
    /** The role for the least of the changes to a slot. {@link #changeSlot} demands more for the others. */
    static final AccessRole LEAST_SLOT_ROLE = LogOps.SlotChange.of(
                    new ShardId("any"), new SlotCommand(Operation.CONFIRM, "any", new Lsn(1), 0))
            .role(slot -> false);

    private static final int DEFAULT_REPLICAS = 3;

    record NewShard(
            String name,
            String application,
            String engine,
            Map<String, String> options,
            List<String> nodes,
            Integer replicas,
            boolean standby) {
        NewShard {
            application = Objects.requireNonNullElse(application, KvApplication.NAME);
            engine = Objects.requireNonNullElse(engine, Consensus.RAFT.engine());
            options = Objects.requireNonNullElse(options, Map.of());
            nodes = Objects.requireNonNullElse(nodes, List.of());
            replicas = Objects.requireNonNullElse(replicas, DEFAULT_REPLICAS);
        }
    }

    record NewSlot(String name, long fromLsn, long maxBytes) {}

    record SlotChange(Long confirmedLsn, Boolean paused) {}

    private ShardApi() {}

    static HttpReply list(ClusterGateway cluster, HttpCall call) {
        return ApiJson.ok(Map.of("shards", cluster.topology().shards()));
    }

    static HttpReply get(ClusterGateway cluster, HttpCall call) {
        return ApiJson.ok(cluster.topology().shard(ApiInput.shard(call)));
    }

    static HttpReply create(ClusterGateway cluster, HttpCall call) {
        NewShard request = ApiJson.read(call, NewShard.class);
        ShardId shard = ApiInput.required("name", request.name(), ShardId::new);
        Consensus engine = HttpProblem.validated(() -> new Consensus(request.engine(), request.options()).checked());
        List<NodeId> nodes = HttpProblem.validated(
                () -> request.nodes().stream().map(NodeId::new).toList());
        if (request.replicas() < 1) {
            throw HttpProblem.invalid("'replicas' must be at least 1, not " + request.replicas());
        }
        ShardInfo record = cluster.change(
                call,
                admin -> request.standby()
                        ? admin.typed().createStandby(shard, request.application(), nodes, request.replicas(), engine)
                        : admin.typed().createShard(shard, request.application(), nodes, request.replicas(), engine));
        boolean existed = record.state() == ShardInfo.State.ACTIVE;
        return ApiJson.reply(
                existed ? 200 : 201, MembersView.of(shard, record.descriptor().peers()));
    }

    static HttpReply remove(ClusterGateway cluster, HttpCall call) {
        ShardId shard = ApiInput.shard(call);
        return cluster.change(call, admin -> {
            List<String> routes = admin.topology().routesTo(shard);
            boolean confirmed = ApiInput.isConfirmed(call);
            List<String> lacking =
                    confirmed ? List.of() : new EndingCopies(NodeModules.calls(admin), shard).previewRemoval();
            ApiInput.requireConfirmed(
                    confirmed,
                    "shard " + shard + " will be lost with all its data"
                            + (routes.isEmpty() ? "" : ", and the routes " + routes + " still send keys to it")
                            + (lacking.isEmpty() ? "" : "; " + String.join("; ", lacking)));
            boolean force = call.text("force").filter("true"::equals).isPresent();
            List<String> warnings = admin.typed().removeShard(shard, force).warnings();
            // The status has no body, and a header takes only printable ASCII.
            String warning = String.join("; ", warnings).replaceAll("[^ -~]", "?");
            return HttpReply.empty(204).with(warnings.isEmpty() ? Map.of() : Map.of("Quorate-Warning", warning));
        });
    }

    static HttpReply listSlots(ClusterGateway cluster, HttpCall call) {
        return ApiJson.ok(Map.of("slots", slots(cluster, call).toList()));
    }

    private static Stream<SlotView> slots(ClusterGateway cluster, HttpCall call) {
        ShardId shard = ApiInput.shard(call);
        return cluster.read(call, admin -> admin.typed().slots(shard)).stream()
                .map(slot -> new SlotView(
                        slot.name(),
                        slot.condition(),
                        slot.confirmed(),
                        slot.lagEntries(),
                        slot.heldBytes(),
                        slot.maxBytes(),
                        slot.target().isEmpty() ? null : slot.target()));
    }

    static HttpReply createSlot(ClusterGateway cluster, HttpCall call) {
        NewSlot request = ApiJson.read(call, NewSlot.class);
        SlotCommand command = ApiInput.required(
                "name",
                request.name(),
                name -> new SlotCommand(Operation.CREATE, name, new Lsn(request.fromLsn()), request.maxBytes()));
        return ApiJson.reply(201, apply(cluster, call, command));
    }

    static HttpReply changeSlot(ClusterGateway cluster, HttpCall call) {
        SlotChange request = ApiJson.read(call, SlotChange.class);
        if ((request.confirmedLsn() == null) == (request.paused() == null)) {
            throw HttpProblem.invalid("give either 'confirmedLsn' or 'paused'");
        }
        SlotCommand command = request.paused() == null
                ? command(call, Operation.CONFIRM, request.confirmedLsn())
                : command(call, request.paused() ? Operation.PAUSE : Operation.RESUME, 0);
        if (!call.caller().has(LogOps.CHANGE_SLOT.role())) {
            // A slot that does not exist yet may be a standby's when the change arrives.
            call.require(LogOps.SlotChange.of(ApiInput.shard(call), command)
                    .role(name ->
                            slots(cluster, call).noneMatch(slot -> slot.name().equals(name) && slot.target() == null)));
        }
        return ApiJson.ok(apply(cluster, call, command));
    }

    static HttpReply dropSlot(ClusterGateway cluster, HttpCall call) {
        ApiInput.requireConfirmed(ApiInput.isConfirmed(call), "the slot's reader will lose what it has not read");
        return ApiJson.ok(apply(cluster, call, command(call, Operation.DROP, 0)));
    }

    private static SlotCommand command(HttpCall call, Operation operation, long lsn) {
        return HttpProblem.validated(
                () -> new SlotCommand(operation, call.text("slot").orElseThrow(), new Lsn(lsn), 0));
    }

    private static PositionView apply(ClusterGateway cluster, HttpCall call, SlotCommand command) {
        ShardId shard = ApiInput.shard(call);
        AdminReplies.Logged answer = cluster.change(call, admin -> admin.typed().changeSlot(shard, command));
        return new PositionView(shard.value(), answer.lsn().value(), answer.warnings());
    }
}
