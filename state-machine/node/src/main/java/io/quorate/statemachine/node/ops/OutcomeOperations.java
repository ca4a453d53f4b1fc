package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.slot.EntryOutcomes;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Both sides of the call by which a reader checks entries that it has read, before it delivers them. Blocking. */
public final class OutcomeOperations {

    private OutcomeOperations() {}

    /** Answers {@code {shard, first, last, slot?}} with {@code knownFrom} and {@code withoutEffect}. */
    static JsonNode answer(HostedShard shard, JsonNode arguments) {
        Lsn first = DescriptorJson.parse(() -> new Lsn(arguments.path("first").asLong()));
        Lsn last = DescriptorJson.parse(() -> new Lsn(arguments.path("last").asLong()));
        if (first.compareTo(last) > 0) {
            throw new AdminException("INVALID", "the first entry " + first + " is after the last entry " + last);
        }
        // A new leader may not have applied the pause that precedes these entries yet.
        if (shard.status().applied().compareTo(last) < 0) {
            throw new AdminException("BEHIND", "this replica has not applied entry " + last + " yet");
        }
        if (arguments.has("slot")) {
            requireActive(
                    SlotOperations.list(shard),
                    shard.descriptor().shard(),
                    arguments.path("slot").asText());
        }
        EntryOutcomes outcomes;
        try {
            outcomes = shard.shipping().outcomes(first, last);
        } catch (ReadUnavailableException e) {
            throw new AdminException("NOT_LEADER", e.getMessage(), e);
        }
        ObjectNode answer =
                DescriptorJson.object().put("knownFrom", outcomes.knownFrom().value());
        ArrayNode withoutEffect = answer.putArray("withoutEffect");
        outcomes.withoutEffect().stream().sorted().forEach(lsn -> withoutEffect.add(lsn.value()));
        return answer;
    }

    /** Asks the shard's leader. A leader of an earlier build knows no outcomes, but can still say whether the slot is active. */
    public static EntryOutcomes ask(ClusterCalls calls, ShardId shard, Optional<String> slot, Lsn first, Lsn last) {
        ObjectNode arguments = ClusterCalls.none()
                .put("shard", shard.value())
                .put("first", first.value())
                .put("last", last.value());
        slot.ifPresent(name -> arguments.put("slot", name));
        JsonNode answer;
        try {
            answer = calls.onLeader(shard, AdminProtocol.LOG_OUTCOMES, arguments, calls.deadline());
        } catch (AdminException e) {
            if (!e.error().equals("UNKNOWN_OPERATION")) {
                throw e;
            }
            slot.ifPresent(name -> requireActive(SlotOperations.ask(calls, shard), shard, name));
            return EntryOutcomes.unknownUpTo(last);
        }
        Set<Lsn> withoutEffect = new HashSet<>();
        answer.path("withoutEffect").forEach(lsn -> withoutEffect.add(new Lsn(lsn.asLong())));
        return new EntryOutcomes(new Lsn(answer.path("knownFrom").asLong()), withoutEffect);
    }

    private static void requireActive(JsonNode list, ShardId shard, String slot) {
        for (JsonNode found : list.path("slots")) {
            if (found.path("name").asText().equals(slot)) {
                String condition = found.path("condition").asText();
                if (!condition.equals("active")) {
                    throw new AdminException("REFUSED", "slot " + slot + " is " + condition);
                }
                return;
            }
        }
        throw new AdminException("REFUSED", "shard " + shard + " has no slot " + slot);
    }
}
