package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Attachment;
import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.statemachine.node.lineage.core.Family.Presence;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.statemachine.node.lineage.core.Family.Stage;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import io.quorate.wal.ship.ShardGuard;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A shard as one of its replicas sees it, with the rules for what it adds to its {@link Family} and what it may do. Pure.
 *
 * @param replaced whether it is a former primary that does not follow its successor yet
 * @param splitAfter its last entry, if it was split
 */
public record FamilyMember(
        ShardDescriptor descriptor,
        boolean standby,
        ShardGuard guard,
        LogHistory history,
        boolean replaced,
        Optional<Lsn> splitAfter) {
    public static FamilyMember of(ShardDescriptor descriptor, Standing standing) {
        return new FamilyMember(
                descriptor,
                standing.standby(),
                standing.guard(),
                standing.history(),
                standing.fork().isPresent(),
                standing.fork().filter(last -> standing.succeeded()));
    }

    boolean isRecovered() {
        return descriptor.generation().value() != generation();
    }

    /** Returns true for a standby whose last timeline is another shard's, unlike a primary that was demoted or replaced. */
    public boolean followsOther() {
        return standby
                && !replaced
                && (history.life() == 0 || !Timelines.groupsOf(descriptor).contains(Timelines.lastGroupOf(history)));
    }

    /** Returns true for a primary that was demoted, and whose log names no successor. */
    public boolean isDemoted() {
        return standby && !replaced && !followsOther();
    }

    public Side side() {
        return new Side(descriptor.cluster(), descriptor.shard());
    }

    public long generation() {
        return descriptor.generation().created().value();
    }

    public Optional<FamilyKey> key() {
        return FamilyKey.of(descriptor.shard(), history);
    }

    /** Adds this shard's role, and its promotion if that is new. */
    Family recordIn(Family family, long nowMillis) {
        Family present = withPresence(withRecovery(family, nowMillis), isHeld(family), nowMillis);
        Family next = new Endings(present).withSplit(this, nowMillis);
        Family recorded = unrecordedPromotion(family)
                .filter(promoted -> !standby)
                .or(() -> unrecordedCopy(family))
                .map(promoted -> family.isDetached(side()) ? next.withCopy(promoted) : takeOver(next, nowMillis))
                .orElse(next);
        return new PrimaryFacts(this, recorded).withDescent(nowMillis);
    }

    /** Records the last promotion as one that replaces the primary, even if the standby has heard of a detachment meanwhile. */
    Family takeOver(Family family, long nowMillis) {
        return lastPromotion(family)
                .map(promoted -> leftCopyEarly(family, promoted)
                        ? family.withCopy(promoted)
                        : withPromotion(
                                family, new Promotion(side(), generation(), promoted, family.nextStamp(nowMillis))))
                .orElse(family);
    }

    Family withPromotion(Family family, Promotion promotion) {
        return isRecordedIn(family, promotion.history())
                ? family
                : Branches.withWhole(family, side(), promotion.history(), promotion.stamp())
                        .with(promotion);
    }

    /** The standby of a copy may be promoted before it has reached the copy's timeline, and must not replace the original either. */
    private boolean leftCopyEarly(Family family, LogHistory promoted) {
        return family.linkOf(side())
                .map(link -> historyOfPrimary(family, link))
                .filter(primary -> family.copies().stream()
                        .anyMatch(copy -> Timelines.begins(primary, copy) && !Timelines.begins(promoted, copy)))
                .filter(primary -> family.areSeparate(primary, promoted))
                .isPresent();
    }

    private static LogHistory historyOfPrimary(Family family, Link link) {
        return family.historyOf(link.attachment().primary(), link.attachment().generation());
    }

    Optional<LogHistory> lastPromotion(Family family) {
        return Timelines.lastPromotion(
                descriptor,
                history,
                group -> family.facts(side(), Fact.RecoveredStandby.class)
                        .anyMatch(it -> it.group().equals(group)));
    }

    /** The promotion of a former primary that was recovered looks just like the recovery of a primary. */
    private Family withRecovery(Family family, long nowMillis) {
        UUID group = descriptor.groupId();
        boolean due = standby
                && isRecovered()
                && history.lives().stream().noneMatch(life -> life.group().equals(group));
        return due ? family.declare(side(), new Fact.RecoveredStandby(group), nowMillis) : family;
    }

    Optional<LogHistory> unrecordedPromotion(Family family) {
        return lastPromotion(family)
                .filter(promoted -> !family.copies().contains(promoted) && !isRecordedIn(family, promoted));
    }

    boolean isRecordedIn(Family family, LogHistory promoted) {
        return family.promotions().stream()
                .anyMatch(known -> known.side().equals(side()) && Timelines.begins(known.history(), promoted));
    }

    /** Returns the history of an independent copy that a restore has just opened. */
    private Optional<LogHistory> unrecordedCopy(Family family) {
        return Optional.of(history)
                .filter(own -> !standby && own.life() > 1 && family.isRestoredCopy(side()))
                .filter(own -> own.lives().get(own.life() - 1).besides()
                        && !family.copies().contains(own));
    }

    Family withPresence(Family family, boolean held, long nowMillis) {
        Optional<Presence> before = family.presenceOf(side());
        boolean guarded =
                standby || new ArbiterLoss(this, family).mayBeReplayed() ? wasGuarded(family) : guard.needsLease();
        boolean known = before.filter(it -> it.generation() > generation()
                        || it.generation() == generation() && it.guarded() == guarded && it.held() == held)
                .isPresent();
        return known
                ? family
                : family.with(new Presence(
                        side(), generation(), family.nextStamp(nowMillis), guarded, held, generation() - 1));
    }

    boolean wasGuarded(Family family) {
        return family.presenceOf(side()).filter(Presence::guarded).isPresent();
    }

    /** Returns true if this shard was restored, and waits for an operator to promote it. */
    boolean isHeld(Family family) {
        return standby
                && family.presenceOf(side())
                        .filter(presence -> presence.held() && presence.generation() == generation())
                        .isPresent();
    }

    /** Records that a primary ships to this standby. */
    Family attach(Family family, Attachment attachment, long nowMillis) {
        Family next = PrimaryFacts.withReturn(withPresence(family, false, nowMillis), attachment.primary(), nowMillis);
        boolean known = family.linkOf(side())
                .filter(link ->
                        link.stage() == Stage.ATTACHED && link.attachment().equals(attachment))
                .filter(link -> family.promotions().stream().allMatch(promotion -> promotion.stamp() < link.stamp()))
                .isPresent();
        return known ? next : next.with(new Link(side(), next.nextStamp(nowMillis), attachment, Stage.ATTACHED));
    }

    /** Records that this primary has dropped a slot. */
    Family detach(Family family, String slot) {
        return linksOfSlot(family, slot)
                .reduce(family, (next, link) -> next.with(link.at(Stage.DETACHING)), Family::merge);
    }

    /** Returns true if the standby of a dropped slot has yet to confirm that. */
    public boolean awaitsDetachment(Family family, String slot) {
        return linksOfSlot(family, slot).anyMatch(link -> link.stage() == Stage.DETACHING);
    }

    /** Returns the standby that a slot was last introduced to at these addresses, unless that has been detached or promoted since. */
    public Optional<Side> standbyOf(Family family, String slot, Receiver target) {
        return linksOfSlot(family, slot)
                .max(Comparator.comparingLong(Link::stamp))
                .filter(link -> link.stage() == Stage.ATTACHED && !family.wasPromotedSince(link))
                .filter(link ->
                        new Receiver(link.standby().shard(), link.attachment().addresses()).equals(target))
                .map(Link::standby);
    }

    private Stream<Link> linksOfSlot(Family family, String slot) {
        return family.linksFrom(side()).stream()
                .filter(link -> link.attachment().generation() == generation()
                        && link.attachment().slot().equals(slot));
    }

    /**
     * Returns the links of this primary whose slots were dropped without a record, as by a leader that then failed or ran release 0.3. A
     * recovery or a promotion can also take a slot away, but its standby was not detached, so it may still replace this shard.
     */
    List<Link> droppedLinks(Family family, Set<String> slots) {
        if (standby || isRecovered()) {
            return List.of();
        }
        return family.linksFrom(side()).stream()
                .filter(link -> link.stage() == Stage.ATTACHED
                        && link.attachment().generation() == generation()
                        && !slots.contains(link.attachment().slot())
                        && family.promotions().stream().allMatch(promotion -> promotion.stamp() < link.stamp()))
                .toList();
    }

    /** Returns the promotion in another cluster that forbids this shard to take writes. */
    public Optional<Promotion> successor(Family family) {
        // The stamp of a new promotion will be above all that are known, and a copy has no successor.
        if (!standby && unrecordedPromotion(family).isPresent() || family.isRestoredCopy(side())) {
            return Optional.empty();
        }
        return new Claims(this, family).winner();
    }

    /**
     * Returns true if a promoted log that has left this one is an independent copy, may yet be recorded as one, or has to yield itself.
     *
     * @param couldHoldIt tells the sides that may have that log
     */
    public boolean mayBeCopy(Family family, LogHistory other, Predicate<Side> couldHoldIt) {
        if (family.areSeparate(history, other)) {
            return true;
        }
        boolean recorded = family.promotions().stream()
                .anyMatch(promotion -> promotion.history().sharedWith(other) > history.sharedWith(other));
        if (recorded) {
            return !standby && successor(family).isEmpty();
        }
        return family.links().stream()
                .filter(Link::isDropped)
                .map(Link::standby)
                .anyMatch(couldHoldIt.and(it -> !it.equals(side())));
    }

    /** Returns true if a restore began this shard, and no promotion has decided for it since. */
    public boolean continuesRestore(Family family) {
        return lastPromotion(family).isEmpty() && history.lives().stream().anyMatch(LogLife::besides);
    }

    /** Returns true if this log descends from an independent copy, and that of another side does not. */
    public boolean isCopyOf(Family family, Side other) {
        return family.isRestoredCopy(side())
                || family.copies().stream()
                        .filter(family::isCopy)
                        .anyMatch(copy ->
                                Timelines.begins(history, copy) && !Timelines.begins(family.historyOf(other), copy));
    }

    /** Returns why this restored shard must not take writes without an operator's word. */
    public Optional<String> restoreObstacle(Family family) {
        if (family.isRestoredCopy(side())) {
            return Optional.empty();
        }
        Optional<Side> primary = family.promotionsAround(history).stream()
                .filter(promotion -> promotion.stamp() > 0)
                .max(Promotion.ORDER)
                .map(Promotion::side);
        return successor(family)
                .map(promotion -> promotion.side() + " at " + String.join(",", family.addressesOf(promotion.side()))
                        + " was promoted in its place")
                .or(() -> family.presences().stream()
                        .filter(presence -> presence.guarded()
                                && primary.map(presence.side()::equals).orElse(true))
                        .map(presence -> family.linksFrom(presence.side()))
                        .filter(links -> links.isEmpty()
                                || links.stream().anyMatch(link -> link.isArmed() && !family.wasRebuilt(link)))
                        .findAny()
                        .map(links -> "it had an arbiter, and its standby has not confirmed that it stays a standby"));
    }

    /** Returns true if this standby still waits for a primary that was removed or replaced, or that has lost its arbiter. */
    boolean hasLostPrimary(Family family) {
        return armedLink(family)
                .filter(link -> family.presenceOf(link.attachment().primary())
                                .filter(primary -> primary.removedUpTo()
                                        >= link.attachment().generation())
                                .isPresent()
                        || ArbiterLoss.concerns(family, link)
                        || new Claims(this, family)
                                .rivals()
                                .filter(claim -> !claim.stored()
                                        .side()
                                        .equals(link.attachment().primary()))
                                .filter(claim ->
                                        !Branches.areSiblings(family, historyOfPrimary(family, link), claim.history()))
                                .anyMatch(claim ->
                                        claim.stamp() > link.stamp() || isLastAndSplit(family, claim.stored())))
                .isPresent();
    }

    /** A former primary may attach a standby after it has heard of a split. That standby cannot replace the halves either. */
    private boolean isLastAndSplit(Family family, Promotion promotion) {
        return new Endings(family).splitIn(promotion).isPresent()
                && successor(family).equals(Optional.of(promotion));
    }

    /**
     * Returns the link that this standby must confirm, once it has stopped waiting for its primary. A guarded standby stays in the family
     * when it is detached, because its promotion ends the primary's leases.
     */
    Optional<Link> dueConfirmation(Family family) {
        return armedLink(family)
                .filter(link -> hasLostPrimary(family) || link.stage() == Stage.DETACHING && !guard.forbidsPromotion())
                .map(FamilyMember::confirmed);
    }

    static Link confirmed(Link link) {
        return link.at(link.stage() == Stage.DETACHING ? Stage.DETACHED : Stage.IDLE);
    }

    /** Returns the link of a standby that has stopped waiting for its primary, and has not been promoted since. */
    public Optional<Link> idleLink(Family family) {
        return family.linkOf(side())
                .filter(link -> standby && link.stage() == Stage.IDLE && !family.wasPromotedSince(link));
    }

    Optional<Link> armedLink(Family family) {
        return family.linkOf(side()).filter(link -> standby && link.isArmed());
    }
}
