package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.host.SlotStatus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Ordering;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The role that each admin operation needs: operator, unless it is listed here or a module opens it to readers. Thread-safe. */
final class OperationRoles {
    private static final Set<String> STATUS = Set.of(
            "hello",
            "status",
            AdminProtocol.MEMBERS,
            "nodes.list",
            "routes.list",
            "shards.list",
            "skips.list",
            "slots.list",
            "versions.survey");
    private static final Set<String> DATA = Set.of("query", "log.tail", AdminProtocol.LOG_OUTCOMES);

    private final LocalNode node;
    private final Set<String> openToReaders = ConcurrentHashMap.newKeySet();

    OperationRoles(LocalNode node) {
        this.node = node;
        openToReaders.addAll(STATUS);
    }

    /** Lets readers call an operation, and returns what undoes that. */
    Runnable openToReaders(String operation) {
        openToReaders.add(operation);
        return () -> openToReaders.remove(operation);
    }

    AccessRole needed(String operation, JsonNode arguments) {
        if (openToReaders.contains(operation)) {
            return AccessRole.READER;
        }
        if (arguments.path("shard").asText().equals(ShardId.METADATA.value())) {
            return AccessRole.OPERATOR;
        }
        if (DATA.contains(operation)) {
            return AccessRole.READER;
        }
        return operation.equals("slots.change") && confirmsSubscription(arguments)
                ? AccessRole.WRITER
                : AccessRole.OPERATOR;
    }

    /** A confirmation releases log, so a writer may not give one for the slot of a standby or an archive, which has a target. */
    private boolean confirmsSubscription(JsonNode arguments) {
        if (!arguments.path("operation").asText().equalsIgnoreCase("confirm")
                || !arguments.path("target").asText().isEmpty()) {
            return false;
        }
        ShardId shard = DescriptorJson.parse(() -> new ShardId(DescriptorJson.text(arguments, "shard")));
        String name = arguments.path("slot").asText();
        return node
                .host()
                .flatMap(host -> host.find(shard))
                .filter(replica -> replica.ordering() == Ordering.TOTAL)
                .stream()
                .flatMap(replica -> replica.slots().stream())
                .map(SlotStatus::slot)
                .noneMatch(slot -> slot.name().equals(name) && !slot.target().isEmpty());
    }
}
