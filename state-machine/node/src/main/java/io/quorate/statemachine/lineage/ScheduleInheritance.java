package io.quorate.statemachine.lineage;

import io.quorate.statemachine.lineage.Declaration.Item;
import io.quorate.statemachine.lineage.Family.Link;
import io.quorate.statemachine.lineage.Family.Promotion;
import io.quorate.statemachine.lineage.FamilySchedules.Schedule;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Records that a side's cluster backs itself up, and finds the schedule that a promoted side has left behind. No rule for fencing reads
 * this. Pure.
 *
 * <p>Release 0.5 cannot parse a new {@link Item}, but passes on a known one with a subject that it does not use. So a schedule is declared
 * under {@link Item#FILES}, which also stands for something that no standby receives.
 */
record ScheduleInheritance(Side side, Family family) {
    /** The value is the period, or 0 without a schedule, and the example is the place. Under {@link Item#REPORTED}, it is a promotion's stamp. */
    private static final String SCHEDULE = "schedule";

    private static final String KEEP = "schedule-keep";

    /** Returns the family with the schedule that this side's cluster has, or should have. */
    Family declaring(Optional<Schedule> schedule, long nowMillis) {
        if (family.siteOf(side).isEmpty()) {
            return family;
        }
        Schedule own = schedule.orElse(new Schedule("", 0, 0));
        long stamp = family.nextStamp(nowMillis);
        return Stream.of(
                        new Declaration(side, Item.FILES, SCHEDULE, stamp, own.everyMillis(), own.place()),
                        new Declaration(side, Item.FILES, KEEP, stamp, own.keep(), ""))
                .filter(this::isNews)
                .reduce(family, Family::with, Family::merge);
    }

    private boolean isNews(Declaration wanted) {
        return family.declared(side, wanted.item(), wanted.subject())
                .map(known ->
                        known.value() != wanted.value() || !known.example().equals(wanted.example()))
                .orElse(wanted.value() != 0);
    }

    boolean hasSchedule() {
        return valueOf(side, Item.FILES, SCHEDULE) > 0;
    }

    /** Returns the schedule that backed up the log before this side's latest promotion, until {@link #reported} notes that. */
    Optional<Schedule> leftBehind() {
        return latestPromotion()
                .filter(own -> own.stamp() > valueOf(side, Item.REPORTED, SCHEDULE))
                .flatMap(own -> predecessors(own).stream()
                        .filter(other -> !other.cluster().equals(side.cluster()))
                        .flatMap(other -> family.declared(other, Item.FILES, SCHEDULE).stream())
                        .filter(declared -> declared.value() > 0 && declared.stamp() < own.stamp())
                        .findFirst())
                .map(declared ->
                        new Schedule(declared.example(), declared.value(), valueOf(declared.side(), Item.FILES, KEEP)));
    }

    Family reported(long nowMillis) {
        return latestPromotion()
                .map(own -> family.with(
                        new Declaration(side, Item.REPORTED, SCHEDULE, family.nextStamp(nowMillis), own.stamp(), "")))
                .orElse(family);
    }

    private long valueOf(Side of, Item item, String subject) {
        return family.declared(of, item, subject).map(Declaration::value).orElse(0L);
    }

    /** A split is recorded as a promotion, but its halves stay in the cluster. */
    private Stream<Promotion> promotions() {
        return family.promotions().stream().filter(promotion -> !FamilyMember.isSplit(family, promotion));
    }

    private Optional<Promotion> latestPromotion() {
        return promotions().filter(promotion -> promotion.side().equals(side)).max(Promotion.ORDER);
    }

    /** Returns the sides from which the log came, the nearest first, and the one that was promoted before. A former primary may have no link. */
    private Set<Side> predecessors(Promotion own) {
        Set<Side> found = new LinkedHashSet<>();
        Optional<Link> link = family.linkOf(side).filter(known -> known.stamp() < own.stamp());
        while (link.isPresent() && found.add(link.get().attachment().primary())) {
            link = family.linkOf(link.get().attachment().primary())
                    .filter(next -> !next.isDropped() && !family.wasPromotedSince(next));
        }
        promotions()
                .filter(earlier -> earlier.stamp() < own.stamp())
                .max(Promotion.ORDER)
                .ifPresent(earlier -> found.add(earlier.side()));
        return found;
    }
}
