package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.statemachine.node.lineage.core.Family.Presence;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.statemachine.node.lineage.core.Family.Stage;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Records what a primary has besides its log, and works out what a successor lacks of it. Pure. */
public record PrimaryFacts(FamilyMember member, Family family) {
    /** Returns the family with a primary's voters and files. */
    Family withPrimary(int voters, boolean hasFiles, long nowMillis) {
        return family.declare(member.side(), new Fact.Voters(voters), nowMillis)
                .declare(member.side(), new Fact.StripedFiles(hasFiles), nowMillis);
    }

    /**
     * Returns the family with the shards of its own cluster to which a primary ships.
     *
     * @param dropped whether an operator has just dropped a slot. A recovery, a restore or a promotion also takes slots away, but detaches
     *     no standby
     */
    Family withLocalStandbys(Set<ShardId> attached, boolean dropped, long nowMillis) {
        Side side = member.side();
        long since = Math.max(
                family.promotionOf(side).map(Promotion::stamp).orElse(0L),
                family.presenceOf(side).map(Presence::stamp).orElse(0L));
        Stream<ShardId> known = family.declared(side, Fact.LocalStandby.class)
                .filter(slot -> dropped || !member.isRecovered() && slot.stamp() > since)
                .map(slot -> slot.fact().shard());
        return Stream.concat(attached.stream(), known)
                .sorted()
                .reduce(
                        family,
                        (next, shard) ->
                                next.declare(side, new Fact.LocalStandby(shard, attached.contains(shard)), nowMillis),
                        Family::merge);
    }

    public boolean hasHadLocalStandby() {
        return family.facts(member.side(), Fact.LocalStandby.class).findAny().isPresent();
    }

    /**
     * Returns a family in which a side that had been detached takes part again, because it restores the backup of one that was not. An
     * independent copy that is restored elsewhere takes part again too, as with a standby; its history keeps it apart from its original.
     */
    static Family withRestore(Family family, Side side, Side origin, ShardRole role, long nowMillis) {
        boolean ofCopy = role == ShardRole.PRIMARY
                && !origin.equals(side)
                && family.copies().contains(family.historyOf(origin));
        Family next = ofCopy ? withReturn(family, origin, nowMillis) : family;
        return next.isDetached(origin) ? next : withReturn(next, side, nowMillis);
    }

    /** Returns a family in which a side takes part again, if it had been detached. */
    static Family withReturn(Family family, Side side, long nowMillis) {
        return family.linkOf(side)
                .filter(link -> family.isDetached(side))
                .map(link -> family.declare(side, new Fact.Returned(link.stamp()), nowMillis))
                .orElse(family);
    }

    /** Returns the family with the last copy that this shard's log descends from. A restore begins no promotion that would tell that. */
    Family withDescent(long nowMillis) {
        return family.copies().stream()
                .filter(copy -> Timelines.begins(member.history(), copy))
                .max(Comparator.comparingInt(LogHistory::life))
                .map(copy -> family.declare(
                        member.side(),
                        new Fact.Descent(member.generation(), copy.life(), Timelines.lastGroupOf(copy)),
                        nowMillis))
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
    private <F extends Fact> Optional<F> ofPredecessor(Class<F> kind) {
        return linkToPredecessor()
                .flatMap(link ->
                        family.declared(link.attachment().primary(), kind).findAny())
                .filter(found -> found.stamp()
                        < family.promotionOf(member.side()).orElseThrow().stamp())
                .map(Declared::fact);
    }

    private Optional<String> missingFiles() {
        return ofPredecessor(Fact.StripedFiles.class)
                .filter(Fact.StripedFiles::present)
                .map(files -> "its former primary had striped files, which no standby receives; copy them from"
                        + " there with 'quorate raid get', or from a backup");
    }

    private Optional<String> inheritedLosses() {
        return ofPredecessor(Fact.OpenLosses.class)
                .filter(losses -> losses.count() > 0)
                .map(losses -> "its former primary had possible losses that no operator had acknowledged ("
                        + losses.count() + "), such as this one: " + losses.example());
    }

    /** Returns the losses that this promoted shard has yet to record. */
    Optional<LineageAction.RecordLosses> dueLosses() {
        return linkToPredecessor()
                .filter(link -> family.facts(member.side(), Fact.LossesReported.class)
                        .noneMatch(it -> it.linkStamp() >= link.stamp()))
                .map(link -> {
                    List<LineageAction.Loss> losses = new ArrayList<>();
                    missingFiles().ifPresent(text -> losses.add(new LineageAction.Loss("files " + link.stamp(), text)));
                    inheritedLosses()
                            .ifPresent(text -> losses.add(new LineageAction.Loss("losses " + link.stamp(), text)));
                    return new LineageAction.RecordLosses(member.descriptor(), losses, link.stamp());
                })
                .filter(due -> !due.losses().isEmpty());
    }

    /**
     * Says what a promoted shard lacks of its predecessor. The archive has a record of its own.
     *
     * @param receivers where its slots ship to
     */
    public List<String> notCarriedOver(int voters, List<Receiver> receivers) {
        List<String> notes = new ArrayList<>();
        ofPredecessor(Fact.Voters.class)
                .filter(before -> before.count() > voters)
                .ifPresent(before -> notes.add("its former primary had " + before.count() + " voters, and it has "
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

    public static String describeUnfed(Link link) {
        return link.standby() + " at " + String.join(",", link.attachment().addresses())
                + (link.attachment().awaited() ? " was a synchronous standby" : " was a standby")
                + " of this log, may have writes that this shard lacks, and receives nothing now";
    }

    /**
     * Returns the standbys that an earlier primary has left behind, as before a promotion or a restore.
     *
     * @param receivers where this shard's slots ship to
     */
    public List<Link> unfedStandbys(List<Receiver> receivers) {
        return otherStandbys(receivers)
                .filter(link -> link.stage() == Stage.ATTACHED || link.stage() == Stage.IDLE)
                .toList();
    }

    /** Returns the standbys that this primary has detached, and whose promotion would still replace it. */
    public List<Link> unconfirmedDetachments(List<Receiver> receivers) {
        return otherStandbys(receivers)
                .filter(link -> link.stage() == Stage.DETACHING
                        && link.attachment().primary().equals(member.side()))
                .toList();
    }

    /** A side that was promoted since its attachment has replaced this one, or was replaced and reports that itself. */
    Stream<Link> otherStandbys(List<Receiver> receivers) {
        if (!isPrimaryOrSplit() || family.isDetached(member.side())) {
            return Stream.empty();
        }
        return family.links().stream()
                .filter(link -> !link.standby().cluster().equals(member.side().cluster()) || isLeftIdle(link))
                .filter(link -> !family.isRemoved(link.standby()))
                .filter(link -> !family.wasPromotedSince(link) && !family.wasRebuilt(link))
                .filter(link -> !family.areSeparate(
                        member.history(),
                        family.historyOf(
                                link.attachment().primary(), link.attachment().generation())))
                .filter(link -> !isOfOwnHalf(link))
                .filter(link -> receivers.stream().noneMatch(target -> reaches(target, link.standby())))
                .filter(link -> !isGivenUp(family, member.side().cluster(), link.standby(), link.stamp()));
    }

    /** A split shard may share its family with its halves, which report their own standbys. */
    private boolean isOfOwnHalf(Link link) {
        Endings endings = new Endings(family);
        return endings.splitsOf(member.side())
                .anyMatch(split -> member.splitAfter().isPresent()
                        && endings.isHalf(
                                split, family.historyOf(link.attachment().primary())));
    }

    /** Another standby in this cluster reports itself, until it stands down. If this shard has detached it since, it was given up. */
    private boolean isLeftIdle(Link link) {
        return link.stage() == Stage.IDLE
                && !link.standby().equals(member.side())
                && family.declared(member.side(), Fact.LocalStandby.class)
                        .noneMatch(slot -> slot.stamp() > link.stamp()
                                && slot.fact()
                                        .equals(new Fact.LocalStandby(
                                                link.standby().shard(), false)));
    }

    /** The halves of a split report the same standby, so giving it up at one of them is enough. */
    static boolean isGivenUp(Family family, ClusterId cluster, Side other, long stamp) {
        return family.declared(Fact.GivenUp.class)
                .filter(found -> found.side().cluster().equals(cluster))
                .anyMatch(found -> found.fact().name().equals(slotNameOf(other))
                        && found.fact().stamp() >= stamp);
    }

    private boolean isPrimaryOrSplit() {
        return !member.standby() || member.splitAfter().isPresent();
    }

    private boolean reaches(Receiver target, Side side) {
        return target.shard().equals(side.shard())
                && !Collections.disjoint(target.addresses(), family.addressesOf(side));
    }

    /** Names a standby that has no slot here. The name of its former slot may be in use for another. */
    public static String slotNameOf(Side standby) {
        byte[] name = (standby.cluster() + "/" + standby.shard()).getBytes(StandardCharsets.UTF_8);
        return "former-" + UUID.nameUUIDFromBytes(name).toString().substring(0, 8);
    }

    /** Returns the standby that {@link #slotNameOf} has given this name. */
    Optional<Link> linkNamed(String slot) {
        return family.links().stream()
                .filter(link -> isPrimaryOrSplit() && slotNameOf(link.standby()).equals(slot))
                .findAny();
    }
}
