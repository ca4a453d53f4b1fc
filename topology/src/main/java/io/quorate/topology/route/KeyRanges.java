package io.quorate.topology.route;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Ranges of keys, each held by a shard. Keys are compared byte by byte, unsigned, and a key comes before those that it begins. */
@Stable
public final class KeyRanges implements Route {
    private static final byte[] FIRST = {};

    /**
     * Keys of one shard. Borders are text, of which the UTF-8 form counts, or bytes, written as {@code 0x} and hexadecimal digits.
     *
     * @param from the first key; empty: from the very first
     * @param to the first key behind it; empty: to the very last
     */
    public record Range(String from, String to, ShardId shard) {
        public Range {
            Objects.requireNonNull(shard, "shard");
            byte[] first = bytes(from);
            if (!to.isEmpty() && Arrays.compareUnsigned(first, bytes(to)) >= 0) {
                throw new IllegalArgumentException("the range of shard " + shard + " ends at '" + to
                        + "', and begins there or behind it, at '" + from + "'");
            }
        }

        private static byte[] bytes(String border) {
            if (!border.startsWith("0x")) {
                return border.getBytes(StandardCharsets.UTF_8);
            }
            try {
                return HexFormat.of().parseHex(border, 2, border.length());
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "'" + border + "' begins with 0x, and so must go on with pairs of hexadecimal digits", e);
            }
        }
    }

    private final List<Range> ranges;
    /** Who holds keys from each border on, up to the next; empty: nobody. The first is that of the very first key. */
    private final TreeMap<byte[], Optional<ShardId>> holders = new TreeMap<>(Arrays::compareUnsigned);

    /**
     * Makes a route.
     *
     * @param ranges at least one, in any order; no key may be in two of them, and keys in none have no shard
     */
    public KeyRanges(List<Range> ranges) {
        this.ranges = ranges.stream()
                .sorted(Comparator.comparing(range -> Range.bytes(range.from()), Arrays::compareUnsigned))
                .toList();
        if (ranges.isEmpty()) {
            throw new IllegalArgumentException("a route by ranges has at least one");
        }
        holders.put(FIRST, Optional.empty());
        Range before = null;
        for (Range range : this.ranges) {
            byte[] from = Range.bytes(range.from());
            if (before != null
                    && (before.to().isEmpty() || Arrays.compareUnsigned(Range.bytes(before.to()), from) > 0)) {
                throw new IllegalArgumentException("the ranges of " + before.shard() + " and " + range.shard()
                        + " overlap, at '" + range.from() + "'");
            }
            holders.put(from, Optional.of(range.shard()));
            if (!range.to().isEmpty()) {
                holders.put(Range.bytes(range.to()), Optional.empty());
            }
            before = range;
        }
    }

    @Override
    public Optional<ShardId> shardOf(byte[] key) {
        return holders.floorEntry(key).getValue();
    }

    /** Returns the first boundary after a key. All keys in between are in the same range as that key, or in none. */
    public Optional<byte[]> boundaryAfter(byte[] key) {
        return Optional.ofNullable(holders.higherKey(key)).map(byte[]::clone);
    }

    /** In the order of their keys. */
    public List<Range> ranges() {
        return ranges;
    }

    @Override
    public List<ShardId> shards() {
        return ranges.stream().map(Range::shard).distinct().toList();
    }

    boolean hasAllKeys() {
        return holders.values().stream().allMatch(Optional::isPresent);
    }

    @Override
    public boolean leavesOut(Route next) {
        return next instanceof KeyRanges other
                && Stream.of(holders, other.holders)
                        .flatMap(all -> all.keySet().stream())
                        .anyMatch(border -> shardOf(border).isPresent()
                                && other.shardOf(border).isEmpty());
    }

    @Override
    public Map<ShardId, Set<ShardId>> moves(Route next) {
        if (!(next instanceof KeyRanges other)) {
            return Route.allMove(this, next);
        }
        Map<ShardId, Set<ShardId>> moves = new TreeMap<>();
        for (Map<byte[], Optional<ShardId>> all : List.of(holders, other.holders)) {
            all.keySet().forEach(border -> Route.note(shardOf(border), other.shardOf(border), moves));
        }
        return moves;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyRanges route && ranges.equals(route.ranges);
    }

    @Override
    public int hashCode() {
        return ranges.hashCode();
    }

    @Override
    public String toString() {
        return ranges.toString();
    }
}
