package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Records that a side's cluster backs itself up, and finds the schedule that a promoted side has left behind. No rule for fencing reads this. */
public record ScheduleInheritance(Side side, Family family) {
    /** A backup schedule as a cluster has declared it. The values of another cluster are not checked. */
    public record Schedule(String place, long everyMillis, long keep) {}

    /** Returns the family with the schedule that this side's cluster has, or should have. */
    Family declaring(Optional<Schedule> schedule, long nowMillis) {
        Schedule own = schedule.orElse(new Schedule("", 0, 0));
        return family.siteOf(side).isEmpty()
                ? family
                : family.declare(side, new Fact.BackupPeriod(own.everyMillis(), own.place()), nowMillis)
                        .declare(side, new Fact.BackupsKept(own.keep()), nowMillis);
    }

    /** Returns the family with a node's copy of the schedule, unless this side has declared anything, which may be newer. */
    public Family introducing(Optional<Schedule> copy, long nowMillis) {
        return family.facts(side, Fact.BackupPeriod.class).findAny().isPresent() ? family : declaring(copy, nowMillis);
    }

    public boolean hasSchedule() {
        return family.facts(side, Fact.BackupPeriod.class).anyMatch(period -> period.everyMillis() > 0);
    }

    /** Returns the schedule that backed up the log before this side's latest promotion, until {@link #reported} notes that. */
    public Optional<Schedule> leftBehind() {
        return latestPromotion()
                .filter(own -> family.facts(side, Fact.ScheduleReported.class)
                        .noneMatch(it -> it.promotionStamp() >= own.stamp()))
                .flatMap(own -> predecessors(own).stream()
                        .filter(other -> !other.cluster().equals(side.cluster()))
                        .flatMap(other -> family.declared(other, Fact.BackupPeriod.class))
                        .filter(period -> period.fact().everyMillis() > 0 && period.stamp() < own.stamp())
                        .findFirst())
                .map(period -> new Schedule(
                        period.fact().place(),
                        period.fact().everyMillis(),
                        family.facts(period.side(), Fact.BackupsKept.class)
                                .mapToLong(Fact.BackupsKept::count)
                                .sum()));
    }

    /** Returns the fact that ends {@link #leftBehind}. */
    public Fact.ScheduleReported reported() {
        return new Fact.ScheduleReported(latestPromotion().map(Promotion::stamp).orElse(0L));
    }

    /** A split is recorded as a promotion, but its halves stay in the cluster. */
    private Stream<Promotion> promotions() {
        return family.promotions().stream()
                .filter(promotion -> new Endings(family).splitIn(promotion).isEmpty());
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
