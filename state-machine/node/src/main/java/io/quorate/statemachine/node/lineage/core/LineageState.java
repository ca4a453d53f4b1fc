package io.quorate.statemachine.node.lineage.core;

import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** What one node knows of one log: a family for each shard name under which its cluster has held the log, and its last calls. Immutable. */
public final class LineageState {
    private final UUID root;
    private final SortedMap<ShardId, Family> families;
    private final Map<Partner, Contact> contacts;

    /** @param root the group that began the log */
    public LineageState(UUID root) {
        this(root, Collections.emptySortedMap(), Map.of());
    }

    private LineageState(UUID root, SortedMap<ShardId, Family> families, Map<Partner, Contact> contacts) {
        this.root = root;
        this.families = families;
        this.contacts = contacts;
    }

    public UUID root() {
        return root;
    }

    /** Returns the same instance until a family changes. */
    public SortedMap<ShardId, Family> families() {
        return families;
    }

    public Family family(ShardId shard) {
        return families.getOrDefault(shard, Family.EMPTY);
    }

    /** Returns the histories of the independent copies in all families. */
    Stream<LogHistory> copies() {
        return families.values().stream()
                .flatMap(family -> family.copies().stream().filter(family::isCopy));
    }

    Map<Partner, Contact> contacts() {
        return contacts;
    }

    /** Merges a family into that of a shard, and returns this instance if it adds nothing. No transition can forget anything. */
    public LineageState with(ShardId shard, Family more) {
        Family merged = family(shard).merge(more);
        if (merged == family(shard)) {
            return this;
        }
        SortedMap<ShardId, Family> next = new TreeMap<>(families);
        next.put(shard, merged);
        return new LineageState(root, Collections.unmodifiableSortedMap(next), contacts);
    }

    LineageState with(Partner partner, Contact contact) {
        Map<Partner, Contact> next = new LinkedHashMap<>(contacts);
        next.put(partner, contact);
        return new LineageState(root, families, next);
    }

    LineageState withOnly(List<Partner> partners) {
        Map<Partner, Contact> next = new LinkedHashMap<>(contacts);
        return next.keySet().retainAll(partners) ? new LineageState(root, families, next) : this;
    }
}
