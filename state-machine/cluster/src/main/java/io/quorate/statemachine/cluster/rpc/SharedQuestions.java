package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Questions that are repeated until a node answers. Callers share a question that is still open. After a node has taken a question and not
 * answered it in time, the next one stays open for longer than any caller waits, so that a later caller gets the answer of an overloaded
 * node. Thread-safe.
 */
final class SharedQuestions<T> {
    static final int SLOW_FACTOR = 6;

    /** @param slow whether the call outlasts its callers */
    private record Question<T>(CompletableFuture<T> answer, boolean slow) {}

    private final Map<String, Question<T>> questions = new HashMap<>();

    /**
     * Returns an answer, or a failure after at most {@code wait}.
     *
     * @param key is equal for equal questions to one node
     * @param call makes the call with a timeout, without blocking
     */
    synchronized CompletableFuture<T> ask(
            String key, String address, Duration wait, Function<Duration, CompletableFuture<T>> call) {
        questions.values().removeIf(question -> question.answer().isDone() && !wasUnanswered(question));
        Question<T> question = questions.get(key);
        if (question == null || question.answer().isDone()) {
            boolean slow = question != null;
            question = new Question<>(call.apply(slow ? wait.multipliedBy(SLOW_FACTOR) : wait), slow);
            questions.put(key, question);
        }
        return question.slow() ? bounded(question, address, wait) : question.answer();
    }

    private static boolean wasUnanswered(Question<?> question) {
        return question.answer()
                .handle((answer, failure) -> failure != null
                        && Completions.cause(failure) instanceof AdminException refused
                        && refused.kind() == AdminError.NO_ANSWER
                        && AdminClient.isTimeout(refused))
                .join();
    }

    private CompletableFuture<T> bounded(Question<T> question, String address, Duration wait) {
        return question.answer()
                .copy()
                .orTimeout(wait.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new AdminException(
                                        AdminError.NO_ANSWER,
                                        "node at " + address + " does not answer 'status': no answer in time",
                                        Status.DEADLINE_EXCEEDED.asRuntimeException())
                                : failure));
    }
}
