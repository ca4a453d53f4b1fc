package io.quorate.tables.consumer;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.consumer.LeasedEvents.Item;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests.Advance;
import io.quorate.tables.wire.OutboxRequests.Claim;
import io.quorate.tables.wire.OutboxRequests.Claimed;
import io.quorate.tables.wire.OutboxRequests.Ready;
import io.quorate.tables.wire.OutboxRequests.ReadyEvent;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.tables.wire.StoredEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * One consumer's sweeps over the keys of one shard. It remembers only whose turn it is and when to look again, so a consumer may continue with
 * another lane at any time. Thread-safe.
 */
final class ShardLane {
    /** The least time between two attempts while the shard cannot be watched. */
    static final long POLL_MILLIS = 200;

    /**
     * The end of an attempt.
     *
     * @param quiet the only page of the sweep, if that had no events. Any change then shows in a watch of that page
     * @param waitMillis the longest time until the next attempt
     */
    record Found(Optional<LeasedEvents> events, Optional<Ready> quiet, long waitMillis) {}

    final ShardPages pages;
    private final String outbox;

    // Guarded by this.
    private final HoldClock clock = new HoldClock();
    private Optional<String> cursor = Optional.empty();
    private boolean rowsDue;
    private boolean leftSome;
    private boolean swept;

    ShardLane(String outbox) {
        this.outbox = outbox;
        this.pages = new ShardPages(outbox);
    }

    /** Returns true once a sweep has passed all keys, and has left no event that it could have taken. */
    synchronized boolean isSwept() {
        return swept;
    }

    /**
     * Leases the next page that has ready events, or finds that a whole sweep has none.
     *
     * @param wanted false once the caller no longer waits
     */
    CompletableFuture<Found> attempt(ShardClient shard, OutboxConsumer.Demand demand, BooleanSupplier wanted) {
        Attempt attempt = new Attempt(shard, demand, wanted);
        Optional<String> after;
        boolean advances;
        synchronized (this) {
            after = cursor;
            advances = rowsDue;
            rowsDue = false;
        }
        return advances ? attempt.advance() : attempt.sweep(after, false);
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Its steps run one after the other. */
    private final class Attempt {
        private final ShardClient shard;
        private final OutboxConsumer.Demand demand;
        private final BooleanSupplier wanted;
        private final long startMillis = nowMillis();
        private long dueMillis = Long.MAX_VALUE;
        private boolean mayAdvance = true;

        Attempt(ShardClient shard, OutboxConsumer.Demand demand, BooleanSupplier wanted) {
            this.shard = shard;
            this.demand = demand;
            this.wanted = wanted;
        }

        CompletableFuture<Found> advance() {
            long askedMillis = nowMillis();
            return LeaseCommands.append(shard, new Advance(outbox).encode()).thenCompose(answer -> {
                synchronized (ShardLane.this) {
                    clock.advanced(askedMillis);
                    rowsDue = false;
                }
                mayAdvance = Advance.ANSWER.decode(answer);
                dueMillis = Long.MAX_VALUE;
                return sweep(Optional.empty(), true);
            });
        }

        CompletableFuture<Found> sweep(Optional<String> after, boolean passedStart) {
            boolean whole = passedStart || after.isEmpty();
            long askedMillis = nowMillis();
            return pages.read(shard, after, demand.terms())
                    .thenCompose(page -> pages.describe(shard, page)
                            .thenCompose(description -> {
                                demand.check().accept(description);
                                return take(page, description, askedMillis);
                            })
                            .thenCompose(events -> events.isPresent() || !wanted.getAsBoolean()
                                    ? CompletableFuture.completedFuture(new Found(events, Optional.empty(), 0))
                                    : page.next().isPresent() || !whole
                                            ? sweep(page.next(), whole)
                                            : end(page, after.isEmpty())));
        }

        private CompletableFuture<Found> end(Ready last, boolean onlyPage) {
            long nowMillis = nowMillis();
            if (mayAdvance && (last.rowsDue() || dueMillis <= nowMillis)) {
                return advance();
            }
            boolean quiet = onlyPage && last.events().isEmpty() && !last.rowsDue();
            long waitMillis = quiet ? Long.MAX_VALUE : Math.max(POLL_MILLIS, 4 * (nowMillis - startMillis));
            if (dueMillis != Long.MAX_VALUE) {
                waitMillis = Math.min(waitMillis, Math.max(dueMillis - nowMillis, 0));
            }
            return CompletableFuture.completedFuture(
                    new Found(Optional.empty(), Optional.of(last).filter(_ -> quiet), waitMillis));
        }

        private CompletableFuture<Optional<LeasedEvents>> take(Ready page, Description description, long askedMillis) {
            if (!wanted.getAsBoolean()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            List<ReadyEvent> events = page.events().stream()
                    .filter(event -> !demand.skips().test(event.key().key()))
                    .toList();
            note(page, askedMillis);
            long askedNanos = System.nanoTime();
            return claim(events, page.leases()).thenApply(claimed -> {
                List<Item> items = items(events, claimed);
                synchronized (ShardLane.this) {
                    leftSome |= items.size() < events.size();
                    if (page.next().isEmpty()) {
                        swept |= !leftSome && !page.rowsDue();
                        leftSome = false;
                    }
                }
                return Optional.of(new LeasedEvents(shard, claimed.lease(), askedNanos, description, items))
                        .filter(_ -> !items.isEmpty());
            });
        }

        /** Moves the cursor before the claim, so that a page which cannot be claimed holds up no other. */
        private void note(Ready page, long askedMillis) {
            boolean cut = !page.cut().stream().allMatch(demand.skips());
            synchronized (ShardLane.this) {
                cursor = page.next();
                leftSome |= cut;
                rowsDue = page.rowsDue() && page.next().isEmpty();
                dueMillis =
                        Math.min(dueMillis, clock.dueMillis(page, askedMillis).orElse(Long.MAX_VALUE));
            }
        }

        /** The answer may cover only the first events. */
        private CompletableFuture<Claimed> claim(List<ReadyEvent> events, boolean leases) {
            if (events.isEmpty() || !leases) {
                return CompletableFuture.completedFuture(new Claimed(0, Collections.nCopies(events.size(), 1)));
            }
            LeaseTerms terms = demand.terms();
            List<EventKey> keys = events.stream().map(ReadyEvent::key).toList();
            return LeaseCommands.append(
                            shard, new Claim(outbox, terms.leaseMillis(), terms.maxAttempts(), keys).encode())
                    .thenApply(Claimed.CODEC::decode)
                    .exceptionallyCompose(failure -> LeaseCommands.isTooLarge(failure)
                            ? claim(events.subList(0, events.size() / 2), true)
                            : CompletableFuture.failedFuture(failure));
        }

        /** Leaves out the keys that another consumer has got, and sets an event aside that was too large for the page. */
        private List<Item> items(List<ReadyEvent> events, Claimed claimed) {
            List<Item> items = new ArrayList<>();
            Set<String> blocked = new HashSet<>();
            for (int i = 0; i < claimed.attempts().size(); i++) {
                ReadyEvent event = events.get(i);
                int attempt = claimed.attempts().get(i);
                if (attempt == 0 || blocked.contains(event.key().key())) {
                    continue;
                } else if (!event.stored().isEmpty()) {
                    items.add(new Item(event.key(), StoredEvent.decode(event.stored()), attempt));
                    continue;
                }
                blocked.add(event.key().key());
                String reason = "the event is too large for any consumer";
                LeaseCommands.send(
                        shard,
                        LeaseCommands.settle(outbox, claimed.lease(), Verdict.HOPELESS, List.of(event.key()), reason));
            }
            return items;
        }
    }
}
