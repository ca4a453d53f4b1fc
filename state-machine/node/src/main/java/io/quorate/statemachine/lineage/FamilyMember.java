package io.quorate.statemachine.lineage;

import io.quorate.statemachine.lineage.Declaration.Item;
import io.quorate.statemachine.lineage.Family.Attachment;
import io.quorate.statemachine.lineage.Family.Link;
import io.quorate.statemachine.lineage.Family.Presence;
import io.quorate.statemachine.lineage.Family.Promotion;
import io.quorate.statemachine.lineage.Family.Stage;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import io.quorate.wal.ship.ShardGuard;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A shard as one of its replicas sees it, with the rules for what it adds to its {@link Family} and what it may do. Pure.
 *
 * @param splitAfter its last entry, if it was split
 */
record FamilyMember(
        ShardDescriptor descriptor, boolean standby, ShardGuard guard, LogHistory history, Optional<Lsn> splitAfter) {
    /** Above every wall clock. The halves of a split cannot yield to a standby, so a promotion that did not know of the split must. */
    private static final long SPLIT_STAMP = 1L << 52;

    Side side() {
        return new Side(descriptor.cluster(), descriptor.shard());
    }

    long generation() {
        return descriptor.generation().created().value();
    }

    Optional<FamilyKey> key() {
        return FamilyKey.of(descriptor.shard(), history);
    }

    /** Adds this shard's role, and its promotion if that is new. */
    Family recordIn(Family family, long nowMillis) {
        Family recovered = new Declarations(this, withRecovery(family, nowMillis)).withRecoveredArbiter(nowMillis);
        Family next = withSplit(withPresence(recovered, isHeld(family), nowMillis));
        Family recorded = unrecordedPromotion(family)
                .or(() -> unrecordedCopy(family))
                .map(promoted -> family.isDetached(side()) ? next.withCopy(promoted) : takeOver(next, nowMillis))
                .orElse(next);
        return new Declarations(this, recorded).withDescent(nowMillis);
    }

    private Family withSplit(Family family) {
        return splitAfter
                .filter(last -> history.life() < LogHistory.MOST && !family.isDetached(side()))
                .map(last -> history.promoted(descriptor.groupId(), last, false))
                .map(halves -> family.with(new Promotion(side(), generation(), halves, family.nextStamp(SPLIT_STAMP)))
                        .with(new Declaration(
                                side(), Item.SPLIT, descriptor.groupId().toString(), 0, halves.life(), "")))
                .orElse(family);
    }

    /**
     * Returns true if a promotion is the record of a split. Release 0.4 declares none, but the first promotion with such a stamp is one if its
     * group was the primary already.
     */
    static boolean isSplit(Family family, Promotion promotion) {
        List<LogLife> lives = promotion.history().lives();
        String group = lives.get(lives.size() - 1).group().toString();
        return family.declared(promotion.side(), Item.SPLIT, group)
                        .filter(split -> split.value() == lives.size())
                        .isPresent()
                || lives.get(lives.size() - 1)
                                .group()
                                .equals(lives.get(lives.size() - 2).group())
                        && family.promotions().stream()
                                .filter(known -> known.stamp() >= SPLIT_STAMP)
                                .min(Promotion.ORDER)
                                .equals(Optional.of(promotion));
    }

    /** Records the last promotion as one that replaces the primary, even if the standby has heard of a detachment meanwhile. */
    Family takeOver(Family family, long nowMillis) {
        return lastPromotion(family)
                .map(promoted -> leftCopyEarly(family, promoted)
                        ? family.withCopy(promoted)
                        : family.with(new Promotion(side(), generation(), promoted, family.nextStamp(nowMillis))))
                .orElse(family);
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

    private Optional<LogHistory> lastPromotion(Family family) {
        return Timelines.lastPromotion(
                descriptor, history, group -> family.declared(side(), Item.RECOVERED_STANDBY, group.toString())
                        .isPresent());
    }

    /** The promotion of a former primary that was recovered looks just like the recovery of a primary. */
    private Family withRecovery(Family family, long nowMillis) {
        UUID group = descriptor.groupId();
        boolean due = standby
                && descriptor.generation().value() != generation()
                && history.lives().stream().noneMatch(life -> life.group().equals(group))
                && family.declared(side(), Item.RECOVERED_STANDBY, group.toString())
                        .isEmpty();
        return due
                ? family.with(new Declaration(
                        side(), Item.RECOVERED_STANDBY, group.toString(), family.nextStamp(nowMillis), 1, ""))
                : family;
    }

    private Optional<LogHistory> unrecordedPromotion(Family family) {
        return lastPromotion(family)
                .filter(promoted -> !standby && !family.copies().contains(promoted))
                .filter(promoted -> family.promotions().stream()
                        .noneMatch(
                                known -> known.side().equals(side()) && Timelines.begins(known.history(), promoted)));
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
        boolean guarded = standby ? wasGuarded(family) : guard.needsLease();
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
        Family next = Declarations.withReturn(withPresence(family, false, nowMillis), attachment.primary(), nowMillis);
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
    boolean awaitsDetachment(Family family, String slot) {
        return linksOfSlot(family, slot).anyMatch(link -> link.stage() == Stage.DETACHING);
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
        if (standby || descriptor.generation().value() != generation()) {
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
    Optional<Promotion> successor(Family family) {
        // The stamp of a new promotion will be above all that are known, and a copy has no successor.
        if (unrecordedPromotion(family).isPresent() || family.isRestoredCopy(side())) {
            return Optional.empty();
        }
        List<Promotion> around = family.promotionsAround(history).stream()
                .filter(promotion -> isOwn(promotion) || isRival(promotion) && !isOfForeignHalf(family, promotion))
                .toList();
        return around.stream().max(Promotion.ORDER).filter(this::isRival).or(() -> around.stream()
                .filter(promotion -> !standby && isRival(promotion) && history.isContinuedBy(promotion.history()))
                .findFirst());
    }

    /**
     * Returns true if a promoted log that has left this one is an independent copy, may yet be recorded as one, or has to yield itself.
     *
     * @param couldHoldIt tells the sides that may have that log
     */
    boolean mayBeCopy(Family family, LogHistory other, Predicate<Side> couldHoldIt) {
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

    /** A half has only some of the keys, so the successor of a log from before a split is the split itself. */
    private boolean isOfForeignHalf(Family family, Promotion promotion) {
        return family.promotions().stream()
                .filter(split -> history.sharedWith(promotion.history())
                        < split.history().life())
                .anyMatch(split ->
                        Branches.areSiblings(family, split.history(), promotion.history()) && isSplit(family, split));
    }

    private boolean isOwn(Promotion promotion) {
        return promotion.side().equals(side()) || Timelines.begins(history, promotion.history());
    }

    private boolean isRival(Promotion promotion) {
        return !isOwn(promotion) && !promotion.side().cluster().equals(descriptor.cluster());
    }

    /** Returns why this restored shard must not take writes without an operator's word. */
    Optional<String> restoreObstacle(Family family) {
        if (family.isRestoredCopy(side())) {
            return Optional.empty();
        }
        Optional<Side> primary =
                family.promotionsAround(history).stream().max(Promotion.ORDER).map(Promotion::side);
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

    /** Returns true if this standby still waits for a primary that was removed, or that another standby has replaced. */
    boolean hasLostPrimary(Family family) {
        return armedLink(family)
                .filter(link -> family.presenceOf(link.attachment().primary())
                                .filter(primary -> primary.removedUpTo()
                                        >= link.attachment().generation())
                                .isPresent()
                        || family.promotionsAround(history).stream()
                                .filter(promotion -> !Branches.areSiblings(
                                        family, historyOfPrimary(family, link), promotion.history()))
                                .anyMatch(promotion -> (promotion.stamp() > link.stamp()
                                                || isLastAndSplit(family, promotion))
                                        && isRival(promotion)
                                        && !promotion
                                                .side()
                                                .equals(link.attachment().primary())))
                .isPresent();
    }

    /** A former primary may attach a standby after it has heard of a split. That standby cannot replace the halves either. */
    private boolean isLastAndSplit(Family family, Promotion promotion) {
        return isSplit(family, promotion) && successor(family).equals(Optional.of(promotion));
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

    Optional<Link> armedLink(Family family) {
        return family.linkOf(side()).filter(link -> standby && link.isArmed());
    }
}
