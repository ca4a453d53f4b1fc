package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.Event;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.CallException;
import io.quorate.tables.calls.JsonOutbox;
import io.quorate.tables.calls.JsonOutbox.Received;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.wire.EventDeletion;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Library.Announce;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JsonOutboxTest {
    private static final ShardId ROUTE = new ShardId("library");

    private final ShardDriver driver = ShardDriver.of(Library::new, 1);
    private final TableClient library = TableClient.of(Library.SCHEMA, driver.route());
    private final JsonOutbox notices = new JsonOutbox(ROUTE, Library.NOTICES.name());

    @AfterEach
    void close() {
        driver.close();
    }

    private void announce(String key, int count) {
        library.call(new Announce(
                key, IntStream.range(0, count).mapToObj(Integer::toString).toList()));
    }

    private Map<ShardId, ShardClient> shards() {
        return driver.route().readAllAndWait(CompletableFuture::completedFuture);
    }

    private CompletableFuture<ShardClient> reach(ShardId shard) {
        return CompletableFuture.completedFuture(shards().get(shard));
    }

    private List<Received> receive(JsonOutbox outbox) {
        return TableService.await(outbox.receive(List.copyOf(shards().keySet()), this::reach, Runnable::run));
    }

    private void acknowledge(JsonOutbox outbox, List<String> receipts) {
        assertThat(outbox.acknowledge(receipts, List.copyOf(shards().keySet()), this::shardOf, this::reach))
                .allMatch(outcome -> EventDeletion.succeeded(outcome.join()));
    }

    private ShardId shardOf(Bytes key) {
        return driver.route().atAll(List.of(key)).id();
    }

    private static List<String> receipts(List<Received> events) {
        return events.stream().map(Received::receipt).toList();
    }

    private static List<String> ids(List<Received> events) {
        return events.stream().map(event -> event.key().id()).toList();
    }

    private List<String> relayed() {
        List<Event<?>> events = new ArrayList<>();
        library.deliver(Library.NOTICES, events::add);
        return events.stream().map(Event::id).toList();
    }

    @Test
    void anEventComesWithTheIdOfARelayUntilItsOwnReceiptIsAcknowledged() {
        announce("a", 3);
        List<Received> events = receive(notices);
        driver.crash();

        assertThat(receive(notices)).hasSize(3).isEqualTo(events);
        assertThat(events.get(2).value()).endsWith("\"text\":\"2\"}");
        acknowledge(notices, List.of(events.get(1).receipt()));
        assertThat(relayed()).isEqualTo(ids(List.of(events.get(0), events.get(2))));
        assertThat(receive(notices)).isEmpty();
    }

    @Test
    void keysAndShardsTakeTurnsAndEachTurnBeginsAtAKeysFirstEvent() {
        List.of("a", "b", "y").forEach(key -> announce(key, 300));
        driver.splitAt("m");

        List<List<Received>> batches =
                IntStream.range(0, 6).mapToObj(turn -> receive(notices)).toList();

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
        List<Received> early = receive(notices);
        announce("a", 1);
        driver.deferTrims();
        driver.splitAt("m");

        acknowledge(new JsonOutbox(ROUTE, Library.NOTICES.name()), receipts(early));

        assertThat(early).hasSize(4);
        assertThat(relayed()).hasSize(1).doesNotContainAnyElementsOf(ids(early));
    }

    @Test
    void aForeignOrDamagedReceiptDeletesNothing() {
        announce("a", 2);
        List<Received> events = receive(notices);
        String receipt = events.get(1).receipt();

        for (JsonOutbox other :
                List.of(new JsonOutbox(new ShardId("other"), Library.NOTICES.name()), new JsonOutbox(ROUTE, "other"))) {
            assertThatThrownBy(() -> acknowledge(other, List.of(receipt))).hasMessageContaining("only there");
        }
        for (int i = 0; i < receipt.length(); i++) {
            String start = receipt.substring(0, i);
            String changed = start + (receipt.charAt(i) == 'A' ? 'B' : 'A') + receipt.substring(i + 1);
            for (String damaged : List.of(start, changed)) {
                assertThatThrownBy(
                                () -> acknowledge(notices, List.of(events.get(0).receipt(), damaged)))
                        .isInstanceOf(CallException.class)
                        .hasMessageContaining("is not a receipt");
            }
        }
        assertThat(relayed()).isEqualTo(ids(events));
    }

    @Test
    void aWaitEndsWithAnEventOfAnyShard() {
        driver.splitAt("m");
        List<ShardId> halves = List.copyOf(shards().keySet());
        CompletableFuture<?> arrival = notices.arrival(halves, this::reach);
        assertThat(arrival).isNotDone();

        announce("z", 1);

        arrival.join();
        assertThat(notices.arrival(halves, this::reach)).isDone();
    }

    @Test
    void aReceiptKeepsItsFormat() {
        announce("a", 1);
        assertThat(receipts(receive(notices)))
                .containsExactly("FQEYvHmIQwJsaWJyYXJ5AAJub3RpY2VzAAJsaWJyYXJ5AAJhABsGKpm6DGAAFA");
    }

    @Test
    void aMisspelledOutboxIsNotTakenForAnEmptyOne() {
        assertThat(receive(notices)).isEmpty();
        assertThatThrownBy(() -> receive(new JsonOutbox(ROUTE, "notice"))).hasMessageContaining("has no outbox");
    }
}
