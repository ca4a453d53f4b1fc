package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.watch.QueryWatch;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Watch;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchTest {
    record Score(String name, long points) {}

    record Name(String name) {}

    sealed interface Call<R> extends Request<R> {}

    record Put(String name, long points) implements Call<Score> {}

    record Points(String name) implements Call<Long> {}

    record Sum() implements Call<Long> {}

    private static final Table<Name, Score> SCORES = Table.of("scores", Name.class, Score.class);
    private static final Schema SCHEMA = Schema.builder("scores", Call.class)
            .table(SCORES)
            .command(Put.class, (it, state) -> state.put(SCORES, new Score(it.name(), it.points())))
            .query(
                    Points.class,
                    (it, state) -> state.get(SCORES, new Name(it.name()))
                            .orElseThrow(() -> new Refusal("unknown", "there is no such score"))
                            .points())
            .queryAll(
                    Sum.class,
                    (it, state) -> state.list(SCORES.all()).stream()
                            .mapToLong(Score::points)
                            .sum(),
                    Long::sum)
            .version(2)
            .build();

    private final ShardDriver driver = ShardDriver.of(() -> new TableApplication(SCHEMA), 1);
    private final TableClient scores = TableClient.of(SCHEMA, driver.route());

    /** The waits that {@link HeldWaits} has got, and whether each was marked as the first. */
    private final List<CompletableFuture<QueryResult>> waits = new ArrayList<>();

    private final List<Boolean> firsts = new ArrayList<>();

    @AfterEach
    void close() {
        driver.close();
    }

    @Test
    void onlyAChangeIsAResultAndASlowReaderGetsTheNewest() {
        scores.call(new Put("ann", 1));
        Watch<Long> ann = scores.watch(new Points("ann"));
        assertThat(ann.next()).isEqualTo(1);

        CompletableFuture<Long> next = ann.nextAsync();
        scores.call(new Put("bob", 7));
        scores.call(new Put("ann", 1));
        assertThat(next).isNotDone();
        scores.call(new Put("ann", 2));
        assertThat(next).isCompletedWithValue(2L);

        scores.call(new Put("ann", 3));
        scores.call(new Put("ann", 4));
        assertThat(ann.next()).isEqualTo(4);
    }

    @Test
    void aReaderThatGaveUpMissesNothingAndAClosedWatchEnds() {
        Watch<Long> sum = scores.watch(new Sum());
        assertThat(sum.next()).isZero();
        assertThat(sum.next(Duration.ZERO)).isEmpty();
        sum.nextAsync().cancel(false);
        scores.call(new Put("ann", 1));
        assertThat(sum.next(Duration.ZERO)).contains(1L);

        CompletableFuture<Long> next = sum.nextAsync();
        sum.close();
        assertThat(next).isCompletedExceptionally();
        assertThatThrownBy(sum::next).isInstanceOf(CancellationException.class);
    }

    @Test
    void aReadThatOutlastsItsCallerIsKeptForTheNext() {
        CompletableFuture<String> slow = new CompletableFuture<>();
        List<CompletableFuture<String>> reads = new ArrayList<>(List.of(slow));
        QueryWatch<String> watch = new QueryWatch<>(shards -> reads.remove(0));
        watch.next().cancel(false);
        slow.complete("late");

        assertThat(watch.next()).isCompletedWithValue("late");
    }

    @Test
    void aRefusalIsReportedOnceAndTheWatchContinues() {
        Watch<Long> ann = scores.watch(new Points("ann"));
        assertThatThrownBy(ann::next).isInstanceOf(Refusal.class).hasMessage("there is no such score");
        assertThat(ann.next(Duration.ZERO)).isEmpty();
        scores.call(new Put("ann", 1));

        assertThat(ann.next()).isEqualTo(1);
        assertThatThrownBy(() -> scores.watch(new Put("ann", 2))).hasMessageContaining("only a query");
    }

    @Test
    void waitingReadersFollowACrashAnUpgradeAndASplit() {
        scores.call(new Put("ann", 1));
        scores.call(new Put("zoe", 2));
        Watch<Long> zoe = scores.watch(new Points("zoe"));
        Watch<Long> sum = scores.watch(new Sum());
        assertThat(List.of(zoe.next(), sum.next())).containsExactly(2L, 3L);
        CompletableFuture<Long> ofZoe = zoe.nextAsync();
        CompletableFuture<Long> ofAll = sum.nextAsync();

        driver.crash();
        driver.upgrade(2);
        driver.deferTrims();
        driver.splitAt("m");
        assertThat(ofAll).isNotDone();
        scores.call(new Put("zoe", 5));

        assertThat(ofZoe).isCompletedWithValue(5L);
        assertThat(ofAll).isCompletedWithValue(6L);
        scores.call(new Put("ann", 2));
        assertThat(sum.next(Duration.ZERO)).contains(7L);
    }

    @Test
    void aFullNodeRefusesANewWatchButNotOneThatItHasAdmitted() {
        Watch<Long> sum = TableClient.of(SCHEMA, new HeldWaits())
                .withReads(ReadConsistency.EVENTUAL, ReadPreference.NEAREST)
                .watch(new Sum());
        sum.next();
        CompletableFuture<Long> refused = sum.nextAsync();
        answer(WaitQuery.Outcome.FULL);
        assertThatThrownBy(refused::join)
                .cause()
                .isInstanceOfSatisfying(
                        ReadUnavailableException.class,
                        e -> assertThat(e.reason()).isEqualTo(RejectReason.QUEUE_FULL));

        CompletableFuture<Long> admitted = sum.nextAsync();
        answer(WaitQuery.Outcome.UNCHANGED);
        scores.call(new Put("ann", 1));
        answer(WaitQuery.Outcome.FULL);
        assertThat(admitted).isCompletedWithValue(1L);
        assertThat(firsts).containsExactly(true, true, false);
    }

    @Test
    void aReplicaThatKnowsNoWaitsIsPolled() {
        Watch<Long> sum = TableClient.of(SCHEMA, new HeldWaits()).watch(new Sum());
        sum.next();
        CompletableFuture<Long> next = sum.nextAsync();
        Bytes wait = new WaitQuery(Bytes.utf8("q"), WaitQuery.digestOf(Bytes.EMPTY), true).encode();
        assertThat(HexFormat.of().formatHex(wait.toArray()))
                .isEqualTo("ff0071756f726174652e776169742f3101e3b0c44298fc1c149afbf4c8996fb92471");
        assertThatThrownBy(() -> driver.query(wait)).isInstanceOf(IllegalArgumentException.class);

        waits.get(0).completeExceptionally(new IllegalArgumentException("malformed"));
        scores.call(new Put("ann", 1));
        waits.get(1).completeExceptionally(new IllegalArgumentException("malformed"));

        assertThat(next).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(1L);
    }

    @Test
    void aWaitRunsAsItsAuthenticatedCallerWhateverItsQueryNames() {
        Bytes query = Bytes.utf8("q");
        Bytes wait = new WaitQuery(CallerQuery.as(Optional.of("bob"), query), WaitQuery.digestOf(query), true).encode();

        assertThat(WaitQuery.unwrap(wait)).isEqualTo(query);
        assertThat(WaitQuery.unwrap(CallerQuery.as(Optional.of("ann"), wait)))
                .isEqualTo(CallerQuery.as(Optional.of("ann"), query));
    }

    private void answer(WaitQuery.Outcome outcome) {
        waits.get(waits.size() - 1).complete(new QueryResult(Lsn.ZERO, outcome.encode()));
    }

    /** Reads the driver, and lets the test answer the waits. */
    private final class HeldWaits implements ShardClient {
        @Override
        public ShardId id() {
            return driver.shard();
        }

        @Override
        public Duration defaultTimeout() {
            return Duration.ZERO;
        }

        @Override
        public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
            return CompletableFuture.completedFuture(driver.append(command));
        }

        @Override
        public CompletableFuture<QueryResult> query(
                Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
            if (!WaitQuery.isOne(query)) {
                assertThat(consistency).isEqualTo(ReadConsistency.LINEARIZABLE);
                return CompletableFuture.completedFuture(new QueryResult(Lsn.ZERO, driver.query(query)));
            }
            firsts.add(WaitQuery.decode(query).first());
            waits.add(new CompletableFuture<>());
            return waits.get(waits.size() - 1);
        }
    }
}
