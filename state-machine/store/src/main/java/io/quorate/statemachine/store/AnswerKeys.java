package io.quorate.statemachine.store;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;

/**
 * The keys in {@link Keyspace#SYSTEM} by which the answer to an idempotency key is found. Nearly all that are looked up are missing. Each
 * consists of the prefix of a segment and the digest of the idempotency key:
 *
 * <pre>
 * "answers1/k", digest                      below feature level 14
 * 0xff, u32 complement of a segment, digest from level 14, so the newest segment comes first
 * </pre>
 */
public final class AnswerKeys {
    /** Stands for the keys that were written below feature level 14. Other segments count from 0. */
    public static final int UNSEGMENTED = -1;

    /** The keys of all other segments begin with this, and no further key of the keyspace does. */
    public static final Bytes SEGMENTS = Bytes.wrap(new byte[] {(byte) 0xff});

    private static final Bytes UNSEGMENTED_PREFIX = Bytes.utf8("answers1/k");
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    private AnswerKeys() {}

    /** @param digest may be shorter or longer than a digest, for the bound of a scan */
    public static Bytes of(int segment, Bytes digest) {
        Encoder key = segment == UNSEGMENTED
                ? new Encoder(UNSEGMENTED_PREFIX.length() + digest.length()).raw(UNSEGMENTED_PREFIX)
                : new Encoder(PREFIX_BYTES + digest.length()).u8(SEGMENTS.at(0)).i32(~segment);
        return key.raw(digest).toBytes();
    }

    /** Returns a bound before all keys of a segment. */
    public static Bytes start(int segment) {
        return of(segment, Bytes.EMPTY);
    }

    /** Returns a bound after all keys of a segment. */
    public static Bytes end(int segment) {
        Bytes greatestDigest = new Encoder().u64(-1).u64(-1).toBytes();
        return KeyGaps.successor(of(segment, greatestDigest));
    }

    public static boolean includes(Bytes key) {
        int prefixBytes = key.length() - IdempotencyKey.DIGEST_BYTES;
        return prefixBytes == PREFIX_BYTES
                ? isInSegments(key) && segmentOf(key) >= 0
                : prefixBytes == UNSEGMENTED_PREFIX.length() && key.startsWith(UNSEGMENTED_PREFIX);
    }

    /** Returns true if any key begins with {@link #SEGMENTS}. */
    public static boolean isInSegments(Bytes key) {
        return !key.isEmpty() && key.at(0) == SEGMENTS.at(0);
    }

    /** Returns the segment of a key that this class {@link #includes}. */
    public static int segmentOf(Bytes key) {
        return isInSegments(key) ? ~key.intAt(1) : UNSEGMENTED;
    }

    /** Returns the digest of a key that this class {@link #includes}. */
    public static Bytes digestOf(Bytes key) {
        return key.slice(key.length() - IdempotencyKey.DIGEST_BYTES, IdempotencyKey.DIGEST_BYTES);
    }
}
