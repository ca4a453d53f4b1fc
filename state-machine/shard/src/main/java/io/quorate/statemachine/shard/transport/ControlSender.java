package io.quorate.statemachine.shard.transport;

import io.quorate.statemachine.shard.transport.ControlStreams.UnaryCall;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * The calling end of one of the {@link ControlStreams}, until it breaks. A timeout does not end it: the other node may be overloaded, and
 * a silent connection is closed by its own watch. Thread-safe. Its monitor is not held while a caller's future completes.
 */
final class ControlSender extends ClientCall.Listener<Bytes> {
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

    private record Pending(String route, long deadlineNanos, UnaryCall unary, CompletableFuture<Bytes> answer) {
        void repeat() {
            long left = deadlineNanos - System.nanoTime();
            if (left <= 0) {
                answer.completeExceptionally(Status.DEADLINE_EXCEEDED
                        .withDescription("the node did not answer in time")
                        .asRuntimeException());
                return;
            }
            try {
                unary.make(Duration.ofNanos(left)).whenComplete((body, failure) -> {
                    if (failure == null) {
                        answer.complete(body);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        }
    }

    private final ScheduledExecutorService timer;
    private final Set<String> routes = new HashSet<>();
    private final Map<Long, Pending> pending = new HashMap<>();

    private ManagedChannel channel;
    private ClientCall<Bytes, Bytes> call;
    private boolean accepted;
    private boolean ended;
    private boolean used = true;

    /** A call has timed out, and no answer has arrived since. Calls are unary meanwhile, in case only this connection is dead. */
    private boolean overdue;

    private long replaceableNanos;
    private long nextId;
    private long unaryCalls;

    /** When the timer will next check the deadlines. One task serves many calls, because each task wakes the timer's thread. */
    private OptionalLong checkNanos = OptionalLong.empty();

    ControlSender(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    /** Lets a route use the stream after its unary call has succeeded. Returns the number of such successes on all routes. */
    synchronized long admit(String route) {
        routes.add(route);

        return ++unaryCalls;
    }

    void open(Executor workers, Supplier<ManagedChannel> connect, Metadata headers) {
        try {
            workers.execute(() -> connect(connect, headers));
        } catch (RejectedExecutionException stopping) {
            close();
        }
    }

    private void connect(Supplier<ManagedChannel> connect, Metadata headers) {
        try {
            ManagedChannel opened = connect.get();
            ClientCall<Bytes, Bytes> started;
            synchronized (this) {
                if (ended) {
                    opened.shutdownNow();
                    return;
                }
                channel = opened;
                started = opened.newCall(ControlWire.STREAM, CallOptions.DEFAULT.withExecutor(Runnable::run));
                call = started;
            }
            started.start(this, headers);
            started.request(Integer.MAX_VALUE);
        } catch (RuntimeException e) {
            end(AFTER_FAILURE);
        }
    }

    /** Makes a call on the stream if that is open to the route, and otherwise the unary one. */
    CompletableFuture<Bytes> call(String route, Bytes request, Duration timeout, UnaryCall unary) {
        Pending added = new Pending(route, System.nanoTime() + timeout.toNanos(), unary, new CompletableFuture<>());
        return send(added, request) ? added.answer() : unary.make(timeout);
    }

    private synchronized boolean send(Pending added, Bytes request) {
        if (!accepted || ended || overdue || !routes.contains(added.route()) || !checkAt(added.deadlineNanos())) {
            return false;
        }
        used = true;
        pending.put(++nextId, added);
        call.sendMessage(new ControlWire.Request(nextId, added.route(), request).encode());
        return true;
    }

    /** Returns false if the timer has stopped. */
    private boolean checkAt(long nanos) {
        if (checkNanos.isEmpty() || nanos - checkNanos.getAsLong() < 0) {
            try {
                timer.schedule(() -> checkDeadlines(nanos), nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException stopped) {
                return false;
            }
            checkNanos = OptionalLong.of(nanos);
        }
        return true;
    }

    /** After a timeout, the other calls do not wait for their own deadlines. */
    private void checkDeadlines(long dueNanos) {
        List<Pending> unanswered;
        synchronized (this) {
            if (!checkNanos.equals(OptionalLong.of(dueNanos))) {
                return;
            }
            checkNanos = OptionalLong.empty();
            long now = System.nanoTime();
            OptionalLong left = pending.values().stream()
                    .mapToLong(each -> each.deadlineNanos() - now)
                    .min();
            if (left.isEmpty() || left.getAsLong() > 0 && checkAt(now + left.getAsLong())) {
                return;
            }
            overdue = true;
            unanswered = takePending();
        }
        unanswered.forEach(Pending::repeat);
    }

    private List<Pending> takePending() {
        List<Pending> all = new ArrayList<>(pending.values());
        pending.clear();
        return all;
    }

    @Override
    public synchronized void onHeaders(Metadata headers) {
        accepted = true;
    }

    @Override
    public void onMessage(Bytes message) {
        ControlWire.Answer answer = ControlWire.Answer.decode(message);
        Pending answered;
        synchronized (this) {
            overdue = false;
            answered = pending.remove(answer.id());
            if (answered == null) {
                return;
            }
            if (answer.body().isEmpty()) {
                routes.remove(answered.route());
            }
        }
        answer.body().ifPresentOrElse(answered.answer()::complete, answered::repeat);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        end(AFTER_FAILURE);
    }

    /** Returns whether the stream has carried a call since the last check. One that is never accepted counts as unused. */
    synchronized boolean wasUsed() {
        boolean was = used;
        used = false;
        return was;
    }

    synchronized boolean isReplaceable() {
        return ended && System.nanoTime() - replaceableNanos >= 0;
    }

    void close() {
        end(Duration.ZERO);
    }

    private void end(Duration pause) {
        List<Pending> unanswered;
        ManagedChannel open;
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
            replaceableNanos = System.nanoTime() + pause.toNanos();
            unanswered = takePending();
            open = channel;
        }
        if (open != null) {
            open.shutdownNow();
        }
        unanswered.forEach(Pending::repeat);
    }
}
