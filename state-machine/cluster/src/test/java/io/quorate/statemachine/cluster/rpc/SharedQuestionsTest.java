package io.quorate.statemachine.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.service.AdminException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class SharedQuestionsTest {
    private static final Duration SHORT = Duration.ofMillis(1);

    private final SharedQuestions<String> questions = new SharedQuestions<>();
    private final List<CompletableFuture<String>> calls = new ArrayList<>();
    private final List<Duration> timeouts = new ArrayList<>();

    private CompletableFuture<String> ask(Duration wait) {
        return questions.ask("n1:1 orders", "n1:1", wait, timeout -> {
            timeouts.add(timeout);
            calls.add(new CompletableFuture<>());
            return calls.get(calls.size() - 1);
        });
    }

    private void fail(String error, Status status) {
        calls.get(0).completeExceptionally(new AdminException(error, "failed", status.asRuntimeException()));
    }

    @Test
    void aLaterCallerGetsTheAnswerOfASlowNode() {
        ask(SHORT);
        fail(AdminClient.NO_ANSWER, Status.DEADLINE_EXCEEDED);
        assertThatThrownBy(ask(SHORT)::join)
                .hasMessageContaining("no answer in time")
                .matches(AdminClient::isTimeout);

        CompletableFuture<String> later = ask(Duration.ofHours(1));
        calls.get(1).complete("late");

        assertThat(later.join()).isEqualTo("late");
        assertThat(timeouts).containsExactly(SHORT, SHORT.multipliedBy(SharedQuestions.SLOW_FACTOR));
    }

    @Test
    void aNodeThatWasNotReachedIsAskedAfreshEachTime() {
        ask(SHORT);
        fail(AdminClient.UNREACHABLE, Status.DEADLINE_EXCEEDED);
        ask(SHORT);

        assertThat(timeouts).containsExactly(SHORT, SHORT);
    }
}
