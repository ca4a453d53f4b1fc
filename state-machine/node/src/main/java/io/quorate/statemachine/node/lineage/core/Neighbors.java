package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Attachment;
import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A shard among all the families that its cluster keeps of its log, which together give its {@link SideState}. Shards of one cluster do
 * not fence each other, because a manual split promotes several on purpose.
 *
 * @param families the cluster's families of the member's log, by shard
 */
public record Neighbors(FamilyMember member, Map<ShardId, Family> families) {
    /** A promotion that forbids the shard to take writes, and the family that has it. */
    record Fence(Family family, Promotion promotion) {}

    public Family own() {
        return familyOf(member.side());
    }

    private Family familyOf(Side side) {
        return families.getOrDefault(side.shard(), Family.EMPTY);
    }

    public SideState state() {
        if (!member.standby()) {
            return stateOfPrimary();
        }
        if (member.splitAfter().isPresent()) {
            return SideState.SPLIT;
        }
        if (member.replaced()) {
            return stateOfFormerPrimary();
        }
        return member.isHeld(own()) ? SideState.HELD : stateOfStandby();
    }

    private SideState stateOfPrimary() {
        if (fence().isPresent()) {
            return SideState.FENCED;
        }
        if (new ArbiterLoss(member, own()).unconfirmedStandby().isPresent()) {
            return SideState.UNLEASED;
        }
        return own().isDetached(member.side()) ? SideState.COPY : SideState.PRIMARY;
    }

    private SideState stateOfFormerPrimary() {
        Optional<Successor> successor = successor();
        if (successor.filter(Successor::split).isPresent()) {
            return SideState.OUTDATED;
        }
        if (successor.filter(Successor::removed).isPresent()) {
            return SideState.ORPHANED;
        }
        if (isLeftOut()) {
            return SideState.LEFT_OUT;
        }
        return successor.isPresent()
                        && inheritedFence().map(Fence::promotion).equals(fence().map(Fence::promotion))
                        && !hasOwnTimelineOf(fence().orElseThrow().promotion.history())
                ? SideState.DISPLACED
                : SideState.REPLACED;
    }

    /** Returns true if this is a half whose split had a rival, and nothing has its place any more. */
    private boolean isLeftOut() {
        return fence().isEmpty()
                && !new Endings(own()).isReplaced(member.side())
                && families.keySet().stream()
                        .anyMatch(shard -> predecessorIn(shard)
                                .filter(side -> new Endings(families.get(shard)).isOfAnyHalf(member.history()))
                                .flatMap(side -> new Claims(member, families.get(shard), side)
                                        .rivals()
                                        .findAny())
                                .isPresent());
    }

    /** Returns true if another log has followed this shard itself, and not only its predecessor. */
    private boolean hasOwnTimelineOf(LogHistory other) {
        return Timelines.begins(other, member.history())
                || families.values().stream()
                        .anyMatch(family -> new Endings(family)
                                .fenceablePredecessorOf(
                                        Timelines.first(other, member.history().sharedWith(other)))
                                .isPresent());
    }

    private SideState stateOfStandby() {
        Family own = own();
        boolean local = localPrimary().isPresent();
        if (!local && followsSplitNeighbor()) {
            return SideState.STRANDED;
        }
        if (promoted().isPresent()) {
            return SideState.BYPASSED;
        }
        if (!local && own.isDetached(member.side())) {
            return SideState.DETACHED;
        }
        if (isStranded()) {
            return SideState.STRANDED;
        }
        if (local) {
            return SideState.STANDBY;
        }
        if (member.idleLink(own).isPresent()) {
            return SideState.IDLE;
        }
        return comesSecond() ? SideState.RESERVE : SideState.STANDBY;
    }

    /** Returns true if another standby in this cluster was promoted in place of this one's primary, and was split since. */
    private boolean followsSplitNeighbor() {
        return member.armedLink(own()).stream()
                .anyMatch(attached -> families.keySet().stream()
                        .map(shard -> new Side(member.side().cluster(), shard))
                        .filter(side -> !side.equals(member.side()))
                        .flatMap(side -> new Endings(familyOf(side)).splitsOf(side))
                        .anyMatch(split -> split.stored().stamp() > attached.stamp()
                                && !own().areSeparate(
                                                member.history(), split.stored().history())));
    }

    /** A shard that was split may have been restored since, and can then have standbys again. */
    private boolean isStranded() {
        Optional<Attachment> attachment = own().linkOf(member.side()).map(Link::attachment);
        return member.successor(own())
                .filter(winner -> new Endings(own()).splitIn(winner).isPresent())
                .filter(split -> attachment
                        .filter(it -> it.primary().equals(split.side()) && it.generation() > split.generation())
                        .isEmpty())
                .isPresent();
    }

    /** Returns true if a primary in another cluster has attached this standby, and has not detached it since. */
    public boolean isAttached() {
        return member.armedLink(own()).isPresent();
    }

    Optional<Fence> fence() {
        return member.successor(own())
                .map(promotion -> new Fence(own(), promotion))
                .or(this::inheritedFence);
    }

    /** A local successor stops for every promotion that would have stopped its predecessor. */
    private Optional<Fence> inheritedFence() {
        return families.keySet().stream()
                .filter(shard -> Claims.areContested(families.get(shard), member))
                .flatMap(shard -> {
                    Family family = families.get(shard);
                    return predecessorIn(shard)
                            .filter(predecessor -> unpublishedPromotion(family).isEmpty())
                            .map(side -> side.cluster().equals(member.side().cluster()) ? side : member.side())
                            .flatMap(side -> new Claims(member, family, side).winner())
                            .map(promotion -> new Fence(family, promotion))
                            .stream();
                })
                .findFirst();
    }

    /**
     * Returns the side whose claim this shard shares, by the family of a shard name. A cluster that never had that shard has restored the
     * successors of another. An independent copy shares no claim.
     */
    Optional<Side> predecessorIn(ShardId shard) {
        Family family = families.get(shard);
        Family own = own();
        boolean isCopy = own.isRestoredCopy(member.side())
                || own.copies().stream()
                        .anyMatch(copy -> Timelines.begins(member.history(), copy)
                                && !family.copies().contains(copy));
        boolean restored =
                family.presenceOf(new Side(member.side().cluster(), shard)).isEmpty();
        return new Endings(family)
                .fenceablePredecessorOf(member.history())
                .filter(side -> !isCopy
                        && (restored || side.cluster().equals(member.side().cluster())));
    }

    /** Returns the promotion of a local successor that had been a primary before, unless its predecessor's family has that. */
    Optional<LogHistory> unpublishedPromotion(Family predecessor) {
        List<UUID> groups = Timelines.groupsOf(member.descriptor());
        return member.lastPromotion(own())
                .filter(promoted -> !member.standby() && !own().copies().contains(promoted))
                .filter(promoted -> promoted.lives().stream()
                                .filter(log -> groups.contains(log.group()))
                                .count()
                        > 1)
                .filter(promoted -> !member.isRecordedIn(predecessor, promoted));
    }

    /** Returns the shard in another cluster that has replaced this one, if it is known. */
    public Optional<Successor> successor() {
        return fence().flatMap(fence -> Successor.of(member, fence.family, fence.promotion));
    }

    /** Returns why a primary must not serve. */
    public Optional<String> refusal() {
        String shard = "shard " + member.side().shard();
        return switch (state()) {
            case FENCED -> fence().map(fence -> shard + " is fenced: " + fence.promotion.side() + " was promoted");
            case UNLEASED ->
                Optional.of(
                        shard
                                + " has lost its arbiter in a recovery, and its standby has not confirmed that it stays a standby");
            default -> Optional.empty();
        };
    }

    /** Returns true if a promotion in another cluster could stop this shard. */
    public boolean hasPartners() {
        return Stream.concat(Stream.of(member.side().shard()), predecessors().stream())
                .map(shard -> new Side(member.side().cluster(), shard))
                .anyMatch(side -> !familyOf(side).partnersOf(side).isEmpty());
    }

    /** Returns the shards whose writes this one takes, after a split or a promotion within the cluster. */
    public List<ShardId> predecessors() {
        return member.standby() ? List.of() : ancestors();
    }

    /** Returns the shards of this cluster whose place this log has taken, even if this shard takes no writes now. */
    List<ShardId> ancestors() {
        return families.keySet().stream()
                .filter(shard -> !shard.equals(member.side().shard()))
                .filter(shard -> new Endings(families.get(shard))
                        .predecessorOf(member.history())
                        .isPresent())
                .toList();
    }

    /** Returns the shard of this cluster that has attached this one, unless a primary in another cluster has done so since. */
    Optional<Side> localPrimary() {
        return localSlots()
                .filter(slot -> slot.fact().attached())
                .max(Comparator.comparingLong(Declared::stamp))
                .map(Declared::side);
    }

    /** Returns the local primary if that has further standbys in its cluster, as in a manual split. */
    Optional<Side> manuallySplitPrimary() {
        return localPrimary()
                .filter(side -> familyOf(side)
                                .facts(side, Fact.LocalStandby.class)
                                .filter(Fact.LocalStandby::attached)
                                .count()
                        > 1);
    }

    /** Returns the side that has replaced the shard of which this standby would become a half, at all its addresses. */
    public List<Partner> successorOfSplitPrimary() {
        return manuallySplitPrimary().filter(side -> member.followsOther()).stream()
                .flatMap(side -> new Claims(member, familyOf(side), side)
                        .winner().stream()
                                .flatMap(winner -> Partner.allOf(
                                        FamilyKey.of(side.shard(), member.history())
                                                .orElseThrow(),
                                        familyOf(side),
                                        winner.side())))
                .toList();
    }

    /** Returns true if a shard of this cluster has detached this one, and none has attached it since. */
    boolean isDetachedLocally() {
        return localSlots().findAny().isPresent() && localPrimary().isEmpty();
    }

    private Stream<Declared<Fact.LocalStandby>> localSlots() {
        long linked = own().linkOf(member.side()).map(Link::stamp).orElse(0L);
        return families.keySet().stream()
                .map(shard -> new Side(member.side().cluster(), shard))
                .flatMap(side -> familyOf(side).declared(side, Fact.LocalStandby.class))
                .filter(slot -> slot.fact().shard().equals(member.side().shard()) && slot.stamp() > linked);
    }

    /** Returns the other standbys that a primary in another cluster has attached here. */
    private Stream<Link> otherStandbys() {
        Optional<Side> primary =
                own().linkOf(member.side()).map(link -> link.attachment().primary());
        return Stream.concat(
                        own().links().stream().map(Link::standby),
                        families.keySet().stream()
                                .map(shard -> new Side(member.side().cluster(), shard)))
                .distinct()
                .filter(side -> side.cluster().equals(member.side().cluster()) && !side.equals(member.side()))
                .flatMap(side -> own().merge(familyOf(side)).linkOf(side).stream())
                .filter(link -> own().linkOf(link.standby()).isPresent()
                        || primary.equals(Optional.of(link.attachment().primary())))
                .filter(Link::isArmed);
    }

    /** Returns the standby that has taken the place of this one's primary, unless this one follows it by now. */
    public Optional<ShardId> promoted() {
        return own().linkOf(member.side())
                .filter(Link::isArmed)
                .flatMap(attached -> otherStandbys()
                        .map(Link::standby)
                        .filter(side -> familyOf(side)
                                .promotionOf(side)
                                .filter(promotion -> promotion.stamp() > attached.stamp())
                                .filter(promotion -> !Timelines.begins(member.history(), promotion.history()))
                                .filter(promotion ->
                                        !Branches.areSiblings(own(), member.history(), promotion.history()))
                                .isPresent())
                        .map(Side::shard)
                        .findFirst());
    }

    /** Of the standbys that wait for one primary, only the first by name may promote itself. */
    private boolean comesSecond() {
        Optional<Side> primary =
                member.armedLink(own()).map(link -> link.attachment().primary());
        return otherStandbys()
                .filter(link -> primary.equals(Optional.of(link.attachment().primary())))
                .filter(link -> !familyOf(link.standby()).wasPromotedSince(link))
                .anyMatch(link -> link.standby().shard().compareTo(member.side().shard()) < 0);
    }
}
