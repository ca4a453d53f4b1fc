package io.quorate.statemachine.store;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;

/** The keys in {@link Keyspace#SYSTEM} by which the answer to an idempotency key is found. Nearly all that are looked up are missing. */
public final class AnswerKeys {
    public static final Bytes PREFIX = Bytes.utf8("answers1/k");

    private AnswerKeys() {}

    public static Bytes of(Bytes digest) {
        return new Encoder(PREFIX.length() + digest.length())
                .raw(PREFIX)
                .raw(digest)
                .toBytes();
    }

    public static boolean includes(Bytes key) {
        return key.length() == PREFIX.length() + IdempotencyKey.DIGEST_BYTES && key.startsWith(PREFIX);
    }
}
