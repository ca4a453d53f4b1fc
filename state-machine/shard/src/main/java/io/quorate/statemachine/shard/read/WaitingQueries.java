package io.quorate.statemachine.shard.read;

import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.client.wire.WaitQuery.Outcome;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.store.apply.StateReader;
import io.quorate.statemachine.store.watch.ReadSet;
import io.quorate.statemachine.store.watch.Watchers;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallerText;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.resource.WatchRoom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the {@link WaitQuery waits} of one replica. A wait holds no thread and no snapshot. Thread-safe. */
final class WaitingQueries {
    /** A change is not reported earlier than this after a wait's arrival, which bounds the rate at which a watcher of a busy key reads. */
    private static final long MIN_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final StateReader reader;
    private final Watchers watchers;
    private final WatchRoom room;

    WaitingQueries(StateReader reader, Watchers watchers, WatchRoom room) {
        this.reader = reader;
        this.watchers = watchers;
        this.room = room;
    }

    /**
     * Holds a wait for between a quarter and a half of its timeout, so that the renewals of many watchers spread out.
     *
     * @param runner runs a query after its barrier
     * @return the caller may complete it, to end the wait early
     */
    CompletableFuture<QueryResult> await(
            WaitQuery wait, Duration timeout, Function<Supplier<QueryResult>, CompletableFuture<QueryResult>> runner) {
        long arrivedNanos = System.nanoTime();
        CompletableFuture<QueryResult> answer = new CompletableFuture<>();
        Runnable changed = () -> answerAt(answer, Outcome.CHANGED, arrivedNanos + MIN_HOLD_NANOS);
        // Entering before the barrier makes sure that a change of the replica's role is seen by one of the two.
        Watchers.Waiter waiter = watchers.enter(changed);
        answer.whenComplete((result, failure) -> waiter.leave());
        long quarter = timeout.toNanos() / 4;
        long endNanos = arrivedNanos + quarter + ThreadLocalRandom.current().nextLong(quarter + 1);
        // All of this runs on the query's thread, so no more waiters collect keys than there are such threads.
        Supplier<QueryResult> query = () -> {
            ReadSet read = new ReadSet();
            waiter.beginRead();
            QueryResult result = reader.query(wait.query(), read::recording);
            waiter.await(read);
            long bytes = WatchRoom.bytesOf(wait.query().length(), read.heapBytes());
            Optional<String> caller = CallerQuery.callerOf(wait.query()).map(CallerText::withoutClaims);
            if (room.tryTake(caller, bytes, wait.first())) {
                answer.whenComplete((outcome, failure) -> room.giveBack(caller, bytes));
                if (WaitQuery.digestOf(result.value()).equals(wait.digest())) {
                    answerAt(answer, Outcome.UNCHANGED, endNanos);
                } else {
                    changed.run();
                }
            } else {
                answerAt(answer, Outcome.FULL, arrivedNanos);
            }
            return new QueryResult(result.applied(), Bytes.EMPTY);
        };
        CompletableFuture.completedFuture(query).thenCompose(runner).whenComplete((ran, failure) -> {
            if (failure != null) {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    private static void answerAt(CompletableFuture<QueryResult> answer, Outcome outcome, long atNanos) {
        QueryResult result = new QueryResult(Lsn.ZERO, outcome.encode());
        long leftNanos = atNanos - System.nanoTime();
        if (leftNanos > 0) {
            answer.completeOnTimeout(result, leftNanos, TimeUnit.NANOSECONDS);
        } else {
            answer.complete(result);
        }
    }
}
