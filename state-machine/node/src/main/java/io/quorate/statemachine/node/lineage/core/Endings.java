package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.LogLife;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The splits in a family, and the replacements of a primary by a standby in its own cluster. Each leaves <em>local successors</em>, which
 * have families of their own.
 */
public record Endings(Family family) {
    /** Releases 0.4 and 0.5 stamp a split above every wall clock, because they cannot fence its halves. */
    private static final long LEGACY_STAMP = 1L << 52;

    /**
     * A split is stored as a promotion to a timeline that no shard has, which takes the place of its side's last real promotion.
     *
     * @param promotedIn as in {@link Fact.Split}
     */
    record Split(Promotion stored, OptionalInt promotedIn) {
        boolean isFenceable() {
            return promotedIn.isPresent();
        }

        int timelines() {
            return stored.history().life();
        }

        /** Returns the history of the real promotion that this record includes. */
        Optional<LogHistory> promotion() {
            return Optional.of(promotedIn.orElse(0))
                    .filter(count -> count > 0 && count < timelines())
                    .map(count -> Timelines.first(stored.history(), count));
        }

        /** This is also true for a standby of the split shard that was promoted in another cluster. */
        private boolean isContinuedBy(LogHistory history) {
            return Timelines.first(stored.history(), timelines() - 1).isContinuedBy(history);
        }
    }

    /** Returns the split that a promotion record stands for. Release 0.4 neither declares splits nor passes declarations on. */
    Optional<Split> splitIn(Promotion promotion) {
        List<LogLife> timelines = promotion.history().lives();
        UUID group = Timelines.lastGroupOf(promotion.history());
        if (!group.equals(timelines.get(timelines.size() - 2).group())) {
            return Optional.empty();
        }
        Optional<Split> declared = family.facts(promotion.side(), Fact.Split.class)
                .filter(split -> split.group().equals(group) && split.timelines() == timelines.size())
                .findAny()
                .map(split -> new Split(promotion, split.promotedIn()));
        if (declared.isPresent() || promotion.stamp() == 0) {
            return declared.or(() -> Optional.of(new Split(promotion, OptionalInt.of(0))));
        }
        return family.promotions().stream()
                .filter(known -> known.stamp() >= LEGACY_STAMP)
                .min(Promotion.ORDER)
                .filter(promotion::equals)
                .map(first -> new Split(first, OptionalInt.empty()));
    }

    List<Split> splits() {
        return family.promotions().stream()
                .flatMap(promotion -> splitIn(promotion).stream())
                .toList();
    }

    Stream<Split> splitsOf(Side side) {
        return splits().stream().filter(split -> split.stored.side().equals(side));
    }

    public boolean isSplit(Side side) {
        return splitsOf(side).findAny().isPresent();
    }

    /** Returns true if a log descends from a half of this split. The family must know that half. */
    boolean isHalf(Split split, LogHistory history) {
        return split.isContinuedBy(history) && Branches.areSiblings(family, split.stored.history(), history);
    }

    /** The family of a half has no record of the split, and may meet that of a shard with the same name. */
    boolean isMarkedAsHalf(LogHistory history) {
        return family.declared(Fact.Half.class).anyMatch(half -> half.fact().equals(Fact.Half.of(history)));
    }

    /** Returns true if a history ends with the promotion of a standby beside its primary, and that was marked as making a half. */
    boolean beginsManualHalf(LogHistory history) {
        return isMarkedAsHalf(history)
                && family.declared(Fact.Replaced.class)
                        .map(Declared::fact)
                        .anyMatch(replaced -> replaced.timeline() == history.life() && descendsFrom(history, replaced));
    }

    boolean isOfAnyHalf(LogHistory history) {
        return splits().stream().anyMatch(split -> isHalf(split, history));
    }

    /** A restored half has no promotion, and must still be told from its siblings if they share this family. */
    Optional<LogHistory> halfOf(Side side) {
        return family.facts(side, Fact.Half.class)
                .flatMap(half -> family.promotions().stream()
                        .map(Promotion::history)
                        .filter(history -> half.timeline() > 0 && half.timeline() <= history.life())
                        .map(history -> Timelines.first(history, (int) half.timeline()))
                        .filter(history -> Fact.Half.of(history).equals(half)))
                .filter(this::isOfAnyHalf)
                .max(Comparator.comparingInt(LogHistory::life));
    }

    /** Returns true if a log and a side both descend from halves of one split. */
    boolean areOfOneSplit(LogHistory history, Side side) {
        return splits().stream().anyMatch(split -> isHalf(split, history) && isHalf(split, family.historyOf(side)));
    }

    /** Returns what the side has declared of the standbys in its own cluster that replaced it, unless it has had another role since. */
    private Stream<Fact.Replaced> replacementsOf(Side side) {
        return family.declared(side, Fact.Replaced.class)
                .filter(found -> found.stamp()
                        > family.promotionOf(side).map(Promotion::stamp).orElse(0L))
                .filter(found ->
                        found.stamp() > family.linkOf(side).map(Link::stamp).orElse(0L))
                .map(Declared::fact);
    }

    private static boolean descendsFrom(LogHistory history, Fact.Replaced replaced) {
        return replaced.timeline() > 0
                && replaced.timeline() <= history.life()
                && history.lives().get((int) replaced.timeline() - 1).group().equals(replaced.group());
    }

    /** Returns true if a standby of the side's own cluster has taken its place. */
    public boolean isReplaced(Side side) {
        return replacementsOf(side).findAny().isPresent();
    }

    boolean hasEnded(Side side) {
        return isSplit(side) || isReplaced(side);
    }

    /** Returns true if the log of a shard beside this side descends from one of the side's local successors. */
    public boolean isSuccessorOf(Side side, LogHistory history) {
        return splitsOf(side).anyMatch(split -> split.isContinuedBy(history))
                || replacementsOf(side).anyMatch(replaced -> descendsFrom(history, replaced));
    }

    public Optional<Side> predecessorOf(LogHistory history) {
        return sides().filter(side -> isSuccessorOf(side, history)).findFirst();
    }

    /** Returns the predecessor whose rivals also fence a local successor with this history. */
    Optional<Side> fenceablePredecessorOf(LogHistory history) {
        return sides().filter(side -> splitsOf(side).anyMatch(split -> split.isFenceable() && isHalf(split, history))
                        || replacementsOf(side).anyMatch(it -> it.fenceable() && descendsFrom(history, it)))
                .findFirst();
    }

    private Stream<Side> sides() {
        return family.sites().stream().map(Family.Site::side);
    }

    /** Returns how many splits and replacements are recorded. */
    long count() {
        return splits().size() + family.declared(Fact.Replaced.class).count();
    }

    /**
     * Records a shard's split. The record keeps the stamp of the promotion that it replaces, or 0 if there was none, so a split wins no
     * contest that its shard would have lost.
     */
    Family withSplit(FamilyMember member, long nowMillis) {
        Side side = member.side();
        if (member.splitAfter().isEmpty() || member.history().life() >= LogHistory.MOST || family.isDetached(side)) {
            return family;
        }
        UUID group = member.descriptor().groupId();
        LogHistory halves = member.history().promoted(group, member.splitAfter().get(), false);
        if (family.promotions().stream().anyMatch(known -> known.history().equals(halves))) {
            return family;
        }
        Family promoted = member.unrecordedPromotion(family).isPresent() ? member.takeOver(family, nowMillis) : family;
        Optional<Promotion> included = promoted.promotions().stream()
                .filter(known -> known.side().equals(side) && Timelines.begins(halves, known.history()))
                .max(Promotion.ORDER);
        int promotedIn = included.map(known -> known.history().life()).orElse(0);
        return promoted.declare(side, new Fact.Split(group, halves.life(), OptionalInt.of(promotedIn)), nowMillis)
                .with(new Promotion(
                        side,
                        member.generation(),
                        halves,
                        included.map(Promotion::stamp).orElse(0L)));
    }

    /** Records that a standby of the side's own cluster has taken its place, unless that is known. */
    Family withReplacement(Side side, LogHistory successor, long nowMillis) {
        return family.facts(side, Fact.Replaced.class)
                        .anyMatch(known -> known.timeline() == successor.life() && descendsFrom(successor, known))
                ? family
                : family.declare(
                        side, new Fact.Replaced(Timelines.lastGroupOf(successor), successor.life(), true), nowMillis);
    }
}
