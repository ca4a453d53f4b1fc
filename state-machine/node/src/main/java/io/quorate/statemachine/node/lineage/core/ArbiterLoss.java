package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.wal.ship.LogLife;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Notices that a recovery has lost the entry which set a primary's arbiter. The standby still has its guard, and the arbiter may promote
 * it, so the primary must not write until that standby has stood down.
 */
public record ArbiterLoss(FamilyMember member, Family family) {
    private UUID group() {
        return member.descriptor().groupId();
    }

    private long digest() {
        return member.guard().needsLease()
                ? 1L << 32 | Integer.toUnsignedLong(member.guard().terms().crc32c())
                : 0;
    }

    private Optional<Fact.Guard> ownGuard() {
        return family.facts(member.side(), Fact.Guard.class)
                .filter(it -> it.group().equals(group()))
                .findAny();
    }

    private long firstDigest() {
        return ownGuard()
                .map(Fact.Guard::firstDigest)
                .orElseGet(() -> lossIn(group()).isPresent() ? 0 : digest());
    }

    private Optional<Declared<Fact.ArbiterLost>> lossIn(UUID group) {
        return family.declared(member.side(), Fact.ArbiterLost.class)
                .filter(it -> it.fact().group().equals(group))
                .findAny();
    }

    /** Records the primary's guard, and its loss. The caller has applied the whole log, and updates the side's presence afterwards. */
    Family recorded(long nowMillis) {
        if (member.standby()) {
            return family;
        }
        Family next = family;
        Optional<Fact.ArbiterLost> known = lossIn(group()).map(Declared::fact);
        if (known.isEmpty() && isEvident()) {
            next = next.declare(member.side(), new Fact.ArbiterLost(group(), false, true), nowMillis);
        } else if (known.filter(it -> !it.setAgain()).isPresent()
                && hasNewGuard()
                && unconfirmedStandby().isEmpty()) {
            next = next.declare(member.side(), new Fact.ArbiterLost(group(), true, false), nowMillis);
        }
        return digest() != 0 || ownGuard().isPresent() || member.isRecovered()
                ? next.declare(member.side(), new Fact.Guard(group(), digest(), firstDigest()), nowMillis)
                : next;
    }

    /**
     * Returns true if a recovered replica has a guard although its last ready leader had none, as while it replays its log. Recording that
     * guard would make its removal look like a loss.
     */
    boolean mayBeReplayed() {
        return member.isRecovered()
                && digest() != 0
                && ownGuard().filter(it -> it.digest() == 0).isPresent();
    }

    private boolean hasNewGuard() {
        return digest() != 0 && digest() != firstDigest();
    }

    /** Returns true if a recovery began the primary's timeline. A promotion or a restore ends the arrangement with an arbiter. */
    private boolean continuesRecovery() {
        List<LogLife> timelines = member.history().lives();
        return member.isRecovered()
                && !member.standby()
                && timelines.size() > 1
                && !timelines.get(timelines.size() - 1).besides()
                && member.lastPromotion(family)
                        .filter(it -> Timelines.lastGroupOf(it).equals(group()))
                        .isEmpty();
    }

    /** Compares the guard that the recovery has left with the last one before it. Release 0.5 records only that there was one. */
    private boolean isEvident() {
        if (!continuesRecovery()) {
            return false;
        }
        List<UUID> earlier = Timelines.groupsOf(member.descriptor()).stream()
                .filter(it -> !it.equals(group()))
                .toList();
        boolean changed = family.declared(member.side(), Fact.Guard.class)
                .filter(it -> earlier.contains(it.fact().group()))
                .max(Comparator.comparingLong(Declared::stamp))
                .filter(last -> last.fact().digest() != 0 && last.fact().digest() != firstDigest())
                .isPresent();
        boolean forgotten = member.wasGuarded(family)
                && digest() == 0
                && ownGuard().filter(it -> it.digest() != 0).isEmpty();
        return changed
                || forgotten
                || earlier.stream()
                        .flatMap(it -> lossIn(it).stream())
                        .max(Comparator.comparingLong(Declared::stamp))
                        .filter(this::isOpen)
                        .isPresent();
    }

    private boolean isOpen(Declared<Fact.ArbiterLost> loss) {
        return !loss.fact().setAgain()
                && family.facts(member.side(), Fact.ArbiterRemoved.class)
                        .noneMatch(it -> it.group().equals(loss.fact().group()))
                && family.promotionOf(member.side())
                        .filter(it -> it.stamp() > loss.stamp())
                        .isEmpty()
                && (loss.fact().lasting() || standbyBefore(loss.stamp()).isPresent());
    }

    /** Returns the stamp of the loss, or one above all if it is not recorded yet. */
    private Optional<Long> stamp() {
        if (!continuesRecovery()) {
            return Optional.empty();
        }
        Optional<Declared<Fact.ArbiterLost>> known = lossIn(group());
        return known.isPresent()
                ? known.filter(this::isOpen).map(Declared::stamp)
                : Optional.of(Long.MAX_VALUE).filter(any -> isEvident());
    }

    /** Returns true until an operator has set the arbiter again, or has removed it. */
    public boolean exists() {
        return stamp().isPresent();
    }

    /** Returns a standby that the arbiter may still promote. */
    public Optional<Link> unconfirmedStandby() {
        return stamp().flatMap(this::standbyBefore);
    }

    private Optional<Link> standbyBefore(long stamp) {
        return new PrimaryFacts(member, family)
                .otherStandbys(List.of())
                .filter(link -> link.isArmed() && link.stamp() < stamp)
                .filter(link -> link.attachment().primary().equals(member.side())
                        && link.attachment().generation() == member.generation())
                .findFirst();
    }

    /** Records an operator's decision to continue without the lost arbiter. The standby still stands down when it hears of the loss. */
    Family removed(long nowMillis) {
        return exists()
                ? recorded(nowMillis).declare(member.side(), new Fact.ArbiterRemoved(group()), nowMillis)
                : family;
    }

    /** Returns true if the primary of a link has lost its arbiter since that attachment. */
    public static boolean concerns(Family family, Link link) {
        return family.declared(link.attachment().primary(), Fact.ArbiterLost.class)
                .anyMatch(loss -> !loss.fact().setAgain() && loss.stamp() > link.stamp());
    }
}
