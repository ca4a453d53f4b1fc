package io.quorate.server.api;

import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges the pages of a route's shards into one page in key order. It asks one shard at a time, and so holds two pages at most.
 *
 * @param <T> what a page has for each key
 */
record RouteScan<T>(Function<T, Bytes> keyOf, ToLongFunction<T> bytesOf) {
    static final RouteScan<KvEntry> ENTRIES = new RouteScan<>(
            KvEntry::key, entry -> entry.key().length() + entry.value().length());

    /** @param next the key at which the next page starts, unless this is the last */
    record Page<T>(List<T> rows, Optional<Bytes> next) {}

    /** Returns the shards that may have keys of a range, each with the first key that it may have. */
    static Map<ShardId, Bytes> shardsOf(Route route, KvQuery.Range range) {
        Map<ShardId, Bytes> shards = new LinkedHashMap<>();
        if (route instanceof KeyRanges ranges) {
            boundaries(ranges, range)
                    .forEach(first ->
                            ranges.shardOf(first.toArray()).ifPresent(shard -> shards.putIfAbsent(shard, first)));
        } else {
            route.shards().forEach(shard -> shards.put(shard, range.from()));
        }
        return shards;
    }

    /** Returns true only if two routes send each key of a range to the same shard. */
    static boolean agree(Route one, Route other, KvQuery.Range range) {
        if (!(one instanceof KeyRanges first && other instanceof KeyRanges second)) {
            return one.moves(other).isEmpty();
        }
        return Stream.of(first, second)
                .flatMap(ranges -> boundaries(ranges, range))
                .allMatch(key -> one.shardOf(key.toArray()).equals(other.shardOf(key.toArray())));
    }

    /**
     * Returns nothing if every key of a range has a shard, and otherwise a fingerprint of its gaps. A gap can get a shard without any
     * shard refusing the old route, so only a comparison of routes finds that change.
     */
    static Optional<String> gaps(Route route, KvQuery.Range range) {
        if (!(route instanceof KeyRanges ranges)
                || boundaries(ranges, range)
                        .allMatch(key -> route.shardOf(key.toArray()).isPresent())) {
            return Optional.empty();
        }
        String outline = boundaries(ranges, range)
                .map(key -> ByteEncoding.BASE64URL.encode(key) + route.shardOf(key.toArray()))
                .collect(Collectors.joining());
        return Optional.of(Integer.toHexString(Bytes.utf8(outline).crc32c()));
    }

    /** Returns the first key of a range, and each further one at which the shard may change. */
    private static Stream<Bytes> boundaries(KeyRanges route, KvQuery.Range range) {
        return Stream.iterate(
                        Optional.of(range.from()),
                        at -> at.isPresent() && isBefore(at.get(), range.to()),
                        at -> route.boundaryAfter(at.orElseThrow().toArray()).map(Bytes::wrap))
                .map(Optional::orElseThrow);
    }

    CompletableFuture<Page<T>> page(
            Route route, KvQuery.Range range, BiFunction<ShardId, KvQuery.Range, CompletableFuture<Page<T>>> reader) {
        CompletableFuture<Page<T>> page = CompletableFuture.completedFuture(new Page<>(List.of(), Optional.empty()));
        for (Map.Entry<ShardId, Bytes> part : shardsOf(route, range).entrySet()) {
            ShardId shard = part.getKey();
            page = page.thenCompose(sofar -> {
                Optional<Bytes> to = sofar.next().or(range::to);
                return isBefore(part.getValue(), to)
                        ? reader.apply(shard, new KvQuery.Range(part.getValue(), to, range.limit()))
                                .thenApply(more -> merge(sofar, routedTo(shard, route, more), range.limit()))
                        : CompletableFuture.completedFuture(sofar);
            });
        }
        return page;
    }

    /** A shard may still have keys that the route sends elsewhere, with outdated values. */
    private Page<T> routedTo(ShardId shard, Route route, Page<T> page) {
        return new Page<>(
                page.rows().stream()
                        .filter(row -> route.shardOf(keyOf.apply(row).toArray()).equals(Optional.of(shard)))
                        .toList(),
                page.next());
    }

    /** The result is complete up to its {@code next}, so it ends where the first of the two pages does. */
    private Page<T> merge(Page<T> one, Page<T> other, int limit) {
        Optional<Bytes> next =
                Stream.concat(one.next().stream(), other.next().stream()).min(Comparator.naturalOrder());
        List<T> sorted = Stream.concat(one.rows().stream(), other.rows().stream())
                .filter(row -> isBefore(keyOf.apply(row), next))
                .sorted(Comparator.comparing(keyOf))
                .toList();
        List<T> kept = new ArrayList<>();
        long bytes = 0;
        for (T row : sorted) {
            bytes += bytesOf.applyAsLong(row);
            if (kept.size() == limit || bytes > KvResult.MAX_PAGE_BYTES && !kept.isEmpty()) {
                return new Page<>(kept, Optional.of(keyOf.apply(row)));
            }
            kept.add(row);
        }
        return new Page<>(kept, next);
    }

    private static boolean isBefore(Bytes key, Optional<Bytes> end) {
        return end.isEmpty() || key.compareTo(end.get()) < 0;
    }
}
