package io.quorate.statemachine.client.core;

import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.util.Optional;
import java.util.UUID;

/**
 * What must hold for an append to become an entry.
 *
 * @param fence the leadership during which it may take effect
 * @param key a key that the shard must not know yet
 * @param caller the caller for which a node sends it
 * @param life the consensus group for which it is meant. Otherwise it follows a shard that is created again
 * @param tag is no condition, and only identifies the call
 */
public record AppendConditions(
        Optional<FencingToken> fence,
        Optional<IdempotencyKey> key,
        Optional<String> caller,
        Optional<UUID> life,
        CallTag tag) {
    public static final AppendConditions NONE =
            new AppendConditions(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), CallTag.NONE);

    public AppendConditions with(FencingToken token) {
        return new AppendConditions(Optional.of(token), key, caller, life, tag);
    }

    public AppendConditions with(IdempotencyKey other) {
        return new AppendConditions(fence, Optional.of(other), caller, life, tag);
    }

    public AppendConditions forwardedFor(String name) {
        return new AppendConditions(fence, key, Optional.of(name), life, tag);
    }

    /** Returns a query with the caller, if there is one. */
    public Bytes named(Bytes query) {
        return caller.isEmpty() ? query : CallerQuery.as(caller, query);
    }

    public AppendConditions onlyIn(UUID group) {
        return new AppendConditions(fence, key, caller, Optional.of(group), tag);
    }

    public AppendConditions tagged(CallTag other) {
        return new AppendConditions(fence, key, caller, life, other);
    }

    /** Returns the concern of an append that names none. It is empty for the shard's default. */
    public Optional<WriteConcern> defaultConcern() {
        boolean plain = fence.isEmpty() && key.isEmpty() && caller.isEmpty() && life.isEmpty();
        return plain ? Optional.empty() : Optional.of(WriteConcern.MAJORITY);
    }

    /** Returns the bytes that {@link #addTo} adds. */
    int length() {
        return (fence.isPresent() ? LogRecord.FENCE_BYTES : 0)
                + (key.isPresent() ? IdempotencyKey.DIGEST_BYTES : 0)
                + (caller.isPresent() ? Short.BYTES + Bytes.utf8(caller.get()).length() : 0);
    }

    LogRecord addTo(LogRecord record) {
        LogRecord fenced = fence.map(record::fencedBy).orElse(record);
        LogRecord keyed = key.map(fenced::keyedBy).orElse(fenced);
        return caller.map(keyed::forwardedFor).orElse(keyed);
    }
}
