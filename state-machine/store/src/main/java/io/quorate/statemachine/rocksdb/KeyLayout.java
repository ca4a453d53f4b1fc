package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.AnswerKeys;
import io.quorate.statemachine.store.KeyGaps;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.wal.log.Bytes;

/**
 * How keyspaces share one ordered map: each key begins with a byte that says whose it is. One column family holds them all, so
 * that any prefix of the batches written is consistent by itself, whatever is flushed when.
 *
 * <pre>
 * 0x10, key      USER
 * 0x20, key      SESSIONS
 * 0x30, key      SYSTEM
 * 0x40           the position
 * 0x50, key      SYSTEM, the keys that begin with 0xff: the segments of idempotency keys, from feature level 14
 * </pre>
 *
 * <p>What every batch writes lies behind the application's keys, all of it: a table of ascending keys then overlaps only the last of those before it.
 * Checkpoints of version 1 have the position at 0x00, so that each table spanned all data, and each merge wrote the whole level again.
 *
 * <p>Every flushed table reaches up to the position. The segments lie after that, newest first, so such a table overlaps only the segments
 * that it changes, and merging it leaves the older ones alone. A scan of SYSTEM must read the two ranges separately.
 */
final class KeyLayout {
    private static final byte[] POSITION = {0x40};
    private static final byte[] FORMER_POSITION = {0x00};
    private static final byte ANSWER_SEGMENTS = 0x50;

    private KeyLayout() {}

    static byte[] position() {
        return POSITION.clone();
    }

    /** Counts only where there is no other. */
    static byte[] formerPosition() {
        return FORMER_POSITION.clone();
    }

    /** Returns the byte that is stored before a key. */
    static byte code(Keyspace keyspace, Bytes key) {
        return switch (keyspace) {
            case USER -> 0x10;
            case SESSIONS -> 0x20;
            case SYSTEM -> AnswerKeys.isInSegments(key) ? ANSWER_SEGMENTS : 0x30;
        };
    }

    static byte[] stored(Keyspace keyspace, Bytes key) {
        byte[] stored = new byte[1 + key.length()];
        stored[0] = code(keyspace, key);
        key.copyTo(stored, 1);
        return stored;
    }

    /** Returns the exclusive end of a range as it is stored. That may be {@link KeyGaps#END}. */
    static byte[] bound(Keyspace keyspace, Bytes bound) {
        if (bound == KeyGaps.END) {
            return after(code(keyspace, AnswerKeys.SEGMENTS));
        }
        return keyspace == Keyspace.SYSTEM && bound.equals(AnswerKeys.SEGMENTS)
                ? after(code(keyspace, Bytes.EMPTY))
                : stored(keyspace, bound);
    }

    private static byte[] after(byte code) {
        return new byte[] {(byte) (code + 1)};
    }

    /** Returns true if the position lies within a range, which must then be divided at {@link AnswerKeys#SEGMENTS}. */
    static boolean spansPosition(Keyspace keyspace, Bytes from, Bytes end) {
        return keyspace == Keyspace.SYSTEM
                && KeyGaps.isBefore(from, AnswerKeys.SEGMENTS)
                && KeyGaps.isBefore(AnswerKeys.SEGMENTS, end);
    }

    /** The key as it was given. */
    static Bytes given(byte[] stored) {
        return Bytes.wrap(stored, 1, stored.length - 1);
    }
}
