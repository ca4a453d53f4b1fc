package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.rocksdb.RocksDBException;

/** Opens stores that share a row cache of a given size. Its close checks that the stores have given back their rows and their budget. */
public final class CachedStores implements AutoCloseable {
    /** After {@link #makeDirty}, RocksDB has the first of these values, and only the cache has the second. */
    static final Bytes STORED = Bytes.utf8("stored value");

    static final Bytes DIRTY = Bytes.utf8("cached value");

    private final SharedMemory shared;
    private final RocksDbStateStoreFactory factory;

    public CachedStores(int cacheBytes, RowCaching caching) {
        RocksDbMemory memory = new RocksDbMemory(32 << 20, 8 << 20, 2 << 20, 2);
        this.shared = new SharedMemory(memory, DirectIo.OFF, false, caching, new BatchHeap(0), cacheBytes);
        this.factory = new RocksDbStateStoreFactory(shared);
    }

    RocksDbStateStoreFactory factory() {
        return factory;
    }

    RowCache cache() {
        return shared.rows().orElseThrow();
    }

    RocksDbStateStore open(Path live) {
        return (RocksDbStateStore) factory.open(live, Optional.empty());
    }

    /** Opens a store whose newest rows are only in the cache. */
    public ManagedStore openWithDirtyRows(Path live) {
        RocksDbStateStore store = open(live);
        makeDirty(store, 10);
        return store;
    }

    Map<Bytes, Bytes> rowsOf(Path checkpoint) {
        try (StateStore copy = factory.openToRead(checkpoint)) {
            return States.all(copy.view(Keyspace.USER));
        }
    }

    static List<Bytes> keys(int rows) {
        return IntStream.range(0, rows).mapToObj(States::key).toList();
    }

    static StateBatch batchOf(int rows, Bytes value) {
        StateBatch batch = new StateBatch();
        keys(rows).forEach(key -> batch.put(Keyspace.USER, key, value));
        return batch;
    }

    static void write(StateStore store, StateBatch batch) {
        store.write(batch, States.position(store.position().index() + 1));
    }

    /** Writes the first rows, so that both RocksDB and the cache have them. */
    static void makeCached(StateStore store, int rows) {
        store.view(Keyspace.USER).get(States.key(0));
        write(store, batchOf(rows, STORED));
    }

    static void makeDirty(RocksDbStateStore store, int rows) {
        makeCached(store, rows);
        write(store, batchOf(rows, DIRTY));
        assertThat(store.database().rows().dirtyBytes()).as("dirty bytes").isPositive();
    }

    /** Writes some dirty rows back. No other thread may write meanwhile. */
    static void writeBack(RocksDbStateStore store, int maxRows) {
        try {
            store.database().writeBack(maxRows, new BatchEncoder(), new StallClock());
        } catch (RocksDBException e) {
            throw store.failed("writing to", e);
        }
    }

    /** Checks that each kind of reader finds this value in the first rows. */
    static void assertReads(RocksDbStateStore store, int rows, Bytes value) {
        assertReads(store.view(Keyspace.USER), rows, value);
        try (StateSnapshot snapshot = store.snapshot()) {
            assertReads(snapshot.view(Keyspace.USER), rows, value);
            assertReads(snapshot.uncachedView(Keyspace.USER), rows, value);
        }
        assertThat(store.fetch(keys(rows), Runnable::run).values()).allMatch(value::equals);
    }

    static void assertReads(StateView view, int rows, Bytes value) {
        Map<Bytes, Bytes> scanned = States.all(view);
        for (Bytes key : keys(rows)) {
            assertThat(view.get(key)).as("a get reads %s", key.utf8()).contains(value);
            assertThat(scanned.get(key)).as("a scan reads %s", key.utf8()).isEqualTo(value);
        }
    }

    @Override
    public void close() {
        try (factory) {
            shared.rows().ifPresent(cache -> {
                assertThat(cache.dirtyBudget().rowBytes()).as("budget for rows").isZero();
                assertThat(cache.dirtyBudget().keyBytes()).as("budget for keys").isZero();
                assertThat(cache.liveBytes()).as("live bytes").isZero();
            });
        }
    }
}
