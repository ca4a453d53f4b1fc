package io.quorate.wal.ship;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;

/**
 * The keys that one half of a split shard owns. The two halves' shares never overlap, and together hold every key.
 *
 * <pre>
 * flag 1, a list of flags    the arcs of a hash ring; 1 if the half owns it
 * flag 0, a list of ranges   the first key, the end, and 1 if the half owns it
 * </pre>
 *
 * @param division sends every key to one of the halves
 */
public record KeyShare(Route division, ShardId half) {
    private static final ShardId OWN = new ShardId("own");
    private static final ShardId OTHER = new ShardId("other");

    public boolean owns(Bytes key) {
        return division.shardOf(key.toArray()).filter(half::equals).isPresent();
    }

    /** Writes it without the names of the shards. */
    public void write(Encoder out) {
        if (division instanceof HashRing ring) {
            out.flag(true).list(ring.arcs(), (to, owner) -> to.flag(owner.equals(half)));
        } else {
            out.flag(false)
                    .list(
                            ((KeyRanges) division).ranges(),
                            (to, range) -> to.text(range.from())
                                    .text(range.to())
                                    .flag(range.shard().equals(half)));
        }
    }

    public static KeyShare read(Decoder in) {
        Route division = in.flag()
                ? new HashRing(in.list(KeyShare::owner))
                : new KeyRanges(in.list(range -> new KeyRanges.Range(range.text(), range.text(), owner(range))));
        return new KeyShare(division, OWN);
    }

    private static ShardId owner(Decoder in) {
        return in.flag() ? OWN : OTHER;
    }
}
