package io.quorate.statemachine.cluster.metadata;

import io.quorate.wal.log.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists the shards' records, and parses only those that have changed since the last call. Thread-safe; blocking. */
public final class ShardRecords {
    /** The records of the last call, by their stored form. */
    private volatile Map<Bytes, ShardRecord> parsed = Map.of();

    /** Returns the records of all shards in the order of their names, including those of removed shards. */
    public List<ShardRecord> read(MetadataShard metadata) {
        Map<Bytes, ShardRecord> before = parsed;
        Map<Bytes, ShardRecord> now = new LinkedHashMap<>();
        metadata.scan(ShardRecord.PREFIX, entry -> {
            ShardRecord known = before.get(entry.value());
            now.put(entry.value(), known != null ? known : MetadataShard.decode(entry.value(), ShardRecord.class));
        });
        parsed = now;
        return List.copyOf(now.values());
    }
}
