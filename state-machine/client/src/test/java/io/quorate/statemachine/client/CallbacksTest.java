package io.quorate.statemachine.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.wal.engine.ThreadOwner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CallbacksTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final ThreadOwner threads = new ThreadOwner();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Callbacks callbacks = new Callbacks(threads, new BlockedCallbacks(threads, warnings::add));
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @AfterEach
    void allThreadsEnd() {
        release.complete(null);
        callbacks.close(System.nanoTime() + LONG.toNanos());
        await().atMost(LONG).until(() -> threads.stopAndAwait().isEmpty());
    }

    @Test
    void callbacksRunInTheOrderOfTheAnswersAlsoAfterOneThatThrowsOrInterrupts() {
        List<Integer> seen = new CopyOnWriteArrayList<>();
        answer(100, number -> {
            seen.add(Thread.currentThread().isInterrupted() ? -1 : number);
            Thread.currentThread().interrupt();
            throw new AssertionError("in a callback");
        });
        callbacks.awaitDelivery(System.nanoTime() + LONG.toNanos());
        assertThat(seen).isEqualTo(IntStream.range(0, 100).boxed().toList());
    }

    @Test
    void blockedCallbacksAreOvertakenAndNamedOnce() {
        answer(5, number -> release.join());
        CompletableFuture<Integer> later = new CompletableFuture<>();
        answer(1, later::complete);
        assertThat(later).succeedsWithin(LONG);

        await().atMost(LONG).until(() -> !warnings.isEmpty());
        assertThat(warnings)
                .singleElement()
                .asString()
                .containsPattern("second at \\S*CallbacksTest.lambda\\$blockedCallbacksAreOvertakenAndNamedOnce");
    }

    @Test
    void whenAllThreadsAreTakenACallerCompletesItsOwnFutures() throws Exception {
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        answer(2 * Callbacks.MAX_WORKERS, number -> {
            used.add(Thread.currentThread());
            release.join();
        });
        await().atMost(LONG).until(() -> used.size() == Callbacks.MAX_WORKERS);

        assertThat(answered(1).thenApply(one -> one + 1).join()).isEqualTo(2);
        assertThat(answered(1).thenCompose(one -> answered(3)).get()).isEqualTo(3);
        assertThat(answered(4).get(30, TimeUnit.SECONDS)).isEqualTo(4);
        assertThat(used).hasSize(Callbacks.MAX_WORKERS);
        assertThat(callbacks.backlog()).isEqualTo(Callbacks.MAX_WORKERS);
        assertThat(callbacks.awaitBacklogBelow(1, System.nanoTime())).isFalse();

        release.complete(null);
        assertThat(callbacks.awaitBacklogBelow(1, System.nanoTime() + LONG.toNanos()))
                .isTrue();
    }

    @Test
    void aBlockedCallbackDoesNotHoldBackTheRequestThatItMade() {
        CompletableFuture<Void> woken = new CompletableFuture<>();
        answer(1, number -> {
            callbacks.wake(() -> woken.complete(null));
            release.join();
        });
        assertThat(woken).succeedsWithin(LONG);
    }

    @Test
    void waitingEndsAsForAnyFuture() {
        AnswerFuture<Integer> future = new AnswerFuture<>(callbacks);
        assertThatThrownBy(() -> future.get(1, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        Thread.currentThread().interrupt();
        assertThatThrownBy(future::get).isInstanceOf(InterruptedException.class);

        Thread.currentThread().interrupt();
        assertThatThrownBy(future.copy().orTimeout(5, TimeUnit.MILLISECONDS)::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(TimeoutException.class);
        assertThat(Thread.interrupted()).isTrue();

        future.cancel(false);
        assertThatThrownBy(future::join).isInstanceOf(CancellationException.class);
    }

    private AnswerFuture<Integer> answered(int value) {
        AnswerFuture<Integer> future = new AnswerFuture<>(callbacks);
        future.answer(value, null);
        callbacks.deliver(List.of(future));
        return future;
    }

    private void answer(int count, Consumer<Integer> callback) {
        List<AnswerFuture<?>> batch = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            AnswerFuture<Integer> future = new AnswerFuture<>(callbacks);
            future.thenAccept(callback);
            AnswerFuture.settle(future, i, null, batch);
        }
        callbacks.deliver(batch);
    }
}
