package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.Index;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A version computes each older row exactly once, and nothing reads a row before that. */
class BackfillTest {
    record Key(String shop, int id) {}

    record Item(String shop, int id, long cents, OptionalLong total, String trail) {}

    sealed interface Call<R> extends Request<R> {}

    record Fill(String shop, int from, int to, long cents) implements Call<Void> {}

    record Delete(String shop, int id) implements Call<Boolean> {}

    /** Adds one to each price, and returns the totals that it has seen. */
    record Raise(String shop) implements Call<List<Long>> {}

    record All(String shop) implements Call<List<Item>> {}

    record ByTotal(String shop, long total) implements Call<List<Item>> {}

    private static final Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);
    private static final Index<Item> BY_ID = ITEMS.index("by-id", "id", "cents");
    private static final Index<Item> BY_TOTAL = ITEMS.uniqueIndex("by-total", "shop", "total");
    private static final TupleCodec<Item> ROWS = Codecs.NEWEST.of(Item.class);

    /** Adds to the total, so a second run would show. Version 2 cannot store the trail. */
    private static Item withTotal(Item it) {
        return new Item(
                it.shop(), it.id(), it.cents(), OptionalLong.of(it.total().orElse(0) + 2 * it.cents()), "lost");
    }

    private static Item withTrail(Item it) {
        return new Item(
                it.shop(),
                it.id(),
                it.cents(),
                it.total(),
                it.trail() + "+" + it.total().orElse(-1));
    }

    private static Item plain(String shop, int id, long cents) {
        return new Item(shop, id, cents, OptionalLong.empty(), "");
    }

    private static Item computed(String shop, int id, String trail) {
        return new Item(shop, id, id, OptionalLong.of(2L * id), trail);
    }

    private static Schema.Builder secondVersion() {
        return Schema.builder("shop", Call.class)
                .table(ITEMS)
                .index(BY_ID)
                .allowImports()
                .command(Fill.class, (it, state) -> {
                    IntStream.range(it.from(), it.to())
                            .forEach(id -> state.put(ITEMS, plain(it.shop(), id, it.cents() == 0 ? id : it.cents())));
                    return null;
                })
                .command(Delete.class, (it, state) -> state.delete(ITEMS, new Key(it.shop(), it.id())))
                .command(
                        Raise.class,
                        (it, state) -> state.list(ITEMS.where(it.shop())).stream()
                                .map(old -> new Item(old.shop(), old.id(), old.cents() + 1, old.total(), old.trail()))
                                .map(raised -> state.put(ITEMS, raised).total().orElse(-1))
                                .toList())
                .query(All.class, (it, state) -> state.list(ITEMS.where(it.shop())))
                .query(ByTotal.class, (it, state) -> state.list(BY_TOTAL.where(it.shop(), it.total())))
                .version(2)
                .added(Item.class, "total")
                .index(BY_TOTAL);
    }

    private static Schema finish(Schema.Builder second) {
        return second.version(3)
                .added(Item.class, "trail")
                .backfill(ITEMS, BackfillTest::withTrail)
                .build();
    }

    private static Schema schema(UnaryOperator<Item> second) {
        return finish(secondVersion().backfill(ITEMS, second));
    }

    private static final Schema SCHEMA = schema(BackfillTest::withTotal);

    private static Supplier<TableApplication> build(Schema schema) {
        return () -> new TableApplication(schema);
    }

    private static <R> R call(ShardDriver shard, Call<R> request) {
        return TableClient.of(SCHEMA, shard::append, shard::query).call(request);
    }

    private static List<Item> exported(ShardDriver shard) {
        Bytes page = shard.query(new Reserved.ReadRows("items", Bytes.EMPTY, Optional.empty(), 10_000).encode());
        return Reserved.RawPage.CODEC.decode(page).rows().stream()
                .map(row -> ROWS.decode(row.row()))
                .toList();
    }

    @Test
    void nothingReadsAnOldRowAndNoStepTouchesANewOneThroughACrashAndASplit() {
        AtomicInteger runs = new AtomicInteger();
        Schema counting = schema(item -> {
            runs.incrementAndGet();
            return withTotal(item);
        });
        try (ShardDriver shard = ShardDriver.of(build(counting), 1)) {
            call(shard, new Fill("a", 0, 1100, 0));
            call(shard, new Fill("z", 0, 3, 0));
            shard.beginUpgrade(2);
            shard.migrateStep();
            shard.crash();

            assertThat(exported(shard)).hasSize(1103).allMatch(it -> it.equals(computed(it.shop(), it.id(), "")));
            assertThat(call(shard, new Raise("z"))).containsExactly(0L, 2L, 4L);
            call(shard, new Fill("a", 1099, 1101, 7));
            shard.apply(new Reserved.Insert("items", List.of(ROWS.encode(plain("a", 1101, 7)))).encode());
            assertThatThrownBy(() -> call(shard, new ByTotal("a", 2))).hasMessageContaining("it is being built");

            List<ShardDriver> halves = shard.splitAt("m");
            halves.forEach(half -> half.upgrade(2));
            runs.set(0);
            assertThat(call(halves.get(0), new All("a")).subList(1098, 1102))
                    .containsExactly(
                            computed("a", 1098, ""), plain("a", 1099, 7), plain("a", 1100, 7), plain("a", 1101, 7));
            assertThat(call(halves.get(0), new ByTotal("a", 2196))).containsExactly(computed("a", 1098, ""));
            assertThat(call(halves.get(1), new ByTotal("z", 4)))
                    .containsExactly(new Item("z", 2, 3, OptionalLong.of(4), ""));
            assertThat(runs).as("the steps have stored every row").hasValue(0);
        }
    }

    @Test
    void aJumpAndARaiseDuringTheStepsStoreWhatSingleUpgradesDo() {
        try (ShardDriver single = ShardDriver.of(build(SCHEMA), 1);
                ShardDriver jumps = ShardDriver.of(build(SCHEMA), 1);
                ShardDriver hurries = ShardDriver.of(build(SCHEMA), 1)) {
            List<ShardDriver> all = List.of(single, jumps, hurries);
            all.forEach(shard -> call(shard, new Fill("a", 0, 1100, 0)));
            single.upgrade(2);
            hurries.beginUpgrade(2);
            hurries.migrateStep();
            all.forEach(shard -> shard.upgrade(3));

            assertThat(exported(single))
                    .hasSize(1100)
                    .allMatch(it -> it.equals(computed("a", it.id(), "+" + 2 * it.id())));
            assertThat(jumps.state()).isEqualTo(single.state()).isEqualTo(hurries.state());
            assertThat(single.state().values().stream()
                            .map(row -> HexFormat.of().formatHex(row.toArray())))
                    .as("the pinned bytes of a row")
                    .contains("fe1503" + "026100" + "1501" + "1501" + "1502" + "022b3200");
        }
    }

    @Test
    void computedDuplicatesKeepANewUniqueIndexUnreadyAndLeaveNoEntry() {
        try (ShardDriver shard = ShardDriver.of(build(SCHEMA), 1)) {
            call(shard, new Fill("a", 0, 2, 5));
            shard.upgrade(2);
            assertThat(call(shard, new All("a"))).extracting(Item::total).containsOnly(OptionalLong.of(10));
            assertThatThrownBy(() -> call(shard, new ByTotal("a", 10))).hasMessageContaining("several rows");

            call(shard, new Delete("a", 0));
            assertThat(call(shard, new ByTotal("a", 10))).extracting(Item::id).containsExactly(1);
            call(shard, new Delete("a", 1));
            assertThat(shard.state()).as("the catalog and its head").hasSize(2);
        }
    }

    @Test
    void aLimitedCallerGetsTheCatalogWithoutTheValuesOfDuplicates() {
        try (ShardDriver shard = ShardDriver.of(build(SCHEMA), 1)) {
            call(shard, new Fill("a", 0, 2, 5));
            shard.upgrade(2);
            Bytes describe = new Reserved.Describe().encode();
            Reserved.Description full = Reserved.Description.CODEC.decode(shard.query(describe));
            Bytes limited = shard.query(build(SCHEMA).get().queryForLimitedCaller(describe));

            assertThat(full.unready().get(0).duplicates()).isNotEmpty();
            assertThat(Reserved.Description.CODEC.decode(limited))
                    .isEqualTo(new Reserved.Description(full.catalog(), List.of(), Optional.empty()));
        }
    }

    static Stream<Arguments> badFunctions() {
        UnaryOperator<Item> refuses = it -> {
            throw new Refusal("no");
        };
        return Stream.of(
                Arguments.of(refuses, "fails: io.quorate.tables.Refusal: no"),
                Arguments.of((UnaryOperator<Item>) it -> null, "fails: java.lang.NullPointerException"),
                Arguments.of((UnaryOperator<Item>) it -> plain("b", 1, 1), "changes the key"),
                Arguments.of(
                        (UnaryOperator<Item>) it -> plain("a", 1, 2), "changes the fields of the older index by-id"));
    }

    @ParameterizedTest
    @MethodSource("badFunctions")
    void aBadFunctionIsReportedBeforeTheUpgradeAndHaltsUntilItIsCorrected(UnaryOperator<Item> bad, String problem) {
        String message = "for the row (\"a\", \"1\") of table items, the backfill of version 2 " + problem;
        try (ShardDriver shard = ShardDriver.of(build(schema(bad)), 1)) {
            call(shard, new Fill("a", 1, 2, 0));
            assertThat(ConstructorsTest.badRow(schema(bad), shard).orElseThrow())
                    .startsWith(message);
            assertThat(ConstructorsTest.badRow(SCHEMA, shard)).isEmpty();

            shard.beginUpgrade(2);
            assertThatThrownBy(() -> call(shard, new Raise("a"))).hasStackTraceContaining(message);
            shard.restart(build(SCHEMA));
            shard.upgrade(2);
            assertThat(call(shard, new ByTotal("a", 2))).hasSize(1);
        }
    }

    @Test
    void theCheckOfRowsGoesOnInEachInspectionAndSeesLaterWritesUntilTheUpgrade() {
        TableApplication build = new TableApplication(schema(it -> it.cents() < 0 ? null : it));
        try (ShardDriver shard = ShardDriver.of(build(SCHEMA), 1)) {
            call(shard, new Fill("a", 0, 10_001, 0));
            StateView large = ConstructorsTest.viewOf(shard);
            assertThat(build.inspect(large).partial()).isTrue();
            assertThat(build.inspect(large).partial()).isFalse();

            call(shard, new Fill("a", 5, 6, -1));
            assertThat(build.inspect(ConstructorsTest.viewOf(shard)).badRow()).isPresent();
            call(shard, new Delete("a", 5));
            assertThat(build.inspect(ConstructorsTest.viewOf(shard)).badRow()).isEmpty();
        }
    }

    @Test
    void aBackfillCannotBeAddedOrDroppedWithoutAVersion() {
        Schema without = finish(secondVersion());
        for (List<Schema> builds : List.of(List.of(SCHEMA, without), List.of(without, SCHEMA))) {
            try (ShardDriver shard = ShardDriver.of(build(builds.get(0)))) {
                shard.checkpoint();
                shard.restart(build(builds.get(1)));
                assertThatThrownBy(() -> shard.apply(SCHEMA.encode(new Delete("a", 1))))
                        .hasStackTraceContaining("table items: version(2).backfill() was added or removed");
            }
        }
        assertThatThrownBy(() -> secondVersion().backfill(ITEMS, it -> it).backfill(ITEMS, it -> it))
                .hasMessageEndingWith("is declared twice");
        assertThatThrownBy(() -> Schema.builder("shop", Call.class).table(ITEMS).backfill(ITEMS, it -> it))
                .hasMessageEndingWith("has no table items to backfill");
    }

    @Test
    void theKitPassesBackfills() {
        ApplicationCheck check = ApplicationCheck.of(build(SCHEMA), random -> {
            String shop = "shop" + random.nextInt(3);
            int id = random.nextInt(4);
            return SCHEMA.encode(List.of(new Fill(shop, id, id + 2, id), new Delete(shop, id), new Raise(shop))
                    .get(random.nextInt(3)));
        });
        assertThat(check.histories(8, 40).otherJvms(0).seed(1).check().histories())
                .isEqualTo(8);
    }
}
