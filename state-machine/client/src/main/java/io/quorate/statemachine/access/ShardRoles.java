package io.quorate.statemachine.access;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import java.util.Map;
import java.util.Optional;

/**
 * Roles on single data shards. An exact name takes precedence, then the longest prefix. No prefix covers the metadata shard.
 *
 * @param byPattern the roles by a shard's name, or by a prefix that ends in {@code *}
 */
@Stable
public record ShardRoles(Map<String, AccessRole> byPattern) {
    public static final ShardRoles NONE = new ShardRoles(Map.of());

    /** @throws IllegalArgumentException if a pattern can match no data shard, or has the role node */
    public ShardRoles {
        byPattern = Map.copyOf(byPattern);
        byPattern.forEach(ShardRoles::check);
    }

    private static void check(String pattern, AccessRole role) {
        try {
            new ShardId(pattern.replaceFirst("\\*$", "a"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + pattern + "' is neither a shard's name, such as 'orders', nor a prefix, such as 'shop-*'", e);
        }
        if (pattern.equals(ShardId.METADATA.value())) {
            throw new IllegalArgumentException("the shard 'meta' is open only to roles on the whole cluster");
        }
        if (role == AccessRole.NODE) {
            throw new IllegalArgumentException(
                    "the role on '" + pattern + "' must be reader, writer, operator, lease or shipper, not node");
        }
    }

    /** Returns the role on a shard. */
    public Optional<AccessRole> on(ShardId shard) {
        return shard.equals(ShardId.METADATA)
                ? Optional.empty()
                : NamePatterns.best(byPattern.keySet(), shard.value()).map(byPattern::get);
    }
}
