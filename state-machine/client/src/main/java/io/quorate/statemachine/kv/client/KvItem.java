package io.quorate.statemachine.kv.client;

import io.quorate.topology.NodeId;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a key of a multi-master shard holds. It has one type, unless replicas concurrently used it as different ones.
 *
 * @param values its plain values, newest first; more than one if concurrent writes were kept as siblings
 * @param counter its value as a counter
 * @param set its elements as a set, in order
 * @param map its fields as a map, in order
 * @param context the writes that this reflects; a write with this context replaces exactly these
 * @param inConflict whether it has several values or several types
 */
@Stable
public record KvItem(
        Bytes key,
        List<Version> values,
        OptionalLong counter,
        Set<Bytes> set,
        Map<Bytes, Bytes> map,
        SessionToken context,
        boolean inConflict) {
    public KvItem {
        values = List.copyOf(values);
        set = Collections.unmodifiableSet(new TreeSet<>(set));
        map = Collections.unmodifiableMap(new TreeMap<>(map));
    }

    /** The types that a key can have. */
    public enum Type {
        VALUE,
        COUNTER,
        SET,
        MAP
    }

    /**
     * One plain value.
     *
     * @param replica the node that took the write
     * @param time when it did, by its hybrid logical clock
     * @param version that clock's full reading, as in {@link io.quorate.statemachine.kv.KvEntry#version}
     */
    public record Version(Bytes value, NodeId replica, Instant time, long version) {}
}
