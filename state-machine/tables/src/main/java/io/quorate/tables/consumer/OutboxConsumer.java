package io.quorate.tables.consumer;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.consumer.ShardLane.Found;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Gets the events of one outbox from the shards of a route. The shards take turns. One that is slow to answer keeps its request, while the next one
 * is asked as well, and one that has failed is not waited for at all. So a shard that is down holds up no other. Thread-safe; it never blocks.
 */
public final class OutboxConsumer {
    /** The next shard is asked after twice the time of a shard's last attempt, but within these limits. */
    private static final long MIN_HEAD_START_MILLIS = 250;

    private static final long MAX_HEAD_START_MILLIS = 5000;

    /** A request that is not to wait for events still waits this long for a slow shard. */
    private static final long MIN_WAIT_FOR_SHARD_MILLIS = 2000;

    private static final long RETRY_MILLIS = 500;

    /** Returns the client of a shard. */
    public interface Reach extends Function<ShardId, CompletableFuture<ShardClient>> {}

    /**
     * What one request is for.
     *
     * @param skips the routing keys to leave alone. Any thread may call it
     * @param check sees the catalog before a claim, and throws if the consumer cannot read the shard's events
     * @param executor continues after a wait
     */
    public record Demand(
            LeaseTerms terms,
            long waitMillis,
            Predicate<String> skips,
            Consumer<Description> check,
            Executor executor) {}

    /** A shard, and how its last attempt went. */
    private static final class Turn {
        final ShardLane lane;
        volatile long headStartMillis = MIN_HEAD_START_MILLIS;
        volatile Optional<Throwable> failure = Optional.empty();
        volatile boolean foundNone;

        /** An attempt that has outlasted its head start. No further one begins until it has ended. */
        volatile CompletableFuture<?> overdue = CompletableFuture.completedFuture(null);

        Turn(String outbox) {
            this.lane = new ShardLane(outbox);
        }
    }

    private final String outbox;
    private final Map<ShardId, Turn> turns = new ConcurrentHashMap<>();
    private volatile Optional<ShardId> lastServed = Optional.empty();

    public OutboxConsumer(String outbox) {
        this.outbox = outbox;
    }

    /**
     * Returns the events of the first shard that has some ready, or nothing after the wait. It fails only if all shards do. If the future is
     * cancelled, events that are leased later are released.
     */
    public CompletableFuture<Optional<LeasedEvents>> receive(List<ShardId> shards, Reach reach, Demand demand) {
        turns.keySet().retainAll(new HashSet<>(shards));
        List<ShardId> order = new ArrayList<>(shards);
        Collections.rotate(order, -1 - lastServed.map(shards::indexOf).orElse(-1));
        return new Request(order, reach, demand).begin();
    }

    /** Returns why a shard's last attempt has failed. */
    public Optional<Throwable> failureOf(ShardId shard) {
        return turnOf(shard).failure;
    }

    /** Returns true once a sweep over a shard has left no event that it could have taken. */
    public boolean hasSwept(ShardId shard) {
        return turnOf(shard).lane.isSwept();
    }

    /** Returns true if a shard's last attempt has found no ready event. */
    public boolean hasFoundNone(ShardId shard) {
        return turnOf(shard).foundNone;
    }

    /** Returns true if all these shards have answered, and none has the outbox. */
    public boolean isUnknownTo(List<ShardId> shards) {
        return shards.stream().allMatch(shard -> turnOf(shard).lane.pages.lacksOutbox());
    }

    /** Gives events back without waiting. If that fails, their lease runs out. */
    private void release(LeasedEvents events) {
        LeaseCommands.send(
                events.shard(), LeaseCommands.settle(outbox, events.lease(), Verdict.RELEASED, events.keys(), ""));
    }

    /** The shards of a unit test have no timeout. Their time stands still, and only the test's thread may call them. */
    public static boolean isStandIn(ShardClient shard) {
        return shard.defaultTimeout().isZero();
    }

    private Turn turnOf(ShardId shard) {
        return turns.computeIfAbsent(shard, _ -> new Turn(outbox));
    }

    /** One call of {@link #receive}. Each shard has a loop of its own, and all end with the result. */
    private final class Request {
        private final List<ShardId> shards;
        private final Reach reach;
        private final Demand demand;
        private final CompletableFuture<Optional<LeasedEvents>> result = new CompletableFuture<>();

        /** The shards are watched only once each has had its turn, so a busy consumer has no watches. */
        private final CompletableFuture<Void> allAsked = new CompletableFuture<>();

        // Guarded by this.
        private final Set<ShardId> empty = new HashSet<>();
        private final Set<ShardId> failed = new HashSet<>();
        private boolean waited;
        private boolean waitedForShards;

        Request(List<ShardId> shards, Reach reach, Demand demand) {
            this.shards = shards;
            this.reach = reach;
            this.demand = demand;
            this.waited = demand.waitMillis() <= 0;
        }

        CompletableFuture<Optional<LeasedEvents>> begin() {
            ask(0);
            if (demand.waitMillis() > 0) {
                timer(demand.waitMillis(), () -> update(() -> waited = true));
            }
            timer(MIN_WAIT_FOR_SHARD_MILLIS, () -> update(() -> waitedForShards = true));
            return result;
        }

        private void timer(long millis, Runnable step) {
            after(new CompletableFuture<>(), millis, step);
        }

        /** Takes a step after an event or a time, unless the request has ended. A shared event keeps no reference to an ended request. */
        private void after(CompletableFuture<?> event, long millis, Runnable step) {
            if (result.isDone()) {
                return;
            }
            CompletableFuture<Object> first = CompletableFuture.anyOf(event, result);
            if (millis < Long.MAX_VALUE) {
                first.completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
            }
            first.whenComplete((_, _) -> {
                if (!result.isDone()) {
                    try {
                        step.run();
                    } catch (RuntimeException e) { // The executor has shut down.
                        result.completeExceptionally(e);
                    }
                }
            });
        }

        private void ask(int index) {
            if (index == shards.size()) {
                allAsked.complete(null);
                return;
            }
            ShardId shard = shards.get(index);
            Turn turn = turnOf(shard);
            if (!turn.overdue.isDone()) {
                after(turn.overdue, Long.MAX_VALUE, () -> again(shard));
                ask(index + 1);
                return;
            }
            long headStartMillis = turn.failure.isPresent() ? 0 : turn.headStartMillis;
            CompletableFuture<?> attempt = attempt(shard);
            after(attempt, headStartMillis, () -> {
                if (!attempt.isDone() && shards.size() > 1) {
                    turn.overdue = attempt;
                }
                ask(index + 1);
            });
        }

        private void again(ShardId shard) {
            demand.executor().execute(() -> attempt(shard));
        }

        private CompletableFuture<?> attempt(ShardId shard) {
            Turn turn = turnOf(shard);
            long startNanos = System.nanoTime();
            return CompletableFuture.completedFuture(shard)
                    .thenCompose(reach)
                    .thenCompose(client -> turn.lane
                            .attempt(client, demand, () -> !result.isDone())
                            .thenAccept(found -> {
                                long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                                turn.headStartMillis =
                                        Math.clamp(2 * tookMillis, MIN_HEAD_START_MILLIS, MAX_HEAD_START_MILLIS);
                                turn.failure = Optional.empty();
                                turn.foundNone = found.events().isEmpty() && !result.isDone();
                                answered(shard, client, found);
                            }))
                    .exceptionally(failure -> {
                        failed(shard, LeaseCommands.cause(failure));
                        return null;
                    });
        }

        private void answered(ShardId shard, ShardClient client, Found found) {
            if (found.events().isPresent()) {
                if (!result.isDone()) {
                    lastServed = Optional.of(shard);
                }
                if (!result.complete(found.events())) {
                    release(found.events().get());
                }
                return;
            }
            update(() -> empty.add(shard));
            after(allAsked, Long.MAX_VALUE, () -> {
                if (found.quiet().isEmpty() || isStandIn(client)) {
                    long millis = found.quiet().isEmpty() ? found.waitMillis() : ShardLane.POLL_MILLIS;
                    timer(millis, () -> again(shard));
                    return;
                }
                CompletableFuture<?> change = turnOf(shard)
                        .lane
                        .pages
                        .changeFrom(client, found.quiet().get());
                after(change, found.waitMillis(), () -> {
                    if (change.isCompletedExceptionally()) {
                        timer(ShardLane.POLL_MILLIS, () -> again(shard));
                    } else {
                        again(shard);
                    }
                });
            });
        }

        private void failed(ShardId shard, Throwable failure) {
            turnOf(shard).failure = Optional.of(failure);
            boolean all;
            synchronized (this) {
                empty.remove(shard);
                failed.add(shard);
                all = empty.isEmpty() && failed.size() == shards.size();
            }
            if (all) {
                result.completeExceptionally(failure);
            }
            update(() -> {});
            timer(RETRY_MILLIS, () -> again(shard));
        }

        /** Makes a change, and ends the request without events if it has waited enough. */
        private void update(Runnable change) {
            boolean ends;
            synchronized (this) {
                change.run();
                boolean allAnswered =
                        shards.stream().allMatch(shard -> empty.contains(shard) || failed.contains(shard));
                ends = waited && !empty.isEmpty() && (allAnswered || waitedForShards);
            }
            if (ends) {
                result.complete(Optional.empty());
            }
        }
    }
}
