package io.quorate.tests.tables;

import static io.quorate.tables.calls.TableService.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.TableService;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests that replace a whole row, from clients that know all its fields and from older ones. */
class SavedRowsTest {
    record Key(String id) {}

    static final class Old {
        record Phone(String number) {}

        record Card(String id, String name, Map<String, Phone> phones) {}

        sealed interface Call<R> extends Request<R> {}

        record Save(String id, Card card) implements Call<Long> {}

        record Rename(String id, String name) implements Call<Long> {}

        record SetPhone(String id, String kind, Phone phone) implements Call<Long> {}

        record Forward(String id, Card card, boolean whole) implements Call<Long> {}

        static final Schema SCHEMA = Schema.builder("cards", Call.class)
                .command(SetPhone.class, (it, state) -> 0L)
                .command(Forward.class, (it, state) -> 0L)
                .command(Save.class, (it, state) -> 0L)
                .command(Rename.class, (it, state) -> 0L)
                .build();
    }

    record Phone(String number, boolean mobile) {}

    record Card(String id, String name, Map<String, Phone> phones, Optional<String> note) {}

    sealed interface Call<R> extends Request<R> {}

    record Save(String id, Card card) implements Call<Long> {}

    record Rename(String id, String name, Optional<String> note) implements Call<Long> {}

    record SetPhone(String id, String kind, Phone phone) implements Call<Long> {}

    record Forward(String id, Card card, boolean whole) implements Call<Long> {}

    record Show(String id) implements Call<Card> {}

    private static final Table<Key, Card> CARDS = Table.of("cards", Key.class, Card.class);
    private static final Schema SCHEMA = Schema.builder("cards", Call.class)
            .table(CARDS)
            .command(Save.class, (it, state) -> {
                state.put(CARDS, it.card());
                return state.revision();
            })
            .command(Rename.class, (it, state) -> {
                state.delete(CARDS, new Key(it.id()));
                state.insert(CARDS, new Card(it.id(), it.name(), Map.of(), it.note()));
                return state.revision();
            })
            .command(SetPhone.class, (it, state) -> {
                Card card = state.get(CARDS, new Key(it.id())).orElseThrow();
                Map<String, Phone> phones = new HashMap<>(card.phones());
                phones.put(it.kind(), it.phone());
                state.put(CARDS, new Card(it.id(), card.name(), phones, card.note()));
                return state.revision();
            })
            .command(Forward.class, (it, state) -> {
                state.send(
                        it.whole()
                                ? new Save(it.id(), it.card())
                                : new SetPhone(it.id(), "fax", new Phone("3", false)));
                return state.revision();
            })
            .query(Show.class, (it, state) -> state.get(CARDS, new Key(it.id())).orElseThrow())
            .version(2)
            .added(Card.class, "note")
            .added(Phone.class, "mobile")
            .added(Rename.class, "note")
            .build();

    private static final Card PLAIN = new Card("a", "Ann", Map.of("home", new Phone("1", false)), Optional.empty());
    private static final Card NOTED = new Card("a", "Ann", PLAIN.phones(), Optional.of("vegan"));
    private static final Card MOBILE = new Card("a", "Ann", Map.of("home", new Phone("1", true)), Optional.empty());
    private static final Old.Save OLD_SAVE =
            new Old.Save("a", new Old.Card("a", "Anne", Map.of("home", new Old.Phone("1"))));

    private final ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA));
    private final TableClient current = TableClient.of(SCHEMA, shard.route());
    private final TableClient old = TableClient.of(Old.SCHEMA, shard.route());

    @AfterEach
    void close() {
        shard.close();
    }

    private void assertRefused(Card stored, Request<?> request, String field) {
        current.call(new Save("a", stored));
        assertThatThrownBy(() -> old.call(request))
                .hasMessageContaining("leaves out the field " + field)
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.code()).contains(Refusal.SCHEMA_MISMATCH));
        assertThat(current.call(new Show("a"))).isEqualTo(stored);
    }

    @Test
    void anOldClientCannotEraseAFieldThatItDoesNotKnow() {
        assertRefused(NOTED, OLD_SAVE, "note");
        assertRefused(MOBILE, OLD_SAVE, "mobile");
        assertRefused(NOTED, new Old.Rename("a", "Anne"), "note");
    }

    @Test
    void anOldClientCannotForwardARowButItsOtherMessagesAndACurrentClientsRowArrive() {
        assertRefused(NOTED, new Old.Forward("a", OLD_SAVE.card(), true), "note");

        old.call(new Old.Forward("a", OLD_SAVE.card(), false));
        shard.deliverMessages();
        assertThat(current.call(new Show("a")).phones()).containsKey("fax");

        current.call(new Forward("a", PLAIN, true));
        shard.deliverMessages();
        assertThat(current.call(new Show("a"))).isEqualTo(PLAIN);
    }

    @Test
    void anOldClientAddsAnElementButCannotEraseAFieldOfOne() {
        Map<String, Phone> both = Map.of("home", new Phone("1", true), "work", new Phone("2", true));
        assertRefused(
                new Card("a", "Ann", both, Optional.empty()),
                new Old.SetPhone("a", "home", new Old.Phone("1")),
                "mobile");

        old.call(new Old.SetPhone("a", "fax", new Old.Phone("3")));
        current.call(new SetPhone("a", "home", new Phone("1", false)));
        assertThat(current.call(new Show("a")).phones().values())
                .containsExactlyInAnyOrder(new Phone("1", false), new Phone("2", true), new Phone("3", false));
    }

    @Test
    void anOldClientSavesARowThatLosesNothing() {
        old.call(OLD_SAVE);
        current.call(new Save("a", PLAIN));
        old.call(OLD_SAVE);
        assertThat(current.call(new Show("a")).name()).isEqualTo("Anne");
    }

    @Test
    void aClientThatKnowsAFieldClearsItAndItsRepeatGetsTheFirstResult() {
        for (Card stored : List.of(NOTED, MOBILE)) {
            current.call(new Save("a", stored));
            current.callAsync(new Save("a", PLAIN)).join();
            assertThat(current.call(new Show("a"))).isEqualTo(PLAIN);
        }
        IdempotencyKey key = new IdempotencyKey("clear");
        current.call(new Save("a", NOTED));
        long first = current.call(new Save("a", PLAIN), key);
        assertThat(current.call(new Show("a"))).isEqualTo(PLAIN);
        assertThat(current.call(new Save("a", PLAIN), key)).isEqualTo(first);
    }

    @Test
    void aPipelinedCommandThatClearsAFieldIsNotOvertaken() {
        current.call(new Save("a", NOTED));
        Queue<Runnable> answers = new ArrayDeque<>();
        TableClient pipelined =
                TableClient.of(SCHEMA, new LateAnswers(shard.route().atAll(List.of(Bytes.utf8("a"))), answers));
        List<CompletableFuture<Long>> calls = List.of(
                pipelined.callAsync(new Save("a", PLAIN)),
                pipelined.callAsync(new Save("a", NOTED)),
                pipelined.callAsync(new Save("a", PLAIN), new IdempotencyKey("clear")),
                pipelined.callAsync(new Save("a", NOTED)));
        while (!answers.isEmpty()) {
            answers.remove().run();
        }
        assertThat(calls.stream().map(CompletableFuture::join).toList()).isSorted();
        assertThat(current.call(new Show("a"))).isEqualTo(NOTED);
    }

    /** Applies an append at once, and answers it when the test says so. */
    private record LateAnswers(ShardClient shard, Queue<Runnable> answers) implements ShardClient {
        @Override
        public ShardId id() {
            return shard.id();
        }

        @Override
        public Duration defaultTimeout() {
            return shard.defaultTimeout();
        }

        @Override
        public ShardClient idempotent(IdempotencyKey key) {
            return new LateAnswers(shard.idempotent(key), answers);
        }

        @Override
        public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
            return shard.append(command, concern, timeout).thenApplyAsync(outcome -> outcome, answers::add);
        }

        @Override
        public CompletableFuture<QueryResult> query(
                Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
            return shard.query(query, consistency, preference, timeout);
        }
    }

    @Test
    void jsonClearsAFieldOnlyIfItGivesIt() {
        current.call(new Save("a", NOTED));
        assertThatThrownBy(() -> save("{'id':'a','name':'Ann','phones':{'home':{'number':'1'}}}"))
                .hasMessageContaining("leaves out the field note");
        assertThatThrownBy(() -> save("{'id':'a','name':'Ann'}")).hasMessageContaining("leaves out the field note");

        save("{'id':'a','name':'Ann','phones':{'home':{'number':'1','mobile':false}},'note':null}");
        assertThat(current.call(new Show("a"))).isEqualTo(PLAIN);
    }

    private void save(String card) {
        ShardClient client = shard.route().atAll(List.of(Bytes.utf8("a")));
        Bytes json = Bytes.utf8(("{'id':'a','card':" + card + "}").replace('\'', '"'));
        JsonCall call = await(TableService.of(List.of(client)).prepare("Save", json, ReadPreference.PRIMARY));
        call.result((Committed) await(call.append(client, WriteConcern.MAJORITY)));
    }

    @Test
    void aRowIsRefusedIfAnExportCouldNotHoldItButOldEntriesKeepTheirOutcomes() {
        Rename huge = new Rename("a", "x".repeat(8 << 20), Optional.empty());
        assertThatThrownBy(() -> current.call(huge)).hasMessage("a row of table cards exceeds 8388608 bytes");
        current.call(new Rename("a", "x".repeat(8_000_000), Optional.empty()));

        try (ShardDriver before = ShardDriver.of(() -> Level12.of(new TableApplication(SCHEMA)))) {
            for (Request<?> command : List.of(new Save("a", NOTED), new Save("a", PLAIN), huge)) {
                assertThat(before.apply(SCHEMA.encode(command)).refused()).isFalse();
            }
        }
    }
}
