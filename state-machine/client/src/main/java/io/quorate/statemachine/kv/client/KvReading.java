package io.quorate.statemachine.kv.client;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * The answer of one replica of a multi-master shard to a read.
 *
 * @param items in key order; a page can be empty although more follow
 * @param next the key to continue a range at; empty if nothing is left
 * @param token all writes that the replica had applied; a later read with it never sees an older state
 */
@Stable
public record KvReading(List<KvItem> items, Optional<Bytes> next, SessionToken token) {
    public KvReading {
        items = List.copyOf(items);
    }

    /** Returns the first item, which for a read of one key is the only one. */
    public Optional<KvItem> item() {
        return items.stream().findFirst();
    }
}
