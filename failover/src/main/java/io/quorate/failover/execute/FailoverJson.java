package io.quorate.failover.execute;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.plan.FailoverAction;
import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.failover.plan.FailoverHold;
import io.quorate.failover.plan.FailoverLedger;
import io.quorate.failover.plan.FailoverPlan;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.plan.FailoverStatus;
import io.quorate.failover.plan.RankedNode;
import io.quorate.failover.plan.ShardConfiguration;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.FailoverRecord;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The JSON form of the planner's records, which is the same in the metadata, in calls and in the output of commands. */
public final class FailoverJson {
    private FailoverJson() {}

    public static ObjectNode write(FailoverPolicy policy) {
        ObjectNode json = DescriptorJson.object()
                .put("enabled", policy.enabled())
                .put("paused", policy.paused())
                .put("replaceAfterMillis", policy.replaceAfter().toMillis())
                .put("maxFailed", policy.maxFailed())
                .put("balanceLeaders", policy.balanceLeaders());
        putNames(json, "preferredZones", policy.preferredZones());
        putNames(json, FailoverRecord.SPARES, policy.spares());
        putNames(json, FailoverRecord.MAINTENANCE, policy.maintenance());
        return json;
    }

    public static FailoverPolicy readPolicy(JsonNode json) {
        return DescriptorJson.parse(() -> new FailoverPolicy(
                json.path("enabled").asBoolean(),
                json.path("paused").asBoolean(),
                Duration.ofMillis(json.path("replaceAfterMillis").asLong()),
                json.path("maxFailed").asInt(),
                json.path("balanceLeaders").asBoolean(),
                list(json.path("preferredZones"), JsonNode::asText),
                Set.copyOf(list(json.path(FailoverRecord.SPARES), FailoverJson::readNode)),
                Set.copyOf(list(json.path(FailoverRecord.MAINTENANCE), FailoverJson::readNode))));
    }

    public static ObjectNode write(FailoverStatus status) {
        ObjectNode json =
                DescriptorJson.object().put("planner", status.planner().value());
        json.set(FailoverRecord.POLICY, write(status.policy()));
        return json.setAll(write(status.plan()));
    }

    public static FailoverStatus readStatus(JsonNode json) {
        return new FailoverStatus(
                readPolicy(json.path(FailoverRecord.POLICY)), readNode(json.path("planner")), readPlan(json));
    }

    public static ObjectNode write(FailoverPlan plan) {
        ObjectNode json = putAll(DescriptorJson.object(), "actions", plan.actions(), FailoverJson::writeAction);
        return putAll(
                json,
                "holds",
                plan.holds(),
                hold -> putCandidates(
                        DescriptorJson.object()
                                .put("subject", hold.subject())
                                .put("cause", hold.cause().name())
                                .put("reason", hold.reason()),
                        hold.candidates()));
    }

    public static FailoverPlan readPlan(JsonNode json) {
        return DescriptorJson.parse(() -> new FailoverPlan(
                list(json.path("actions"), FailoverJson::readAction),
                list(json.path("holds"), FailoverJson::readHold)));
    }

    private static FailoverHold readHold(JsonNode json) {
        return new FailoverHold(
                json.path("subject").asText(),
                FailoverHold.Cause.valueOf(json.path("cause").asText()),
                json.path("reason").asText(),
                readCandidates(json));
    }

    public static ObjectNode writeHistory(List<FailoverDecision> decisions) {
        return putAll(DescriptorJson.object(), "decisions", decisions, FailoverJson::writeDecision);
    }

    public static List<FailoverDecision> readHistory(JsonNode json) {
        return list(json.path("decisions"), FailoverJson::readDecision);
    }

    static ObjectNode writeDecision(FailoverDecision decision) {
        ObjectNode json = DescriptorJson.object()
                .put("id", decision.id())
                .put("planner", decision.planner().value())
                .put("beganMillis", decision.began().toEpochMilli());
        decision.ended().ifPresent(time -> json.put("endedMillis", time.toEpochMilli()));
        return json.put("outcome", decision.outcome().name())
                .put("detail", decision.detail())
                .setAll(writeAction(decision.action()));
    }

    static FailoverDecision readDecision(JsonNode json) {
        return DescriptorJson.parse(() -> new FailoverDecision(
                json.path("id").asLong(),
                readAction(json),
                readNode(json.path("planner")),
                Instant.ofEpochMilli(json.path("beganMillis").asLong()),
                Optional.ofNullable(json.get("endedMillis")).map(time -> Instant.ofEpochMilli(time.asLong())),
                Outcome.valueOf(json.path("outcome").asText()),
                json.path("detail").asText()));
    }

    private static ObjectNode writeAction(FailoverAction action) {
        ObjectNode json = DescriptorJson.object()
                .put("kind", action.kind().name())
                .put("peer", action.peer().toString());
        action.shard().ifPresent(shard -> {
            json.put("shard", shard.id().value())
                    .put("generation", shard.generation().value());
            putAll(json, "members", shard.members(), DescriptorJson::write);
        });
        action.target().ifPresent(target -> json.set("target", DescriptorJson.write(target)));
        return putCandidates(json.put("reason", action.reason()), action.candidates());
    }

    private static FailoverAction readAction(JsonNode json) {
        Optional<ShardConfiguration> shard = Optional.ofNullable(json.get("shard"))
                .map(name -> new ShardConfiguration(
                        new ShardId(name.asText()),
                        new Generation(json.path("generation").asLong()),
                        list(json.path("members"), DescriptorJson::readPeer)));
        return new FailoverAction(
                Kind.valueOf(json.path("kind").asText()),
                PeerId.parse(json.path("peer").asText()),
                shard,
                Optional.ofNullable(json.get("target")).map(DescriptorJson::readPeer),
                json.path("reason").asText(),
                readCandidates(json));
    }

    static ObjectNode writeLedger(FailoverLedger ledger) {
        ObjectNode json = DescriptorJson.object().put("lastId", ledger.lastId());
        putAll(json, "open", ledger.open().values(), FailoverJson::writeDecision);
        ObjectNode stale = json.putObject("stale");
        ledger.stale().forEach((peer, shards) -> putNames(stale, peer.toString(), shards));
        ObjectNode rebuilding = json.putObject("rebuilding");
        ledger.rebuilding().forEach((peer, use) -> rebuilding.put(peer.toString(), use));
        return json;
    }

    static FailoverLedger readLedger(JsonNode json) {
        Map<ShardId, FailoverDecision> open = new HashMap<>();
        for (FailoverDecision decision : list(json.path("open"), FailoverJson::readDecision)) {
            open.put(decision.action().shard().orElseThrow().id(), decision);
        }
        return new FailoverLedger(
                json.path("lastId").asLong(),
                open,
                byPeer(json.path("stale"), shards -> Set.copyOf(list(shards, name -> new ShardId(name.asText())))),
                byPeer(json.path("rebuilding"), JsonNode::asText));
    }

    private static ObjectNode putCandidates(ObjectNode json, List<RankedNode> candidates) {
        return putAll(json, "candidates", candidates, candidate -> DescriptorJson.object()
                .put("node", candidate.node().value())
                .put("eligible", candidate.eligible())
                .put("note", candidate.note()));
    }

    private static List<RankedNode> readCandidates(JsonNode json) {
        return list(
                json.path("candidates"),
                each -> new RankedNode(
                        readNode(each.path("node")),
                        each.path("eligible").asBoolean(),
                        each.path("note").asText()));
    }

    private static NodeId readNode(JsonNode name) {
        return new NodeId(name.asText());
    }

    private static void putNames(ObjectNode json, String field, Collection<?> names) {
        putAll(json, field, names, name -> json.textNode(name.toString()));
    }

    private static <T> ObjectNode putAll(
            ObjectNode json, String field, Collection<T> values, Function<T, JsonNode> writer) {
        json.putArray(field).addAll(values.stream().map(writer).toList());
        return json;
    }

    private static <T> List<T> list(JsonNode array, Function<JsonNode, T> reader) {
        List<T> values = new ArrayList<>();
        array.forEach(element -> values.add(reader.apply(element)));
        return values;
    }

    private static <T> Map<PeerId, T> byPeer(JsonNode object, Function<JsonNode, T> reader) {
        Map<PeerId, T> values = new HashMap<>();
        object.properties().forEach(field -> values.put(PeerId.parse(field.getKey()), reader.apply(field.getValue())));
        return values;
    }
}
