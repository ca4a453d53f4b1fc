package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Presence;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;

/**
 * The shard that has replaced a former primary.
 *
 * @param addresses where its nodes are
 * @param common the last entry of the former primary that it can have
 * @param intact false if it was removed since, even if it was created again
 * @param removed whether it was removed, and has not held the log since
 */
public record Successor(Side side, List<String> addresses, Lsn common, boolean intact, boolean removed, Halves halves) {
    /** Whether the successor was split, and whether a promotion would fence its halves. */
    public enum Halves {
        NONE,
        FENCEABLE,
        UNFENCEABLE
    }

    /** Describes a promotion to the shard that it fences, unless the family has no address of it. */
    static Optional<Successor> of(FamilyMember member, Family family, Promotion promotion) {
        Optional<Presence> now = family.presenceOf(promotion.side());
        return Optional.of(family.addressesOf(promotion.side()))
                .filter(addresses -> !addresses.isEmpty())
                .map(addresses -> new Successor(
                        promotion.side(),
                        addresses,
                        member.history().branchPoint(promotion.history()),
                        now.filter(it -> it.removedUpTo() >= promotion.generation())
                                .isEmpty(),
                        now.filter(Presence::isRemoved).isPresent(),
                        new Endings(family)
                                .splitIn(promotion)
                                .map(split -> split.isFenceable() ? Halves.FENCEABLE : Halves.UNFENCEABLE)
                                .orElse(Halves.NONE)));
    }

    /** Returns true if its halves take the writes. */
    public boolean split() {
        return halves != Halves.NONE;
    }
}
