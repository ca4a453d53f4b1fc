package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Names the node that an administrative call is for, because another node of the cluster may have taken its address. The incarnation is
 * left to the operations, since some are also meant for a wiped disk.
 */
public final class AdminRecipient {
    private static final String FIELD = "recipient";

    private AdminRecipient() {}

    /** Returns a request's JSON in a form that any other node refuses. */
    public static ObjectNode name(NodeId node, Object request) {
        return AdminJson.<ObjectNode>write(request).put(FIELD, node.value());
    }

    /** Refuses a call of an older build, which names no node, if it may be meant for any of several. */
    public static void checkUnambiguous(JsonNode arguments, Set<NodeId> candidates) {
        if (!arguments.has(FIELD) && candidates.size() > 1) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "this is the last known address of the nodes " + candidates
                            + ", and the call does not say which it is for; repeat it with a newer 'quorate' command");
        }
    }

    /** @throws AdminException {@code UNREACHABLE} if the call is for another node, which has thus not received it */
    public static void check(JsonNode arguments, NodeId self, String address) {
        String meant = arguments.path(FIELD).asString(self.value());
        if (!meant.equals(self.value())) {
            throw new AdminException(
                    AdminError.UNREACHABLE,
                    "node " + meant + " does not answer: node " + self + " is at " + address + " now");
        }
    }
}
