package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.access.ShardRoles;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.topology.ShardId;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Decides which admin operations a role on a single shard opens: those that read its data, those that other clusters call, and those listed here. All others need the
 * role on the whole cluster, even if they name a shard.
 */
final class OperationAccess {
    /** Clients and other clusters find a shard's leader with these, so any role on any shard is enough. */
    private static final Set<String> DISCOVERY = Set.of("hello", "status", "nodes.list", "shards.list", "routes.list");

    /** Each of these acts only on the shard that it names. */
    private static final Set<String> ON_ONE_SHARD = Set.of(
            "slots.list",
            "skips.list",
            "versions.survey",
            "idempotency.lifetime",
            "idempotency.setLifetime",
            "arbiter.status",
            "checkpoint",
            "digest",
            "verify",
            "leader.transfer",
            "archive.complete",
            "shard.promote",
            "shard.demote");

    private OperationAccess() {}

    /** @throws PermissionDeniedException if the caller lacks the role; the refusal has been audited */
    static void require(
            AccessControl control,
            Caller caller,
            AccessRole needed,
            AdminOperation<?, ?> operation,
            JsonNode arguments) {
        if (DISCOVERY.contains(operation.name()) ? caller.hasAnyRole() : caller.has(needed)) {
            return;
        }
        String action = "'" + operation + "'";
        if (caller.shards().equals(ShardRoles.NONE) || !staysOnItsShard(operation, arguments)) {
            throw new PermissionDeniedException(control.deny(caller, needed, action));
        }
        ShardId shard = AdminJson.read(arguments, LogOps.Of.class).shard();
        if (!caller.has(needed, shard)) {
            throw new PermissionDeniedException(control.deny(caller, needed, shard, action));
        }
    }

    private static boolean staysOnItsShard(AdminOperation<?, ?> operation, JsonNode arguments) {
        // A slot's target makes the node write to another shard, a directory or a bucket, with the node's own rights.
        if (operation == LogOps.CHANGE_SLOT) {
            return AdminJson.read(arguments, LogOps.SlotChange.class).target().isEmpty();
        }
        boolean onOneShard = switch (operation.access()) {
            case DATA, LEASE, SHIPPER -> true;
            case STATUS, OPERATOR -> ON_ONE_SHARD.contains(operation.name());
        };
        // Unknown fields are ignored, so a shard in the arguments counts only if the request declares one.
        return onOneShard
                && Stream.of(operation.request().getDeclaredFields())
                        .anyMatch(field -> field.getName().equals("shard"));
    }
}
