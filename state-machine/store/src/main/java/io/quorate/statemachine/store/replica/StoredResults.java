package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Sha256;
import java.util.Optional;

/**
 * The large results of {@link StoredAnswers}, from feature level 10. They have a limit of their own, so they take no room from keys. Equal
 * results are stored once, and the one that was least recently given is dropped first. These are rows of {@link Keyspace#SYSTEM}:
 *
 * <pre>
 * key                           value, big-endian
 * "results1"                    u64 oldest serial number, u64 next serial number, u64 counted bytes
 * "results1/v", SHA-256         the result
 * "results1/d", SHA-256         u64 serial number of its last use
 * "results1/s", u64 serial      a use: u64 cluster time, u32 length of the result, SHA-256
 * </pre>
 *
 * <p>An instance is owned by the thread that applies.
 */
final class StoredResults {
    static final int DIGEST_BYTES = 32;
    /** What each use counts, which bounds their number. */
    private static final int USE_BYTES = 128;

    private static final Bytes COUNTS = Bytes.utf8("results1");
    private static final Bytes VALUE = Bytes.utf8("results1/v");
    private static final Bytes LAST_USE = Bytes.utf8("results1/d");
    private static final Bytes USE = Bytes.utf8("results1/s");

    private final StateStore store;
    private final long maxBytes;
    private StateBatch batch;
    private long oldest;
    private long next;
    private long bytes;
    private boolean changed;
    /** Invariant: no use is older. It spares entries a read while nothing can be dropped. */
    private long oldestMillis;

    /** @param partial true while the store holds only part of a primary's state */
    StoredResults(StateStore store, boolean partial, long maxBytes) {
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

    /** Stores a result and returns its digest. The newest result may exceed the limit. */
    Bytes add(Bytes result, long nowMillis) {
        Bytes digest = digestOf(result);
        if (row(key(LAST_USE, digest)).isEmpty()) {
            batch.put(Keyspace.SYSTEM, key(VALUE, digest), result.compact());
            bytes += result.length();
        }
        batch.put(Keyspace.SYSTEM, key(LAST_USE, digest), number(next));
        batch.put(
                Keyspace.SYSTEM,
                key(USE, number(next++)),
                new Encoder().u64(nowMillis).i32(result.length()).raw(digest).toBytes());
        bytes += USE_BYTES;
        changed = true;
        while (bytes > maxBytes && next - oldest > 1) {
            dropOldest(Long.MAX_VALUE);
        }
        return digest;
    }

    /** Returns a result, unless it was dropped. */
    Optional<Bytes> find(Bytes digest) {
        return row(key(VALUE, digest));
    }

    /** Drops a limited number of the uses up to a time, and returns true if it has reached that limit. */
    boolean dropUpTo(long upToMillis, int maxUses) {
        long first = oldest;
        for (int use = 0; use < maxUses; use++) {
            dropOldest(upToMillis);
        }
        return oldest - first == maxUses;
    }

    /** Drops the oldest use unless it was after a time, and the result with its last use. */
    void dropOldest(long upToMillis) {
        if (oldest == next || oldestMillis > upToMillis) {
            return;
        }
        Bytes serial = number(oldest);
        Decoder use = new Decoder(
                "use of a result",
                row(key(USE, serial))
                        .orElseThrow(() -> new IllegalStateException(
                                "use " + oldest + " of a result is missing; the next is " + next)));
        oldestMillis = use.u64();
        if (oldestMillis > upToMillis) {
            return;
        }
        int length = use.i32();
        Bytes digest = use.raw(DIGEST_BYTES);
        if (row(key(LAST_USE, digest)).equals(Optional.of(serial))) {
            batch.delete(Keyspace.SYSTEM, key(LAST_USE, digest));
            batch.delete(Keyspace.SYSTEM, key(VALUE, digest));
            bytes -= length;
        }
        batch.delete(Keyspace.SYSTEM, key(USE, serial));
        oldest++;
        bytes -= USE_BYTES;
        changed = true;
    }

    private Optional<Bytes> row(Bytes key) {
        return new BatchTransaction(store.view(Keyspace.SYSTEM), batch, Keyspace.SYSTEM).get(key);
    }

    private static Bytes key(Bytes prefix, Bytes rest) {
        return new Encoder(prefix.length() + rest.length())
                .raw(prefix)
                .raw(rest)
                .toBytes();
    }

    private static Bytes number(long value) {
        return new Encoder(Long.BYTES).u64(value).toBytes();
    }

    private static Bytes digestOf(Bytes result) {
        return Bytes.wrap(Sha256.of(result));
    }
}
