package io.quorate.statemachine.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A future that the application gets, or a stage that depends on one. Completing it runs the application's callbacks, so the event loop
 * only stores the answer, and {@link Callbacks} completes it. If all callback threads are taken, a caller that waits for the future or
 * for one of its stages completes it instead.
 */
final class AnswerFuture<T> extends CompletableFuture<T> {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long EXHAUSTED_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Callbacks callbacks;
    /** The future of the request, which is this one unless this is a dependent stage. */
    private final AnswerFuture<?> request;
    /** The requests that the stages of this request have gone on with. Replaced while this is locked. */
    private volatile List<AnswerFuture<?>> sequels = List.of();

    // The lock of Callbacks publishes the answer.
    private T value;
    private Throwable failure;

    /** When it entered the queue of {@link Callbacks}, whose lock guards it; 0 while it is not in the queue. */
    long queuedTick;

    AnswerFuture(Callbacks callbacks) {
        this.callbacks = callbacks;
        this.request = this;
    }

    private AnswerFuture(AnswerFuture<?> request) {
        this.callbacks = request.callbacks;
        this.request = request;
    }

    /** Completes a future of Quorate's own code. One of the application gets its answer, and is added to {@code forCallbacks}. */
    static <T> void settle(CompletableFuture<T> future, T answer, Throwable cause, List<AnswerFuture<?>> forCallbacks) {
        if (future instanceof AnswerFuture<T> handedOut) {
            handedOut.answer(answer, cause);
            forCallbacks.add(handedOut);
        } else if (cause == null) {
            future.complete(answer);
        } else {
            future.completeExceptionally(cause);
        }
    }

    /** Stores the answer without running any callback. The failure is null if there is a value. */
    void answer(T answer, Throwable cause) {
        value = answer;
        failure = cause;
    }

    /** Completes the future with the stored answer, and runs its callbacks. */
    void deliver() {
        if (failure == null) {
            complete(value);
        } else {
            completeExceptionally(failure);
        }
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new AnswerFuture<>(request);
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> next) {
        return super.thenCompose(next.andThen(stage -> {
            if (stage instanceof AnswerFuture<?> sequel && sequel.request != request) {
                request.addSequel(sequel.request);
            }
            return stage;
        }));
    }

    private synchronized void addSequel(AnswerFuture<?> sequel) {
        List<AnswerFuture<?>> more = new ArrayList<>(sequels);
        more.add(sequel);
        sequels = more;
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        await(Long.MAX_VALUE);
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        await(Math.max(0, unit.toNanos(timeout)));
        return super.get(0, unit);
    }

    @Override
    public T join() {
        boolean interrupted = false;
        while (!isDone()) {
            try {
                await(Long.MAX_VALUE);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return super.join();
    }

    /** Returns when this is done, or after the timeout. */
    private void await(long timeoutNanos) throws InterruptedException {
        if (isDone()) {
            return;
        }
        callbacks.beforeWaiting();
        long start = System.nanoTime();
        for (long left = timeoutNanos; left > 0; left = timeoutNanos - (System.nanoTime() - start)) {
            boolean exhausted = callbacks.isExhausted();
            if (exhausted) {
                deliverOwnAnswers();
            }
            if (endsWithin(Math.min(left, exhausted ? EXHAUSTED_POLL_NANOS : POLL_NANOS))) {
                return;
            }
        }
    }

    private boolean endsWithin(long nanos) throws InterruptedException {
        try {
            super.get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | CancellationException | TimeoutException e) {
            return isDone();
        }
    }

    private void deliverOwnAnswers() {
        Set<AnswerFuture<?>> seen = new HashSet<>(List.of(request));
        Queue<AnswerFuture<?>> open = new ArrayDeque<>(seen);
        while (!open.isEmpty() && !isDone()) {
            AnswerFuture<?> next = open.remove();
            if (callbacks.tryWithdraw(next)) {
                next.deliver();
                callbacks.beforeWaiting();
            }
            next.sequels.stream().filter(seen::add).forEach(open::add);
        }
    }
}
