package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.PeerId;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Names the node that makes an administrative call, so that survivors do not carry out the decisions of a lost majority. */
public final class AdminSender {
    private static final String FIELD = "sender";

    private AdminSender() {}

    static ObjectNode name(PeerId sender, ObjectNode arguments) {
        return arguments.deepCopy().put(FIELD, sender.toString());
    }

    /** @throws AdminException {@code REFUSED} if the call comes from one of the lost peers */
    public static void check(JsonNode arguments, Set<PeerId> lost) {
        String sender = arguments.path(FIELD).asString("");
        if (lost.stream().map(PeerId::toString).anyMatch(sender::equals)) {
            throw new AdminException(
                    AdminError.REFUSED, "the caller " + sender + " was declared lost by 'quorate recover'");
        }
    }
}
