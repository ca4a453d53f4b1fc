package io.quorate.gossip.replication;

import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Gives each shard its own origins, so that no token or context of one shard names a write of another. To a replica of 0.8, they are origins
 * like any other.
 *
 * <pre>
 * Origin.joined = bits XOR a number below 2^48
 * bits          = 00011, and 59 bits of a hash of the shard's name and creation
 * </pre>
 */
public record ShardMark(long bits) {
    /** Is above the origins of 0.8 and the marks of suspect keys. A decoder takes nothing above 2^61. */
    private static final long MARKED = 3L << 59;

    private static final int NUMBER_BITS = 48;

    /** A shard that is created again or restored gets another mark, and a recovered one keeps its own. */
    public static ShardMark of(ShardId shard, Generation generation) {
        UUID hash = UUID.nameUUIDFromBytes(
                (shard.value() + "/" + generation.created().value()).getBytes(StandardCharsets.UTF_8));
        return new ShardMark(MARKED | hash.getMostSignificantBits() >>> 5);
    }

    /** Returns this shard's form of an origin. Different origins stay different. */
    public Origin on(Origin origin) {
        return new Origin(origin.peer(), origin.joined() ^ bits);
    }

    /**
     * Returns true if a vector names a write of another shard. It may miss one, but no replica of this shard ever covers such a vector.
     *
     * @param applied by a replica that has joined. A restored shard also holds the writes of its original
     */
    public boolean isForeign(VersionVector vector, VersionVector applied) {
        return vector.dots().stream()
                .filter(dot -> applied.get(dot.origin()) == 0)
                .mapToLong(dot -> dot.origin().joined())
                .anyMatch(joined -> joined >= MARKED && (joined ^ bits) >>> NUMBER_BITS != 0);
    }
}
