package io.quorate.tests.tables;

import static io.quorate.tests.tables.JsonConsumer.ids;
import static io.quorate.tests.tables.JsonConsumer.receipts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.Event;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.CallException;
import io.quorate.tables.calls.JsonOutbox;
import io.quorate.tables.calls.JsonOutbox.Received;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.consumer.LeaseTerms;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Library.Announce;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JsonOutboxTest {
    private final ShardDriver driver = ShardDriver.of(Library::new, 1);
    private final TableClient library = TableClient.of(Library.SCHEMA, driver.route());
    private final JsonConsumer notices = new JsonConsumer(driver, Library.NOTICES.name(), LeaseTerms.DEFAULT);

    @AfterEach
    void close() {
        driver.close();
    }

    private void announce(String key, int count) {
        library.call(new Announce(
                key, IntStream.range(0, count).mapToObj(Integer::toString).toList()));
    }

    /** Returns the events that are left, after all leases have run out. */
    private List<String> relayed() {
        driver.advanceTime(Duration.ofMinutes(1));
        List<Event<?>> events = new ArrayList<>();
        library.deliver(Library.NOTICES, events::add);
        return events.stream().map(Event::id).toList();
    }

    @Test
    void anEventComesWithTheIdOfARelayUntilItsOwnReceiptIsAcknowledged() {
        announce("a", 3);
        List<Received> first = notices.receive();
        driver.crash();
        driver.advanceTime(Duration.ofMinutes(1));

        List<Received> events = notices.receive();
        assertThat(ids(events)).hasSize(3).isEqualTo(ids(first));
        assertThat(events.get(2).value()).endsWith("\"text\":\"2\"}");
        notices.settle(Verdict.DONE, List.of(events.get(1)));
        assertThat(relayed()).isEqualTo(ids(List.of(events.get(0), events.get(2))));
        assertThat(notices.receive()).isEmpty();
    }

    @Test
    void keysAndShardsTakeTurnsAndEachTurnBeginsAtAKeysFirstEvent() {
        List.of("a", "b", "y").forEach(key -> announce(key, 300));
        driver.splitAt("m");
        JsonOutbox node = notices.node();

        List<List<Received>> batches = IntStream.range(0, 6)
                .mapToObj(_ -> notices.receive(node))
                .peek(batch -> notices.settle(Verdict.RELEASED, batch))
                .toList();

        assertThat(batches)
                .allSatisfy(batch -> assertThat(batch)
                        .extracting(event -> event.key().position())
                        .isEqualTo(IntStream.range(0, 256).boxed().toList()));
        assertThat(batches)
                .extracting(batch -> batch.get(0).key().key())
                .containsExactlyInAnyOrder("a", "y", "b", "y", "a", "y");
    }

    @Test
    void receiptsFromBeforeASplitDeleteTheirEventsInBothHalves() {
        List.of("a", "z").forEach(key -> announce(key, 2));
        List<Received> early = notices.receive();
        announce("a", 1);
        driver.deferTrims();
        driver.splitAt("m");

        notices.settle(Verdict.DONE, early);

        assertThat(early).hasSize(4);
        assertThat(relayed()).hasSize(1).doesNotContainAnyElementsOf(ids(early));
    }

    private void acknowledge(JsonOutbox node, String... receipts) {
        node.settle(notices.source(), List.of(receipts), Verdict.DONE, "").forEach(TableService::await);
    }

    @Test
    void aForeignOrDamagedReceiptDeletesNothing() {
        announce("a", 2);
        List<Received> events = notices.receive();
        String receipt = events.get(1).receipt();

        for (JsonOutbox other : List.of(
                new JsonOutbox(new ShardId("other"), notices.outbox()), new JsonOutbox(JsonConsumer.ROUTE, "other"))) {
            assertThatThrownBy(() -> acknowledge(other, receipt)).hasMessageContaining("only there");
        }
        for (int i = 0; i < receipt.length(); i++) {
            String start = receipt.substring(0, i);
            String changed = start + (receipt.charAt(i) == 'A' ? 'B' : 'A') + receipt.substring(i + 1);
            for (String damaged : List.of(start, changed)) {
                assertThatThrownBy(
                                () -> acknowledge(notices.node(), events.get(0).receipt(), damaged))
                        .isInstanceOf(CallException.class)
                        .hasMessageContaining("is not a receipt");
            }
        }
        assertThat(relayed()).isEqualTo(ids(events));
    }

    @Test
    void aWaitEndsWithAnEventOfAnyShard() throws InterruptedException {
        driver.splitAt("m");
        BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
        CompletableFuture<List<Received>> events =
                notices.node().receive(notices.source(), LeaseTerms.DEFAULT, 600_000, steps::add);
        steps.take().run();
        assertThat(events).isNotDone();

        announce("z", 1);

        while (!events.isDone()) {
            steps.take().run();
        }
        assertThat(events.join()).hasSize(1);
    }

    @Test
    void aReceiptKeepsItsFormatAndOneWithoutALeaseStillDeletesItsEvent() {
        announce("a", 1);
        assertThat(receipts(notices.receive()))
                .containsExactly("FQIYQwM9XwJsaWJyYXJ5AAJub3RpY2VzAAJsaWJyYXJ5AAJhABsGKpm6DGAAFBUD");

        acknowledge(notices.node(), "FQEYvHmIQwJsaWJyYXJ5AAJub3RpY2VzAAJsaWJyYXJ5AAJhABsGKpm6DGAAFA");

        assertThat(relayed()).isEmpty();
    }

    @Test
    void aMisspelledOutboxIsNotTakenForAnEmptyOne() {
        assertThat(notices.receive()).isEmpty();
        assertThatThrownBy(() -> notices.receive(new JsonOutbox(JsonConsumer.ROUTE, "notice")))
                .hasMessageContaining("has no outbox");
    }
}
