package io.quorate.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.process.ProcessFailedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class RepeatableRequestsTest {
    private final RepeatableRequests requests = new RepeatableRequests(Duration.ofMillis(200), Duration.ZERO);
    private final Map<String, Integer> attempts = new ConcurrentHashMap<>();

    private CompletableFuture<String> serve(String request) {
        boolean first = attempts.merge(request, 1, Integer::sum) == 1;
        if (request.equals("broken") || first && request.equals("failed")) {
            return CompletableFuture.failedFuture(new IOException("no leader"));
        }
        return first && request.equals("lost") ? new CompletableFuture<>() : CompletableFuture.completedFuture("done");
    }

    @Test
    void aFillRepeatsOnlyTheRequestsThatFailedOrHadNoAnswer() throws InterruptedException {
        requests.sendAll(List.of("lost", "failed", "good").iterator(), 2, this::serve);

        assertThat(attempts).isEqualTo(Map.of("lost", 2, "failed", 2, "good", 1));
    }

    @Test
    void aQueryWithoutAnAnswerIsRepeated() {
        assertThat(requests.send(() -> serve("lost"))).isEqualTo("done");
    }

    @Test
    void theLastFailureIsReported() {
        assertThatThrownBy(() -> requests.send(() -> serve("broken")))
                .isInstanceOf(ProcessFailedException.class)
                .hasMessageContaining("no leader");
        assertThat(attempts).containsEntry("broken", RepeatableRequests.ATTEMPTS);
    }
}
