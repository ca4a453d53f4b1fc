package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * The {@link StoredAnswers} of feature levels 9 to 13. From level 14 none is added, and the others stay until they expire.
 *
 * <pre>
 * key                           value, big-endian
 * "answers1"                    u64 oldest serial number, u64 next serial number, u64 counted bytes
 * "answers1/k", key digest      u64 serial number
 * "answers1/s", u64 serial      u64 cluster time, u64 LSN, key digest, command digest, u8 flags, result
 * </pre>
 *
 * <p>The limits decide what is applied, so they belong to feature level 9 and are not settings. An instance is owned by the thread that
 * applies.
 */
final class SerialAnswers {
    /** Below feature level 14, a key is unknown after this time. */
    static final long LONGEST_MILLIS = Duration.ofHours(24).toMillis();

    /** No key is dropped earlier. A full shard rejects new keys instead. */
    private static final long SHORTEST_MILLIS = Duration.ofMinutes(10).toMillis();

    /** The room is nearly full when less than this part of it is free. That is more than any one answer takes. */
    private static final int NEARLY_FULL = 64;

    /** So many of the oldest answers are read in one scan. */
    private static final int READ_AHEAD = 128;

    /** Bounds the work of one step of an erasure. */
    private static final int ERASED_PER_ENTRY = 1024;

    private static final Bytes COUNTS = Bytes.utf8("answers1");
    private static final Bytes BY_SERIAL = Bytes.utf8("answers1/s");

    private record Row(Bytes key, KeyedAnswer answer) {
        Bytes encode() {
            return new Encoder()
                    .u64(answer.timeMillis())
                    .u64(answer.lsn().value())
                    .raw(key)
                    .raw(answer.command())
                    .u8(answer.flags())
                    .raw(answer.value())
                    .toBytes();
        }

        static Row decode(Bytes row) {
            Decoder in = new Decoder("answer to an idempotency key", row);
            long timeMillis = in.u64();
            Lsn lsn = new Lsn(in.u64());
            return new Row(
                    in.raw(IdempotencyKey.DIGEST_BYTES),
                    new KeyedAnswer(timeMillis, lsn, in.raw(IdempotencyKey.DIGEST_BYTES), in.u8(), in.rest()));
        }
    }

    /** What is needed to drop an answer. */
    private record Stored(long timeMillis, Bytes key, long bytes) {
        Stored(Row row) {
            this(
                    row.answer().timeMillis(),
                    Bytes.wrap(row.key().toArray()),
                    row.answer().countedBytes());
        }
    }

    /** How far a step of an erasure has come, and whether more answers may have to be erased. */
    record Erased(long nextSerial, boolean more) {}

    /** Invariant: these are the answers from the oldest on, without a gap. */
    private final Queue<Stored> nextToDrop = new ArrayDeque<>(0);

    private final StateStore store;
    private final long maxBytes;
    private StateBatch batch;
    private long oldest;
    private long next;
    private long bytes;
    private boolean changed;

    /** Invariant: no answer is older. It spares entries a read while nothing can be dropped. */
    private long oldestMillis;

    /**
     * @param partial true while the store holds only part of a primary's state
     * @param maxBytes the last answer may exceed this limit
     */
    SerialAnswers(StateStore store, boolean partial, long maxBytes) {
        this.store = store;
        this.maxBytes = maxBytes;
        store.view(Keyspace.SYSTEM).get(COUNTS).filter(counts -> !partial).ifPresent(counts -> {
            oldest = counts.longAt(0);
            next = counts.longAt(Long.BYTES);
            bytes = counts.longAt(2 * Long.BYTES);
        });
    }

    /** Starts a batch. The store must hold the previous one. */
    void begin(StateBatch following) {
        batch = following;
    }

    void drain() {
        if (changed) {
            batch.put(
                    Keyspace.SYSTEM,
                    COUNTS,
                    new Encoder().u64(oldest).u64(next).u64(bytes).toBytes());
            changed = false;
        }
    }

    long bytes() {
        return bytes;
    }

    /**
     * Returns the cluster time of the oldest key if the keys nearly fill their room. Keys expire oldest first, so this stays true for as
     * long as a key that was dropped to make room would have lasted. The store must hold the last batch.
     */
    OptionalLong oldestMillisIfFull() {
        if (bytes < maxBytes - maxBytes / NEARLY_FULL) {
            return OptionalLong.empty();
        }
        return store.view(Keyspace.SYSTEM).get(bySerial(oldest)).stream()
                .mapToLong(row -> Row.decode(row).answer().timeMillis())
                .findFirst();
    }

    boolean hasDroppedKeys() {
        return oldest > 0;
    }

    /** Returns the latest answer to a key, which may have expired. */
    Optional<KeyedAnswer> find(Bytes key) {
        return oldest == next
                ? Optional.empty()
                : serialOf(key).map(serial -> rowOf(serial).answer());
    }

    void add(Bytes key, KeyedAnswer answer) {
        batch.put(Keyspace.SYSTEM, byKey(key), new Encoder(Long.BYTES).u64(next).toBytes());
        batch.put(Keyspace.SYSTEM, bySerial(next++), new Row(key, answer).encode());
        bytes += answer.countedBytes();
        changed = true;
    }

    /** Erases a limited number of the results up to a time, and keeps their keys. */
    Erased erase(long upToMillis, long fromSerial) {
        long serial = Math.max(oldest, fromSerial);
        long end = Math.min(next, serial + ERASED_PER_ENTRY);
        for (; serial < end; serial++) {
            Row row = rowOf(serial);
            if (row.answer().timeMillis() > upToMillis) {
                break;
            }
            if (row.answer().hasResult()) {
                batch.put(
                        Keyspace.SYSTEM,
                        bySerial(serial),
                        new Row(row.key(), row.answer().erased()).encode());
            }
        }
        return new Erased(serial, serial == end && end < next);
    }

    /** Drops keys before they expire until a new one fits. Returns false if the remaining keys are too young for that. */
    boolean makeRoom(long nowMillis) {
        while (bytes >= maxBytes) {
            if (!dropOldest(nowMillis, SHORTEST_MILLIS)) {
                return false;
            }
        }
        return true;
    }

    /** Drops the oldest answer unless it is younger than an age. */
    boolean dropOldest(long nowMillis, long ageMillis) {
        long upToMillis = nowMillis - ageMillis;
        if (oldest == next || oldestMillis > upToMillis) {
            return false;
        }
        Stored answer = oldestAnswer();
        oldestMillis = answer.timeMillis();
        if (oldestMillis > upToMillis) {
            return false;
        }
        nextToDrop.remove();
        // Only an expired key may be in use again.
        if (nowMillis - oldestMillis < LONGEST_MILLIS || serialOf(answer.key()).equals(Optional.of(oldest))) {
            batch.delete(Keyspace.SYSTEM, byKey(answer.key()));
        }
        batch.delete(Keyspace.SYSTEM, bySerial(oldest++));
        bytes -= answer.bytes();
        changed = true;
        return true;
    }

    private Stored oldestAnswer() {
        if (nextToDrop.isEmpty()) {
            store.view(Keyspace.SYSTEM)
                    .scan(
                            bySerial(oldest),
                            Optional.of(bySerial(oldest + READ_AHEAD)),
                            (key, row) -> key.equals(bySerial(oldest + nextToDrop.size()))
                                    && nextToDrop.add(new Stored(Row.decode(row))));
        }
        if (nextToDrop.isEmpty()) { // Only the batch has it.
            nextToDrop.add(new Stored(rowOf(oldest)));
        }
        return nextToDrop.element();
    }

    private Optional<Long> serialOf(Bytes key) {
        return get(byKey(key)).map(serial -> serial.longAt(0));
    }

    private Row rowOf(long serial) {
        return Row.decode(get(bySerial(serial))
                .orElseThrow(() -> new IllegalStateException(
                        "answer " + serial + " of " + oldest + " to " + next + " is missing")));
    }

    private Optional<Bytes> get(Bytes key) {
        return new BatchTransaction(store.view(Keyspace.SYSTEM), batch, Keyspace.SYSTEM).get(key);
    }

    private static Bytes byKey(Bytes key) {
        return AnswerKeys.of(AnswerKeys.UNSEGMENTED, key);
    }

    private static Bytes bySerial(long serial) {
        return new Encoder(BY_SERIAL.length() + Long.BYTES)
                .raw(BY_SERIAL)
                .u64(serial)
                .toBytes();
    }
}
