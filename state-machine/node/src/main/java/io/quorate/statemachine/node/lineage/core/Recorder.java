package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Family.Presence;
import io.quorate.statemachine.node.lineage.core.Family.Promotion;
import io.quorate.statemachine.node.lineage.core.Family.Stage;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Records the state of a node's replicas in their families. */
record Recorder(SiteView site, Moment now) {
    private Side sideOf(ShardId shard) {
        return new Side(site.cluster(), shard);
    }

    /** Records all that this node knows of one log. A local successor comes first, so that its promotion has one stamp in both families. */
    LineageState observe(LineageState state) {
        LineageState next = state;
        for (ShardId shard : state.families().keySet()) {
            next = withIdleLink(withSuccessorsOf(withCopiesBeside(next, shard), shard), shard);
            next = joined(next, shard);
        }
        for (ShardId shard : state.families().keySet()) {
            Family known = next.family(shard);
            Family family = withRemovals(new LocalLog(next, site)
                    .led(shard)
                    .map(it -> recorded(known, it))
                    .orElse(known));
            // Only one node updates the addresses, because the address books of two may differ for a while.
            boolean updates = family.siteOf(sideOf(shard)).isPresent() && site.leadsMetadata();
            next = next.with(shard, updates ? withAddresses(family, shard) : family);
        }
        return next;
    }

    /** Adds a replica's role. A follower, or a leader that is still replaying its log, may lag, so its word does not end a guard. */
    Family recorded(Family family, ShardView replica) {
        FamilyMember member = replica.member();
        long nowMillis = now.wallMillis();
        Family next = family;
        if (replica.isReady()) {
            next = member.recordIn(new ArbiterLoss(member, family).recorded(nowMillis), nowMillis);
            next = withSecret(member.standby() ? next : withPrimary(next, member, replica), replica);
        } else if (member.guard().needsLease() || !member.wasGuarded(family) || member.standby() && replica.leads()) {
            next = member.recordIn(family, nowMillis);
        }
        return withSite(next, member.side().shard());
    }

    private Family withSecret(Family family, ShardView replica) {
        return !family.secrets().isEmpty()
                ? family
                : replica.newSecret()
                        .map(value -> family.declare(replica.member().side(), new Fact.Secret(value), now.wallMillis()))
                        .orElse(family);
    }

    private Family withPrimary(Family family, FamilyMember member, ShardView replica) {
        Family next =
                new PrimaryFacts(member, family).withPrimary(replica.voters(), replica.hasFiles(), now.wallMillis());
        return withLocalStandbys(withHalf(next, next, member), replica, false);
    }

    /** @param dropped whether an operator has just dropped a slot */
    Family withLocalStandbys(Family family, ShardView replica, boolean dropped) {
        FamilyMember member = replica.member();
        Set<ShardId> local = replica.receivers().stream()
                .filter(receiver -> !receiver.shard().equals(member.side().shard()))
                .filter(receiver -> isLocal(family, member.side(), receiver))
                .map(Receiver::shard)
                .collect(Collectors.toSet());
        return new PrimaryFacts(member, family).withLocalStandbys(local, dropped, now.wallMillis());
    }

    /** A slot may name an HTTP port or a proxy. Then only the standby's answer has shown that it is in this cluster. */
    private boolean isLocal(Family family, Side primary, Receiver receiver) {
        return !Collections.disjoint(receiver.addresses(), site.addresses())
                || family.facts(primary, Fact.LocalStandby.class)
                                .anyMatch(new Fact.LocalStandby(receiver.shard(), true)::equals)
                        && family.linksFrom(primary).stream()
                                .allMatch(link ->
                                        Collections.disjoint(link.attachment().addresses(), receiver.addresses()));
    }

    /** Makes this cluster a side of the family, if it is none yet. */
    Family withSite(Family family, ShardId shard) {
        return family.siteOf(sideOf(shard)).isPresent() ? family : withAddresses(family, shard);
    }

    private Family withAddresses(Family family, ShardId shard) {
        Family.Site own = new Family.Site(sideOf(shard), family.nextStamp(now.wallMillis()), site.addresses());
        return family.siteOf(own.side()).map(Family.Site::addresses).equals(Optional.of(own.addresses()))
                ? family
                : family.with(own);
    }

    private Family withRemovals(Family family) {
        return family.presences().stream()
                .map(Presence::side)
                .filter(side -> side.cluster().equals(site.cluster()))
                .reduce(family, (next, side) -> next.withRemoval(side, site.removedUpTo(side.shard())), Family::merge);
    }

    private LineageState withSuccessorsOf(LineageState state, ShardId shard) {
        if (state.family(shard).siteOf(sideOf(shard)).isEmpty()) {
            return state;
        }
        LineageState next = state;
        for (ShardView successor : new LocalLog(state, site).writableSuccessorsOf(shard)) {
            if (successor.leads() && !successor.member().side().shard().equals(shard)) {
                next = withSuccessor(next, shard, successor);
            }
        }
        return next;
    }

    /**
     * Gives a local successor a family, even if it has no standby, so that its restored copies and their successors stay in touch with it. A
     * backup of release 0.4 has no such family, so a cluster that has restored one adds the original.
     */
    private LineageState withSuccessor(LineageState state, ShardId predecessor, ShardView successor) {
        FamilyMember member = successor.member();
        ShardId shard = member.side().shard();
        Family family = state.family(predecessor);
        LineageState next = state;
        if (new Endings(family).splits().stream().anyMatch(Endings.Split::isFenceable)) {
            next = next.with(predecessor, withPresenceOf(family, member));
        }
        Neighbors neighbors = new Neighbors(member, next.families());
        if (neighbors.unpublishedPromotion(family).isPresent()
                && neighbors.predecessorIn(predecessor).isPresent()) {
            next = published(next, List.of(predecessor), successor);
        }
        next = next.with(shard, withHalf(next.family(shard), next.family(predecessor), member));
        if (state.families().containsKey(shard)) {
            return next;
        }
        return next.with(
                shard,
                new LocalLog(state, site)
                        .endedSidesOf(predecessor).stream()
                                .filter(side -> !side.cluster().equals(site.cluster())
                                        && new Endings(family).isSuccessorOf(side, member.history()))
                                .flatMap(side -> family.siteOf(side).stream())
                                .map(original -> new Family.Site(
                                        new Side(original.side().cluster(), shard), 0, original.addresses()))
                                .reduce(recorded(next.family(shard), successor), Family::with, Family::merge));
    }

    private Family withHalf(Family own, Family predecessor, FamilyMember member) {
        Endings endings = new Endings(predecessor);
        return endings.splits().stream()
                .filter(split -> split.isFenceable() && endings.isHalf(split, member.history()))
                .map(split -> new Fact.Half(
                        member.history().lives().get(split.timelines() - 1).group(), split.timelines()))
                .reduce(own, (family, half) -> family.declare(member.side(), half, now.wallMillis()), Family::merge);
    }

    /**
     * Returns the predecessors of a local successor that have left a side with all keys in another cluster. Such a side can still be promoted, or may have
     * been, so the successor's standbys must know of it.
     */
    static List<ShardId> contestedPredecessors(Neighbors successor) {
        return successor.ancestors().stream()
                .filter(shard -> successor.predecessorIn(shard).isPresent())
                .filter(shard -> {
                    Family family = successor.families().get(shard);
                    return family.partnersOf(new Side(successor.member().side().cluster(), shard)).stream()
                            .anyMatch(side -> family.isPresent(side) && !new Endings(family).hasEnded(side));
                })
                .toList();
    }

    /** Once a local successor has had a standby in another cluster, it shares one family with each such predecessor. */
    private LineageState joined(LineageState state, ShardId shard) {
        if (state.families().size() < 2 || state.family(shard).links().stream().allMatch(Family.Link::marksCopy)) {
            return state;
        }
        LocalLog log = new LocalLog(state, site);
        LineageState next = state;
        for (ShardId predecessor : log.led(shard)
                .map(replica -> contestedPredecessors(log.neighborsOf(replica.member())))
                .orElse(List.of())) {
            Family both = next.family(shard).merge(next.family(predecessor));
            next = next.with(shard, both).with(predecessor, both);
        }
        return next;
    }

    /** A shard that has followed a copy in its own cluster is a copy too, also to the sides that its name has known before. */
    LineageState withCopiesBeside(LineageState state, ShardId shard) {
        if (state.families().size() < 2 || !state.families().containsKey(shard)) {
            return state;
        }
        return new LocalLog(state, site)
                .replica(shard)
                .map(replica -> replica.member().history())
                .map(history -> state.with(
                        shard,
                        state.copies()
                                .filter(copy -> Timelines.begins(history, copy))
                                .reduce(state.family(shard), Family::withCopy, Family::merge)))
                .orElse(state);
    }

    /** An idle standby tells a successor in its own cluster of itself, because no other cluster may be left to pass that on. */
    private LineageState withIdleLink(LineageState state, ShardId shard) {
        Family family = state.family(shard);
        if (state.families().size() < 2
                || family.linkOf(sideOf(shard))
                        .filter(link -> link.stage() == Stage.IDLE)
                        .isEmpty()) {
            return state;
        }
        return new LocalLog(state, site)
                .led(shard)
                .map(ShardView::member)
                .flatMap(member -> member.idleLink(family)
                        .flatMap(link -> family.promotionsAround(member.history()).stream()
                                .filter(it -> it.side().cluster().equals(site.cluster())
                                        && !it.side().shard().equals(shard))
                                .max(Promotion.ORDER)
                                .map(last -> last.side().shard())
                                .filter(state.families()::containsKey)
                                .map(last -> state.with(
                                        last,
                                        withPresenceOf(state.family(last), member)
                                                .with(link)))))
                .orElse(state);
    }

    /** The presence tells {@link Branches} whose groups these are. Its stamp is 0, so that the one from the shard's own family prevails. */
    static Family withPresenceOf(Family family, FamilyMember member) {
        return family.presenceOf(member.side())
                        .filter(known -> known.generation() >= member.generation())
                        .isPresent()
                ? family
                : family.with(
                        new Presence(member.side(), member.generation(), 0, false, false, member.generation() - 1));
    }

    /**
     * Adds the last promotion of a local successor to its own family and to those of its predecessors, whose rivals it then fences. One that
     * has all its predecessor's keys also joins that family, so it stays in touch with the other sides whatever becomes of the predecessor.
     */
    LineageState published(LineageState state, List<ShardId> predecessors, ShardView successor) {
        FamilyMember member = successor.member();
        ShardId shard = member.side().shard();
        Family own = state.family(shard);
        Optional<LogHistory> history = member.lastPromotion(own);
        if (history.isEmpty() || predecessors.isEmpty() || own.isDetached(member.side())) {
            return state;
        }
        long stamp = state.families().values().stream()
                .mapToLong(it -> it.nextStamp(now.wallMillis()))
                .max()
                .orElseThrow();
        Promotion promotion = own.promotionOf(member.side())
                .filter(known -> known.history().equals(history.get()))
                .orElse(new Promotion(member.side(), member.generation(), history.get(), stamp));
        LineageState next = state;
        for (ShardId predecessor : predecessors) {
            Family family = member.withPromotion(withPresenceOf(state.family(predecessor), member), promotion);
            boolean whole = !new Endings(family).isOfAnyHalf(member.history());
            next = next.with(predecessor, whole ? withSite(family, shard) : family);
            own = whole ? own.merge(next.family(predecessor)) : own;
        }
        return next.with(shard, recorded(own.with(promotion), successor));
    }
}
