package io.quorate.tests.tables;

import static io.quorate.tables.calls.TableService.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.CallForm;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.wire.EncodedCall;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A call that a kept form has encoded has the effect of a prepared one, or none. The JSON has single quotes here. */
class CallFormsTest {
    private static final IdempotencyKey KEY = new IdempotencyKey("once");

    record Name(String name) {}

    record Tags(String name, Set<String> tags) {}

    sealed interface Call<R> extends Request<R> {}

    record Tag(String name, Set<String> tags, String also, long weight) implements Call<Long> {
        Tag {
            name = name.toLowerCase(Locale.ROOT);
            also = also.strip();
            if (weight < 0) {
                throw new IllegalArgumentException("a weight is never negative");
            }
        }

        @Override
        public List<Name> rowKeys() {
            return also.isEmpty() ? List.of() : List.of(new Name(also));
        }
    }

    record Read(String name) implements Call<Optional<Tags>> {
        Read {
            name = name.toLowerCase(Locale.ROOT);
        }
    }

    private static final Table<Name, Tags> TAGS = Table.of("tags", Name.class, Tags.class);
    private static final Schema SCHEMA = Schema.builder("tags", Call.class)
            .table(TAGS)
            .command(Tag.class, (it, state) -> {
                state.put(TAGS, new Tags(it.name(), it.tags()));
                return state.revision();
            })
            .query(Read.class, (it, state) -> state.get(TAGS, new Name(it.name())))
            .version(2)
            .added(Tag.class, "weight")
            .build();

    private static Bytes json(String text) {
        return Bytes.utf8(text.replace('\'', '"'));
    }

    private static ShardClient client(ShardDriver shard) {
        return shard.route().atAll(List.of(Bytes.EMPTY));
    }

    private static JsonCall prepare(ShardDriver shard, String name, String json) {
        return await(TableService.of(List.of(client(shard))).prepare(name, json(json), ReadPreference.PRIMARY));
    }

    private static CallForm formOfTag(ShardDriver shard, boolean routed) {
        return prepare(shard, "Tag", "{'name':'a','also':''}").form(routed).orElseThrow();
    }

    private static String append(JsonCall call, ShardClient shard) {
        return call.result((AppendOutcome.Committed) await(call.append(shard, WriteConcern.MAJORITY)))
                .orElseThrow();
    }

    private static String query(JsonCall call, ShardDriver shard) {
        return call.json(await(call.query(client(shard), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY)))
                .orElseThrow()
                .replace('"', '\'');
    }

    private static void assertDeclined(CallForm form, ShardDriver shard, String json) {
        JsonCall call = form.encode(json(json)).orElseThrow();
        assertThatExceptionOfType(CallForm.Declined.class).isThrownBy(() -> append(call, client(shard)));
    }

    @Test
    void aJavaClientAndAPreparedCallRepeatTheCommandWhateverItsSpelling() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA), 2)) {
            String json = "{'tags':['y','x'],'weight':0,'also':' b ','name':'a'}";

            String first = append(
                    formOfTag(shard, false).encode(json(json)).orElseThrow(),
                    client(shard).idempotent(KEY));

            assertThat(append(prepare(shard, "Tag", json), client(shard).idempotent(KEY)))
                    .isEqualTo(first);
            assertThat(TableClient.of(SCHEMA, shard.route()).call(new Tag("a", Set.of("x", "y"), "b", 0), KEY))
                    .hasToString(first.replace("\"", ""));
        }
    }

    @Test
    void aCallIsDeclinedIfItsConstructorRejectsItOrChangesItsKey() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA), 2)) {
            CallForm reads = prepare(shard, "Read", "{'name':'a'}").form(false).orElseThrow();

            assertDeclined(formOfTag(shard, false), shard, "{'name':'a','also':'','weight':-1}");
            assertDeclined(formOfTag(shard, false), shard, "{'name':'A','also':''}");

            assertThat(query(reads.encode(json("{'name':'a'}")).orElseThrow(), shard))
                    .isEqualTo("null");
            assertThatExceptionOfType(CallForm.Declined.class)
                    .isThrownBy(() -> query(reads.encode(json("{'name':'A'}")).orElseThrow(), shard));
            assertThat(reads.encode(json("{'nam':'a'}"))).isEmpty();
            assertThat(prepare(shard, "Read", "{'name':'A'}").form(false)).isEmpty();
        }
    }

    @Test
    void aDeclinedCallIsNotAppliedIfItsKeyExpiresAfterTheCheck() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA), 2)) {
            String json = "{'name':'A','also':''}";
            ShardClient keyed = client(shard).idempotent(KEY);
            append(prepare(shard, "Tag", json), keyed);
            JsonCall call = formOfTag(shard, false).encode(json(json)).orElseThrow();
            shard.advanceTimeWithoutTimers(Duration.ofHours(25));

            assertThatExceptionOfType(CallForm.Declined.class).isThrownBy(() -> append(call, keyed));
            assertThat(append(prepare(shard, "Tag", json), keyed)).isNotEmpty();
        }
    }

    @Test
    void onlyTheRouteCanTellWhetherOneShardOwnsSeveralKeys() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA), 2)) {
            String twoKeys = "{'name':'a','also':'z'}";

            assertDeclined(formOfTag(shard, true), shard, twoKeys);

            assertThat(prepare(shard, "Tag", twoKeys).form(true)).isEmpty();
            assertThat(append(
                            formOfTag(shard, true)
                                    .encode(json("{'name':'a','also':'a'}"))
                                    .orElseThrow(),
                            client(shard)))
                    .isNotEmpty();
        }
    }

    @Test
    void aFormIsOutdatedAfterAnUpgrade() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA), 1)) {
            String json = "{'name':'a','tags':['x'],'also':''}";
            CallForm early = formOfTag(shard, false);
            append(early.encode(json(json)).orElseThrow(), client(shard));

            shard.upgrade(2);

            assertDeclined(early, shard, json);
            assertThat(formOfTag(shard, false).matches(early)).isFalse();
            CallForm reads = prepare(shard, "Read", "{'name':'b'}").form(false).orElseThrow();
            assertThat(query(reads.encode(json("{'name':'a'}")).orElseThrow(), shard))
                    .isEqualTo("{'name':'a','tags':['x']}");
        }
    }

    @Test
    void theWrapperOpensNoRequestThatAWriterMayNotSend() {
        try (ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA), 2)) {
            for (Bytes inner : List.of(
                    new Reserved.Acknowledge("notices", List.of()).encode(),
                    SCHEMA.encode(new Read("a")),
                    Bytes.EMPTY)) {
                assertThat(shard.append(new EncodedCall(0, false, inner).encode(), KEY))
                        .isInstanceOfSatisfying(
                                AppendOutcome.Rejected.class,
                                rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.INVALID));
            }
        }
    }
}
