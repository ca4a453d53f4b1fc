package io.quorate.tests.tables;

import static io.quorate.tables.calls.TableService.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ForwardingApplication;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.Schema;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.LoggedCommands;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.rows.Rows;
import io.quorate.tables.rows.Selection;
import io.quorate.tables.rows.TableShards;
import io.quorate.tables.rows.TableSummary;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.Catalog;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Shop.New;
import io.quorate.tests.tables.Shop.Old;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Takes a shard of the {@link Shop} from its first build through the renames and the drops. The JSON has single quotes here. */
class RenameAndDropTest {
    private final ShardDriver shard = ShardDriver.of(build(Old.SCHEMA));
    private final TableClient oldClient = TableClient.of(Old.SCHEMA, shard.route());
    private final TableClient newClient = TableClient.of(New.SCHEMA, shard.route());

    private static Supplier<Application> build(Schema schema) {
        return () -> new TableApplication(schema);
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private void upgrade(int version) {
        shard.restart(build(New.SCHEMA));
        shard.upgrade(version);
    }

    private ShardClient client() {
        return shard.route().atAll(List.of(Bytes.EMPTY));
    }

    private Rows rows() {
        return Rows.open(TableShards.of(client()));
    }

    private Map<Bytes, Bytes> stateWithoutCatalog() {
        Map<Bytes, Bytes> state = new TreeMap<>(shard.state());
        state.keySet().removeAll(List.of(StoreKeys.HEAD, StoreKeys.CATALOG));
        return state;
    }

    @Test
    void theNewBuildActsAsTheOldOneUntilTheUpgrade() {
        ApplicationCheck.of(build(New.renaming().build()), random -> {
                    String owner = "o" + random.nextInt(4);
                    return New.SCHEMA.encode(
                            switch (random.nextInt(4)) {
                                case 0 -> new New.Jot(owner, "hello");
                                case 1 -> new New.Cut("\uD83D\uDE00", 1 + random.nextInt(3));
                                default -> new New.Offer(owner, random.nextInt(9));
                            });
                })
                .upgradeFrom(build(Old.SCHEMA))
                .alsoRejectedCommands()
                .histories(4, 30)
                .otherJvms(0)
                .seed(1)
                .check();
    }

    @Test
    void refusalsAndTheCatalogHaveTheNamesOfTheShardsVersion() {
        oldClient.call(new Old.Add("ann", 5));
        List<Bytes> bad = List.of(
                Old.SCHEMA.encode(new Old.Add("ann", 5)),
                Old.SCHEMA.encode(new Old.Cut("\uD83D\uDE00", 1)),
                Old.SCHEMA.encode(new Old.Cut("a", 2)),
                new TupleWriter().string("Add").string("ann").string("five").toBytes(),
                new TupleWriter().string("Offer").string("bob").integer(5).toBytes());
        Supplier<List<String>> answers = () -> bad.stream()
                .map(shard::append)
                .map(it -> it instanceof AppendOutcome.Committed done
                        ? done.result().value().utf8()
                        : it.toString())
                .toList();
        List<String> ofOldBuild = answers.get();
        Bytes description = shard.query(new Reserved.Describe().encode());

        shard.restart(build(New.SCHEMA));
        assertThat(answers.get()).isEqualTo(ofOldBuild);
        assertThat(shard.query(new Reserved.Describe().encode())).isEqualTo(description);

        shard.upgrade(2);
        assertThat(String.join("\n", answers.get()))
                .contains(
                        "table offers already has", "bad key for table offers", "seller", "bad request Offer", "price");
    }

    @Test
    void aRenameRewritesNothingAndKeepsTimersMessagesEventsAndIdempotencyKeys() {
        IdempotencyKey key = new IdempotencyKey("once");
        oldClient.call(new Old.Add("ann", 5), key);
        oldClient.call(new Old.Give("bob", "ann", 10));
        Map<Bytes, Bytes> before = stateWithoutCatalog();

        upgrade(2);
        shard.crash();

        assertThat(stateWithoutCatalog()).isEqualTo(before);
        assertThat(newClient.call(new New.Offer("ann", 5), key)).isEqualTo(new New.Item("ann", 5));
        assertThat(shard.deliverMessages()).isEmpty();
        shard.advanceTime(Shop.DELAY);
        assertThat(newClient.call(new New.Below(99))).containsExactly(new New.Item("ann", 16));
        List<Record> events = new ArrayList<>();
        newClient.deliver(New.SALES, event -> events.add(event.value()));
        assertThat(events).containsExactly(new New.Item("ann", 5));
        assertThat(New.SCHEMA.decode(Old.SCHEMA.encode(new Old.Add("ann", 5)))).contains(new New.Offer("ann", 5));
    }

    @Test
    void clientsOfBothBuildsWorkWithBothBuildsAtEachVersion() {
        for (int version = 0; version <= 3; version++) {
            if (version > 0) {
                upgrade(version);
            }
            TableClient older = TableClient.of(Old.SCHEMA, shard.route());
            TableClient newer = TableClient.of(New.SCHEMA, shard.route());

            assertThat(older.call(new Old.Add("old" + version, 1))).isEqualTo(new Old.Item("old" + version, 1));
            assertThat(newer.deliver(New.SALES, event -> {})).isOne();
            assertThat(newer.call(new New.Offer("new" + version, 2))).isEqualTo(new New.Item("new" + version, 2));
            assertThat(older.deliver(Old.SALES, event -> {})).isOne();
            assertThat(older.call(new Old.Cheap(2))).hasSize(version + 1);
            assertThat(newer.call(new New.Below(3))).hasSize(2 * version + 2);
        }
    }

    @Test
    void shardsAtDifferentVersionsExchangeRenamedAndDroppedMessages() {
        oldClient.call(new Old.Add("ann", 1));
        shard.restart(build(New.SCHEMA));
        shard.splitAt("m").get(1).upgrade(3);

        oldClient.call(new Old.Give("ann", "zoe", 2));
        oldClient.call(new Old.Give("zoe", "ann", 4));
        oldClient.call(new Old.Give("ann", "poked", 0));

        assertThat(shard.deliverMessages()).isEmpty();
        assertThat(newClient.call(new New.Below(99)))
                .containsExactlyInAnyOrder(new New.Item("ann", 5), new New.Item("zoe", 2), new New.Item("poked", 0));
        assertThatThrownBy(() -> oldClient.call(new Old.Give("zoe", "ann", 0)))
                .hasMessageContaining("version 3 has dropped command Poke");
    }

    private String json(String name, String request) {
        JsonCall call = await(TableService.of(List.of(client()))
                .prepare(name, Bytes.utf8(request.replace('\'', '"')), ReadPreference.PRIMARY));
        Optional<String> result = call.kind() == CallQuery.Kind.COMMAND
                ? call.result((AppendOutcome.Committed) await(call.append(client(), WriteConcern.MAJORITY)))
                : call.json(await(call.query(client(), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY)
                        .thenCompose(one -> call.merge(List.of(one, one)))));
        return result.orElseThrow().replace('"', '\'');
    }

    private List<String> operations() {
        return await(TableService.of(List.of(client())).describe()).operations().stream()
                .map(CallQuery.Operation::name)
                .toList();
    }

    @Test
    void jsonCallsTakeEitherNameAndAnswerWithThoseOfTheShardsVersion() {
        upgrade(1);
        assertThat(json("Add", "{'owner':'a','cents':1}")).isEqualTo("{'owner':'a','cents':'1'}");
        assertThat(json("Offer", "{'owner':'b','price':2}")).isEqualTo("{'owner':'b','cents':'2'}");
        assertThat(operations()).containsExactly("Add", "Cheap", "Cut", "Give", "Jot");

        shard.upgrade(2);
        assertThat(json("Add", "{'owner':'c','cents':3}")).isEqualTo("{'seller':'c','price':'3'}");
        shard.upgrade(3);
        assertThat(json("Below", "{'price':2}"))
                .isEqualTo(json("Cheap", "{'cents':2}"))
                .startsWith("[{'seller':'a','price':'1'}");
        assertThat(operations()).containsExactly("Below", "Cut", "Give", "Offer");
        assertThatThrownBy(() -> json("Jot", "{'owner':'a','text':''}"))
                .hasMessageContaining("version 3 has dropped the command Jot");
    }

    @Test
    void toolsShowTheNewNamesAndImportAnOlderExport() throws IOException {
        oldClient.call(new Old.Add("ann", 5));
        ByteArrayOutputStream export = new ByteArrayOutputStream();
        rows().export("items", export, count -> {});
        oldClient.call(new Old.Cut("ann", 3));
        upgrade(3);

        export.writeBytes("{\"seller\":\"bob\",\"price\":6}\n".getBytes(StandardCharsets.UTF_8));
        assertThat(rows().importLines("offers", new ByteArrayInputStream(export.toByteArray()), count -> {}))
                .isEqualTo(new Rows.Imported(2, 0));
        assertThat(rows().get("offers", List.of("ann")))
                .isEqualTo(rows().get("items", List.of("ann")))
                .contains("{\"seller\":\"ann\",\"price\":\"5\"}");
        for (String names : List.of("owner cents", "seller price")) {
            String[] fields = names.split(" ");
            byte[] bad = "{\"%s\":\"cat\",\"%s\":\"x\"}"
                    .formatted(fields[0], fields[1])
                    .getBytes(StandardCharsets.UTF_8);
            assertThatThrownBy(() -> rows().importLines("offers", new ByteArrayInputStream(bad), count -> {}))
                    .hasMessageStartingWith("line 1: field " + fields[1] + ": expected");
        }
        rows().editor("offers").update("{\"seller\":\"bob\",\"price\":6}", "{\"price\":7}");
        assertThat(rows().scan(
                                new Selection("items", Optional.of("by-price"), List.of("7"), Map.of("seller", "bob")),
                                9,
                                page -> {}))
                .isOne();
        TableSummary only = rows().tables().get(0);
        assertThat(rows().tables()).extracting(TableSummary::name).containsExactly("offers");
        assertThat(only.indexes().get(0).fields()).containsExactly("price");
        LoggedCommands log = new LoggedCommands(() -> Optional.of(client()));
        assertThat(log.json(Old.SCHEMA.encode(new Old.Add("ann", 5))))
                .contains("{\"Offer\":{\"owner\":\"ann\",\"price\":\"5\"}}");
        assertThat(log.json(Old.SCHEMA.encode(new Old.Jot("ann", "hi")))).isPresent();
    }

    @Test
    void aDropIsRefusedUntilNoWorkIsPendingAndThenLeavesNothing() {
        oldClient.call(new Old.Add("ann", 5));
        oldClient.call(new Old.Give("bob", "ann", 0));
        shard.deliverMessages();
        oldClient.call(new Old.Give("bob", "eve", 0));
        oldClient.call(new Old.Jot("kept", "hello"));

        assertThatIllegalStateException()
                .isThrownBy(() -> upgrade(3))
                .withMessageContainingAll(
                        "version 3 drops outbox mails, which still has pending events (1)",
                        "command Poke, which still has pending messages (1)",
                        "command Poke, which still has refused messages (1)",
                        "command Forget, which still has pending timers (1)",
                        "table notes, which still has pending timers (1)");
        assertThat(shard.applyVersion()).isOne();
        shard.upgrade(2);

        newClient.deliver(New.MAILS, event -> {});
        shard.advanceTime(Shop.DELAY);
        oldClient.call(new Old.Cut("ann", 3));
        sendRefusedMessagesAgain();
        shard.deliverMessages();
        // The events, messages and timers of the other parts are no objection.
        oldClient.call(new Old.Add("bob", 5));
        oldClient.call(new Old.Give("bob", "ann", 1));
        assertThat(keysWith("notes") + keysWith("by-text")).isEqualTo(2);
        shard.upgrade(3);
        shard.crash();

        assertThat(keysWith("notes") + keysWith("by-text")).isZero();
        assertThat(newClient.call(new New.Below(99))).hasSize(3);
        assertThat(shard.splitAt("c")).hasSize(2);
        assertThatThrownBy(() -> oldClient.call(new Old.Jot("ann", "late")))
                .hasMessageContaining("version 3 has dropped the command Jot");
    }

    private void sendRefusedMessagesAgain() {
        List<Bytes> keys =
                Reserved.RawPage.CODEC
                        .decode(shard.query(new Messages.ReadRefused(Optional.empty()).encode()))
                        .rows()
                        .stream()
                        .map(Reserved.RawRow::key)
                        .toList();
        shard.apply(new Messages.Resolve(keys, true).encode());
    }

    private long keysWith(String name) {
        return shard.state().keySet().stream()
                .filter(key -> key.startsWith(StoreKeys.prefix(StoreKeys.ROWS, name))
                        || key.startsWith(StoreKeys.prefix(StoreKeys.ENTRIES, name)))
                .count();
    }

    /** Hides the objections, as if the work had come between the leader's check and its entry. */
    private record Unchecked(Application application) implements ForwardingApplication {
        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            return application.apply(entry, transaction);
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return application.query(query, view);
        }

        @Override
        public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction transaction) {
            return application.migrate(entry, from, transaction);
        }
    }

    @Test
    void workThatComesAfterTheCheckIsNotLost() {
        oldClient.call(new Old.Jot("kept", "fires"));
        oldClient.call(new Old.Jot("ann", "needs its table"));
        oldClient.call(new Old.Give("ann", "eve", 0));
        shard.restart(() -> new Unchecked(new TableApplication(New.SCHEMA)));
        shard.upgrade(3);
        shard.restart(build(New.SCHEMA));

        assertThat(rows().outboxes(shard.now()).toString()).contains("mails");
        assertThat(newClient.deliver(New.MAILS, event -> {})).isEqualTo(2);
        assertThat(rows().catalog().outboxes())
                .extracting(Catalog.OutboxInfo::name)
                .containsExactly("sales");
        assertThat(shard.deliverMessages()).isEmpty();
        assertThat(newClient.call(new New.Below(1))).containsExactly(new New.Item("eve", 0));
        assertThat(shard.advanceTime(Duration.ofMinutes(2)))
                .filteredOn(timer -> timer.result().refused())
                .singleElement()
                .satisfies(timer ->
                        assertThat(timer.result().value().utf8()).startsWith("version 3 has dropped table notes"));
        assertThat(shard.timers()).hasSize(1);
    }

    @Test
    void theCatalogHoldsABuildToItsRenamesAndDrops() {
        oldClient.call(new Old.Add("ann", 5));
        assertThat(incompatibility(New.first()))
                .contains("command Add was removed or renamed", "renames and drops after version(2)");
        assertThat(incompatibility(New.dropping())).isEmpty();

        upgrade(3);
        assertThat(incompatibility(New.dropping())).isEmpty();
        assertThat(incompatibility(New.renaming().version(3))).contains("table notes was added");
        assertThat(incompatibility(New.dropping().renameTable(New.ITEMS, "goods")))
                .contains("table offers was removed or renamed");
        assertThat(incompatibility(New.dropping().renameRequest("Snip", New.Cut.class)))
                .contains("command Cut was declared differently");
    }

    private String incompatibility(Schema.Builder build) {
        return new TableApplication(build.build())
                .incompatibility(ConstructorsTest.viewOf(shard))
                .orElse("");
    }

    @Test
    void aDropEndsTheTablesBackfillAndIndexBuild() {
        Schema schema = New.renaming()
                .backfill(New.NOTES, note -> note)
                .index(New.NOTES.index("by-both", "text", "owner"))
                .version(3)
                .dropTable(New.NOTES)
                .build();
        shard.apply(new Reserved.Insert(
                        "notes",
                        IntStream.range(0, 2500)
                                .mapToObj(i -> new TupleWriter().string("o" + i).toBytes())
                                .toList())
                .encode());
        shard.restart(build(schema));
        shard.beginUpgrade(2);
        assertThat(shard.migrateStep()).isTrue();

        shard.upgrade(3);

        assertThat(stateWithoutCatalog().keySet())
                .extracting(StoreKeys::text)
                .containsExactly("(\"0\", \"revisions\")");
    }
}
