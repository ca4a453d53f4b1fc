package io.quorate.gossip.conflict;

import io.quorate.wal.log.Bytes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Rows in memory, for simulations. Not thread-safe. */
public final class MemoryKeyStore implements KeyStore {
    private final NavigableMap<Bytes, Bytes> rows = new TreeMap<>();

    /** Returns an independent store with the same rows. */
    public MemoryKeyStore copy() {
        MemoryKeyStore copy = new MemoryKeyStore();
        copy.rows.putAll(rows);
        return copy;
    }

    @Override
    public Optional<Bytes> get(Bytes key) {
        return Optional.ofNullable(rows.get(key));
    }

    @Override
    public void scan(Bytes from, Optional<Bytes> to, BiPredicate<Bytes, Bytes> visitor) {
        for (Map.Entry<Bytes, Bytes> row : rows.tailMap(from, true).entrySet()) {
            if (to.isPresent() && row.getKey().compareTo(to.get()) >= 0
                    || !visitor.test(row.getKey(), row.getValue())) {
                return;
            }
        }
    }

    @Override
    public void put(Bytes key, Bytes value) {
        rows.put(key, value);
    }

    @Override
    public void delete(Bytes key) {
        rows.remove(key);
    }
}
