package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Endings.Split;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.wal.ship.LogHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Ranks the promotions of a family as they concern one shard. The latest claim wins.
 *
 * <p>A split makes no claim of its own. It keeps that of its shard, and a later promotion of any half renews that for all halves.
 *
 * @param ownSide the side whose claims count for the shard: its own, or that of its predecessor in the cluster
 */
record Claims(FamilyMember member, Family family, Side ownSide) {
    /** @param history what the claim compares with the shard's history; for a split, this may be a part of the record's */
    record Claim(Promotion stored, LogHistory history, long stamp) {
        static final Comparator<Claim> ORDER =
                Comparator.comparingLong(Claim::stamp).thenComparing(Claim::stored, Promotion.ORDER);

        Claim(Promotion stored) {
            this(stored, stored.history(), stored.stamp());
        }
    }

    Claims(FamilyMember member, Family family) {
        this(member, family, member.side());
    }

    /** Returns the promotion or split in another cluster that forbids the shard to take writes. */
    Optional<Promotion> winner() {
        List<Claim> claims = all();
        return claims.stream()
                .max(Claim.ORDER)
                .filter(this::isRival)
                .or(() -> winnerWithinHalf(claims))
                .or(() -> claims.stream()
                        .filter(claim -> !member.standby()
                                && isRival(claim)
                                && member.history().isContinuedBy(claim.history))
                        .findFirst())
                .map(Claim::stored);
    }

    /** The promotion of another half renews the claim of the split, but decides nothing among the sides of this half. */
    private Optional<Claim> winnerWithinHalf(List<Claim> claims) {
        Endings endings = new Endings(family);
        return claims.isEmpty()
                ? Optional.empty()
                : endings.splits().stream()
                        .filter(split -> endings.isHalf(split, member.history()))
                        .flatMap(split -> claims.stream()
                                .filter(claim -> member.history().sharedWith(claim.history) >= split.timelines())
                                .max(Claim.ORDER)
                                .stream())
                        .filter(this::isRival)
                        .findFirst();
    }

    Stream<Claim> rivals() {
        return all().stream().filter(this::isRival);
    }

    /** Returns false if no claim can be a rival's, which is quick to tell. */
    static boolean areContested(Family family, FamilyMember member) {
        return family.promotions().stream()
                .anyMatch(it -> !it.side().cluster().equals(member.descriptor().cluster()));
    }

    private List<Claim> all() {
        if (!areContested(family, member)) {
            return List.of();
        }
        List<Split> splits = new Endings(family).splits();
        return family.promotions().stream()
                .flatMap(promotion -> claimOf(promotion, splits).stream())
                .filter(claim -> !family.areSeparate(member.history(), claim.history))
                .filter(claim -> isOwn(claim) || isRival(claim) && !isOfForeignHalf(claim, splits))
                .toList();
    }

    private Optional<Claim> claimOf(Promotion promotion, List<Split> splits) {
        return splits.stream()
                .filter(split -> split.isFenceable() && split.stored().equals(promotion))
                .findAny()
                .map(split -> claimOf(split, splits))
                .orElseGet(() -> Optional.of(new Claim(promotion)))
                .filter(claim -> !beginsHalf(claim.history, splits))
                .filter(claim -> !new Endings(family).beginsManualHalf(claim.history) || precedesManualHalf(claim));
    }

    private Optional<Claim> claimOf(Split split, List<Split> splits) {
        Promotion stored = split.stored();
        OptionalLong renewed = renewalOf(split, splits);
        boolean ownHalf = new Endings(family).isHalf(split, member.history());
        if (renewed.isPresent()) {
            // The first timeline stands for any history that the shard begins with.
            LogHistory history = ownHalf ? Timelines.first(member.history(), 1) : stored.history();
            return Optional.of(new Claim(stored, history, Math.max(stored.stamp(), renewed.getAsLong())));
        }
        if (member.standby() && member.history().isContinuedBy(stored.history())) {
            return Optional.of(new Claim(stored));
        }
        return split.promotion().map(history -> new Claim(stored, history, stored.stamp()));
    }

    /** Returns the stamp of the latest promotion among the halves and their descendants, other than those that splits made. */
    private OptionalLong renewalOf(Split split, List<Split> splits) {
        Endings endings = new Endings(family);
        return family.promotions().stream()
                .filter(later -> endings.splitIn(later)
                        .map(Split::promotion)
                        .orElse(Optional.of(later.history()))
                        .filter(history -> endings.isHalf(split, history) && !beginsHalf(history, splits))
                        .filter(history -> !family.differInCopies(split.stored().history(), history))
                        .isPresent())
                .mapToLong(Promotion::stamp)
                .max();
    }

    /** Returns true if a history ends with the promotion by which a split made a half. */
    private boolean beginsHalf(LogHistory history, List<Split> splits) {
        return splits.stream()
                .anyMatch(split -> split.isFenceable()
                        && history.life() == split.timelines()
                        && new Endings(family).isHalf(split, history));
    }

    /** A half has only some of the keys, so the successor of a log from before a split is the split itself. */
    private boolean isOfForeignHalf(Claim claim, List<Split> splits) {
        return splits.stream()
                .filter(split -> member.history().sharedWith(claim.history) < split.timelines())
                .anyMatch(split -> Branches.areSiblings(family, split.stored().history(), claim.history));
    }

    private boolean isOwn(Claim claim) {
        Side side = claim.stored.side();
        return side.equals(member.side()) || side.equals(ownSide) || Timelines.begins(member.history(), claim.history);
    }

    private boolean isRival(Claim claim) {
        return !isOwn(claim)
                && !claim.stored.side().cluster().equals(member.descriptor().cluster())
                && (!new Endings(family).isMarkedAsHalf(claim.history) || precedesManualHalf(claim));
    }

    /** A manual split is recorded only when its routes change. Until then, its halves stand for it to the standbys of its shard. */
    private boolean precedesManualHalf(Claim claim) {
        return member.standby()
                && claim.history.life() > member.history().life()
                && Timelines.begins(claim.history, member.history())
                && new Endings(family).beginsManualHalf(claim.history);
    }
}
