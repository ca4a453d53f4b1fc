package io.quorate.statemachine.store.watch;

import io.quorate.statemachine.store.watch.ReadSet.Span;
import io.quorate.wal.log.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the owners of the spans that contain a key. Spans are filed by their prefixes, so a key takes one hash lookup for each length of
 * prefix that is in use. Not thread-safe.
 */
final class SpanIndex<T> {
    /** Longer prefixes are cut, which bounds the lookups. */
    private static final int MAX_PREFIX_BYTES = 128;

    private final Map<Bytes, Map<Span, Set<T>>> byPrefix = new HashMap<>();
    private final int[] prefixesByLength = new int[MAX_PREFIX_BYTES + 1];

    private static Bytes prefixOf(Span span) {
        Bytes prefix = span.prefix();
        return prefix.slice(0, Math.min(prefix.length(), MAX_PREFIX_BYTES));
    }

    void add(Span span, T owner) {
        byPrefix.computeIfAbsent(prefixOf(span), prefix -> {
                    prefixesByLength[prefix.length()]++;
                    return new HashMap<>(2);
                })
                .computeIfAbsent(span, absent -> new HashSet<>(2))
                .add(owner);
    }

    void remove(Span span, T owner) {
        Bytes prefix = prefixOf(span);
        Map<Span, Set<T>> spans = byPrefix.get(prefix);
        if (spans != null) {
            spans.computeIfPresent(span, (same, owners) -> owners.remove(owner) && owners.isEmpty() ? null : owners);
            dropIfEmpty(prefix, spans);
        }
    }

    /** Removes the spans that contain the key, and passes on their owners. */
    void take(Bytes key, Consumer<T> taken) {
        for (int length = Math.min(key.length(), MAX_PREFIX_BYTES); length >= 0; length--) {
            if (prefixesByLength[length] > 0) {
                take(key.slice(0, length), key, taken);
            }
        }
    }

    private void take(Bytes prefix, Bytes key, Consumer<T> taken) {
        Map<Span, Set<T>> spans = byPrefix.get(prefix);
        if (spans != null) {
            spans.entrySet().removeIf(span -> {
                boolean hit = span.getKey().contains(key);
                if (hit) {
                    span.getValue().forEach(taken);
                }
                return hit;
            });
            dropIfEmpty(prefix, spans);
        }
    }

    private void dropIfEmpty(Bytes prefix, Map<Span, Set<T>> spans) {
        if (spans.isEmpty()) {
            byPrefix.remove(prefix);
            prefixesByLength[prefix.length()]--;
        }
    }
}
