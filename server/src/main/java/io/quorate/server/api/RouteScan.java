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
import java.util.stream.Stream;

/** Merges the pages of a route's shards into one page in key order. It asks one shard at a time, and so holds two pages at most. */
final class RouteScan {
    private RouteScan() {}

    /** Returns the shards that may have keys of a range, each with the first key that it may have. */
    static Map<ShardId, Bytes> shardsOf(Route route, KvQuery.Range range) {
        Map<ShardId, Bytes> shards = new LinkedHashMap<>();
        if (route instanceof KeyRanges ranges) {
            boundaries(ranges, range).forEach(first -> ranges.shardOf(first.toArray())
                    .ifPresent(shard -> shards.putIfAbsent(shard, first)));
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

    /** Returns the first key of a range, and each further one at which the shard may change. */
    private static Stream<Bytes> boundaries(KeyRanges route, KvQuery.Range range) {
        return Stream.iterate(
                        Optional.of(range.from()),
                        at -> at.isPresent() && isBefore(at.get(), range.to()),
                        at -> route.boundaryAfter(at.orElseThrow().toArray()).map(Bytes::wrap))
                .map(Optional::orElseThrow);
    }

    static CompletableFuture<KvResult.Page> page(
            Route route,
            KvQuery.Range range,
            BiFunction<ShardId, KvQuery.Range, CompletableFuture<KvResult.Page>> reader) {
        CompletableFuture<KvResult.Page> page =
                CompletableFuture.completedFuture(new KvResult.Page(List.of(), Optional.empty()));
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
    private static KvResult.Page routedTo(ShardId shard, Route route, KvResult.Page page) {
        return new KvResult.Page(
                page.entries().stream()
                        .filter(entry -> route.shardOf(entry.key().toArray()).equals(Optional.of(shard)))
                        .toList(),
                page.next());
    }

    /** The result is complete up to its {@code next}, so it ends where the first of the two pages does. */
    private static KvResult.Page merge(KvResult.Page one, KvResult.Page other, int limit) {
        Optional<Bytes> next =
                Stream.concat(one.next().stream(), other.next().stream()).min(Comparator.naturalOrder());
        List<KvEntry> sorted = Stream.concat(one.entries().stream(), other.entries().stream())
                .filter(entry -> isBefore(entry.key(), next))
                .sorted(Comparator.comparing(KvEntry::key))
                .toList();
        List<KvEntry> kept = new ArrayList<>();
        long bytes = 0;
        for (KvEntry entry : sorted) {
            bytes += entry.key().length() + entry.value().length();
            if (kept.size() == limit || bytes > KvResult.MAX_PAGE_BYTES && !kept.isEmpty()) {
                return new KvResult.Page(kept, Optional.of(entry.key()));
            }
            kept.add(entry);
        }
        return new KvResult.Page(kept, next);
    }

    private static boolean isBefore(Bytes key, Optional<Bytes> end) {
        return end.isEmpty() || key.compareTo(end.get()) < 0;
    }
}
