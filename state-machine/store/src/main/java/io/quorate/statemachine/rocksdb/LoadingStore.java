package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.Staging;
import io.quorate.statemachine.store.StagingStore;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * A store that is being loaded: the application's keys go to RocksDB at once; the position and our own rows, which every batch changes, stay here
 * until a snapshot or a checkpoint is asked for. So tables of ascending keys do not overlap, and RocksDB moves them down instead of merging them.
 * For one thread at a time, which keeps no view over a write.
 */
final class LoadingStore implements StateStore, StagingStore {
    private static final List<Keyspace> OWN = List.of(Keyspace.SESSIONS, Keyspace.SYSTEM);
    /** Bounds what is held; rows that were written over count, too. */
    private static final long HELD_BYTES = 32 << 20;

    private final RocksDbStateStore tables;
    /** No greater key was ever written to the tables. A keyspace without writes is absent. */
    private final Map<Keyspace, Bytes> greatestKeys = new EnumMap<>(Keyspace.class);

    private StateBatch held = new StateBatch();
    private Position position;

    /** Parts of a large batch go past {@link #greatestKeys}. */
    private boolean hadParts;

    LoadingStore(RocksDbStateStore tables) {
        this.tables = tables;
        this.position = tables.position();
    }

    @Override
    public Position position() {
        return position;
    }

    @Override
    public StateView view(Keyspace keyspace) {
        StateView written = new Written(keyspace);
        return OWN.contains(keyspace) ? new BatchTransaction(written, held, keyspace) : written;
    }

    /** Each part of a state looks for older rows. A seek in every memtable and table would usually find none. */
    private final class Written implements StateView {
        private final Keyspace keyspace;

        Written(Keyspace keyspace) {
            this.keyspace = keyspace;
        }

        private boolean reaches(Bytes key) {
            return hadParts || greatestKeys.containsKey(keyspace) && key.compareTo(greatestKeys.get(keyspace)) <= 0;
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            return reaches(key) ? tables.view(keyspace).get(key) : Optional.empty();
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
            if (reaches(from)) {
                tables.view(keyspace).scan(from, to, visitor);
            }
        }

        @Override
        public void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
            if (reaches(from)) {
                tables.view(keyspace).scanReverse(from, to, visitor);
            }
        }
    }

    private void noteKeys(StateBatch batch, Keyspace keyspace) {
        Set<Bytes> keys = batch.changes(keyspace).keySet();
        if (!keys.isEmpty()) {
            greatestKeys.merge(keyspace, Collections.max(keys).compact(), BinaryOperator.maxBy(Bytes::compareTo));
        }
    }

    @Override
    public void write(StateBatch batch, Position newPosition) {
        noteKeys(batch, Keyspace.USER);
        tables.writeAhead(batch, Keyspace.USER);
        for (Keyspace keyspace : OWN) {
            batch.changes(keyspace)
                    .forEach((key, value) -> value.map(Bytes::compact)
                            .ifPresentOrElse(
                                    row -> held.put(keyspace, key.compact(), row),
                                    () -> held.delete(keyspace, key.compact())));
        }
        position = newPosition;
        if (held.bytes() > HELD_BYTES) {
            writeHeld();
        }
    }

    /** A batch reads its parts from the tables, so these must first get the rows that are held here. */
    @Override
    public Optional<Staging> stage() {
        Runnable beforeFirstPart = () -> {
            writeHeld();
            hadParts = true;
        };
        return Optional.of(tables.stage(beforeFirstPart, () -> {}));
    }

    private void writeHeld() {
        OWN.forEach(keyspace -> noteKeys(held, keyspace));
        tables.write(held, position);
        held = new StateBatch();
    }

    @Override
    public StateSnapshot snapshot() {
        writeHeld();
        return tables.snapshot();
    }

    @Override
    public Position checkpoint(Path directory) {
        writeHeld();
        return tables.checkpoint(directory);
    }

    @Override
    public long diskBytes() {
        return tables.diskBytes();
    }

    @Override
    public void close() {
        tables.close();
    }
}
