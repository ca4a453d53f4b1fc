package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard.NoResultException;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.Outbox;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients and shards of different builds either understand each other, or say that they do not. */
class ClientShapesTest {
    static final class Old {
        record Summary(String owner, long balance) {}

        sealed interface Method {}

        record Cash() implements Method {}

        sealed interface Call<R> extends Request<R> {}

        record Pay(String owner, long cents, long tip, Method method) implements Call<Long> {}

        record Show(String owner) implements Call<Summary> {}

        static final Schema SCHEMA = Schema.builder("bank", Call.class)
                .command(Pay.class, (it, state) -> state.revision())
                .query(Show.class, (it, state) -> new Summary(it.owner(), 500))
                .build();
    }

    static final class Appended {
        record Summary(String owner, long balance, long debt) {}

        sealed interface Method {}

        record Cash(Optional<String> note) implements Method {}

        sealed interface Call<R> extends Request<R> {}

        record Pay(String owner, long cents, long tip, Method method) implements Call<Long> {}

        record Show(String owner) implements Call<Summary> {}

        static final Schema SCHEMA = Schema.builder("bank", Call.class)
                .command(Pay.class, (it, state) -> state.revision())
                .query(Show.class, (it, state) -> new Summary(it.owner(), 500, 7))
                .version(2)
                .added(Cash.class, "note")
                .build();
    }

    static final class Shifted {
        record Summary(String owner, long debt, long balance) {}

        sealed interface Call<R> extends Request<R> {}

        record Pay(String owner, long tip, long cents, Old.Method method) implements Call<Long> {}

        record Show(String owner) implements Call<Summary> {}

        static final Schema SCHEMA = Schema.builder("bank", Call.class)
                .command(Pay.class, (it, state) -> state.revision())
                .query(Show.class, (it, state) -> new Summary(it.owner(), 7, 500))
                .build();
    }

    private static final Old.Pay PAY = new Old.Pay("ann", 300, 20, new Old.Cash());

    private final ShardDriver shard = ShardDriver.of(() -> new TableApplication(Old.SCHEMA));
    private final TableClient old = client(Old.SCHEMA);

    /** Answers queries when the test says so. */
    private final class SlowShard implements ShardClient {
        final CompletableFuture<Void> mayAnswer = new CompletableFuture<>();
        int queries;

        @Override
        public ShardId id() {
            return shard.shard();
        }

        @Override
        public Duration defaultTimeout() {
            return Duration.ZERO;
        }

        @Override
        public CompletableFuture<AppendOutcome> append(Bytes command, WriteConcern concern, Duration timeout) {
            return CompletableFuture.completedFuture(shard.append(command));
        }

        @Override
        public CompletableFuture<QueryResult> query(
                Bytes query, ReadConsistency consistency, ReadPreference preference, Duration timeout) {
            queries++;
            return mayAnswer.thenApply(now -> new QueryResult(Lsn.ZERO, shard.query(query)));
        }
    }

    private TableClient client(Schema schema) {
        return TableClient.of(schema, shard::append, shard::query);
    }

    @AfterEach
    void close() {
        shard.close();
    }

    @Test
    void aQueryIsRefusedOnceANewBuildHasMovedAFieldOfItsResult() {
        assertThat(old.call(new Old.Show("ann")).balance()).isEqualTo(500);
        shard.restart(() -> new TableApplication(Shifted.SCHEMA));
        assertThatThrownBy(() -> old.call(new Old.Show("ann")))
                .hasMessageContaining("the client has result.balance where the shard has result.debt")
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.code()).contains(Refusal.SCHEMA_MISMATCH));
        assertThatThrownBy(old.callAsync(new Old.Show("ann"))::join).hasCauseInstanceOf(Refusal.class);
    }

    @Test
    void aCommandWithSwappedFieldsIsNotSent() {
        long before = old.call(PAY);
        Shifted.Pay swapped = new Shifted.Pay("ann", 20, 300, new Old.Cash());
        assertThatThrownBy(() -> client(Shifted.SCHEMA).call(swapped))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("the client has request.tip where the shard has request.cents");
        assertThatThrownBy(client(Shifted.SCHEMA).callAsync(swapped)::join).hasCauseInstanceOf(Refusal.class);
        assertThat(old.call(PAY)).isEqualTo(before + 1);
    }

    @Test
    void appendedFieldsWorkInBothDirectionsAlsoInARecordThatHadNone() {
        TableClient appended = client(Appended.SCHEMA);
        assertThat(appended.call(new Appended.Show("ann"))).isEqualTo(new Appended.Summary("ann", 500, 0));
        long first = appended.call(new Appended.Pay("ann", 300, 20, new Appended.Cash(Optional.empty())));
        assertThatThrownBy(() -> appended.call(new Appended.Pay("ann", 300, 20, new Appended.Cash(Optional.of("x")))))
                .isInstanceOf(NoResultException.class);

        shard.restart(() -> new TableApplication(Appended.SCHEMA));
        shard.upgrade(2);
        assertThat(old.call(new Old.Show("ann"))).isEqualTo(new Old.Summary("ann", 500));
        assertThat(client(Old.SCHEMA).call(PAY)).isGreaterThan(first);
    }

    @Test
    void commandsThatWaitForTheCatalogKeepTheirOrderAndItIsReadOnce() {
        SlowShard slow = new SlowShard();
        TableClient client = TableClient.of(Old.SCHEMA, slow);
        List<CompletableFuture<Long>> calls = new ArrayList<>();
        IntStream.range(0, 5).forEach(i -> calls.add(client.callAsync(PAY)));
        assertThat(calls).noneMatch(CompletableFuture::isDone);
        slow.mayAnswer.complete(null);
        calls.add(client.callAsync(PAY));
        assertThat(calls.stream().map(CompletableFuture::join).toList()).isSorted();
        assertThat(slow.queries).isOne();
    }

    @Test
    void aCommandIsRejectedIfItsShardIsUnavailableForTheCatalog() {
        SlowShard slow = new SlowShard();
        slow.mayAnswer.completeExceptionally(new ReadUnavailableException(RejectReason.UNAVAILABLE, "no leader"));
        TableClient client = TableClient.of(Old.SCHEMA, slow);
        assertThatThrownBy(() -> client.call(PAY))
                .isInstanceOfSatisfying(
                        NoResultException.class,
                        failure -> assertThat(failure.outcome())
                                .isEqualTo(new Rejected(RejectReason.UNAVAILABLE, "no leader")));
        assertThatThrownBy(client.callAsync(PAY)::join).hasCauseInstanceOf(NoResultException.class);
        assertThat(shard.state()).isEmpty();
    }

    @Test
    void aCommandThatASynchronousStandbyLacksIsNoSuccess() {
        TableClient client = TableClient.of(
                Old.SCHEMA,
                command -> {
                    Committed done = (Committed) shard.append(command);
                    return new Committed(done.lsn(), done.result(), Set.of("standby dr"));
                },
                shard::query);
        assertThatThrownBy(() -> client.call(PAY))
                .isInstanceOf(NoResultException.class)
                .hasMessageEndingWith("is committed, but not yet on [standby dr]");
        assertThatThrownBy(client.callAsync(PAY)::join).hasCauseInstanceOf(NoResultException.class);
    }

    @Test
    void aRelayWithOtherFieldsDeliversAndDeletesNothing() {
        record Notice(String branch, String subject, String text) {}
        Outbox<Notice> notices = Outbox.of("notices", Notice.class);
        Schema other = Schema.builder("library", Old.Call.class)
                .outbox(notices)
                .command(Old.Pay.class, (it, state) -> 0L)
                .query(Old.Show.class, (it, state) -> new Old.Summary("", 0))
                .build();
        try (ShardDriver library = ShardDriver.of(Library::new)) {
            Library.client(library).call(new Library.Announce("a", List.of("closed")));
            assertThatThrownBy(() -> TableClient.of(other, library::append, library::query)
                            .deliver(notices, event -> {}))
                    .isInstanceOf(Refusal.class)
                    .hasMessageContaining("the client has subject where the shard has text");
            assertThat(Library.client(library).deliver(Library.NOTICES, event -> {}))
                    .isOne();
        }
    }
}
