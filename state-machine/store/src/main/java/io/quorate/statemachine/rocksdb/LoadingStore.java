package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.List;

/**
 * A store that is being loaded: the application's keys go to RocksDB at once; the position and our own rows, which every batch changes, stay here
 * until a snapshot or a checkpoint is asked for. So tables of ascending keys do not overlap, and RocksDB moves them down instead of merging them.
 * For one thread at a time, which keeps no view over a write.
 */
final class LoadingStore implements StateStore {
    private static final List<Keyspace> OWN = List.of(Keyspace.SESSIONS, Keyspace.SYSTEM);
    /** Bounds what is held; rows that were written over count, too. */
    private static final long HELD_BYTES = 32 << 20;

    private final RocksDbStateStore tables;
    private StateBatch held = new StateBatch();
    private Position position;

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
        StateView written = tables.view(keyspace);
        return OWN.contains(keyspace) ? new BatchTransaction(written, held, keyspace) : written;
    }

    @Override
    public void write(StateBatch batch, Position newPosition) {
        tables.writeAhead(batch, Keyspace.USER);
        for (Keyspace keyspace : OWN) {
            batch.changes(keyspace).forEach((key, value) -> value.map(Bytes::compact)
                    .ifPresentOrElse(
                            row -> held.put(keyspace, key.compact(), row), () -> held.delete(keyspace, key.compact())));
        }
        position = newPosition;
        if (held.bytes() > HELD_BYTES) {
            writeHeld();
        }
    }

    private void writeHeld() {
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
