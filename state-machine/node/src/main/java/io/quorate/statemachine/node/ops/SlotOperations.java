package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.ShipProgress;
import io.quorate.statemachine.host.SlotStatus;
import io.quorate.statemachine.ship.StandbyShippers;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.time.Duration;
import java.util.Locale;

/** What a node tells and does about the replication slots of a shard. Blocking. */
public final class SlotOperations {
    private SlotOperations() {}

    /** On the caller's side: asks the shard's leader for its slots. */
    public static JsonNode ask(ClusterCalls calls, ShardId shard) {
        return calls.onLeader(shard, "slots.list", ClusterCalls.none().put("shard", shard.value()), calls.deadline());
    }

    /** {@code {shard}}. */
    static JsonNode list(HostedShard shard) {
        ObjectNode answer = DescriptorJson.object();
        answer.putArray("slots");
        for (SlotStatus status : shard.slots()) {
            ObjectNode slot = answer.withArray("/slots").addObject();
            slot.put("name", status.slot().name())
                    .put("condition", status.slot().condition().name().toLowerCase(Locale.ROOT))
                    .put("confirmed", status.slot().confirmed().value())
                    .put("lagEntries", status.lagEntries())
                    .put("heldBytes", status.heldBytes())
                    .put("maxBytes", status.slot().maxBytes());
            if (!status.slot().target().isEmpty()) {
                slot.put("target", status.slot().target())
                        .put("awaited", status.slot().awaited());
                shard.shipping()
                        .progress(status.slot().name())
                        .ifPresent(progress -> slot.set("standby", write(progress)));
            }
        }
        return answer;
    }

    private static ObjectNode write(ShipProgress progress) {
        return DescriptorJson.object()
                .put("applied", progress.applied().value())
                .put("lagEntries", progress.lagEntries())
                .put("lagBytes", progress.lagBytes())
                .put("lagMillis", progress.lag().map(Duration::toMillis).orElse(null))
                .put("sentBytes", progress.sentBytes())
                .put("failures", progress.failures())
                .put("problem", progress.problem().orElse(null));
    }

    private static String target(JsonNode arguments) {
        String text = arguments.path("target").asText();
        if (!text.isEmpty()) {
            StandbyShippers.check(text);
        }
        return text;
    }

    /** On the leader: {@code {shard, slot, operation, lsn?, maxBytes?, target?, awaited?}}, of which the last four as in {@link SlotCommand}. */
    static JsonNode change(HostedShard shard, JsonNode arguments, Duration timeout) {
        VersionOperations.checkLeads(shard);
        SlotCommand command = DescriptorJson.parse(() -> new SlotCommand(
                Operation.valueOf(arguments.path("operation").asText().toUpperCase(Locale.ROOT)),
                arguments.path("slot").asText(),
                new Lsn(arguments.path("lsn").asLong()),
                arguments.path("maxBytes").asLong(),
                target(arguments),
                arguments.path("awaited").asBoolean()));
        AppendOutcome outcome = shard.changeSlot(command, timeout).join();
        long lsn = outcome instanceof AppendOutcome.Committed logged && existsAsAsked(shard, command)
                ? logged.lsn().value()
                : VersionOperations.committed(outcome, "the slot was changed");
        return DescriptorJson.object().put("lsn", lsn);
    }

    /** The log refuses a repeated creation that names its first entry, even if the slot is exactly as asked. */
    private static boolean existsAsAsked(HostedShard shard, SlotCommand command) {
        if (command.operation() != Operation.CREATE || command.lsn().equals(Lsn.ZERO)) {
            return false;
        }
        Slot asked = new Slot(
                command.slot(),
                new Lsn(command.lsn().value() - 1),
                command.maxBytes(),
                Slot.Condition.ACTIVE,
                command.target(),
                command.awaited());
        return shard.slots().stream().map(SlotStatus::slot).anyMatch(asked::equals);
    }
}
