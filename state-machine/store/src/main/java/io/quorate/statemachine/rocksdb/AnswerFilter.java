package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * A Bloom filter of the {@link AnswerKeys} of one open database, so that a new idempotency key needs no search of its memtables and files.
 * Thread-safe; the caller keeps the database open.
 *
 * <p>Invariant: a complete filter has each such key that the database holds after its last whole write. Lookups build it, by a scan in small
 * steps, and writes add to it from the first step on. It cannot forget a deleted key, so it is built again once it is full.
 */
final class AnswerFilter implements AutoCloseable {
    private static final int MIN_BYTES = 4 << 10;

    /** A filter begins with this many bytes for each key, and is full at one. At most 3% of the missing keys pass it. */
    private static final int BYTES_PER_KEY = 4;

    private static final int BITS_SET_PER_KEY = 4;

    /** A step takes about as long as the lookups that lead to it. */
    private static final int LOOKUPS_PER_STEP = 32;

    private static final int KEYS_PER_STEP = 2048;

    private final RocksDB db;

    /** The bytes that the filters of all databases may still take. Without them, keys are searched. */
    private final Semaphore room;

    private Optional<NativeBuffer> memory = Optional.empty();

    /** Where the scan continues; empty if the filter is complete. */
    private Optional<byte[]> unscanned = firstKey();

    private long added;
    private long deleted;
    private long expectedKeys;
    private int lookups;

    AnswerFilter(RocksDB db, Semaphore room) {
        this.db = db;
        this.room = room;
    }

    private static Optional<byte[]> firstKey() {
        return Optional.of(KeyLayout.stored(Keyspace.SYSTEM, AnswerKeys.PREFIX));
    }

    /** Returns true if the database certainly lacks one of the {@link AnswerKeys}. */
    synchronized boolean lacks(Bytes key) throws RocksDBException {
        if (unscanned.isPresent() && ++lookups % LOOKUPS_PER_STEP == 0 && (memory.isPresent() || allocate())) {
            scanFurther();
        }
        if (unscanned.isPresent()) {
            return false;
        }
        ByteBuffer words = memory.orElseThrow().bytes();
        long bits = bitsOf(key);
        return (words.getLong(offsetOf(key, words)) & bits) != bits;
    }

    /** Must follow each write, even a failed one. A scan that began before the write may have missed its keys. */
    synchronized void afterWrite(Map<Bytes, Optional<Bytes>> systemChanges) {
        if (memory.isEmpty()) {
            return;
        }
        systemChanges.forEach((key, value) -> {
            if (AnswerKeys.includes(key)) {
                value.ifPresentOrElse(any -> add(key), () -> deleted++);
            }
        });
        dropIfFull();
    }

    private boolean allocate() {
        int bytes = (int) Math.min(1 << 30, Math.max(MIN_BYTES, expectedKeys * BYTES_PER_KEY)) & -Long.BYTES;
        if (!room.tryAcquire(bytes)) {
            return false;
        }
        NativeBuffer buffer = new NativeBuffer(bytes);
        for (int offset = 0; offset < bytes; offset += Long.BYTES) {
            buffer.bytes().putLong(offset, 0);
        }
        memory = Optional.of(buffer);
        return true;
    }

    private void scanFurther() throws RocksDBException {
        try (ReadOptions once = new ReadOptions().setFillCache(false);
                RocksIterator rows = db.newIterator(once)) {
            byte[] prefix = firstKey().orElseThrow();
            Optional<byte[]> rest = Optional.empty();
            int scanned = 0;
            for (rows.seek(unscanned.orElseThrow()); rows.isValid() && rest.isEmpty(); rows.next()) {
                byte[] stored = rows.key();
                if (!Bytes.wrap(stored).startsWith(Bytes.wrap(prefix))) {
                    break;
                } else if (scanned++ == KEYS_PER_STEP) {
                    rest = Optional.of(stored);
                } else if (AnswerKeys.includes(KeyLayout.given(stored))) {
                    add(KeyLayout.given(stored));
                }
            }
            rows.status();
            unscanned = rest;
        }
        dropIfFull();
    }

    private void add(Bytes key) {
        ByteBuffer words = memory.orElseThrow().bytes();
        int offset = offsetOf(key, words);
        words.putLong(offset, words.getLong(offset) | bitsOf(key));
        added++;
    }

    /** A key ends with a digest, whose first half chooses a word, and whose second half chooses the bits in that. */
    private static int offsetOf(Bytes key, ByteBuffer words) {
        return (int) Long.remainderUnsigned(key.longAt(AnswerKeys.PREFIX.length()), words.capacity() / Long.BYTES)
                * Long.BYTES;
    }

    private static long bitsOf(Bytes key) {
        long digest = key.longAt(AnswerKeys.PREFIX.length() + Long.BYTES);
        long bits = 0;
        for (int i = 0; i < BITS_SET_PER_KEY; i++) {
            bits |= 1L << (digest >>> i * Byte.SIZE);
        }
        return bits;
    }

    private void dropIfFull() {
        if (added > memory.orElseThrow().bytes().capacity()) {
            expectedKeys = unscanned.isPresent() ? added : added - deleted;
            close();
        }
    }

    @Override
    public synchronized void close() {
        memory.ifPresent(buffer -> {
            room.release(buffer.bytes().capacity());
            buffer.close();
        });
        memory = Optional.empty();
        unscanned = firstKey();
        added = 0;
        deleted = 0;
    }
}
