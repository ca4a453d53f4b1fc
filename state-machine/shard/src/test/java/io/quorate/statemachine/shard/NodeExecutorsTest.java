package io.quorate.statemachine.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class NodeExecutorsTest {
    @Test
    void aCallbackThatBlocksAfterATimeoutLeavesTheTimerToOtherDeadlines() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        try (NodeExecutors executors = NodeExecutors.create("n1")) {
            CompletableFuture<String> first = new CompletableFuture<>();
            CompletableFuture<String> second = new CompletableFuture<>();
            executors.forCaller(first).whenComplete((value, failure) -> release.join());
            CompletableFuture<String> waiting = executors.forCaller(second);

            executors.scheduler().execute(() -> {
                first.completeExceptionally(new TimeoutException());
                second.complete("answered");
            });

            try {
                assertThat(waiting).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("answered");
            } finally {
                release.complete(null);
            }
        }
    }
}
