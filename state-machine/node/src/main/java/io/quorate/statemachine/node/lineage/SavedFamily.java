package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.node.lineage.core.Endings;
import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.lineage.core.ShardRole;
import io.quorate.statemachine.node.lineage.core.Side;
import java.util.List;

/**
 * A family in a backup or an archive.
 *
 * @param role that of the backup's shard with this log; {@code NONE} if the log has ended in that cluster, as after a split
 */
public record SavedFamily(FamilyKey key, Family family, ShardRole role) {
    /** A restored cluster keeps calling these addresses, and learns the others from the first answer. */
    private static final int MAX_ADDRESSES = 16;

    /**
     * Returns what stands for the family of a shard that has none. Its stamp is 0, so that all that the side itself records prevails.
     *
     * @param addresses of nodes of the side's cluster, first those that have the shard
     */
    public static Family siteOf(Side side, List<String> addresses) {
        Family.Site site = new Family.Site(
                side, 0, addresses.stream().distinct().limit(MAX_ADDRESSES).toList());
        return new Family(List.of(site), List.of(), List.of(), List.of(), List.of(), List.of());
    }

    /** Returns true if this is the family of a shard that was split or replaced in its cluster, and the other one is that of a successor. */
    public boolean precedes(SavedFamily other) {
        return role == ShardRole.NONE
                && other.family.promotions().stream()
                        .anyMatch(promotion -> new Endings(family)
                                .predecessorOf(promotion.history())
                                .isPresent());
    }

    /** A primary that was demoted without a successor no longer serves, so its answer as a standby must not make a restore a test copy. */
    public SavedFamily afterDemotionOf(Side side) {
        return role == ShardRole.STANDBY && key.shard().equals(side.shard()) && family.mayBePrimary(side)
                ? new SavedFamily(key, family, ShardRole.PRIMARY)
                : this;
    }

    /** Returns true if only the shard's addresses are known, as from {@link #siteOf}. */
    boolean isBare() {
        return family.presences().isEmpty() && family.links().isEmpty();
    }
}
