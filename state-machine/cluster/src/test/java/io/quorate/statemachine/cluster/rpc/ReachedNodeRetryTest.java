package io.quorate.statemachine.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.service.AdminException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class ReachedNodeRetryTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private final JsonNode answer = DescriptorJson.object();

    @Test
    void aSlowNodeIsRetriedEvenWhileItReopensItsPort() {
        assertThat(call(LONG, AdminClient.NO_ANSWER, AdminClient.UNREACHABLE)).isSameAs(answer);
    }

    @Test
    void aNodeThatWasNeverReachedFailsEarly() {
        assertThatThrownBy(() -> call(LONG, AdminClient.UNREACHABLE)).hasMessage(AdminClient.UNREACHABLE);
    }

    @Test
    void theCallersDeadlineEndsTheRetries() {
        assertThatThrownBy(() -> call(Duration.ZERO, AdminClient.NO_ANSWER)).hasMessage(AdminClient.NO_ANSWER);
    }

    /** Calls a node that answers after these errors. The time to reach it has already run out. */
    private JsonNode call(Duration timeout, String... errors) {
        long now = System.nanoTime();
        return Attempts.eventuallyIfReached(now, now + timeout.toNanos(), "the node", failingWith(errors));
    }

    @Test
    void oneUnansweredCallDoesNotMakeANodeAbsentButARefusalIsNotRepeated() {
        assertThat(Attempts.unlessAbsent("the node", failingWith(AdminClient.NO_ANSWER)))
                .isSameAs(answer);
        assertThatThrownBy(() -> Attempts.unlessAbsent("the node", failingWith("REFUSED")))
                .hasMessage("REFUSED");
    }

    private Supplier<JsonNode> failingWith(String... errors) {
        Iterator<String> remaining = List.of(errors).iterator();
        return () -> {
            if (remaining.hasNext()) {
                String error = remaining.next();
                throw new AdminException(error, error);
            }
            return answer;
        };
    }
}
