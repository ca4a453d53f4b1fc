package io.quorate.statemachine.app;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An ordered map from key to value, to be read. Keys are ordered as unsigned bytes. */
@Stable
public interface StateView {
    Optional<Bytes> get(Bytes key);

    /**
     * Visits keys from {@code from} (inclusive) to {@code to} (exclusive; empty means to the end) in order, until the visitor
     * answers false.
     */
    void scan(Bytes from, Optional<Bytes> to, Visitor visitor);

    /**
     * Visits the same keys as {@link #scan}, but the greatest first. Quorate's stores read only the keys that are visited. The default, for
     * other implementations, first reads the whole range into the heap.
     */
    default void scanReverse(Bytes from, Optional<Bytes> to, Visitor visitor) {
        List<Map.Entry<Bytes, Bytes>> rows = new ArrayList<>();
        scan(from, to, (key, value) -> rows.add(Map.entry(key, value)));
        for (int i = rows.size() - 1; i >= 0; i--) {
            if (!visitor.visit(rows.get(i).getKey(), rows.get(i).getValue())) {
                return;
            }
        }
    }

    /** Visits the keys that start with a prefix in order, until the visitor answers false. */
    default void scanPrefix(Bytes prefix, Visitor visitor) {
        scan(prefix, endOfPrefix(prefix), visitor);
    }

    /** Visits the keys that start with a prefix, the greatest first, until the visitor answers false. */
    default void scanPrefixReverse(Bytes prefix, Visitor visitor) {
        scanReverse(prefix, endOfPrefix(prefix), visitor);
    }

    /**
     * Returns whether a key, as clients give it to the route, belongs to this shard in the state that this view shows. After a split, both
     * halves hold all rows until {@link Application#trim} has ended, so a scan should skip the rows whose routing key is not owned. A shard
     * owns every key until it is split, trimmed, or claims those of its route.
     */
    default boolean owns(Bytes routingKey) {
        return true;
    }

    /** Returns whether the shard {@linkplain #owns owns} all keys from one up to before another, or to the end. */
    @Internal
    default boolean ownsAll(Bytes from, Optional<Bytes> to) {
        return true;
    }

    /** Returns the least key after all keys that start with a prefix. There is none if the prefix is empty or has only bytes 0xff. */
    static Optional<Bytes> endOfPrefix(Bytes prefix) {
        for (int last = prefix.length() - 1; last >= 0; last--) {
            if (prefix.at(last) != (byte) 0xff) {
                byte[] end = new byte[last + 1];
                prefix.slice(0, end.length).copyTo(end, 0);
                end[last]++;
                return Optional.of(Bytes.wrap(end));
            }
        }
        return Optional.empty();
    }

    /** Sees one key and its value. */
    @FunctionalInterface
    interface Visitor {
        /** Returns true to go on. */
        boolean visit(Bytes key, Bytes value);
    }
}
