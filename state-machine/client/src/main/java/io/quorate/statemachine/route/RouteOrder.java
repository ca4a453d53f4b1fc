package io.quorate.statemachine.route;

import io.quorate.statemachine.client.core.AppendOrder;
import io.quorate.statemachine.client.core.CallsByKey;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps the order of a route's appends for each key while the key moves to another shard. Thread-safe.
 *
 * <p>A shard's writer keeps the order of the appends that it has. So an append is sent at once if its predecessors are with the same
 * shard, which is the usual case. Otherwise it waits until they have been sent there too, or have ended.
 */
final class RouteOrder {
    private final Executor sender;

    // Guarded by this.
    private final CallsByKey<Call> order = new CallsByKey<>();
    private final TreeSet<Call> waiting = new TreeSet<>(Comparator.comparingLong(call -> call.number));
    private final WaitingRoom room = new WaitingRoom();
    private long calls;
    private boolean releasing;

    /** @param sender runs one task at a time, and may wait for the client's room */
    RouteOrder(Executor sender) {
        this.sender = sender;
    }

    /** Adds the newest append. The caller must {@link Call#end} it. */
    synchronized Call add(AppendOrder keys, int bytes, long deadlineNanos) {
        return new Call(keys, bytes, deadlineNanos);
    }

    /** One append through all its attempts. Its fields are guarded by the {@link RouteOrder}. */
    final class Call {
        private final long number = ++calls;
        private final CallsByKey<Call>.Place place;
        private final int bytes;
        private final long deadlineNanos;

        /** The shard that has the present attempt. */
        private Optional<ShardId> sentTo = Optional.empty();

        private boolean refused;

        // Only while it waits. The permit completes with false at the deadline.
        private ShardId target;
        private CompletableFuture<Boolean> permit;

        private Call(AppendOrder keys, int bytes, long deadlineNanos) {
            this.place = order.add(this, keys);
            this.bytes = bytes;
            this.deadlineNanos = deadlineNanos;
        }

        /** Makes an attempt when its turn has come. The result fails with a {@link ReadUnavailableException} if none was made. */
        <T> CompletableFuture<T> send(ShardId shard, Supplier<CompletableFuture<T>> attempt) {
            CompletableFuture<Boolean> turn = new CompletableFuture<>();
            // This is attached before the permit is visible, so that the thread that grants it makes the attempt.
            CompletableFuture<T> answer = turn.thenCompose(granted -> attempt(granted, shard, attempt));
            boolean now;
            synchronized (RouteOrder.this) {
                now = mayGoTo(shard);
                if (!now && !room.enter(bytes)) {
                    return unsent(
                            RejectReason.QUEUE_FULL, "too many appends wait while their keys move to shard " + shard);
                }
                if (!now) {
                    target = shard;
                    permit = turn;
                    waiting.add(this);
                }
            }
            if (now) {
                turn.complete(true);
            } else {
                turn.completeOnTimeout(false, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
            return answer;
        }

        private boolean mayGoTo(ShardId shard) {
            return !(refused && order.awaitsAnswers())
                    && place.predecessors().stream().allMatch(earlier -> earlier.sentTo.equals(Optional.of(shard)));
        }

        private <T> CompletableFuture<T> attempt(
                boolean granted, ShardId shard, Supplier<CompletableFuture<T>> attempt) {
            synchronized (RouteOrder.this) {
                stopWaiting(this);
                if (!granted) {
                    return unsent(
                            RejectReason.DEADLINE,
                            "the deadline passed while an earlier append for the key was unanswered");
                }
                if (place.isOvertaken()) {
                    return unsent(
                            RejectReason.UNAVAILABLE,
                            "it was refused, and a later append for the key has been sent since");
                }
            }
            CompletableFuture<T> answer = attempt.get();
            synchronized (RouteOrder.this) {
                sentTo = Optional.of(shard);
                if (place.predecessors().stream().anyMatch(earlier -> earlier.refused && earlier.sentTo.isEmpty())) {
                    place.awaitAnswer();
                }
            }
            releaseSoon();
            return answer;
        }

        /** Notes that the shard has refused the attempt, and that another one may follow. */
        void refused() {
            synchronized (RouteOrder.this) {
                sentTo = Optional.empty();
                refused = true;
                place.answered();
                place.refused(later -> later.sentTo.isPresent());
            }
            releaseSoon();
        }

        /** @param rejected true if the append has certainly had no effect */
        void end(boolean rejected) {
            synchronized (RouteOrder.this) {
                if (!rejected) {
                    place.overtake();
                }
                place.remove();
            }
            releaseSoon();
        }
    }

    private static <T> CompletableFuture<T> unsent(RejectReason reason, String why) {
        return CompletableFuture.failedFuture(new ReadUnavailableException(reason, why));
    }

    private void stopWaiting(Call call) {
        if (waiting.remove(call)) {
            room.leave(call.bytes);
        }
    }

    private void releaseSoon() {
        synchronized (this) {
            if (waiting.isEmpty() || releasing) {
                return;
            }
            releasing = true;
        }
        sender.execute(this::release);
    }

    /** Sends the waiting appends whose turn has come, in their order. */
    private void release() {
        List<Call> candidates;
        synchronized (this) {
            releasing = false;
            candidates = List.copyOf(waiting);
        }
        for (Call call : candidates) {
            CompletableFuture<Boolean> permit;
            synchronized (this) {
                if (!waiting.contains(call) || !call.mayGoTo(call.target)) {
                    continue;
                }
                permit = call.permit;
            }
            permit.complete(true);
        }
    }
}
