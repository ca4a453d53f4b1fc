package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.List;
import java.util.Optional;

/**
 * What an entry of a {@code kv} shard did to one key.
 *
 * @param value present exactly for a put
 */
public record KeyChange(Type type, Bytes key, Optional<Bytes> value) {
    /** A delete is reported even if the key was absent. */
    public enum Type {
        PUT,
        DELETE,
        /** The key's time to live has passed. */
        EXPIRE
    }

    /** Returns the last write of each key in an entry that took effect. */
    public static List<KeyChange> of(LogEntry entry) {
        Type removal = entry.record().timer().isPresent() ? Type.EXPIRE : Type.DELETE;
        return KvFilter.transactionOf(entry).writes().stream()
                .map(write -> write instanceof KvCommand.Put put
                        ? new KeyChange(Type.PUT, put.key(), Optional.of(put.value()))
                        : new KeyChange(removal, write.key(), Optional.empty()))
                .toList();
    }
}
