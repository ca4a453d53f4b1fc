package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies the same log to two stores, with and without hints. */
class ReadHintsTest {
    private static final int KEYS = 150;

    @TempDir
    private Path directory;

    private final RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local());
    private final ExecutorService readers = Executors.newFixedThreadPool(3);
    private int fetchedValues;

    /** Its command is three bytes: two keys and a choice. Each result and each write depends on both values. */
    private record Mixer(Function<Bytes, List<Bytes>> hint) implements Application {
        @Override
        public String name() {
            return "mixer";
        }

        @Override
        public List<Bytes> keysToRead(Bytes command) {
            return hint.apply(command);
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            List<Bytes> keys = keysOf(entry.payload());
            Bytes mixed = Bytes.utf8(
                    entry.lsn() + ":" + keys.stream().map(state::get).toList().hashCode());
            state.put(keys.get(0), mixed);
            if (entry.payload().at(2) == 0) {
                state.delete(keys.get(1));
            }
            return entry.payload().at(2) == 1 ? ApplyResult.refusal("undone") : ApplyResult.of(mixed);
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return view.get(query).orElseThrow();
        }
    }

    private static List<Bytes> keysOf(Bytes command) {
        return List.of(command.slice(0, 1), command.slice(1, 1));
    }

    @AfterEach
    void close() {
        readers.shutdown();
        stores.close();
    }

    private List<AppendOutcome> run(Function<Bytes, List<Bytes>> hint, UnaryOperator<Map<Bytes, Bytes>> tampering) {
        SplittableRandom random = new SplittableRandom(1);
        List<AppendOutcome> outcomes = new ArrayList<>();
        try (ManagedStore store = (ManagedStore) stores.open(directory.resolve("live"), Optional.empty())) {
            ReplicaStateMachine replica = new ReplicaStateMachine(
                    store,
                    new Mixer(hint),
                    SessionLimits.FEATURE_LEVEL_1,
                    LogBeginning.of(LogVersions.FIRST),
                    EntryVerdicts.NONE,
                    EntryJournal.NONE);
            replica.prefetchWith(keys -> {
                Map<Bytes, Bytes> values = store.fetch(keys, readers);
                fetchedValues += values.size();
                return tampering.apply(values);
            });
            for (int index = 0; index < 30; index++) {
                List<LogRecord> records = Stream.generate(() -> new byte[] {
                            (byte) random.nextInt(KEYS), (byte) random.nextInt(KEYS), (byte) random.nextInt(5)
                        })
                        .limit(1 + random.nextInt(100))
                        .map(command -> LogRecord.sessionless(EntryKind.USER, Bytes.wrap(command)))
                        .toList();
                outcomes.addAll(replica.apply(
                        1, index, new EntryBatch(new ClusterId(new UUID(1, 1)), new Generation(1), index, records)));
                if (random.nextBoolean()) {
                    replica.commit();
                }
            }
        }
        return outcomes;
    }

    private List<AppendOutcome> run(Function<Bytes, List<Bytes>> hint) {
        return run(hint, UnaryOperator.identity());
    }

    @Test
    void noHintChangesAResult() {
        List<AppendOutcome> expected = run(command -> List.of());
        assertThat(fetchedValues).isZero();
        assertThat(run(ReadHintsTest::keysOf)).isEqualTo(expected);
        assertThat(fetchedValues).isGreaterThan(1000);

        byte[] reused = new byte[1];
        List<Function<Bytes, List<Bytes>>> bad = List.of(
                command -> List.of(command, Bytes.EMPTY, command.slice(2, 1)),
                command -> null,
                command -> Arrays.asList(command.slice(0, 1), null),
                command -> Collections.nCopies(Integer.MAX_VALUE, command),
                command -> {
                    throw new StackOverflowError();
                },
                command -> {
                    reused[0] = command.at(0);
                    return List.of(Bytes.wrap(reused));
                });
        assertThat(bad).allSatisfy(hint -> assertThat(run(hint)).isEqualTo(expected));
    }

    @Test
    void theComparisonCatchesValuesThatOutliveTheirBatch() {
        Map<Bytes, Bytes> stale = new HashMap<>();
        assertThat(run(ReadHintsTest::keysOf, values -> {
                    stale.putAll(values);
                    return stale;
                }))
                .isNotEqualTo(run(command -> List.of()));
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 300_000})
    void aFetchHoldsFewBytesAndNeedsNoFreeReader(int valueBytes) {
        List<Bytes> keys = IntStream.range(0, 12_000_000 / valueBytes)
                .mapToObj(States::key)
                .toList();
        Bytes value = States.noise(1, valueBytes);
        try (ManagedStore store = (ManagedStore) stores.open(directory.resolve("live"), Optional.empty())) {
            keys.forEach(key -> States.put(store, 0, key, value));
            store.checkpoint(directory.resolve("flushed"));

            Map<Bytes, Bytes> values = store.fetch(keys, dropped -> {});

            assertThat(values.values()).containsOnly(value);
            assertThat((long) values.size() * valueBytes).isLessThan(ParallelReads.MAX_BYTES + (1 << 20));
        }
    }

    @Test
    void kvNamesTheKeysOfItsConditions() {
        Bytes first = States.key(1);
        Bytes second = States.key(2);
        KvApplication kv = new KvApplication();
        assertThat(kv.keysToRead(KvCommand.put(first, second).encode())).isEmpty();
        assertThat(kv.keysToRead(KvCommand.transaction()
                        .ifValueIs(first, second)
                        .ifAbsent(second)
                        .delete(States.key(3))
                        .build()
                        .encode()))
                .containsExactly(first, second);
    }
}
