package io.quorate.server.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.server.api.ApiViews.MembersView;
import io.quorate.server.api.ApiViews.PositionView;
import io.quorate.server.api.ApiViews.SlotView;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The routes of shards and their replication slots. */
final class ShardApi {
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
        JsonNode record = cluster.change(
                call,
                admin -> request.standby()
                        ? admin.createStandby(shard, request.application(), nodes, request.replicas(), engine)
                        : admin.createShard(shard, request.application(), nodes, request.replicas(), engine));
        boolean existed = record.path("state").asText().equals(ShardRecord.State.ACTIVE.name());
        return ApiJson.reply(
                existed ? 200 : 201, MembersView.of(shard, ClusterCalls.members(record.path("descriptor"))));
    }

    static HttpReply remove(ClusterGateway cluster, HttpCall call) {
        ShardId shard = ApiInput.shard(call);
        return cluster.change(call, admin -> {
            List<String> routes = admin.topology().routesTo(shard);
            ApiInput.requireConfirmed(
                    ApiInput.isConfirmed(call),
                    "shard " + shard + " will be lost with all its data"
                            + (routes.isEmpty() ? "" : ", and the routes " + routes + " still send keys to it"));
            admin.removeShard(shard);
            return HttpReply.empty(204);
        });
    }

    static HttpReply listSlots(ClusterGateway cluster, HttpCall call) {
        ShardId shard = ApiInput.shard(call);
        List<SlotView> slots = new ArrayList<>();
        for (JsonNode slot : cluster.read(call, admin -> admin.slots(shard)).path("slots")) {
            slots.add(new SlotView(
                    slot.path("name").asText(),
                    slot.path("condition").asText(),
                    slot.path("confirmed").asLong(),
                    slot.path("lagEntries").asLong(),
                    slot.path("heldBytes").asLong(),
                    slot.path("maxBytes").asLong(),
                    slot.path("target").textValue()));
        }
        return ApiJson.ok(Map.of("slots", slots));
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
        JsonNode answer = cluster.change(call, admin -> admin.changeSlot(shard, command));
        return new PositionView(shard.value(), answer.path("lsn").asLong());
    }
}
