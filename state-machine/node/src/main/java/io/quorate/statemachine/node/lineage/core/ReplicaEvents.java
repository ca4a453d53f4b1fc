package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Link;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The transitions for what commands and senders report of a replica. */
record ReplicaEvents(LineageState state, SiteView site, Moment now) {
    LineageState apply(LineageEvent.OfReplica event) {
        ShardView replica = event.replica();
        FamilyMember member = replica.member();
        Recorder recorder = new Recorder(site, now);
        long nowMillis = now.wallMillis();
        return switch (event) {
            case LineageEvent.Promoted promoted ->
                new ReplicaEvents(recorder.withCopiesBeside(state, member.side().shard()), site, now)
                        .promoted(replica, promoted.itself());
            case LineageEvent.GivenUp givenUp -> givenUp(member, givenUp.name());
            case LineageEvent.Seen _ -> change(member, family -> recorder.recorded(family, replica));
            case LineageEvent.SlotDropped dropped ->
                change(
                        member,
                        family -> member.detach(
                                recorder.withLocalStandbys(recorder.recorded(family, replica), replica, true),
                                dropped.slot()));
            case LineageEvent.ReplacedLocally replaced ->
                change(
                        member,
                        family -> new Endings(family).withReplacement(member.side(), replaced.successor(), nowMillis));
            case LineageEvent.Held _ ->
                change(
                        member,
                        family -> recorder.withSite(
                                member.withPresence(family, true, nowMillis),
                                member.side().shard()));
            case LineageEvent.ArbiterRemoved _ ->
                change(member, family -> new ArbiterLoss(member, family).removed(nowMillis));
        };
    }

    /**
     * Changes a shard's family, if it has one. A guard needs a family even if the standby's release keeps none. So does a split shard, because
     * after its removal nothing else tells its restored copies of the halves.
     */
    private LineageState change(FamilyMember member, UnaryOperator<Family> change) {
        ShardId shard = member.side().shard();
        return state.families().containsKey(shard)
                        || member.guard().needsLease()
                        || member.splitAfter().isPresent()
                ? state.with(shard, change.apply(state.family(shard)))
                : state;
    }

    /** A standby that promotes itself replaces its primary even if the notice of a detachment was arriving. */
    private LineageState promoted(ShardView replica, boolean itself) {
        FamilyMember member = replica.member();
        ShardId shard = member.side().shard();
        Recorder recorder = new Recorder(site, now);
        Neighbors before = new Neighbors(member, state.families());
        Optional<LogHistory> copy = member.lastPromotion(before.own())
                .filter(history -> before.isDetachedLocally() && !wasPromotedBefore(member, before.own(), history));
        if (copy.isPresent()) {
            return state.with(shard, recorder.recorded(before.own().withCopy(copy.get()), replica));
        }
        LineageState replaced = withReplacement(overruling(member), member);
        if (before.localPrimary().isPresent()) {
            // It may have been detached from a primary in another cluster before it followed this one.
            replaced = replaced.with(shard, PrimaryFacts.withReturn(before.own(), member.side(), now.wallMillis()));
        }
        Neighbors neighbors = new Neighbors(member, replaced.families());
        List<ShardId> predecessors = neighbors.predecessors().stream()
                .filter(it -> neighbors.predecessorIn(it).isPresent())
                .toList();
        LineageState next = withManualHalf(recorder.published(replaced, predecessors, replica), member);
        if (!next.families().containsKey(shard)) {
            return next;
        }
        Family family = next.family(shard);
        return next.with(
                shard, recorder.recorded(itself ? member.takeOver(family, now.wallMillis()) : family, replica));
    }

    /**
     * Marks the promotion of one of several standbys beside their primary as a half's, so that it wins nothing new. If that would fence it at
     * once, the operator has chosen it over a known successor.
     */
    private static LineageState withManualHalf(LineageState known, FamilyMember member) {
        ShardId shard = member.side().shard();
        return new Neighbors(member, known.families())
                .manuallySplitPrimary()
                .map(primary -> {
                    Family mark = Family.EMPTY.declare(member.side(), Fact.Half.of(member.history()), 0);
                    return known.with(primary.shard(), mark).with(shard, mark);
                })
                .filter(marked -> new Endings(marked.family(shard)).beginsManualHalf(member.history()))
                .filter(marked ->
                        new Neighbors(member, marked.families()).fence().isEmpty())
                .orElse(known);
    }

    /** Only the first promotion after a detachment makes a copy. A later one competes with that copy's own standbys. */
    private static boolean wasPromotedBefore(FamilyMember member, Family own, LogHistory promoted) {
        List<UUID> groups = Timelines.groupsOf(member.descriptor());
        return Stream.concat(
                        own.promotionOf(member.side()).map(Family.Promotion::history).stream(),
                        own.copies().stream()
                                .filter(copy -> !copy.equals(promoted) && groups.contains(Timelines.lastGroupOf(copy))))
                .anyMatch(earlier -> Timelines.begins(promoted, earlier));
    }

    /** The former primary may be down, so its successor records the replacement in its place. */
    private LineageState withReplacement(LineageState known, FamilyMember member) {
        Neighbors neighbors = new Neighbors(member, known.families());
        return neighbors
                .localPrimary()
                .filter(primary -> !new Endings(known.family(primary.shard())).isSuccessorOf(primary, member.history()))
                .flatMap(primary -> member.lastPromotion(neighbors.own())
                        .map(history -> known.with(
                                primary.shard(),
                                new Endings(known.family(primary.shard()))
                                        .withReplacement(primary, history, now.wallMillis()))))
                .orElse(known);
    }

    /** A standby of a split shard looks like a half. If it is promoted although the halves are fenced, it replaces that shard instead. */
    private LineageState overruling(FamilyMember member) {
        LineageState next = state;
        LogHistory history = member.history();
        for (ShardId shard : new Neighbors(member, state.families()).predecessors()) {
            Family family = Recorder.withPresenceOf(state.family(shard), member);
            Side side = new Side(site.cluster(), shard);
            Endings endings = new Endings(family);
            if (endings.splitsOf(side)
                            .anyMatch(split -> split.isFenceable()
                                    && split.timelines() == history.life()
                                    && endings.isHalf(split, history))
                    && new Neighbors(member, state.with(shard, family).families())
                            .predecessorIn(shard)
                            .isPresent()
                    && new Claims(member, family, side).winner().isPresent()) {
                Family whole = family.declare(member.side(), Fact.Whole.of(history), now.wallMillis());
                next = next.with(shard, new Endings(whole).withReplacement(side, history, now.wallMillis()));
            }
        }
        return next;
    }

    private LineageState givenUp(FamilyMember member, String name) {
        LineageState next = state;
        for (ShardId shard : new LocalLog(state, site).familiesNaming(member, name)) {
            Family family = state.family(shard);
            // The link stays as it is, because this shard may be a restored copy, and the standby may still follow its
            // original.
            long stamp = new PrimaryFacts(member, family)
                    .linkNamed(name)
                    .map(Link::stamp)
                    .orElse(LocalLog.FOREIGN_STAMP);
            next = next.with(shard, family.declare(member.side(), new Fact.GivenUp(name, stamp), now.wallMillis()));
        }
        return next;
    }
}
