package io.quorate.statemachine.store.watch;

import io.quorate.statemachine.store.watch.ReadSet.Span;
import io.quorate.wal.log.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Finds the owners of the spans that contain a key. Spans are filed by their prefixes, so a key takes a few lookups. Not thread-safe. */
final class SpanIndex<T> {
    private final TreeMap<Bytes, Map<Span, Set<T>>> byPrefix = new TreeMap<>();

    void add(Span span, T owner) {
        byPrefix.computeIfAbsent(span.prefix(), absent -> new HashMap<>(2))
                .computeIfAbsent(span, absent -> new HashSet<>(2))
                .add(owner);
    }

    void remove(Span span, T owner) {
        byPrefix.computeIfPresent(span.prefix(), (prefix, spans) -> {
            spans.computeIfPresent(span, (same, owners) -> owners.remove(owner) && owners.isEmpty() ? null : owners);
            return spans.isEmpty() ? null : spans;
        });
    }

    /** Removes the spans that contain the key, and passes on their owners. */
    void take(Bytes key, Consumer<T> taken) {
        Map.Entry<Bytes, Map<Span, Set<T>>> entry = byPrefix.floorEntry(key);
        while (entry != null) {
            Bytes prefix = entry.getKey();
            if (key.startsWith(prefix)) {
                take(entry.getValue(), key, taken);
                if (entry.getValue().isEmpty()) {
                    byPrefix.remove(prefix);
                }
                entry = byPrefix.lowerEntry(prefix);
            } else {
                // A prefix of the key that sorts before this entry is also a prefix of the entry.
                entry = byPrefix.floorEntry(ReadSet.commonPrefix(key, prefix));
            }
        }
    }

    private void take(Map<Span, Set<T>> spans, Bytes key, Consumer<T> taken) {
        spans.entrySet().removeIf(span -> {
            boolean hit = span.getKey().contains(key);
            if (hit) {
                span.getValue().forEach(taken);
            }
            return hit;
        });
    }
}
