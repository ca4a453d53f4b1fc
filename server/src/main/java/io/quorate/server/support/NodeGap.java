package io.quorate.server.support;

import com.fasterxml.jackson.annotation.JsonValue;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.Locale;

/**
 * A node that has not given all that was asked for.
 *
 * @param node its address if no other node knows its name
 */
public record NodeGap(String node, String address, Reason reason) {
    /** Why something is missing. */
    public enum Reason {
        NO_ANSWER("it did not answer"),
        DENIED("it requires the role operator"),
        OTHER_CLUSTER("it belongs to another cluster"),
        NOT_SERVING("it does not serve in a cluster"),
        EMBEDDED("the program that embeds it owns its settings and its log"),
        OWN_LOGGING("its own Logback file has replaced Quorate's log setup"),
        FAILED("the request failed; see its log");

        private final String text;

        Reason(String text) {
            this.text = text;
        }

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static NodeGap of(NodeStatus node, String address, AdminException failure) {
        return new NodeGap(node.node().value(), address, reason(node, failure.kind()));
    }

    private static Reason reason(NodeStatus node, AdminError error) {
        return switch (error) {
            case UNREACHABLE, NO_ANSWER -> Reason.NO_ANSWER;
            case PERMISSION_DENIED -> Reason.DENIED;
            case REFUSED -> Reason.OWN_LOGGING;
            default -> {
                if (node.cluster().isEmpty() || node.outOfService().isPresent()) {
                    yield Reason.NOT_SERVING;
                }
                yield error == AdminError.UNKNOWN_OPERATION ? Reason.EMBEDDED : Reason.FAILED;
            }
        };
    }

    /** Returns a sentence that names the node and the reason. */
    public String describe() {
        return "node " + (node.equals(address) ? "" : node + " ") + "at " + address + ": " + reason.text;
    }
}
