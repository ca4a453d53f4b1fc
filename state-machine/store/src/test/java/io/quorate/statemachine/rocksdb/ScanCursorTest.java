package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class ScanCursorTest {
    private final Random random = new Random(1);
    private final NavigableMap<Bytes, Bytes> model = new TreeMap<>();

    /** Some keys are longer than the bounds for which a cursor has room. */
    private Bytes anyKey() {
        return Bytes.utf8(random.nextInt(1000) + "-".repeat(random.nextInt(20) == 0 ? random.nextInt(300) : 0));
    }

    @Test
    void aReusedIteratorObeysEachNewBoundAndEndsWithTheNextWrite(@TempDir Path directory)
            throws IOException, RocksDBException {
        try (SharedMemory shared = new SharedMemory(
                RocksDbMemory.local(), DirectIo.OFF, false, RowCaching.ON, BatchHeap.of(HeapShares.ofJvm()))) {
            StoreDatabase database = StoreDatabase.open(shared, directory, false);
            try (RocksDbStateStore store =
                    new RocksDbStateStore(shared, database, directory, Position.START, List.of(), () -> {})) {
                for (int index = 0; index < 12; index++) {
                    write(store, index);
                    assertThat(database.db().getLongProperty("rocksdb.num-snapshots"))
                            .isZero();
                    if (index == 5) {
                        database.db().compactRange();
                    } else if (index % 2 == 0) {
                        store.flush(true);
                    }
                    for (int scan = 0; scan < 200; scan++) {
                        compare(store.view(Keyspace.USER), scan % 20 == 0);
                    }
                    assertThat(database.db().getLongProperty("rocksdb.num-snapshots"))
                            .isOne();
                }
                store.checkpoint(directory.resolve("checkpoint"));
                assertThat(database.db().getLongProperty("rocksdb.num-snapshots"))
                        .isZero();
            }
        }
    }

    private void write(RocksDbStateStore store, int index) {
        StateBatch batch = new StateBatch();
        for (int row = 0; row < 300; row++) {
            Bytes key = anyKey();
            model.put(key, States.noise(random.nextLong(), 200));
            batch.put(Keyspace.USER, key, model.get(key));
        }
        for (Bytes key : model.tailMap(anyKey()).keySet().stream().limit(80).toList()) {
            model.remove(key);
            batch.delete(Keyspace.USER, key);
        }
        store.write(batch, States.position(index));
    }

    private void compare(StateView view, boolean nests) {
        Bytes from = anyKey();
        Bytes to = random.nextBoolean() ? anyKey() : Bytes.utf8(from.utf8() + "5");
        boolean reverse = random.nextBoolean();
        int limit = 1 + random.nextInt(60);
        List<Bytes> values = new ArrayList<>();
        StateView.Visitor visitor = (key, value) -> {
            if (nests) {
                compare(view, false);
            }
            return values.add(value) && values.size() < limit;
        };
        if (reverse) {
            view.scanReverse(from, Optional.of(to), visitor);
        } else {
            view.scan(from, Optional.of(to), visitor);
        }
        NavigableMap<Bytes, Bytes> range = model.subMap(from, true, from.compareTo(to) < 0 ? to : from, false);
        assertThat(values)
                .isEqualTo((reverse ? range.descendingMap() : range)
                        .values().stream().limit(limit).toList());
    }
}
