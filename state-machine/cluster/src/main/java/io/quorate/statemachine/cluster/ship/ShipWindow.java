package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Requests on their way over one link: several at a time, answered in their order. Owned by one thread. */
final class ShipWindow {
    /** Sent and not answered, at most. */
    private static final int SIZE = 8;

    static final Duration PATIENCE = Duration.ofSeconds(20);

    /** Well below the shortest silence after which a standby promotes itself. */
    static final Duration PING_EACH = Duration.ofSeconds(4);

    /** Of the slowest connection that a sender waits for. */
    private static final int LEAST_BYTES_PER_SECOND = 2 << 10;

    /** Hears of what a standby has taken, so long after it was sent. */
    interface Listener {
        void taken(ShipAnswer answer, Duration after);
    }

    private record Sent(long nanos, int bytes, CompletableFuture<ShipAnswer> answer) {}

    private final StandbyLink link;
    private final Listener listener;
    private final Optional<Runnable> ping;
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private long sentBytes;
    /** When the standby last answered a request or a ping, or a request was sent with none before it. */
    private long heardNanos = System.nanoTime();

    ShipWindow(StandbyLink link, Listener listener) {
        this(link, listener, Optional.empty());
    }

    /**
     * @param ping asks the standby over another connection, and throws {@link StandbyLostException} if it does not answer. With it a large
     *     request gets more time than {@link #PATIENCE}, and the standby hears of its primary while the request is on its way
     */
    ShipWindow(StandbyLink link, Listener listener, Optional<Runnable> ping) {
        this.ping = ping;
        this.link = link;
        this.listener = listener;
    }

    /** The time that so many bytes take on the slowest connection that a sender waits for, in whole seconds. */
    static Duration transferTime(int bytes) {
        return Duration.ofSeconds(bytes / LEAST_BYTES_PER_SECOND);
    }

    /** Sends one request alone, and waits for its answer, also where that is a refusal. */
    ShipAnswer ask(ShipRequest request) {
        long begin = System.nanoTime();
        ShipAnswer answer = await(link.send(request), request.record().length());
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
        if (inFlight.isEmpty()) {
            heardNanos = System.nanoTime();
        }
        inFlight.add(new Sent(System.nanoTime(), request.record().length(), link.send(request)));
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
            await(
                    CompletableFuture.anyOf(inFlight.peek().answer(), other).exceptionally(toldLater -> null),
                    inFlight.peek().bytes());
            takeAnswers(SIZE);
        }
    }

    long sentBytes() {
        return sentBytes;
    }

    private void takeAnswers(int fewerThan) {
        while (!inFlight.isEmpty()
                && (inFlight.size() >= fewerThan || inFlight.peek().answer().isDone())) {
            ShipAnswer answer = await(inFlight.peek().answer(), inFlight.peek().bytes());
            heardNanos = System.nanoTime();
            if (answer.refusal().isPresent()) {
                throw new StandbyRefusedException(answer);
            }
            listener.taken(
                    answer, Duration.ofNanos(System.nanoTime() - inFlight.poll().nanos()));
        }
    }

    private <T> T await(CompletableFuture<T> answer, int bytes) {
        Duration timeout = ping.isPresent() ? PATIENCE.plus(transferTime(bytes)) : PATIENCE;
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                long now = System.nanoTime();
                long untilPing = ping.isPresent() ? heardNanos + PING_EACH.toNanos() - now : Long.MAX_VALUE;
                return answer.get(Math.min(untilPing, deadline - now), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StandbyLostException("no more is sent", e);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof StandbyLostException lost
                        ? lost
                        : new StandbyLostException("sending failed: " + e.getCause(), e);
            } catch (TimeoutException e) {
                if (System.nanoTime() - deadline >= 0) {
                    throw new StandbyLostException("no answer within " + timeout.toSeconds() + " s", e);
                }
                ping.ifPresent(Runnable::run);
                heardNanos = System.nanoTime();
            }
        }
    }
}
