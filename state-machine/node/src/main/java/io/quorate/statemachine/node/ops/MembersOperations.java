package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.membership.MembershipCounter;
import io.quorate.wal.membership.MembershipView;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Both ends of the operation that returns a node's {@link MembershipView}. */
public final class MembersOperations {
    private MembersOperations() {}

    static JsonNode answer(LocalNode node) {
        return write(node.membership()
                .orElseThrow(() -> new AdminException(
                        "REFUSED",
                        "node " + node.identity().node() + " runs no membership protocol: it has just started, serves"
                                + " no cluster, or lacks the quorate-gossip module"))
                .view());
    }

    /** Returns the view of the first seed that has one. */
    public static MembershipView ask(ClusterCalls calls, List<String> seeds) {
        calls.eventually(calls.deadline(), "a node", () -> ClusterCalls.none().put("cluster", calls.cluster()));
        List<AdminException> failures = new ArrayList<>();
        for (String seed : seeds) {
            try {
                return read(calls.callChecked(seed, AdminProtocol.MEMBERS, ClusterCalls.none(), ClusterCalls.STEP));
            } catch (AdminException e) {
                failures.add(e);
            }
        }
        throw failures.get(0);
    }

    /** Returns the document that nodes send and {@code quorate members --json} prints. */
    public static ObjectNode write(MembershipView view) {
        ObjectNode json = DescriptorJson.object()
                .put("self", view.self().toString())
                .put("coordinator", view.coordinator().map(PeerId::toString).orElse(null))
                .put("localHealth", view.localHealth())
                .put("duplicateOf", view.duplicateOf().orElse(null));
        ArrayNode members = json.putArray("members");
        for (MemberStatus status : view.members()) {
            Member member = status.member();
            ObjectNode entry = members.addObject()
                    .put("node", member.id().node().value())
                    .put("peer", member.id().toString())
                    .put("address", member.address())
                    .put("state", member.state().name())
                    .put("incarnationNumber", member.incarnation());
            addAll(entry.putArray("suspectedBy"), status.suspectedBy());
            addAll(entry.putArray("refuted"), status.refuted());
        }
        addAll(json.putArray("unanswered"), view.unanswered());
        ObjectNode counters = json.putObject("counters");
        for (MembershipCounter counter : MembershipCounter.values()) {
            counters.put(name(counter), view.count(counter));
        }
        return json;
    }

    public static MembershipView read(JsonNode json) {
        Map<MembershipCounter, Long> counters = new EnumMap<>(MembershipCounter.class);
        for (MembershipCounter counter : MembershipCounter.values()) {
            counters.put(counter, json.path("counters").path(name(counter)).asLong());
        }
        return DescriptorJson.parse(() -> new MembershipView(
                peer(json.path("self")),
                list(json.path("members"), MembersOperations::status),
                json.path("localHealth").asInt(),
                Optional.ofNullable(json.path("duplicateOf").textValue()),
                list(json.path("unanswered"), JsonNode::asText),
                counters));
    }

    private static MemberStatus status(JsonNode json) {
        return new MemberStatus(
                new Member(
                        peer(json.path("peer")),
                        json.path("address").asText(),
                        json.path("incarnationNumber").asLong(),
                        MemberState.valueOf(json.path("state").asText())),
                list(json.path("suspectedBy"), MembersOperations::peer),
                list(json.path("refuted"), MembersOperations::peer));
    }

    private static PeerId peer(JsonNode json) {
        return PeerId.parse(json.asText());
    }

    private static String name(MembershipCounter counter) {
        return counter.name().toLowerCase(Locale.ROOT);
    }

    private static void addAll(ArrayNode array, List<?> values) {
        values.forEach(value -> array.add(value.toString()));
    }

    private static <T> List<T> list(JsonNode array, Function<JsonNode, T> reader) {
        List<T> values = new ArrayList<>();
        array.forEach(value -> values.add(reader.apply(value)));
        return values;
    }
}
