package io.quorate.tests.tables;

import static io.quorate.tables.calls.TableService.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.calls.CallForm;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.LoggedCommands;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.wire.OmittedFields;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** JSON that leaves out an added field does not erase it, whichever later fields it gives. The JSON has single quotes here. */
class OmittedFieldsTest {
    record Line(String item, Optional<String> gift, int count) {}

    record Cart(String owner, List<Line> lines, String coupon, Optional<String> note) {}

    record Key(String owner) {}

    sealed interface Call<R> extends Request<R> {}

    record Save(String owner, List<Line> lines, String coupon, Optional<String> note) implements Call<Cart> {
        @Override
        public List<Record> rowKeys() {
            return List.of(new Key(owner));
        }
    }

    record Get(String owner) implements Call<Cart> {}

    private static final Table<Key, Cart> CARTS = Table.of("carts", Key.class, Cart.class);
    private static final Schema SCHEMA = Schema.builder("carts", Call.class)
            .table(CARTS)
            .command(
                    Save.class,
                    (it, state) -> state.put(CARTS, new Cart(it.owner(), it.lines(), it.coupon(), it.note())))
            .query(
                    Get.class,
                    (it, state) -> state.get(CARTS, new Key(it.owner())).orElseThrow())
            .version(2)
            .added(Save.class, "coupon", "note")
            .added(Cart.class, "coupon", "note")
            .added(Line.class, "gift", "count")
            .build();
    private static final Save FULL =
            new Save("ann", List.of(new Line("tea", Optional.of("bow"), 1)), "free", Optional.of("ring"));
    private static final String LINES = "'lines':[{'item':'tea','gift':'bow','count':1}]";

    private final ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA), 2);
    private final TableClient java = TableClient.of(SCHEMA, shard.route());
    private final ShardClient client = shard.route().atAll(List.of(Bytes.EMPTY));

    @AfterEach
    void close() {
        shard.close();
    }

    private static Bytes json(String fields) {
        return Bytes.utf8(("{'owner':'ann'," + fields + "}").replace('\'', '"'));
    }

    private JsonCall prepare(String fields) {
        return await(TableService.of(List.of(client)).prepare("Save", json(fields), ReadPreference.PRIMARY));
    }

    private static String send(JsonCall call, ShardClient to) {
        return call.result((AppendOutcome.Committed) await(call.append(to, WriteConcern.MAJORITY)))
                .orElseThrow()
                .replace('"', '\'');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            LINES,'note':'knock'                                               | coupon
            LINES,'note':null                                                  | coupon
            LINES,'coupon':null,'note':'knock'                                 | coupon
            'lines':[{'item':'tea','count':2}],'coupon':'free','note':'ring'   | gift
            """)
    void aCommandThatWouldEraseASkippedFieldIsRefused(String template, String field) {
        Cart stored = java.call(FULL);
        String fields = template.replace("LINES", LINES);
        JsonCall prepared = prepare(fields);
        JsonCall encoded =
                prepared.form(false).flatMap(form -> form.encode(json(fields))).orElseThrow();

        assertThatThrownBy(() -> send(prepared, client)).hasMessageContaining("leaves out the field " + field);
        assertThatThrownBy(() -> send(encoded, client)).isInstanceOf(CallForm.Declined.class);
        assertThat(java.call(new Get("ann"))).isEqualTo(stored);
    }

    @Test
    void aSkippedFieldThatHasNoValueDoesNoHarmAndAGivenOneIsCleared() {
        JsonCall first = prepare("'note':'a'");
        JsonCall second = first.form(false)
                .flatMap(form -> form.encode(json("'note':'b'")))
                .orElseThrow();
        assertThat(send(first, client)).endsWith("'coupon':'','note':'a'}");
        assertThat(send(second, client)).endsWith("'coupon':'','note':'b'}");
        assertThat(send(prepare("'note':null"), client)).endsWith("'coupon':''}");

        java.call(FULL);

        assertThat(send(prepare(LINES + ",'coupon':'','note':'c'"), client)).endsWith("'coupon':'','note':'c'}");
    }

    @Test
    void aCallWithASkippedFieldRepeatsOneThatWasLoggedWithoutATrailer() {
        IdempotencyKey key = new IdempotencyKey("once");
        java.call(new Save("ann", List.of(), "", Optional.of("a")), key);
        Cart later = java.call(FULL);

        assertThat(send(prepare("'note':'a'"), client.idempotent(key))).endsWith("'note':'a'}");
        assertThat(java.call(new Get("ann"))).isEqualTo(later);
    }

    @Test
    void theTrailerHasPinnedBytesAndIsNotLoggedBelowLevelFourteen() {
        Bytes command = SCHEMA.encode(new Save("ann", List.of(), "", Optional.of("a")));
        Bytes sent = new OmittedFields(List.of(new OmittedFields.Place(2, 2))).appendTo(command);
        TableApplication application = new TableApplication(SCHEMA);

        assertThat(HexFormat.of().formatHex(sent.toArray()))
                .isEqualTo("025361766500" + "02616e6e00" + "0500" + "0200" + "026100" + "fe15021502fe");
        assertThat(application.commandToLog(sent, new LogVersions(VersionSupport.SERVICES, 2)))
                .isEqualTo(command);
        assertThat(application.commandToLog(sent, new LogVersions(VersionSupport.SAFE_DEFAULTS, 2)))
                .isEqualTo(sent);
        assertThat(new LoggedCommands(() -> Optional.of(client)).json(sent)).isPresent();
    }

    @Test
    void aValueThatEndsLikeATrailerIsNone() {
        Bytes command = Bytes.wrap(HexFormat.of().parseHex("025800" + "1afe15021502fe"));

        assertThat(OmittedFields.split(command)).isEqualTo(new OmittedFields.Split(command, OmittedFields.NONE));
    }
}
