package io.quorate.wal.log;

import io.quorate.topology.api.Stable;

/**
 * A writer's name for one append, with which any client can repeat it safely. In a shard of tables at feature level 14, each
 * named caller has its own space of keys. All other writers of a shard share one, so use a random UUID or an id of the operation that is
 * unique in the shard.
 *
 * @param value 1 to 255 printable ASCII characters; case matters
 */
@Stable
public record IdempotencyKey(String value) {
    /** The length of {@link #digest}. */
    public static final int DIGEST_BYTES = 16;

    private static final int MAX_LENGTH = 255;

    public IdempotencyKey {
        if (value.isEmpty() || value.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "an idempotency key has 1 to " + MAX_LENGTH + " characters, not " + value.length());
        }
        if (value.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw new IllegalArgumentException("an idempotency key may have only printable ASCII characters");
        }
    }

    /** Returns the form in which the log holds the key. */
    public Bytes digest() {
        return digestOf(Bytes.utf8(value));
    }

    /** Returns the first half of the SHA-256 of a key or a command. */
    public static Bytes digestOf(Bytes bytes) {
        return Bytes.wrap(Sha256.of(bytes), 0, DIGEST_BYTES);
    }
}
