package io.quorate.statemachine.ship;

import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Requests on their way over one link: several at a time, answered in their order. Owned by one thread. */
final class ShipWindow {
    /** Sent and not answered, at most. */
    private static final int SIZE = 8;

    static final Duration PATIENCE = Duration.ofSeconds(20);

    /** Hears of what a standby has taken, so long after it was sent. */
    interface Listener {
        void taken(ShipAnswer answer, Duration after);
    }

    private record Sent(long nanos, CompletableFuture<ShipAnswer> answer) {}

    private final StandbyLink link;
    private final Listener listener;
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private long sentBytes;

    ShipWindow(StandbyLink link, Listener listener) {
        this.link = link;
        this.listener = listener;
    }

    /** Sends one request alone, and waits for its answer, also where that is a refusal. */
    ShipAnswer ask(ShipRequest request) {
        long begin = System.nanoTime();
        ShipAnswer answer = await(link.send(request));
        if (answer.refusal().isEmpty()) {
            listener.taken(answer, Duration.ofNanos(System.nanoTime() - begin));
        }
        return answer;
    }

    /**
     * Sends one behind those before it; waits while too many are unanswered.
     *
     * @throws StandbyRefusedException if the standby refused one of those before it
     */
    void send(ShipRequest request) {
        inFlight.add(new Sent(System.nanoTime(), link.send(request)));
        sentBytes += request.record().length();
        takeAnswers(SIZE);
    }

    /** Waits until all are answered; else as {@link #send}. */
    void drain() {
        takeAnswers(1);
    }

    /** Takes answers as they come, until none is open or something else has ended: writers may wait for them. Else as {@link #send}. */
    void takeAnswersUntil(CompletableFuture<?> other) {
        while (!inFlight.isEmpty() && !other.isDone()) {
            await(CompletableFuture.anyOf(inFlight.peek().answer(), other).exceptionally(toldLater -> null));
            takeAnswers(SIZE);
        }
    }

    long sentBytes() {
        return sentBytes;
    }

    private void takeAnswers(int fewerThan) {
        while (!inFlight.isEmpty()
                && (inFlight.size() >= fewerThan || inFlight.peek().answer().isDone())) {
            ShipAnswer answer = await(inFlight.peek().answer());
            if (answer.refusal().isPresent()) {
                throw new StandbyRefusedException(answer);
            }
            listener.taken(
                    answer, Duration.ofNanos(System.nanoTime() - inFlight.poll().nanos()));
        }
    }

    private static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StandbyLostException("no more is sent", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StandbyLostException lost
                    ? lost
                    : new StandbyLostException("sending failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new StandbyLostException("no answer within " + PATIENCE.toSeconds() + " s", e);
        }
    }
}
