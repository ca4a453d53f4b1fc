package io.quorate.tests.tables;

import static io.quorate.tests.tables.ForkableRoute.A;
import static io.quorate.tests.tables.ForkableRoute.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.wire.Counts.JournalHead;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The journals of messages on nodes that have little room for them. */
class JournalLimitTest extends PostalRouteFixture {
    private static final long LIMIT_BYTES = 1000;
    private static final int BATCHES = 20;

    private long journalBytes(ShardId shard) {
        return route.shards.get(shard).ledger().journals().stream()
                .mapToLong(JournalHead::bytes)
                .sum();
    }

    private void deliverBatches() {
        IntStream.range(0, BATCHES).forEach(i -> postAndDeliver(2));
    }

    private void limitJournals(long bytes) {
        route.links.values().forEach(link -> link.journalLimitBytes = bytes);
        route.runFor(Duration.ofSeconds(5));
    }

    @Test
    void journalsShrinkToTheLimitWhileAShardIsDown() {
        deliverBatches();
        assertThat(journalBytes(A)).isGreaterThan(2 * LIMIT_BYTES);
        route.down.add(B);

        limitJournals(LIMIT_BYTES);

        assertThat(journalBytes(A)).isBetween(1L, LIMIT_BYTES);
    }

    @Test
    void journalsWithinTheLimitStillRepairAReceiver() {
        ForkableShard empty = route.shards.get(B).image();
        deliverBatches();
        limitJournals(Math.max(journalBytes(A), journalBytes(B)));

        goBack(B, empty);
        route.settle();

        assertThat(route.reported).isEmpty();
        checkExact("after the repair");
    }

    @Test
    void whatASenderHasTrimmedEarlyIsReportedAsMissing() {
        postAndDeliver(1);
        ForkableShard earlier = route.shards.get(B).image();
        deliverBatches();
        limitJournals(LIMIT_BYTES);

        goBack(B, earlier);
        route.settle();

        int missing = posted - received().size();
        assertThat(missing).isBetween(1, 2 * BATCHES - 1);
        assertThat(route.reported).singleElement().asString().contains("lost " + missing + " messages from a");
    }

    @Test
    void whatAReceiverHasTrimmedEarlyIsReportedAsUndone() {
        postAndDeliver(1);
        ForkableShard earlier = route.shards.get(A).image();
        deliverBatches();
        limitJournals(LIMIT_BYTES);

        goBack(A, earlier);
        route.settle();

        assertThat(listed()).hasSizeBetween(1, 2 * BATCHES - 1);
        assertThat(route.reported).singleElement().asString().contains("up to " + 2 * BATCHES + " messages");
    }
}
