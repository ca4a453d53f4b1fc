package io.quorate.statemachine.client.core;

import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import java.util.Optional;

/**
 * What must hold for an append to become an entry.
 *
 * @param fence the leadership during which it may take effect
 * @param key a key that the shard must not know yet
 */
public record AppendConditions(Optional<FencingToken> fence, Optional<IdempotencyKey> key) {
    public static final AppendConditions NONE = new AppendConditions(Optional.empty(), Optional.empty());

    public AppendConditions with(FencingToken token) {
        return new AppendConditions(Optional.of(token), key);
    }

    public AppendConditions with(IdempotencyKey other) {
        return new AppendConditions(fence, Optional.of(other));
    }

    /** Returns the bytes that {@link #addTo} adds. */
    int length() {
        return (fence.isPresent() ? LogRecord.FENCE_BYTES : 0) + (key.isPresent() ? IdempotencyKey.DIGEST_BYTES : 0);
    }

    LogRecord addTo(LogRecord record) {
        LogRecord fenced = fence.map(record::fencedBy).orElse(record);
        return key.map(fenced::keyedBy).orElse(fenced);
    }
}
