package io.quorate.tests.tables;

import static io.quorate.tests.tables.ForkableRoute.A;
import static io.quorate.tests.tables.ForkableRoute.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Inspectable.MessageCounts;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Writes;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Messages.Deliver;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages drain within their bounds, and a request that floods them stops no other. */
class MessageBoundsTest {
    /** About 670 of these fill the bound of 64 MiB. */
    private static final String LARGE = "x".repeat(100_000);

    private static final int BOUND = 671;

    sealed interface Call<R> extends Request<R> {}

    /** What the receiver of a message does. */
    enum Reply {
        NOTHING,
        CONFIRM,
        LOOP,
        FAIL
    }

    record Flood(String from, String to, Reply reply, int count, String text) implements Call<Void> {}

    record Work(String to, String from, Reply reply, String text) implements Call<Void> {}

    record Greet(String from, String to) implements Call<Void> {}

    record Hello(String to) implements Call<Void> {}

    private final List<String> greeted = new ArrayList<>();
    private final Schema schema = Schema.builder("load", Call.class)
            .command(
                    Flood.class,
                    (it, state) -> send(state, it.count(), new Work(it.to(), it.from(), it.reply(), it.text())))
            .message(Work.class, MessageBoundsTest::work)
            .command(Greet.class, (it, state) -> send(state, 1, new Hello(it.to())))
            .message(Hello.class, (it, state) -> {
                greeted.add(it.to());
                return null;
            })
            .build();
    private final ForkableRoute route = new ForkableRoute(schema);

    private static Void send(Writes state, int count, Request<?> message) {
        IntStream.range(0, count).forEach(i -> state.send(message));
        return null;
    }

    private static Void work(Work it, Writes state) {
        return switch (it.reply()) {
            case NOTHING -> null;
            case CONFIRM -> send(state, 1, new Work(it.from(), it.to(), Reply.NOTHING, it.text()));
            case LOOP -> send(state, 2, it);
            case FAIL -> throw new IllegalStateException("a bug");
        };
    }

    private MessageCounts counts(ShardId shard) {
        return Messages.Count.ANSWER.decode(route.shards.get(shard).query(new Messages.Count().encode()));
    }

    private ApplyResult flood(String from, String to, Reply reply, int count) {
        return route.call(from, new Flood(from, to, reply, count, LARGE));
    }

    private void checkOthersGoOn() {
        greeted.clear();
        assertThat(route.call("ann", new Greet("ann", "zoe")).refused()).isFalse();
        assertThat(route.call("zoe", new Greet("zoe", "zoe")).refused()).isFalse();
        route.settle();
        assertThat(greeted).hasSize(2);
    }

    private void drain() {
        for (int second = 0; second < 600 && counts(A).pending() + counts(B).pending() > 0; second++) {
            route.runFor(Duration.ofSeconds(1));
            assertThat(counts(B).pending()).isLessThan(2 * BOUND + 10);
        }
        assertThat(counts(A).pending() + counts(B).pending()).isZero();
    }

    @Test
    @Tag("faults")
    void twoFullShardsDrainUnderNewLeaders() {
        route.down.add(B);
        flood("ann", "zoe", Reply.CONFIRM, BOUND + 1);
        route.settle();
        assertThat(flood("ann", "zoe", Reply.NOTHING, 1).value().utf8()).contains(Refusal.BACKLOG_FULL);
        route.down.clear();
        route.down.add(A);
        flood("zoe", "ann", Reply.CONFIRM, BOUND + 1);
        route.settle();

        route.down.clear();
        List.of(A, B).forEach(name -> route.serve(name, route.shards.get(name)));
        drain();
        assertThat(counts(A).refused() + counts(B).refused()).isZero();
    }

    @Test
    @Tag("faults")
    void aLoopEndsInRefusedMessagesAndIsNamed() {
        flood("zoe", "zoe", Reply.LOOP, 1);
        for (int second = 0; second < 600 && counts(B).pending() < BOUND; second++) {
            route.runFor(Duration.ofSeconds(1));
        }
        assertThat(route.links.get(B).courier.causes()).anyMatch(cause -> cause.startsWith("Work has sent"));

        drain();
        assertThat(counts(B).refused()).isLessThan(4 * BOUND);
        assertThat(route.links.get(B).courier.refusedRequests()).containsExactly("Work");
        checkOthersGoOn();
    }

    @Test
    void aFailingHandlerStopsOnlyItsOwnSendersUntilItsMessagesAreDiscarded() {
        flood("ann", "zoe", Reply.FAIL, BOUND + 1);
        drain();
        route.settle();
        assertThat(flood("ann", "zoe", Reply.FAIL, 1).value().utf8()).contains("refused Work", Refusal.BACKLOG_FULL);
        assertThat(flood("ann", "bob", Reply.NOTHING, 1).refused()).isFalse();
        checkOthersGoOn();

        ForkableShard receiver = route.shards.get(B);
        RawPage page = RawPage.CODEC.decode(receiver.query(new Messages.ReadRefused(Optional.empty()).encode()));
        receiver.append(
                new Messages.Resolve(page.rows().stream().map(RawRow::key).toList(), false).encode(), route.nowMillis);
        route.settle();
        assertThat(flood("ann", "zoe", Reply.NOTHING, 1).refused()).isFalse();
    }

    @Test
    void allRefusedMessagesAreCounted() {
        route.call("ann", new Flood("ann", "zoe", Reply.FAIL, 10_007, ""));
        drain();
        assertThat(counts(B).refused()).isEqualTo(10_007);
    }

    @Test
    @Tag("faults")
    void aFanOutBeyondTheBoundStopsOnlyItsOwnRequestAndOneBeyondAnyQueueIsRefusedPermanently() {
        assertThat(flood("ann", "zoe", Reply.NOTHING, 2 * BOUND).value().utf8())
                .contains(Refusal.BAD_VALUE, "Flood sends more");
        assertThat(flood("ann", "zoe", Reply.NOTHING, BOUND).refused()).isFalse();
        assertThat(flood("ann", "zoe", Reply.NOTHING, BOUND + 100).refused()).isFalse();

        assertThat(flood("ann", "zoe", Reply.NOTHING, 1).value().utf8())
                .contains("Flood has sent", Refusal.BACKLOG_FULL);
        assertThat(route.call("ann", new Greet("ann", "zoe")).refused()).isFalse();
        drain();
        assertThat(greeted).hasSize(1);
    }

    @Test
    void theBatchesOfASlowHandlerStaySmallAlsoAfterThoseOfAFastOne() {
        List<Long> slow = new ArrayList<>();
        List<Integer> all = new ArrayList<>();
        route.beforeCommit = command -> {
            if (command instanceof Deliver batch) {
                long work = batch.messages().stream()
                        .filter(message -> schema.decode(message.request()).orElseThrow() instanceof Work)
                        .count();
                slow.add(work);
                all.add(batch.messages().size());
                route.nowMillis += 10 * work;
            }
        };
        IntStream.range(0, 3000).forEach(i -> route.call("ann", new Greet("ann", "zoe")));
        route.call("ann", new Flood("ann", "zoe", Reply.NOTHING, 2000, ""));
        drain();

        assertThat(all).anyMatch(size -> size > 500);
        assertThat(slow).allMatch(size -> size <= 40);
        assertThat(route.links.get(A).courier.causes()).contains("the handler of Work is slow in shard b");
    }

    @Test
    void aSkippedBatchIsKeptAsRefusedAndIsNotDeliveredAgain() {
        route.beforeCommit = command -> {
            if (command instanceof Deliver && counts(B).refused() == 0) {
                route.shards.get(B).skip(command.encode(), route.nowMillis);
            }
        };
        route.call("ann", new Greet("ann", "zoe"));
        drain();

        assertThat(greeted).isEmpty();
        assertThat(counts(B).refused()).isOne();
        checkOthersGoOn();
    }
}
