package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class AnswerFilterTest {
    private static final Bytes VALUE = Bytes.utf8("serial");

    private SharedMemory shared;
    private StoreDatabase database;
    private StateStore store;
    private long batches;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException, RocksDBException {
        shared = new SharedMemory(
                RocksDbMemory.local(), DirectIo.OFF, false, RowCaching.ON, BatchHeap.of(HeapShares.ofJvm()));
        database = StoreDatabase.open(shared, directory, false);
        store = new RocksDbStateStore(shared, database, directory, Position.START, List.of(), () -> {});
    }

    @AfterEach
    void close() {
        store.close();
        shared.close();
    }

    private static Bytes key(int number) {
        return AnswerKeys.of(new IdempotencyKey("key-" + number).digest());
    }

    private boolean has(int number) {
        return store.view(Keyspace.SYSTEM).get(key(number)).isPresent();
    }

    /** Adds a range of keys, and deletes those that are a distance before them. */
    private void write(int from, int to, int distance) {
        StateBatch batch = new StateBatch();
        for (int number = from; number < to; number++) {
            batch.put(Keyspace.SYSTEM, key(number), VALUE);
            if (number >= distance) {
                batch.delete(Keyspace.SYSTEM, key(number - distance));
            }
        }
        store.write(batch, States.position(++batches));
    }

    @Test
    void noStoredKeyIsMissedWhileTheFilterIsBuiltGrowsAndIsBuiltAgain() {
        int kept = 9000;
        write(0, 5000, kept);
        for (int end = 5000; end < 30_000; end += 50) {
            write(end, end + 50, kept);
            for (int number = end; number < end + 50; number++) {
                assertThat(has(number)).as("the new key %d", number).isTrue();
                assertThat(has(number - 4999))
                        .as("the old key %d", number - 4999)
                        .isTrue();
            }
            assertThat(has(end - kept)).isFalse();
        }
    }

    @Test
    void hardlyAnyMissingKeyIsSearchedAndTheMemoryIsGivenBack() throws RocksDBException {
        write(0, 10_000, Integer.MAX_VALUE);
        Semaphore room = new Semaphore(1 << 20);

        try (AnswerFilter filter = new AnswerFilter(database.db(), room)) {
            assertThat(searchedOfThousand(filter, 10_000)).isPositive();
            assertThat(searchedOfThousand(filter, 11_000)).isLessThan(50);
            assertThat(room.availablePermits()).isLessThan(1 << 20);
        }

        assertThat(room.availablePermits()).isEqualTo(1 << 20);
    }

    @Test
    void withoutRoomEachKeyIsSearched() throws RocksDBException {
        try (AnswerFilter filter = new AnswerFilter(database.db(), new Semaphore(100))) {
            assertThat(searchedOfThousand(filter, 0)).isEqualTo(1000);
        }
    }

    private static int searchedOfThousand(AnswerFilter filter, int first) throws RocksDBException {
        int searched = 0;
        for (int number = first; number < first + 1000; number++) {
            searched += filter.lacks(key(number)) ? 0 : 1;
        }
        return searched;
    }
}
