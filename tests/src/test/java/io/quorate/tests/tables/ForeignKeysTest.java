package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.tables.Range;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.CheckFailedError;
import io.quorate.tests.kit.Finding;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Depot.Change;
import io.quorate.tests.tables.Depot.Find;
import io.quorate.tests.tables.Depot.Look;
import io.quorate.tests.tables.Depot.Use;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ForeignKeysTest {
    sealed interface Spans extends Request<Long> {}

    record Sweep(String key, int range) implements Spans {}

    record Survey(String key, int range) implements Spans {}

    private final ShardDriver shard = ShardDriver.of(Depot::new);
    private final TableClient depots = TableClient.of(Depot.SCHEMA, shard.route());

    @AfterEach
    void close() {
        shard.close();
    }

    private static ApplicationCheck check(
            BiFunction<Integer, Integer, Request<?>> command, BiFunction<Integer, Integer, Request<?>> query) {
        return ApplicationCheck.of(
                        Depot::new, random -> Depot.SCHEMA.encode(command.apply(random.nextInt(4), random.nextInt(4))))
                .queries(random -> Depot.SCHEMA.encode(query.apply(random.nextInt(4), random.nextInt(4))))
                .seed(1)
                .histories(4, 12)
                .otherJvms(0);
    }

    private static void assertNames(String request, ApplicationCheck check) {
        assertThatThrownBy(check::check)
                .isInstanceOfSatisfying(
                        CheckFailedError.class,
                        error -> assertThat(error.finding()).isEqualTo(Finding.KEY_NOT_NAMED))
                .hasMessageContaining("the handler of " + request);
        assertThat(check.without(Finding.KEY_NOT_NAMED).check().histories()).isEqualTo(4);
    }

    @ParameterizedTest
    @EnumSource(names = {"GET", "WHERE", "INDEX"})
    void aQueryIsRefusedAnotherShardsKeyAsACommandIs(Use use) {
        depots.call(new Change(7, 7, Use.GET, false));
        assertThat(depots.call(new Look(1, 7, use))).isEqualTo(1);

        shard.deferTrims();
        shard.splitAt("5");

        for (Request<Long> request : List.of(new Look(1, 7, use), new Change(1, 7, use, false))) {
            assertThatThrownBy(() -> depots.call(request))
                    .isInstanceOf(Refusal.class)
                    .hasMessageMatching("the key .7. belongs to another shard");
        }
        assertThat(depots.call(new Look(8, 7, use))).isEqualTo(1);
        assertThat(depots.call(new Find(7))).isEqualTo(1);
    }

    @Test
    void aRangeThatLeavesTheRoutingKeyOpenIsNamedInOneShardAndRefusedAfterASplit() {
        depots.call(new Change(1, 1, Use.GET, false));
        assertThat(depots.call(new Look(1, 1, Use.ALL))).isOne();
        assertThat(shard.unnamedKeys()).singleElement().asString().contains("Look", "open range", "queryAll");

        shard.splitAt("5");

        for (Request<Long> request : List.of(new Look(1, 1, Use.ALL), new Change(1, 1, Use.ALL, false))) {
            assertThatThrownBy(() -> depots.call(request))
                    .isInstanceOfSatisfying(
                            Refusal.class, refusal -> assertThat(refusal.code()).contains(Refusal.WRONG_SHARD));
        }
        assertThat(depots.call(new Find(1))).isOne();
    }

    @Test
    void anOldEntryThatHasReadAnOpenRangeKeepsItsOutcome() {
        try (ShardDriver old = ShardDriver.of(() -> Level12.of(new Depot()))) {
            Bytes command = Depot.SCHEMA.encode(new Change(1, 1, Use.ALL, false));
            assertThat(old.splitAt("5").get(0).apply(command).refused()).isFalse();
        }
    }

    @Test
    void aRangeIsRefusedIfItCanIncludeAKeyOfAnotherShard() {
        record Word(String text) {}
        record Count(int number) {}
        Table<Word, Word> words = Table.of("words", Word.class, Word.class);
        Table<Count, Count> counts = Table.of("counts", Count.class, Count.class);
        Range<Word> belowM = words.all().to("m");
        Map<Range<?>, Boolean> allowed = Map.of(
                belowM,
                false,
                words.all().from("a").to("m"),
                true,
                words.all().from("a").to("ma"),
                false,
                words.all().from("n").to("m"),
                true,
                words.all().from("a"),
                false,
                counts.all().from(2).to(4),
                true,
                counts.all().from(2).to(11),
                true,
                counts.all().from(-5).to(3),
                false,
                counts.all().from(10_000).to(30_000),
                true,
                counts.all().from(2).to(30_000),
                false);
        List<Range<?>> ranges = List.copyOf(allowed.keySet());
        Schema schema = Schema.builder("ranges", Spans.class)
                .table(words)
                .table(counts)
                .command(Sweep.class, (it, state) -> state.count(ranges.get(it.range())))
                .query(Survey.class, (it, state) -> state.count(ranges.get(it.range())))
                .build();
        try (ShardDriver whole = ShardDriver.of(() -> new TableApplication(schema))) {
            TableClient client = TableClient.of(schema, whole.route());
            IntStream.range(0, ranges.size()).forEach(i -> client.call(new Sweep("a", i)));
            ShardDriver low = whole.splitAt("m").get(0);
            assertThat(client.call(new Survey("a", ranges.indexOf(belowM)))).isZero();
            low.splitAt("0");
            for (int i = 0; i < ranges.size(); i++) {
                for (Request<Long> request : List.of(new Sweep("a", i), new Survey("a", i))) {
                    Throwable thrown = catchThrowable(() -> client.call(request));
                    assertThat(thrown instanceof Refusal).as("%s", request).isEqualTo(!allowed.get(ranges.get(i)));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theCheckNamesACommandThatASplitWouldBreak(Use use) {
        assertNames("Change", check((depot, other) -> new Change(depot, other, use, false), (a, b) -> new Find(a)));
    }

    @ParameterizedTest
    @EnumSource(names = {"GET", "WHERE", "ALL"})
    void theCheckNamesAQueryThatASplitWouldBreak(Use use) {
        assertNames(
                "Look", check((depot, any) -> new Change(depot, depot, Use.GET, false), (a, b) -> new Look(a, b, use)));
    }

    @Test
    void theCheckPassesKeysThatAreNamedAndQueriesOnAllShards() {
        ApplicationCheck check =
                check((depot, other) -> new Change(depot, other, Use.PUT, true), (a, b) -> new Find(a));

        assertThat(check.check().histories()).isEqualTo(4);
    }

    @Test
    void aSingleShardTakesAnUnnamedKeyAndTheDriverNamesTheHandlerAlsoAfterARestart() {
        depots.call(new Change(1, 7, Use.PUT, true));
        assertThat(shard.unnamedKeys()).isEmpty();

        shard.restart();
        assertThat(depots.call(new Change(1, 7, Use.PUT, false))).isEqualTo(2);

        assertThat(shard.unnamedKeys()).singleElement().asString().contains("Change", "7", "rowKeys()");
    }

    @Test
    void theDriversRouteFindsTheFirstResultOfARepeatAfterTwoSplits() {
        Change change = new Change(1, 7, Use.PUT, true);
        assertThat(depots.call(change, new IdempotencyKey("first"))).isEqualTo(1);

        shard.splitAt("5").get(0).split();

        assertThat(depots.call(change, new IdempotencyKey("first"))).isEqualTo(1);
        assertThatThrownBy(() -> depots.call(change)).hasMessageContaining("one shard must own all keys");
    }
}
