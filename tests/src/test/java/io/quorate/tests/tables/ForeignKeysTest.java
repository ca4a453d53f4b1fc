package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.CheckFailedError;
import io.quorate.tests.kit.Finding;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Depot.Change;
import io.quorate.tests.tables.Depot.Find;
import io.quorate.tests.tables.Depot.Look;
import io.quorate.tests.tables.Depot.Use;
import io.quorate.wal.log.IdempotencyKey;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ForeignKeysTest {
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
                .isInstanceOfSatisfying(CheckFailedError.class, error -> assertThat(error.finding())
                        .isEqualTo(Finding.KEY_NOT_NAMED))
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
