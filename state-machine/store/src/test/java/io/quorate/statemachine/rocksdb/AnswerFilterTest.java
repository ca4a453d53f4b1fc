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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class AnswerFilterTest {
    private static final Bytes VALUE = Bytes.utf8("answer");
    private static final int ALL = Integer.MAX_VALUE;
    private static final int ROOM_BYTES = 64 << 20;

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

    private static Bytes key(int segment, int number) {
        return AnswerKeys.of(segment, new IdempotencyKey("key-" + number).digest());
    }

    private boolean has(int segment, int number) {
        return store.view(Keyspace.SYSTEM).get(key(segment, number)).isPresent();
    }

    /** Adds a range of keys, deletes those that are a distance before them, and returns these changes. */
    private Map<Bytes, Optional<Bytes>> write(int segment, int from, int to, int distance) {
        StateBatch batch = new StateBatch();
        for (int number = from; number < to; number++) {
            batch.put(Keyspace.SYSTEM, key(segment, number), VALUE);
            if (number >= distance) {
                batch.delete(Keyspace.SYSTEM, key(segment, number - distance));
            }
        }
        store.write(batch, States.position(++batches));
        return batch.changes(Keyspace.SYSTEM);
    }

    @Test
    void noStoredKeyIsMissedWhileTheFilterIsBuiltGrowsAndIsBuiltAgain() {
        checkWhileWriting(AnswerKeys.UNSEGMENTED, 9000);
        checkWhileWriting(0, 25_000);
        checkWhileWriting(1, ALL);
    }

    private void checkWhileWriting(int segment, int kept) {
        write(segment, 0, 5000, kept);
        for (int end = 5000; end < 30_000; end += 50) {
            write(segment, end, end + 50, kept);
            for (int number = end; number < end + 50; number++) {
                assertThat(has(segment, number)).as("the new key %d", number).isTrue();
                assertThat(has(segment, number - 4999))
                        .as("the old key %d", number - 4999)
                        .isTrue();
            }
            assertThat(has(segment, end - kept)).isFalse();
        }
    }

    @Test
    void lookupsBuildAFilterOfAFewBytesPerKeyAndItsMemoryIsGivenBack() throws RocksDBException {
        write(0, 0, 10_000, ALL);
        Semaphore room = new Semaphore(ROOM_BYTES);

        try (AnswerFilter filter = new AnswerFilter(database.db(), room)) {
            assertThat(searched(filter, 0, 1000)).isPositive();
            assertThat(searched(filter, 0, 10_000)).isLessThan(20);
            assertThat(ROOM_BYTES - room.availablePermits()).isBetween(20_000, 50_000);
        }

        assertThat(room.availablePermits()).isEqualTo(ROOM_BYTES);
    }

    @Test
    void aSegmentThatGrowsFromNothingKeepsItsFalsePositivesRareAndSizesTheNext() throws RocksDBException {
        Semaphore room = new Semaphore(ROOM_BYTES);
        try (AnswerFilter filter = new AnswerFilter(database.db(), room)) {
            searched(filter, 0, 100);
            int keys = 700_000;
            for (int number = 0; number < keys; number++) {
                filter.afterWrite(Map.of(key(0, number), Optional.of(VALUE)));
            }
            assertThat(searched(filter, 0, 50_000)).isLessThan(100);
            for (int number = 0; number < keys; number += 7) {
                assertThat(filter.lacks(key(0, number))).isFalse();
            }

            int before = room.availablePermits();
            searched(filter, 1, 100);
            assertThat(before - room.availablePermits()).isBetween(2 * keys, 3 * keys);
        }
    }

    @Test
    void deletingFromASegmentFreesItsFilterAndKeepsThoseOfNewerOnes() throws RocksDBException {
        Semaphore room = new Semaphore(ROOM_BYTES);
        try (AnswerFilter filter = new AnswerFilter(database.db(), room)) {
            searched(filter, 1, 100);
            int withNewer = room.availablePermits();
            searched(filter, 0, 100);
            assertThat(room.availablePermits()).isLessThan(withNewer);

            filter.afterWrite(Map.of(key(0, 0), Optional.empty()));

            assertThat(room.availablePermits()).isEqualTo(withNewer);
            assertThat(searched(filter, 1, 100)).isZero();
        }
    }

    @Test
    void aFilterThatCannotGrowMissesNoKey() throws RocksDBException {
        try (AnswerFilter filter = new AnswerFilter(database.db(), new Semaphore(5000))) {
            assertThat(searched(filter, 0, 1000)).isLessThan(100);

            filter.afterWrite(write(0, 0, 10_000, ALL));

            for (int number = 0; number < 10_000; number++) {
                assertThat(filter.lacks(key(0, number))).isFalse();
            }
        }
    }

    @Test
    void withoutRoomEachKeyIsSearched() throws RocksDBException {
        try (AnswerFilter filter = new AnswerFilter(database.db(), new Semaphore(100))) {
            assertThat(searched(filter, 0, 1000)).isEqualTo(1000);
        }
    }

    /** Looks up keys that are never written, and returns how many of them pass the filter. */
    private static int searched(AnswerFilter filter, int segment, int lookups) throws RocksDBException {
        int searched = 0;
        for (int number = 1; number <= lookups; number++) {
            searched += filter.lacks(key(segment, -number)) ? 0 : 1;
        }
        return searched;
    }
}
