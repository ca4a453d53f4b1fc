package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.Index;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.tests.kit.ShardDriver;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Timers and commands that meet an index build or a split. */
class RowTimersTest {
    record Lease(String host, int port, String holder) {}

    record LeaseKey(String host, int port) {}

    sealed interface Call<R> extends Request<R> {}

    record Take(String host, int port, String holder, String timerHost) implements Call<Void> {}

    record Lapse(String host, int port) implements Call<Long> {}

    record CountAt(String host, String other) implements Call<Long> {}

    private static final Duration TERM = Duration.ofMinutes(1);
    private static final Table<LeaseKey, Lease> LEASES = Table.of("leases", LeaseKey.class, Lease.class);
    private static final Index<Lease> BY_HOLDER = LEASES.uniqueIndex("by-holder", "host", "holder");
    private static final Schema SCHEMA = Schema.builder("leases", Call.class)
            .table(LEASES)
            .command(Take.class, RowTimersTest::take)
            .timer(Lapse.class, RowTimersTest::lapse)
            .command(CountAt.class, (it, state) -> state.count(LEASES.where(it.other())))
            .version(2)
            .index(BY_HOLDER)
            .build();

    private final ShardDriver shard = ShardDriver.of(() -> new TableApplication(SCHEMA), 1);
    private final TableClient leases = client(shard);

    private static TableClient client(ShardDriver shard) {
        return TableClient.of(SCHEMA, shard::append, shard::query);
    }

    private static Void take(Take take, Writes state) {
        state.insert(LEASES, new Lease(take.host(), take.port(), take.holder()));
        state.schedule(LEASES, new LeaseKey(take.host(), take.port()), TERM, new Lapse(take.timerHost(), take.port()));
        return null;
    }

    /** It writes before it reads the index, so only a refusal can undo it. */
    private static long lapse(Lapse lapse, Writes state) {
        if (lapse.port() == 0) {
            throw new Refusal("port 0 never lapses");
        }
        state.delete(LEASES, new LeaseKey(lapse.host(), lapse.port()));
        return state.version() < 2 ? 0 : state.count(BY_HOLDER.where(lapse.host()));
    }

    @AfterEach
    void close() {
        shard.close();
    }

    @Test
    void aTimerWaitsForItsIndexButIsNotRepeatedAfterItsOwnRefusal() {
        leases.call(new Take("a", 0, "ann", "a"));
        leases.call(new Take("a", 1, "bob", "a"));
        shard.beginUpgrade(2);

        shard.advanceTime(TERM);
        assertThat(leases.call(new CountAt("a", "a"))).isEqualTo(2);
        assertThat(shard.timers()).hasSize(1);

        shard.upgrade(2);
        shard.advanceTime(Duration.ofSeconds(10));
        assertThat(leases.call(new CountAt("a", "a"))).isEqualTo(1);
        assertThat(shard.timers()).isEmpty();
    }

    @Test
    void aWaitingTimerStaysWithItsRowInASplit() {
        leases.call(new Take("z", 1, "ann", "z"));
        shard.beginUpgrade(2);
        shard.advanceTime(TERM);

        List<ShardDriver> halves = shard.splitAt("m");
        for (ShardDriver half : halves) {
            half.upgrade(2);
            half.advanceTime(Duration.ofSeconds(10));
            assertThat(half.timers()).isEmpty();
        }
        assertThat(client(halves.get(1)).call(new CountAt("z", "z"))).isZero();
    }

    @Test
    void anInsertLeavesAnExistingRowAlone() {
        leases.call(new Take("a", 1, "ann", "a"));
        var before = shard.state();

        assertThatThrownBy(() -> leases.call(new Take("a", 1, "bob", "a")))
                .isInstanceOf(Refusal.class)
                .hasMessage("table leases already has a row with this key");
        assertThat(shard.state()).isEqualTo(before);
    }

    @Test
    void aTimerMustHaveItsRowsRoutingKey() {
        assertThatThrownBy(() -> leases.call(new Take("a", 1, "ann", "z")))
                .isInstanceOf(Refusal.class)
                .hasMessage("the first field of Lapse must be the routing key of its row in table leases");
    }

    @Test
    void aCommandDoesNotTakeARangeOfTheOtherHalfForAnEmptyOne() {
        leases.call(new Take("z", 1, "ann", "z"));
        assertThat(leases.call(new CountAt("a", "z"))).isEqualTo(1);

        TableClient low = client(shard.splitAt("m").get(0));
        assertThat(low.call(new CountAt("a", "b"))).isZero();
        assertThatThrownBy(() -> low.call(new CountAt("a", "z")))
                .isInstanceOf(Refusal.class)
                .hasMessage("the key \"z\" belongs to another shard");
    }
}
