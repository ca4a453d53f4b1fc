package io.quorate.statemachine.lineage;

import io.quorate.statemachine.lineage.Family.Link;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rules for shards of one cluster that share a log. They do not fence each other, because a manual split promotes several on purpose.
 * Pure.
 *
 * @param families the cluster's families of the member's log, by shard
 */
record Neighbors(FamilyMember member, Map<ShardId, Family> families) {
    Family own() {
        return familyOf(member.side());
    }

    private Family familyOf(Side side) {
        return families.getOrDefault(side.shard(), Family.EMPTY);
    }

    /** Returns the shards whose writes this one takes, after a split or a promotion within the cluster. */
    List<ShardId> predecessors() {
        return families.keySet().stream()
                .filter(shard ->
                        !member.standby() && !shard.equals(member.side().shard()))
                .filter(shard ->
                        families.get(shard).predecessorOf(member.history()).isPresent())
                .toList();
    }

    /** Returns the other standbys that a primary in another cluster has attached here. */
    private Stream<Link> otherStandbys() {
        return own().links().stream()
                .map(Link::standby)
                .filter(side -> side.cluster().equals(member.side().cluster()) && !side.equals(member.side()))
                .flatMap(side -> own().merge(familyOf(side)).linkOf(side).stream())
                .filter(Link::isArmed);
    }

    /** Returns the standby that has taken the place of this one's primary, unless this one follows it by now. */
    Optional<ShardId> promoted() {
        return own().linkOf(member.side()).filter(Link::isArmed).flatMap(attached -> otherStandbys()
                .map(Link::standby)
                .filter(side -> familyOf(side)
                        .promotionOf(side)
                        .filter(promotion -> promotion.stamp() > attached.stamp())
                        .filter(promotion -> !Timelines.begins(member.history(), promotion.history()))
                        .isPresent())
                .map(Side::shard)
                .findFirst());
    }

    /** Returns true if this standby must not promote itself. Of those that wait for one primary, only the first by name does. */
    boolean mustYield() {
        Optional<Side> primary =
                member.armedLink(own()).map(link -> link.attachment().primary());
        return promoted().isPresent()
                || otherStandbys()
                        .filter(link ->
                                primary.equals(Optional.of(link.attachment().primary())))
                        .filter(link -> !familyOf(link.standby()).wasPromotedSince(link))
                        .anyMatch(link ->
                                link.standby().shard().compareTo(member.side().shard()) < 0);
    }
}
