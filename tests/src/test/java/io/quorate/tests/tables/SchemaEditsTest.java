package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.tables.Index;
import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.SchemaEdits;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.AppendOutcome;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The edits within a version that only {@code quorate dev} allows. */
class SchemaEditsTest {
    record Id(long id) {}

    record Item(long id, String colour) {}

    record Renamed(long id, String tint) {}

    sealed interface Call<R> extends Request<R> {}

    record Add(long id) implements Call<Item> {}

    record Red() implements Call<Long> {}

    private static final Table<Id, Item> ITEMS = Table.of("items", Id.class, Item.class);
    private static final Index<Item> BY_COLOUR = ITEMS.index("sorted", "colour");
    private static final Index<Item> BY_ID = ITEMS.index("sorted", "id");

    private static Schema.Builder schema(Table<?, ?> table) {
        return Schema.builder("shop", Call.class)
                .table(table)
                .command(Add.class, (it, state) -> state.put(ITEMS, new Item(it.id(), "red")))
                .queryAll(Red.class, (_, state) -> state.count(BY_COLOUR.where("red")), Long::sum);
    }

    private static Supplier<Application> strict(Schema.Builder builder) {
        Schema schema = builder.build();
        return () -> new TableApplication(schema);
    }

    private static Supplier<Application> editable(Schema.Builder builder) {
        TableApplication application = new TableApplication(builder.build());
        SchemaEdits.allow(application);
        return () -> application;
    }

    private static TableClient client(ShardDriver shard) {
        return TableClient.of(schema(ITEMS).index(BY_COLOUR).build(), shard.route());
    }

    @Test
    void anEditedIndexIsNotReadBeforeItIsRebuilt() {
        try (ShardDriver shard = ShardDriver.of(strict(schema(ITEMS).index(BY_ID)))) {
            TableClient shop = client(shard);
            LongStream.range(0, 3).forEach(id -> shop.call(new Add(id)));

            shard.restart(editable(schema(ITEMS).index(BY_COLOUR).outbox(Outbox.of("news", Id.class))));
            assertThatThrownBy(() -> shop.call(new Red()))
                    .isInstanceOfSatisfying(
                            Refusal.class, it -> assertThat(it.code()).contains(Refusal.INDEX_NOT_READY));
            assertThat(shard.apply(SchemaEdits.adoption()).refused()).isFalse();
            assertThat(shop.call(new Red())).isEqualTo(3);

            shard.restart(strict(schema(ITEMS).index(BY_COLOUR).outbox(Outbox.of("news", Id.class))));
            assertThat(shop.call(new Red())).isEqualTo(3);
        }
    }

    @Test
    void anEditMayComeTogetherWithANewVersion() {
        try (ShardDriver shard = ShardDriver.of(strict(schema(ITEMS)))) {
            client(shard).call(new Add(1));
            shard.restart(editable(schema(ITEMS).index(BY_COLOUR).version(2).allowImports()));
            shard.upgrade(2);
            assertThat(client(shard).call(new Red())).isOne();
        }
    }

    @Test
    void anEditHaltsUnlessItIsAllowedAndCanReadTheRows() {
        try (ShardDriver shard = ShardDriver.of(strict(schema(ITEMS)))) {
            client(shard).call(new Add(1));
            assertThat(shard.append(SchemaEdits.adoption())).isInstanceOf(AppendOutcome.Rejected.class);

            shard.restart(strict(schema(ITEMS).index(BY_COLOUR)));
            assertThatThrownBy(() -> client(shard).call(new Add(2))).hasStackTraceContaining("without a new version");
            shard.restart(strict(schema(ITEMS)));

            shard.restart(editable(schema(Table.of("items", Id.class, Renamed.class))));
            assertThatThrownBy(() -> shard.apply(SchemaEdits.adoption())).hasStackTraceContaining("the field colour");
        }
    }
}
