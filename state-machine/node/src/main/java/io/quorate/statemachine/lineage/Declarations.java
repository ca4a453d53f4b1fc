package io.quorate.statemachine.lineage;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.lineage.Declaration.Item;
import io.quorate.statemachine.lineage.Family.Link;
import io.quorate.statemachine.lineage.Family.Stage;
import io.quorate.statemachine.ship.ShipTarget;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.ship.LogHistory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Records what a primary has besides its log, and works out what a successor lacks of it. Pure. */
record Declarations(FamilyMember member, Family family) {
    private static final long ARBITER_LOST = 1;
    private static final long ARBITER_KEPT = 2;

    /** Returns the family with a primary's voters and files. */
    Family withPrimary(int voters, boolean hasFiles, long nowMillis) {
        if (member.standby()) {
            return family;
        }
        Family next = declare(family, new Declaration(member.side(), Item.VOTERS, "", nowMillis, voters, ""));
        return declare(next, new Declaration(member.side(), Item.FILES, "", nowMillis, hasFiles ? 1 : 0, ""));
    }

    /** Returns a family with a side's unacknowledged losses. */
    static Family withLosses(Family family, Side side, List<PossibleLoss> losses, long nowMillis) {
        String example = losses.isEmpty() ? "" : losses.get(0).message();
        return declare(family, new Declaration(side, Item.LOSSES, "", nowMillis, losses.size(), example));
    }

    /** Returns a family in which a side that had been detached takes part again, because it restores the backup of one that was not. */
    static Family withRestore(Family family, Side side, Side origin, long nowMillis) {
        return family.isDetached(origin) ? family : withReturn(family, side, nowMillis);
    }

    /** Returns a family in which a side takes part again, if it had been detached. */
    static Family withReturn(Family family, Side side, long nowMillis) {
        return family.linkOf(side)
                .filter(link -> family.isDetached(side))
                .map(link -> declare(family, new Declaration(side, Item.RESTORED, "", nowMillis, link.stamp(), "")))
                .orElse(family);
    }

    /** Returns the family with the last copy that this shard's log descends from. A restore begins no promotion that would tell that. */
    Family withDescent(long nowMillis) {
        return family.copies().stream()
                .filter(copy -> Timelines.begins(member.history(), copy))
                .max(Comparator.comparingInt(LogHistory::life))
                .map(copy -> declare(
                        family,
                        new Declaration(
                                member.side(),
                                Item.OF_COPY,
                                Long.toString(member.generation()),
                                nowMillis,
                                copy.life(),
                                Timelines.lastGroupOf(copy).toString())))
                .orElse(family);
    }

    /** Returns a family that a side has left, as a detached standby does, because it restores an independent copy in this generation. */
    static Family withRestoredCopy(Family family, Side side, long generation, String address, long nowMillis) {
        Family.Attachment none = new Family.Attachment(side, generation, "", List.of(address));
        return family.isRestoredCopy(side)
                        && family.linkOf(side).orElseThrow().attachment().generation() == generation
                ? family
                : family.with(new Link(side, family.nextStamp(nowMillis), none, Stage.DETACHED));
    }

    /** Returns the family with the record that a standby of this shard's own cluster has taken its place. */
    Family replacedBy(LogHistory successor, long nowMillis) {
        String group = Timelines.lastGroupOf(successor).toString();
        return declare(family, new Declaration(member.side(), Item.REPLACED, group, nowMillis, successor.life(), ""));
    }

    /** Returns the family with what a recovery has left of a primary's arbiter. It must be called before the side's presence is updated. */
    Family withRecoveredArbiter(long nowMillis) {
        if (member.standby() || member.descriptor().generation().value() == member.generation()) {
            return family;
        }
        boolean kept = member.guard().needsLease();
        String group = member.descriptor().groupId().toString();
        boolean had = member.wasGuarded(family)
                || family.declarations().stream()
                        .filter(earlier ->
                                earlier.item() == Item.ARBITER && earlier.side().equals(member.side()))
                        .max(Comparator.comparingLong(Declaration::stamp))
                        .flatMap(this::standbyAt)
                        .isPresent();
        return kept
                        || had
                                && family.declared(member.side(), Item.ARBITER, group)
                                        .isEmpty()
                ? declare(
                        family,
                        new Declaration(
                                member.side(), Item.ARBITER, group, nowMillis, kept ? ARBITER_KEPT : ARBITER_LOST, ""))
                : family;
    }

    /** Returns a standby that the arbiter may still promote, although a recovery has made this primary forget the arbiter. */
    Optional<Link> standbyOfLostArbiter() {
        return family.declared(
                        member.side(),
                        Item.ARBITER,
                        member.descriptor().groupId().toString())
                .filter(arbiter -> !member.guard().needsLease())
                .flatMap(this::standbyAt);
    }

    /** Returns a standby that has been attached since before an arbiter was lost. */
    private Optional<Link> standbyAt(Declaration arbiter) {
        return otherStandbys(List.of())
                .filter(link -> arbiter.value() == ARBITER_LOST && link.isArmed() && link.stamp() < arbiter.stamp())
                .findFirst();
    }

    /** @param wanted with the wall clock as its stamp */
    private static Family declare(Family family, Declaration wanted) {
        long known = family.declared(wanted.side(), wanted.item(), wanted.subject())
                .map(Declaration::value)
                .orElse(0L);
        return known == wanted.value()
                ? family
                : family.with(new Declaration(
                        wanted.side(),
                        wanted.item(),
                        wanted.subject(),
                        family.nextStamp(wanted.stamp()),
                        wanted.value(),
                        wanted.example()));
    }

    /** Returns the link over which this primary was a standby until its promotion. One that was restored has that of its original. */
    private Optional<Link> linkToPredecessor() {
        return family.linkOf(member.side())
                .filter(link -> !link.marksCopy())
                .or(() -> family.links().stream()
                        .filter(link -> !link.marksCopy())
                        .max(Comparator.comparingLong(Link::stamp))
                        .filter(link -> !link.attachment().primary().equals(member.side())))
                .filter(link -> !member.standby() && !family.isDetached(member.side()))
                .filter(link -> family.promotionOf(member.side())
                        .filter(own -> own.stamp() > link.stamp() && own.generation() == member.generation())
                        .isPresent());
    }

    /** What a predecessor declares after the promotion, it has not passed on, and reports itself. */
    private Optional<Declaration> ofPredecessor(Item item) {
        return linkToPredecessor()
                .flatMap(link -> family.declared(link.attachment().primary(), item, ""))
                .filter(found -> found.value() > 0
                        && found.stamp()
                                < family.promotionOf(member.side())
                                        .orElseThrow()
                                        .stamp());
    }

    private Optional<String> missingFiles() {
        return ofPredecessor(Item.FILES)
                .map(files -> "its former primary had striped files, which no standby receives; copy them from"
                        + " there with 'quorate raid get', or from a backup");
    }

    private Optional<String> inheritedLosses() {
        return ofPredecessor(Item.LOSSES)
                .map(losses -> "its former primary had possible losses that no operator had acknowledged ("
                        + losses.value() + "), such as this one: " + losses.example());
    }

    /** Returns the losses that this promoted shard has to record, before it notes that with {@link #withLossesReported}. */
    List<PossibleLoss> dueLosses(long nowMillis) {
        long reported = family.declared(member.side(), Item.REPORTED, "")
                .map(Declaration::value)
                .orElse(0L);
        List<PossibleLoss> losses = new ArrayList<>();
        linkToPredecessor().filter(link -> link.stamp() > reported).ifPresent(link -> {
            ShardDescriptor shard = member.descriptor();
            missingFiles()
                    .ifPresent(
                            text -> losses.add(LossOps.ofPredecessor(shard, "files " + link.stamp(), text, nowMillis)));
            inheritedLosses()
                    .ifPresent(text ->
                            losses.add(LossOps.ofPredecessor(shard, "losses " + link.stamp(), text, nowMillis)));
        });
        return losses;
    }

    Family withLossesReported(long nowMillis) {
        long stamp = linkToPredecessor().orElseThrow().stamp();
        return declare(family, new Declaration(member.side(), Item.REPORTED, "", nowMillis, stamp, ""));
    }

    /**
     * Says what a promoted shard lacks of its predecessor. The archive has a record of its own.
     *
     * @param receivers where its slots ship to
     */
    List<String> notCarriedOver(int voters, List<ShipTarget> receivers) {
        List<String> notes = new ArrayList<>();
        ofPredecessor(Item.VOTERS)
                .filter(before -> before.value() > voters)
                .ifPresent(before -> notes.add("its former primary had " + before.value() + " voters, and it has "
                        + voters + "; add more with 'quorate peers add'"));
        if (family.copies().contains(member.history())) {
            notes.add("it is an independent copy, so its primary is not fenced");
        }
        missingFiles().ifPresent(notes::add);
        inheritedLosses().ifPresent(notes::add);
        unfedStandbys(receivers).forEach(link -> notes.add(describeUnfed(link)));
        if (linkToPredecessor().isPresent() && receivers.isEmpty()) {
            notes.add("it has no standby until you attach one");
        }
        return notes;
    }

    static String describeUnfed(Link link) {
        return link.standby() + " at " + String.join(",", link.attachment().addresses())
                + (link.attachment().awaited() ? " was a synchronous standby" : " was a standby")
                + " of this log, may have writes that this shard lacks, and receives nothing now";
    }

    /**
     * Returns the standbys that an earlier primary has left behind, as before a promotion or a restore.
     *
     * @param receivers where this shard's slots ship to
     */
    List<Link> unfedStandbys(List<ShipTarget> receivers) {
        return otherStandbys(receivers)
                .filter(link -> link.stage() == Stage.ATTACHED || link.stage() == Stage.IDLE)
                .toList();
    }

    /** Returns the standbys that this primary has detached, and whose promotion would still replace it. */
    List<Link> unconfirmedDetachments(List<ShipTarget> receivers) {
        return otherStandbys(receivers)
                .filter(link -> link.stage() == Stage.DETACHING
                        && link.attachment().primary().equals(member.side()))
                .toList();
    }

    /** A side that was promoted since its attachment has replaced this one, or was replaced and reports that itself. */
    private Stream<Link> otherStandbys(List<ShipTarget> receivers) {
        if (!isPrimaryOrSplit() || family.isDetached(member.side())) {
            return Stream.empty();
        }
        return family.links().stream()
                .filter(link -> !link.standby().cluster().equals(member.side().cluster()))
                .filter(link -> family.presenceOf(link.standby())
                        .filter(Family.Presence::isRemoved)
                        .isEmpty())
                .filter(link -> !family.wasPromotedSince(link) && !family.wasRebuilt(link))
                .filter(link -> !family.areSeparate(
                        member.history(),
                        family.historyOf(
                                link.attachment().primary(), link.attachment().generation())))
                .filter(link -> receivers.stream().noneMatch(target -> reaches(target, link.standby())))
                .filter(link -> !isGivenUp(link));
    }

    /** The halves of a split report the same standby, so giving it up at one of them is enough. */
    private boolean isGivenUp(Link link) {
        return family.declarations().stream()
                .filter(found -> found.item() == Item.GIVEN_UP
                        && found.side().cluster().equals(member.side().cluster()))
                .anyMatch(found -> found.subject().equals(slotNameOf(link.standby())) && found.value() >= link.stamp());
    }

    private boolean isPrimaryOrSplit() {
        return !member.standby() || member.splitAfter().isPresent();
    }

    private boolean reaches(ShipTarget target, Side side) {
        return target.shard().orElse(member.side().shard()).equals(side.shard())
                && !Collections.disjoint(target.addresses(), family.addressesOf(side));
    }

    /** Names a standby that has no slot here. The name of its former slot may be in use for another. */
    static String slotNameOf(Side standby) {
        byte[] name = (standby.cluster() + "/" + standby.shard()).getBytes(StandardCharsets.UTF_8);
        return "former-" + UUID.nameUUIDFromBytes(name).toString().substring(0, 8);
    }

    /** Returns the standby that {@link #slotNameOf} has given this name. */
    Optional<Link> linkNamed(String slot) {
        return family.links().stream()
                .filter(link -> isPrimaryOrSplit() && slotNameOf(link.standby()).equals(slot))
                .findAny();
    }

    /** The link stays as it is, because this shard may be a restored copy, and the standby may still follow its original. */
    Family givingUp(String slot, long nowMillis) {
        return linkNamed(slot)
                .map(link -> declare(
                        family, new Declaration(member.side(), Item.GIVEN_UP, slot, nowMillis, link.stamp(), "")))
                .orElse(family);
    }
}
