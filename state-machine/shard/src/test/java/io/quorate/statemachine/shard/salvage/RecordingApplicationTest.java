package io.quorate.statemachine.shard.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.replica.StoredMigration;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecordingApplicationTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private record Faulty(Runnable inApply, Runnable inTookEffect) implements Application {
        @Override
        public String name() {
            return "faulty";
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            inApply.run();
            return ApplyResult.OK;
        }

        @Override
        public Optional<Bytes> migrate(LogEntry entry, Bytes from, StateTransaction state) {
            state.put(from, from);
            inApply.run();
            return Optional.empty();
        }

        @Override
        public boolean tookEffect(ApplyResult result) {
            inTookEffect.run();
            return true;
        }

        @Override
        public Bytes query(Bytes query, StateView state) {
            return query;
        }
    }

    private ApplyResult apply(Application application) {
        LogEntry entry = new LogEntry(new Lsn(1), 1, 1, LogRecord.sessionless(EntryKind.USER, Bytes.utf8("order")));
        return new RecordingApplication(application, new SalvageLines(out), Set.of(), false).apply(entry, null);
    }

    @Test
    void anEntryThatHaltedTheReplicaIsRecordedAsFailed() {
        for (Error error : List.of(new AssertionError(), new StackOverflowError(), new NoClassDefFoundError())) {
            Runnable fault = () -> {
                throw error;
            };
            assertThat(apply(new Faulty(fault, () -> {})).refused()).isTrue();
            assertThat(apply(new Faulty(() -> {}, fault)).refused()).isTrue();
        }

        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .hasSize(6)
                .allMatch(line -> line.contains("\"outcome\":\"failed\",\"entry\":\"order\""));
    }

    @Test
    void aFailedStepOfAMigrationLeavesItsRowsAndItsPosition() {
        Runnable fault = () -> {
            throw new IllegalStateException("planted");
        };
        Application recording =
                new RecordingApplication(new Faulty(fault, fault), new SalvageLines(out), Set.of(), false);
        Bytes from = Bytes.utf8("m");
        StateView empty = new StateView() {
            @Override
            public Optional<Bytes> get(Bytes key) {
                return Optional.empty();
            }

            @Override
            public void scan(Bytes first, Optional<Bytes> end, Visitor visitor) {}
        };
        StateTransaction state = new BatchTransaction(empty, new StateBatch(), Keyspace.USER);

        assertThat(recording.migrate(new LogEntry(new Lsn(1), 1, 1, StoredMigration.STEP), from, state))
                .contains(from);
        assertThat(state.get(from)).isEmpty();
    }

    @Test
    void aFailedReadOfTheStoreIsNotBlamedOnTheEntry() {
        Runnable fault = () -> {
            throw new StateStoreException("cannot read");
        };

        assertThatThrownBy(() -> apply(new Faulty(fault, () -> {}))).isInstanceOf(StateStoreException.class);
        assertThat(out.size()).isZero();
    }
}
