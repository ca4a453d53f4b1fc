package io.quorate.tests.tables;

import static io.quorate.tests.tables.Library.NOTICES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard.NoResultException;
import io.quorate.statemachine.route.ShardSet;
import io.quorate.tables.Event;
import io.quorate.tables.Refusal;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Library.Announce;
import io.quorate.tests.tables.Library.Notice;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxTest {
    private final ShardDriver shard = ShardDriver.of(Library::new, 1);
    private final TableClient library = Library.client(shard);

    @AfterEach
    void close() {
        shard.close();
    }

    private static List<Event<Notice>> deliver(TableClient client) {
        List<Event<Notice>> events = new ArrayList<>();
        assertThat(client.deliver(NOTICES, events::add)).isEqualTo(events.size());
        return events;
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    @Test
    void anEventIsStoredWithItsCommandAndDeliveredOnceIfNothingFails() {
        library.call(new Announce("a", List.of("one", "two")));
        assertThatThrownBy(() -> library.call(new Announce("a", List.of("lost", "never mind"))))
                .isInstanceOf(Refusal.class);
        library.call(new Announce("a", List.of("three")));
        shard.crash();

        List<Event<Notice>> events = deliver(library);
        long first = events.get(0).revision();
        assertThat(events).extracting(event -> event.value().text()).containsExactly("one", "two", "three");
        assertThat(events)
                .extracting(Event::id)
                .containsExactly("a/" + first + "/0", "a/" + first + "/1", "a/" + (first + 1) + "/0");
        assertThat(deliver(library)).isEmpty();
    }

    @Test
    void aFailedEventHoldsBackOnlyTheLaterOnesOfItsKeyAlsoOnLaterPages() {
        library.call(new Announce("a", numbers(0, 600)));
        library.call(new Announce("b", List.of("other")));
        List<String> accepted = new ArrayList<>();

        assertThatThrownBy(() -> library.deliver(NOTICES, event -> {
                    if (event.value().text().equals("2")) {
                        throw new IllegalStateException("the mail server is down");
                    }
                    accepted.add(event.value().text());
                }))
                .hasMessage("the mail server is down");
        assertThat(accepted).containsExactly("0", "1", "other");
        assertThat(deliver(library)).extracting(event -> event.value().text()).isEqualTo(numbers(2, 600));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCheckedExceptionOrAnErrorHoldsBackOnlyItsKey(boolean checked) {
        Throwable failure = checked ? new IOException("no mail server") : new NoClassDefFoundError("Mailer");
        List.of("a", "b", "c").forEach(branch -> library.call(new Announce(branch, List.of("text"))));

        assertThatThrownBy(() -> library.deliver(NOTICES, event -> {
                    if (event.key().equals("b")) {
                        OutboxTest.<RuntimeException>throwUndeclared(failure);
                    }
                }))
                .isInstanceOf(checked ? UndeclaredThrowableException.class : NoClassDefFoundError.class)
                .hasStackTraceContaining(failure.getMessage());
        assertThat(deliver(library)).extracting(Event::key).containsExactly("b");
    }

    @Test
    void aKeyThatNeverRunsOutOfEventsLeavesTheOthersTheirTurn() {
        library.call(new Announce("z", List.of("old")));
        library.call(new Announce("m", numbers(0, 600)));
        List<String> keys = new ArrayList<>();

        library.deliver(NOTICES, event -> {
            keys.add(event.key());
            if (keys.size() % 100 == 0 && keys.size() <= 1000) {
                library.call(new Announce("m", numbers(0, 100)));
            } else if (keys.size() == 1) {
                library.call(new Announce("a", List.of("before the cursor")));
            }
        });

        assertThat(keys).hasSize(1602);
        assertThat(keys.subList(256, 258)).containsExactly("z", "a");
    }

    @Test
    void anEventIsDeletedInTheShardThatHasItEvenIfTheRouteSendsItsKeyElsewhere() {
        try (ShardDriver other = ShardDriver.of(Library::new, 1)) {
            library.call(new Announce("z", List.of("stray")));
            Library.client(other).call(new Announce("z", List.of("same id")));
            TableClient route = TableClient.of(Library.SCHEMA, new ShardSet() {
                @Override
                public ShardClient atAll(Collection<Bytes> keys) {
                    return other.route().atAll(keys);
                }

                @Override
                public <T> CompletableFuture<Map<ShardId, T>> readAll(
                        Function<ShardClient, CompletableFuture<T>> read) {
                    return shard.route().readAll(read);
                }
            });

            assertThat(deliver(route)).hasSize(1);
            assertThat(deliver(route)).isEmpty();
            assertThat(deliver(Library.client(other))).hasSize(1);
        }
    }

    @Test
    void aDeliveryFollowsASplitThatComesBeforeItsDeletion() {
        library.call(new Announce("a", List.of("one")));
        library.call(new Announce("z", List.of("two")));
        TableClient route = TableClient.of(Library.SCHEMA, shard.route());
        List<String> texts = new ArrayList<>();

        route.deliver(NOTICES, event -> {
            if (texts.isEmpty()) {
                shard.splitAt("m");
            }
            texts.add(event.value().text());
        });

        assertThat(texts).containsExactly("one", "two");
        assertThat(deliver(route)).isEmpty();
    }

    @Test
    void aBatchHasManyKeysAndOneThatFailsHoldsBackOnlyTheKeyAtFault() {
        List.of("a", "b", "c").forEach(key -> library.call(new Announce(key, numbers(0, 2))));
        List<String> offers = new ArrayList<>();

        assertThatThrownBy(() -> library.deliverBatches(NOTICES, batch -> {
                    offers.add(batch.stream().map(Event::key).collect(Collectors.joining()));
                    if (offers.get(offers.size() - 1).contains("b")) {
                        throw new IllegalStateException("b is bad");
                    }
                }))
                .hasMessage("b is bad");
        assertThat(offers).containsExactly("aabbcc", "aa", "bb", "cc");

        library.call(new Announce("c", numbers(0, 300)));
        List<Integer> sizes = new ArrayList<>();
        assertThat(library.deliverBatches(NOTICES, batch -> sizes.add(batch.size())))
                .isEqualTo(302);
        assertThat(sizes).containsExactly(256, 46);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void throwUndeclared(Throwable failure) throws T {
        throw (T) failure;
    }

    @Test
    void aDeletionThatANodeFindsTooLargeIsDivided() {
        library.call(new Announce("a", numbers(0, 100)));
        TableClient limited = TableClient.of(
                Library.SCHEMA,
                command -> command.length() > 200
                        ? new Rejected(RejectReason.TOO_LARGE, "too large")
                        : shard.append(command),
                shard::query);

        assertThat(deliver(limited)).hasSize(100);
        assertThat(deliver(library)).isEmpty();
    }

    @Test
    void eventsWhoseDeletionWasLostComeAgainWithTheirIdsAndFromOneHalfOnly() {
        library.call(new Announce("a", List.of("early")));
        library.call(new Announce("z", List.of("early")));
        List<Event<Notice>> early = new ArrayList<>();
        TableClient cutOff = TableClient.of(
                Library.SCHEMA,
                command -> early.isEmpty() ? shard.append(command) : new Indeterminate("cut off"),
                shard::query);
        assertThatThrownBy(() -> cutOff.deliver(NOTICES, early::add)).isInstanceOf(NoResultException.class);

        shard.advanceTime(Duration.ofMinutes(1));
        shard.deferTrims();
        List<ShardDriver> halves = shard.splitAt("m");
        for (int i = 0; i < 2; i++) {
            Event<Notice> inherited = early.get(i);
            TableClient half = Library.client(halves.get(i));
            half.call(new Announce(inherited.key(), List.of("late")));
            List<Event<Notice>> events = deliver(half);

            assertThat(events).hasSize(2).startsWith(inherited);
            assertThat(events.get(1).revision()).isGreaterThan(inherited.revision());
            halves.get(i).finishTrim();
            assertThat(halves.get(i).state())
                    .as("only the catalog, its head and the last event's revision")
                    .hasSize(3);
        }
    }

    @Test
    void aRelayTriesAgainAfterAFailureAndEndsWhenItIsClosed() throws Exception {
        library.call(new Announce("a", List.of("one", "two")));
        List<String> accepted = new CopyOnWriteArrayList<>();
        AtomicBoolean failed = new AtomicBoolean();
        ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);
        try {
            Closeable relay = library.relay(
                    NOTICES,
                    event -> {
                        if (!failed.getAndSet(true)) {
                            throw new IllegalStateException("the mail server is down");
                        }
                        accepted.add(event.value().text());
                    },
                    scheduler);
            await().until(() -> accepted.size() == 2);
            relay.close();
            await().until(() -> scheduler.getTaskCount() == scheduler.getCompletedTaskCount());
        } finally {
            scheduler.shutdownNow();
        }
        assertThat(accepted).containsExactly("one", "two");
    }

    @Test
    void theIdsOfANewShardAreAboveThoseOfAnEarlierOneAndRiseWhileTheClockGoesBack() {
        library.call(new Announce("a", List.of("old")));
        List<Event<Notice>> events = deliver(library);
        try (ShardDriver later = ShardDriver.of(Library::new)) {
            TableClient client = Library.client(later);
            later.advanceTime(Duration.ofSeconds(1));
            client.call(new Announce("a", List.of("new")));
            later.moveWallClock(Duration.ofDays(-1));
            client.call(new Announce("a", List.of("newer")));
            events.addAll(deliver(client));
        }
        assertThat(events.stream().map(Event::revision).toList())
                .hasSize(3)
                .isSorted()
                .doesNotHaveDuplicates();
    }
}
