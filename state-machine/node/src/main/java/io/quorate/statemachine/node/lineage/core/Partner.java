package io.quorate.statemachine.node.lineage.core;

import java.util.stream.Stream;

/** One of the sides in the family of a local shard, and an address at which a node of that side may be. */
public record Partner(FamilyKey key, Side side, String address) {
    public static Stream<Partner> allOf(FamilyKey key, Family family, Side side) {
        return family.addressesOf(side).stream().map(address -> new Partner(key, side, address));
    }
}
