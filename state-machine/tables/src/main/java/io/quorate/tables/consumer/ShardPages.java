package io.quorate.tables.consumer;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.watch.QueryWatch;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests.ReadReady;
import io.quorate.tables.wire.OutboxRequests.Ready;
import io.quorate.tables.wire.OutboxRequests.ReadyEvent;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.Reserved.Description;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads and watches the pages of one outbox in one shard, and keeps the shard's catalog. Thread-safe. */
final class ShardPages {
    private static final TupleCodec<Description> DESCRIPTIONS =
            Codecs.NEWEST.lenient().of(Description.class);

    /** A watch that no consumer needs any more ends after this time. */
    private static final long WATCH_MILLIS = 20_000;

    private record Known(Bytes catalog, Description description) {}

    private final String outbox;
    private volatile Optional<Known> known = Optional.empty();

    // Guarded by this. All waiting consumers share it.
    private CompletableFuture<?> change = CompletableFuture.completedFuture(null);

    ShardPages(String outbox) {
        this.outbox = outbox;
    }

    CompletableFuture<Ready> read(ShardClient shard, Optional<String> after, LeaseTerms terms) {
        return query(shard, new ReadReady(outbox, after, terms.maxEvents(), terms.maxAttempts()).encode())
                .thenApply(Ready.CODEC::decode)
                .exceptionallyCompose(failure -> isUnknownRequest(failure)
                        ? readFromRelease09(shard, after, terms.maxEvents())
                        : CompletableFuture.failedFuture(failure));
    }

    /** A node also denies a request that it does not know to a caller with permissions in place of a role. */
    private static boolean isUnknownRequest(Throwable failure) {
        return LeaseCommands.cause(failure) instanceof IllegalArgumentException
                || LeaseCommands.reasonOf(failure).equals(Optional.of(RejectReason.PERMISSION_DENIED));
    }

    private CompletableFuture<Ready> readFromRelease09(ShardClient shard, Optional<String> after, int maxEvents) {
        return query(shard, new Reserved.ReadEvents(outbox, after.map(EventKey::endOf)).encode())
                .thenApply(RawPage.CODEC::decode)
                .thenApply(page -> {
                    List<ReadyEvent> events = page.rows().stream()
                            .limit(maxEvents)
                            .map(row -> new ReadyEvent(EventKey.decode(row.key()), row.row()))
                            .toList();
                    Optional<String> next = events.size() < page.rows().size()
                            ? Optional.of(events.getLast().key().key())
                            : page.next().map(last -> EventKey.decode(last).key());
                    return new Ready(
                            events, next, next.stream().toList(), Bytes.EMPTY, false, false, 0, Optional.empty());
                });
    }

    private static CompletableFuture<Bytes> query(ShardClient shard, Bytes query) {
        return shard.query(query, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY)
                .thenApply(QueryResult::value);
    }

    /** Returns a catalog that is at least as new as a page. */
    CompletableFuture<Description> describe(ShardClient shard, Ready page) {
        // A catalog lists a dropped outbox only while that has events, and a node of release 0.9 does not name its
        // catalog.
        Optional<Known> current = known.filter(it -> it.catalog().equals(page.catalog()))
                .filter(it -> page.events().isEmpty() || !page.catalog().isEmpty())
                .filter(it -> lists(it.description())
                        || page.events().isEmpty() && !page.catalog().isEmpty());
        return current.isPresent()
                ? CompletableFuture.completedFuture(current.get().description())
                : query(shard, new Reserved.Describe().encode()).thenApply(answer -> {
                    Description description = DESCRIPTIONS.decode(answer);
                    known = Optional.of(new Known(page.catalog(), description));
                    return description;
                });
    }

    private boolean lists(Description description) {
        return description.catalog().outboxes().stream()
                .anyMatch(it -> it.name().equals(outbox));
    }

    /** Returns true if the shard has answered, and does not have the outbox. */
    boolean lacksOutbox() {
        return known.filter(it -> !lists(it.description())).isPresent();
    }

    /** Completes when the first page may differ from one without events. It fails if the shard cannot be watched. */
    CompletableFuture<?> changeFrom(ShardClient shard, Ready quiet) {
        CompletableFuture<Ready> own = new CompletableFuture<>();
        synchronized (this) {
            if (!change.isDone()) {
                return change;
            }
            change = own;
        }
        LeaseTerms oneEvent = LeaseTerms.DEFAULT.withMaxEvents(1);
        QueryWatch<Ready> pages = new QueryWatch<>(watched -> read(watched.apply(shard), Optional.empty(), oneEvent));
        pages.next()
                .thenCompose(first -> first.equals(quiet)
                        ? pages.next().completeOnTimeout(first, WATCH_MILLIS, TimeUnit.MILLISECONDS)
                        : CompletableFuture.completedFuture(first))
                .whenComplete((page, failure) -> {
                    pages.close();
                    if (failure == null) {
                        own.complete(page);
                    } else {
                        own.completeExceptionally(failure);
                    }
                });
        return own;
    }
}
