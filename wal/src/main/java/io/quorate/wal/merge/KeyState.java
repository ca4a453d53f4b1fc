package io.quorate.wal.merge;

import io.quorate.wal.log.Bytes;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a key holds at one replica. A key has one type, unless replicas concurrently used it as several; it then keeps them all until a
 * write resolves the conflict. A set or map without elements does not exist.
 *
 * @param key 1 to 65,535 bytes
 * @param values the concurrent values, newest first
 * @param counter the sum, if the key is a counter
 * @param set the elements, if the key is a set
 * @param map the fields, if the key is a map
 * @param context covers the writes that made this state; a write that carries it replaces only those
 * @param stamp the hybrid logical clock of the newest of those writes, from 1
 */
public record KeyState(
        Bytes key,
        List<Sibling> values,
        OptionalLong counter,
        SortedSet<Bytes> set,
        SortedMap<Bytes, Bytes> map,
        VersionVector context,
        long stamp) {
    /** The number of low bits of a stamp that order writes within one millisecond. */
    public static final int LOGICAL_BITS = 16;

    public KeyState {
        MergeCodec.checkKey(key);
        values = List.copyOf(values);
        Objects.requireNonNull(context, "context");
        set = set.isEmpty() ? Collections.emptySortedSet() : Collections.unmodifiableSortedSet(new TreeSet<>(set));
        map = map.isEmpty() ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(new TreeMap<>(map));
        if (counter.isEmpty() && values.isEmpty() && set.isEmpty() && map.isEmpty()) {
            throw new IllegalArgumentException("the state of key " + key + " holds nothing");
        }
        if (stamp < 1) {
            throw new IllegalArgumentException("stamp < 1: " + stamp);
        }
    }

    /** Returns the physical part of a stamp, in milliseconds since 1970. */
    public static long timeMillis(long stamp) {
        return stamp >>> LOGICAL_BITS;
    }

    /** Returns the newest value, if the key holds values. */
    public Optional<Bytes> value() {
        return values.isEmpty() ? Optional.empty() : Optional.of(values.get(0).value());
    }

    /** Returns the types that the key holds; there is at least one. */
    public Set<DataType> types() {
        Set<DataType> types = EnumSet.noneOf(DataType.class);
        if (!values.isEmpty()) {
            types.add(DataType.VALUE);
        }
        if (counter.isPresent()) {
            types.add(DataType.COUNTER);
        }
        if (!set.isEmpty()) {
            types.add(DataType.SET);
        }
        if (!map.isEmpty()) {
            types.add(DataType.MAP);
        }
        return types;
    }

    /** Returns whether the key has several values or several types. */
    public boolean inConflict() {
        return values.size() > 1 || types().size() > 1;
    }
}
