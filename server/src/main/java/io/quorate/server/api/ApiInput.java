package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/** Checks the inputs that several routes share. Each method throws {@link HttpProblem} with status 400. */
final class ApiInput {
    static final String TIMEOUT = "timeoutMillis";
    static final String CONFIRM = "confirm";

    private static final long DEFAULT_TIMEOUT_MILLIS = 30_000;

    private ApiInput() {}

    /** Converts a field or parameter, which is null if the caller left it out. */
    static <T> T required(String name, String value, Function<String, T> conversion) {
        if (value == null) {
            throw HttpProblem.invalid("'" + name + "' is missing");
        }
        return HttpProblem.validated(() -> conversion.apply(value));
    }

    static ShardId shard(HttpCall call) {
        return required("shard", call.text("shard").orElse(null), ShardId::new);
    }

    static NodeId node(HttpCall call) {
        return required("node", call.text("node").orElse(null), NodeId::new);
    }

    static <T> T oneOf(String name, String value, Map<String, T> choices) {
        if (!choices.containsKey(value)) {
            throw HttpProblem.invalid(
                    "'" + name + "' must be one of " + new TreeSet<>(choices.keySet()) + ", not '" + value + "'");
        }
        return choices.get(value);
    }

    static Duration timeout(HttpCall call) {
        return Duration.ofMillis(
                call.number(TIMEOUT, 1, AdminProtocol.MOST_TIMEOUT.toMillis()).orElse(DEFAULT_TIMEOUT_MILLIS));
    }

    /** Stands for the {@code --yes} of the commands. */
    static void requireConfirmed(boolean confirmed, String consequence) {
        if (!confirmed) {
            throw new HttpProblem(400, "NOT_CONFIRMED", consequence + "; set 'confirm' to true to go ahead");
        }
    }

    static boolean isConfirmed(HttpCall call) {
        return call.text(CONFIRM).filter("true"::equals).isPresent();
    }
}
