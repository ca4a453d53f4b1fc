package io.quorate.tests.tables;

import static io.quorate.tables.calls.TableService.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.CallException;
import io.quorate.tables.calls.CallException.Reason;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.LoggedCommands;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Calls as JSON, below HTTP and the command line. The JSON has single quotes here. */
class JsonCallsTest {
    private static final String BOOK = "{'branch':'%s','number':1,'author':'ann','code':'c','text':''}";

    sealed interface Call<R> extends Request<R> {}

    record Tag(String item, Set<String> tags, long weight) implements Call<Long> {
        @Override
        public List<Record> rowKeys() {
            if (item.isEmpty()) {
                throw new IllegalStateException("no item " + (char) 0xd800);
            }
            return List.of();
        }
    }

    private static final Schema TAGS = Schema.builder("tags", Call.class)
            .command(Tag.class, (it, state) -> state.revision() + it.weight())
            .version(2)
            .added(Tag.class, "weight")
            .build();

    sealed interface Way {}

    record Post() implements Way {}

    record Van() implements Way {}

    record Line(Bytes key, Way way, int count) {}

    sealed interface CartCall<R> extends Request<R> {}

    record Save(String owner, List<Line> lines, String coupon, Optional<String> note, boolean express)
            implements CartCall<Save> {}

    private static final Schema CARTS = Schema.builder("carts", CartCall.class)
            .command(Save.class, (it, state) -> it)
            .version(2)
            .added(Save.class, "coupon", "note")
            .version(3)
            .added(Save.class, "express")
            .added(Line.class, "count")
            .build();

    private static ShardClient client(ShardDriver shard) {
        return shard.route().atAll(List.of(Bytes.EMPTY));
    }

    private static JsonCall prepare(ShardDriver shard, String name, String json) {
        return await(TableService.of(List.of(client(shard)))
                .prepare(name, Bytes.utf8(json.replace('\'', '"')), ReadPreference.PRIMARY));
    }

    private static AppendOutcome append(JsonCall call, ShardClient shard) {
        return await(call.append(shard, WriteConcern.MAJORITY));
    }

    private static String call(ShardDriver shard, String name, String json) {
        JsonCall call = prepare(shard, name, json);
        Optional<String> result = call.kind() == CallQuery.Kind.COMMAND
                ? call.result(
                        (AppendOutcome.Committed) append(call, shard.route().atAll(call.routingKeys())))
                : call.json(await(shard.route()
                        .readAll(each -> call.query(each, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY))
                        .thenCompose(results -> call.merge(results.values()))));
        return result.orElse("nothing").replace('"', '\'');
    }

    private static void put(ShardDriver shard, String branch) {
        assertThat(call(shard, "Put", "{'branch':'" + branch + "','books':[" + BOOK.formatted(branch) + "]}"))
                .isEqualTo("nothing");
    }

    private static void assertFails(Reason reason, String message, Runnable call) {
        assertThatExceptionOfType(CallException.class)
                .isThrownBy(call::run)
                .withMessageContaining(message)
                .satisfies(failure -> assertThat(failure.reason()).isEqualTo(reason));
    }

    @Test
    void aReplicaNamesTheRowKeysAndMergesTheAnswersOfAllShards() {
        try (ShardDriver shard = ShardDriver.of(Library::new, 2)) {
            put(shard, "a");
            put(shard, "z");
            assertThat(call(shard, "Date", "{'branch':'a','number':1,'year':9007199254740993}"))
                    .endsWith("'year':'9007199254740993'}");
            assertThat(prepare(shard, "Move", "{'branch':'a','number':1,'to':'z'}")
                            .routingKeys())
                    .containsOnly(Bytes.utf8("a"), Bytes.utf8("z"));
            assertFails(
                    Reason.REFUSED, "no such book", () -> call(shard, "Move", "{'branch':'a','number':2,'to':'b'}"));

            shard.splitAt("m");

            assertThat(call(shard, "Count", "")).isEqualTo("'2'");
            assertThat(call(shard, "ByAuthor", "{'reversed':true,'limit':1}"))
                    .startsWith("{'rows':[{'branch':'z'")
                    .doesNotContain("'branch':'a'", "'next':null");
        }
    }

    @Test
    void badJsonNamesItsFieldAndOnlyAClientsRequestsCanBeCalled() {
        try (ShardDriver shard = ShardDriver.of(Library::new)) {
            for (List<String> bad : List.of(
                    List.of("{'branch':'a','number':1,'nr':2}", "there is no field \"nr\""),
                    List.of("{'branch':'a'}", "field number: it is missing"),
                    List.of("", "field branch: it is missing"),
                    List.of("{'branch':'a','number':1,'number':1}", "field number: it is given twice"),
                    List.of("{'branch':1,'number':1}", "field branch: expected a string"),
                    List.of("{'branch':null,'number':1}", "field branch: expected a string"),
                    List.of("{'branch':'a','number':2147483648}", "field number: expected an integer of 32 bits"),
                    List.of("{'branch':'a','number':1.5}", "field number: expected an integer"),
                    List.of("{'branch':'a','number':1} {}", "send one object"),
                    List.of("[]", "expected an object"))) {
                assertFails(Reason.BAD_REQUEST, bad.get(1), () -> prepare(shard, "Remove", bad.get(0)));
            }
            String nobody = "{'branch':'a','books':[" + BOOK.replace("ann", "nobody") + "]}";
            assertFails(Reason.BAD_REQUEST, "field books: ", () -> prepare(shard, "Put", nobody));
            assertFails(Reason.BAD_REQUEST, "a book needs an author", () -> prepare(shard, "Put", nobody));
            assertFails(Reason.UNKNOWN_REQUEST, "only the application", () -> prepare(shard, "Overdue", "{}"));
            assertFails(Reason.UNKNOWN_REQUEST, "but only [Announce, ", () -> prepare(shard, "Acknowledge", "{}"));
        }
    }

    @Test
    void anySpellingAndAJavaClientRepeatTheSameCommand() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(TAGS), 2)) {
            IdempotencyKey key = new IdempotencyKey("once");
            long first = TableClient.of(TAGS, shard.route()).call(new Tag("a", Set.of("x", "y"), 0), key);
            String json =
                    "\r\n{\"tags\": [\"y\", \"x\"],\r\n \"item\": \"a\"}\r\n"; // A caller of version 1 has no weight.
            for (byte[] bytes : List.of(
                    json.getBytes(StandardCharsets.UTF_8),
                    (Character.toString(0xfeff) + json).getBytes(StandardCharsets.UTF_8),
                    json.getBytes(StandardCharsets.UTF_16))) {
                JsonCall call = await(TableService.of(List.of(client(shard)))
                        .prepare("Tag", Bytes.wrap(bytes), ReadPreference.PRIMARY));

                AppendOutcome repeat = append(call, client(shard).idempotent(key));

                assertThat(call.result((AppendOutcome.Committed) repeat)).contains("\"" + first + "\"");
            }
            assertFails(Reason.BAD_REQUEST, "field tags", () -> prepare(shard, "Tag", "{'item':'a','tags':['x','x']}"));
        }
    }

    @Test
    void eachAddedFieldMayBeLeftOutOrNull() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(CARTS), 3)) {
            String empty = "{'owner':'a','lines':[],'coupon':'','express':%s}";

            assertThat(call(shard, "Save", "{'owner':'a','express':true}")).isEqualTo(empty.formatted(true));
            assertThat(call(shard, "Save", "{'owner':'a','lines':null,'coupon':null,'note':null,'express':null}"))
                    .isEqualTo(empty.formatted(false));
            assertThat(call(
                            shard,
                            "Save",
                            "{'owner':'a','note':'n','lines':[{'key':null,'way':{'Post':null,'Van':{}}}]}"))
                    .isEqualTo(
                            "{'owner':'a','lines':[{'key':'','way':{'Van':{}},'count':0}],'coupon':'','note':'n','express':false}");
            assertFails(Reason.BAD_REQUEST, "field owner: it is missing", () -> prepare(shard, "Save", "{'note':'n'}"));
            for (String way : List.of("{'Post':{},'Van':{}}", "{'Post':null}")) {
                assertFails(
                        Reason.BAD_REQUEST,
                        "an object with one field",
                        () -> prepare(shard, "Save", "{'owner':'a','lines':[{'key':'','way':" + way + "}]}"));
            }
        }
    }

    @Test
    void aResultHasTheFieldsOfTheShardsVersionAndLosesNoValueOfALaterOne() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(CARTS), 1)) {
            String request = "{'owner':'a','lines':[{'key':'','way':{'Van':{}}}]}";
            assertThat(call(shard, "Save", request)).isEqualTo(request);
            JsonCall early = prepare(shard, "Save", "{'owner':'a','coupon':'c'}");

            shard.upgrade(2);

            assertThat(call(shard, "Save", "{'owner':'a'}")).isEqualTo("{'owner':'a','lines':[],'coupon':''}");
            assertThat(early.result((AppendOutcome.Committed) append(early, client(shard))))
                    .contains("{\"owner\":\"a\",\"lines\":[],\"coupon\":\"c\"}");
        }
    }

    @Test
    void anyExceptionOfRowKeysIsTheRequestsFault() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(TAGS))) {
            assertFails(Reason.BAD_REQUEST, "no item", () -> prepare(shard, "Tag", "{'item':''}"));
        }
    }

    @Test
    void aShardOfAnEarlierVersionDescribesWhatItTakesAndNamesItsUpgrade() {
        try (ShardDriver shard = ShardDriver.of(Library::new, 1)) {
            Supplier<List<String>> names =
                    () -> await(TableService.of(List.of(client(shard))).describe()).operations().stream()
                            .map(CallQuery.Operation::name)
                            .toList();
            put(shard, "a");
            JsonCall date = prepare(shard, "Date", "{'branch':'a','number':1,'year':1}");

            assertThat(((AppendOutcome.Rejected) append(date, client(shard))).message())
                    .contains("version 1 has no command \"Date\"", "quorate shards upgrade " + shard.shard());
            assertThat(names.get()).contains("Put", "Get", "Count").doesNotContain("Date", "Overdue");

            shard.upgrade(2);

            assertThat(append(date, client(shard))).isInstanceOf(AppendOutcome.Committed.class);
            assertThat(names.get()).contains("Date");
        }
    }

    @Test
    void aShardThatCannotPrepareSaysWhyAndHoldsUpNoOther() {
        try (ShardDriver keys = ShardDriver.of(KvApplication::new);
                ShardDriver current = ShardDriver.of(Library::new)) {
            assertFails(Reason.NO_TABLES, "no TableApplication", () -> prepare(keys, "Count", ""));

            TableService route = new TableService(List.of(
                    CompletableFuture::new, // It never answers.
                    () -> CompletableFuture.completedFuture(client(keys)),
                    () -> CompletableFuture.completedFuture(client(current))));

            assertThat(await(route.prepare("Count", Bytes.EMPTY, ReadPreference.PRIMARY))
                            .kind())
                    .isEqualTo(CallQuery.Kind.QUERY_ALL);
        }
    }

    @Test
    void loggedCommandsAreJsonAndFollowAnUpgrade() {
        try (ShardDriver shard = ShardDriver.of(Library::new, 1)) {
            LoggedCommands commands = new LoggedCommands(() -> Optional.of(client(shard)));
            Bytes date = Library.SCHEMA.encode(new Library.Date("a", 1, 1999));
            Bytes row = Codecs.NEWEST.of(Library.Book.class).encode(new Library.Book("a", 1, "ann", "c"));

            assertThat(commands.json(Library.SCHEMA.encode(new Library.Overdue("a", 1))))
                    .contains("{\"Overdue\":{\"branch\":\"a\",\"number\":1}}");
            assertThat(commands.json(new Reserved.Insert("books", List.of(row)).encode()))
                    .contains(("{'quorate.Insert':{'table':'books','rows':[" + BOOK.formatted("a") + "]}}")
                            .replace('\'', '"'));
            assertThat(commands.json(new Reserved.Acknowledge("notices", List.of()).encode()))
                    .contains("{\"quorate.Acknowledge\":{\"outbox\":\"notices\",\"keys\":[]}}");
            assertThat(commands.json(Bytes.utf8("text"))).isEmpty();
            assertThat(commands.json(date)).isEmpty();

            shard.upgrade(2);
            commands.mayBeOutdated();

            assertThat(commands.json(date)).contains("{\"Date\":{\"branch\":\"a\",\"number\":1,\"year\":\"1999\"}}");
        }
    }

    @Test
    void aMessageCannotBeCalledAndIsLoggedAsJson() {
        try (ShardDriver shard = ShardDriver.of(Mail::new, 2)) {
            LoggedCommands commands = new LoggedCommands(() -> Optional.of(client(shard)));
            Bytes arrive = Mail.SCHEMA.encode(new Mail.Arrive("ann", "bob", "hi", true));
            Messages.Message message = new Messages.Message(new UUID(1, 2), new Messages.Id(3, 0), 4, arrive);

            assertFails(Reason.UNKNOWN_REQUEST, "only the application", () -> prepare(shard, "Arrive", "{}"));
            assertThat(await(TableService.of(List.of(client(shard))).describe()).operations())
                    .extracting(CallQuery.Operation::name)
                    .containsExactly("Letters", "Post");
            assertThat(commands.json(
                            new Messages.Deliver(Bytes.EMPTY, List.of(message), Optional.empty(), Optional.empty())
                                    .encode()))
                    .contains(
                            "{'quorate.Deliver':{'messages':[{'Arrive':{'to':'ann','from':'bob','text':'hi','urgent':true}}]}}"
                                    .replace('\'', '"'));
            assertThat(commands.json(new Messages.Settle(
                                            List.of(message.id()), List.of(), true, List.of(), List.of(), false)
                                    .encode())
                            .orElseThrow())
                    .startsWith("{\"quorate.Settle\":{\"handled\":[{\"revision\":\"3\"");
        }
    }
}
