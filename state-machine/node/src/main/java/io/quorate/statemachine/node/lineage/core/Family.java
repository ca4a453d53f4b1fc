package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.ship.LogHistory;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is known of the shards that share one log, in any cluster: a primary, its standbys, and their predecessors and restored copies.
 * {@link #merge} is commutative, associative and idempotent. Pure.
 *
 * <p>A <em>stamp</em> is above all stamps that its author knew, and otherwise the author's wall clock. The clock thus orders only events
 * that did not know of each other.
 *
 * @param declarations release 0.4 neither keeps nor passes them on
 * @param copies the histories that begin with the promotion of a detached standby. Such a copy and its original do not fence each other
 */
public record Family(
        List<Site> sites,
        List<Presence> presences,
        List<Link> links,
        List<Promotion> promotions,
        List<LogHistory> copies,
        @IfSet List<Declaration> declarations) {
    public static final Family EMPTY = new Family(List.of(), List.of(), List.of(), List.of(), List.of());

    /** The most addresses of a site or a link. */
    static final int MAX_ADDRESSES = 64;

    /** A standby that was recovered more often before it became a copy is reported as a second writable side. */
    private static final int MAX_RECOVERIES = 16;

    /** The addresses of the nodes of a side's cluster. */
    public record Site(Side side, long stamp, List<String> addresses) {
        public Site {
            addresses =
                    addresses.stream().distinct().sorted().limit(MAX_ADDRESSES).toList();
            addresses.forEach(Peer::checkAddress);
        }
    }

    /**
     * The newest shard in which a side has held the log. Generations leave out recoveries.
     *
     * @param guarded whether the side had an arbiter when it last was a primary
     * @param held whether the shard was restored, and was left a standby because another side may take writes
     * @param removedUpTo the side's generations up to this one were removed; 0 if none was
     */
    public record Presence(Side side, long generation, long stamp, boolean guarded, boolean held, long removedUpTo) {
        boolean isRemoved() {
            return removedUpTo >= generation;
        }

        Presence removedUpTo(long last) {
            return new Presence(side, generation, stamp, guarded, held, Math.max(removedUpTo, last));
        }

        private Presence merge(Presence other) {
            Comparator<Presence> order = Comparator.comparingLong(Presence::generation)
                    .thenComparingLong(Presence::stamp)
                    .thenComparing(Presence::guarded)
                    .thenComparing(Presence::held);
            return BinaryOperator.maxBy(order).apply(this, other).removedUpTo(Math.max(removedUpTo, other.removedUpTo));
        }
    }

    /** The stages of a {@link Link}, in their order. The names are stored. */
    public enum Stage {
        ATTACHED,
        /** The primary has dropped the slot. Until the standby has heard that, its promotion still replaces the primary. */
        DETACHING,
        /** The standby has heard that its primary was removed or replaced, and will not promote itself. */
        IDLE,
        /** The standby has heard of its detachment, and has left the family. */
        DETACHED
    }

    /**
     * How a primary ships to a standby.
     *
     * @param generation of the primary, without recoveries
     * @param addresses as the operator gave them, so they may be those of proxies or of HTTP ports
     * @param awaited whether writes wait for the standby; release 0.4 does not say
     */
    public record Attachment(
            Side primary,
            long generation,
            String slot,
            List<String> addresses,
            @IfSet boolean awaited) {
        Attachment(Side primary, long generation, String slot, List<String> addresses) {
            this(primary, generation, slot, addresses, false);
        }

        public Attachment {
            addresses = addresses.stream().limit(MAX_ADDRESSES).toList();
        }
    }

    /** A standby's newest attachment. */
    public record Link(Side standby, long stamp, Attachment attachment, Stage stage) {
        Link at(Stage next) {
            return new Link(standby, stamp, attachment, next);
        }

        /** Returns true if the standby may still expect entries, and so may promote itself. */
        boolean isArmed() {
            return stage == Stage.ATTACHED || stage == Stage.DETACHING;
        }

        private boolean joins(Side one, Side other) {
            return List.of(standby, attachment.primary).containsAll(List.of(one, other));
        }

        /** Returns true if this is no attachment, but the record that one generation of the side is a restored, independent copy. */
        boolean marksCopy() {
            return attachment.slot.isEmpty();
        }

        public boolean isDropped() {
            return stage == Stage.DETACHING || stage == Stage.DETACHED;
        }
    }

    /** A side took the primary's place, in the last timeline of this history. {@link Endings} tells which of these records stand for splits. */
    public record Promotion(Side side, long generation, LogHistory history, long stamp) {
        public static final Comparator<Promotion> ORDER =
                Comparator.comparingLong(Promotion::stamp).thenComparing(Promotion::toString);

        public Promotion {
            if (history.life() < 2) {
                throw new IllegalArgumentException("a promotion needs two timelines, not " + history.life());
            }
        }
    }

    public Family {
        sites = reduce(sites, Site::side, newest(Comparator.comparingLong(Site::stamp)));
        presences = reduce(presences, Presence::side, Presence::merge);
        links = reduce(
                links,
                Link::standby,
                newest(Comparator.comparingLong(Link::stamp).thenComparing(Link::stage)));
        copies = reduce(copies, copy -> copy, (one, other) -> one);
        declarations = reduce(declarations, Declaration::key, newest(Comparator.comparingLong(Declaration::stamp)));
        // Each new leader may record a promotion again, so the earliest record counts.
        promotions = pruned(reduce(promotions, Promotion::history, BinaryOperator.minBy(Promotion.ORDER)), copies);
    }

    Family(
            List<Site> sites,
            List<Presence> presences,
            List<Link> links,
            List<Promotion> promotions,
            List<LogHistory> copies) {
        this(sites, presences, links, promotions, copies, List.of());
    }

    private static <T> BinaryOperator<T> newest(Comparator<T> order) {
        return (one, other) -> one.equals(other)
                ? one
                : BinaryOperator.maxBy(order.thenComparing(Object::toString)).apply(one, other);
    }

    /** Keeps one item for each key, in an order that is the same on all nodes. */
    private static <T> List<T> reduce(List<T> items, Function<T, Object> key, BinaryOperator<T> merge) {
        Map<String, T> reduced = new TreeMap<>();
        items.forEach(item -> reduced.merge(key.apply(item).toString(), item, merge));
        return List.copyOf(reduced.values());
    }

    /** Drops the promotions that a later one of the same side includes, unless they overrule a copy. */
    private static List<Promotion> pruned(List<Promotion> all, List<LogHistory> copies) {
        return all.stream()
                .filter(one -> copies.contains(one.history)
                        || all.stream()
                                .noneMatch(later -> later.side.equals(one.side)
                                        && later.history.life() > one.history.life()
                                        && Timelines.begins(later.history, one.history)))
                .toList();
    }

    /** Returns this instance if the other one adds nothing. */
    public Family merge(Family other) {
        if (equals(other)) {
            return this;
        }
        Family merged = new Family(
                both(sites, other.sites),
                both(presences, other.presences),
                both(links, other.links),
                both(promotions, other.promotions),
                both(copies, other.copies),
                both(declarations, other.declarations));
        return merged.equals(this) ? this : merged;
    }

    private static <T> List<T> both(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).toList();
    }

    Family with(Site site) {
        return merge(new Family(List.of(site), List.of(), List.of(), List.of(), List.of()));
    }

    Family with(Presence presence) {
        return merge(new Family(List.of(), List.of(presence), List.of(), List.of(), List.of()));
    }

    Family with(Link link) {
        return merge(new Family(List.of(), List.of(), List.of(link), List.of(), List.of()));
    }

    Family with(Promotion promotion) {
        return merge(new Family(List.of(), List.of(), List.of(), List.of(promotion), List.of()));
    }

    Family withCopy(LogHistory copy) {
        return merge(new Family(List.of(), List.of(), List.of(), List.of(), List.of(copy)));
    }

    Family with(Declaration declaration) {
        return merge(new Family(List.of(), List.of(), List.of(), List.of(), List.of(), List.of(declaration)));
    }

    /** Adds a fact, unless it is known or says that there is nothing to declare. */
    Family declare(Side side, Fact fact, long nowMillis) {
        Declaration wanted = FactCodec.encode(side, 0, fact);
        boolean known = declarations.stream()
                .filter(found -> found.item() == wanted.item() && found.key().equals(wanted.key()))
                .findAny()
                .map(found -> found.value() == wanted.value() && found.example().equals(wanted.example()))
                .orElse(wanted.value() == 0 && wanted.example().isEmpty());
        return known ? this : with(FactCodec.encode(side, nextStamp(nowMillis), fact));
    }

    long nextStamp(long nowMillis) {
        return Stream.of(
                        sites.stream().map(Site::stamp),
                        presences.stream().map(Presence::stamp),
                        links.stream().map(Link::stamp),
                        promotions.stream().map(Promotion::stamp),
                        declarations.stream().map(Declaration::stamp))
                .flatMap(stamps -> stamps)
                .reduce(nowMillis, (next, stamp) -> Math.max(next, stamp + 1));
    }

    Optional<Site> siteOf(Side side) {
        return sites.stream().filter(site -> site.side.equals(side)).findAny();
    }

    Optional<Presence> presenceOf(Side side) {
        return presences.stream().filter(presence -> presence.side.equals(side)).findAny();
    }

    public Optional<Link> linkOf(Side standby) {
        return links.stream().filter(link -> link.standby.equals(standby)).findAny();
    }

    <F extends Fact> Stream<Declared<F>> declared(Class<F> kind) {
        return FactCodec.decode(declarations, kind);
    }

    <F extends Fact> Stream<Declared<F>> declared(Side side, Class<F> kind) {
        return declared(kind).filter(found -> found.side().equals(side));
    }

    <F extends Fact> Stream<F> facts(Side side, Class<F> kind) {
        return declared(side, kind).map(Declared::fact);
    }

    List<Fact.Secret> secrets() {
        return declared(Fact.Secret.class).map(Declared::fact).toList();
    }

    Family withoutSecrets() {
        List<Declaration> open = declarations.stream()
                .filter(it -> FactCodec.decode(List.of(it), Fact.Secret.class)
                        .findAny()
                        .isEmpty())
                .toList();
        return new Family(sites, presences, links, promotions, copies, open);
    }

    /** Returns a side's latest promotion. */
    Optional<Promotion> promotionOf(Side side) {
        return promotions.stream().filter(found -> found.side.equals(side)).max(Promotion.ORDER);
    }

    public LogHistory historyOf(Side side) {
        return historyOf(side, presenceOf(side).map(Presence::generation).orElse(1L));
    }

    /** Returns the history with which a side's shard was last promoted, or else that of the copy that it descends from; empty if there is neither. */
    LogHistory historyOf(Side side, long generation) {
        Set<UUID> groups = Stream.iterate(new Generation(generation), Generation::recovered)
                .limit(copies.isEmpty() ? 0 : MAX_RECOVERIES)
                .map(each -> ShardDescriptor.groupId(side.cluster(), side.shard(), each))
                .collect(Collectors.toSet());
        Optional<UUID> descent = facts(side, Fact.Descent.class)
                .filter(it -> it.generation() == generation)
                .map(Fact.Descent::group)
                .findAny();
        return Stream.concat(
                        copies.stream()
                                .filter(copy -> groups.contains(Timelines.lastGroupOf(copy))
                                        || descent.equals(Optional.of(Timelines.lastGroupOf(copy)))),
                        promotionOf(side)
                                .filter(last -> last.generation == generation)
                                .map(Promotion::history)
                                .stream())
                .max(Comparator.comparingInt(LogHistory::life))
                .or(() -> new Endings(this).halfOf(side))
                .orElse(LogHistory.NONE);
    }

    /** Returns true if the other side may take writes beside this one, and no rule would fence either. */
    boolean mustWatch(Side own, Side other) {
        if (areSeparate(historyOf(own), historyOf(other))) {
            // The standby of a copy becomes another copy if it is promoted before it has the first one's timeline.
            return links.stream()
                    .anyMatch(
                            link -> link.stage == Stage.ATTACHED && !wasPromotedSince(link) && link.joins(own, other));
        }
        Endings endings = new Endings(this);
        return areUnlinked(own, other)
                || Stream.of(own, other).anyMatch(endings::hasEnded)
                        && Stream.of(own, other).allMatch(side -> !isRemoved(side) || endings.hasEnded(side));
    }

    /** Returns true unless the side was held, attached or replaced after it got the log or was last promoted. */
    public boolean mayBePrimary(Side side) {
        long since = Math.max(
                presenceOf(side).map(Presence::stamp).orElse(0L),
                promotionOf(side).map(Promotion::stamp).orElse(0L));
        return presenceOf(side).filter(Presence::held).isEmpty()
                && linkOf(side)
                        .filter(link -> link.stage != Stage.DETACHED && link.stamp > since)
                        .isEmpty()
                && promotionsAround(historyOf(side)).stream()
                        .filter(later ->
                                later.stamp > since && !later.side.cluster().equals(side.cluster()))
                        .allMatch(later -> new Endings(this).isMarkedAsHalf(later.history));
    }

    public boolean isPresent(Side side) {
        return presenceOf(side).isPresent() && !isRemoved(side);
    }

    public boolean isRemoved(Side side) {
        return presenceOf(side).filter(Presence::isRemoved).isPresent();
    }

    /**
     * Records that a side's generations up to the given one were removed. A standby that was removed cannot promote itself, so any node
     * confirms that in its place.
     */
    Family withRemoval(Side side, long removedUpTo) {
        Family next = presenceOf(side)
                .filter(presence -> !presence.isRemoved() && removedUpTo >= presence.generation)
                .map(presence -> with(presence.removedUpTo(presence.generation)))
                .orElse(this);
        return next.presenceOf(side)
                .filter(Presence::isRemoved)
                .flatMap(presence -> next.linkOf(side))
                .filter(Link::isArmed)
                .map(link -> next.with(FamilyMember.confirmed(link)))
                .orElse(next);
    }

    /** Returns the primary that has attached a standby, unless either has ended that. */
    public Optional<Side> primaryOf(Side standby) {
        return linkOf(standby)
                .filter(link -> link.stage == Stage.ATTACHED && !wasPromotedSince(link))
                .map(link -> link.attachment.primary);
    }

    List<Link> linksFrom(Side primary) {
        return links.stream()
                .filter(link -> link.attachment.primary.equals(primary))
                .toList();
    }

    /** Returns true if the side has heard of its detachment, and has neither shipped to another, nor replaced or restored one since. */
    boolean isDetached(Side side) {
        return linkOf(side)
                .filter(own -> own.stage == Stage.DETACHED)
                .filter(own -> !own.marksCopy()
                        || presenceOf(side)
                                .filter(now -> now.generation > own.attachment.generation)
                                .isEmpty())
                .filter(own ->
                        facts(side, Fact.Returned.class).noneMatch(returned -> returned.linkStamp() >= own.stamp))
                .filter(own -> linksFrom(side).stream().noneMatch(link -> link.stamp > own.stamp))
                .filter(own -> promotions.stream().noneMatch(it -> it.side.equals(side) && it.stamp > own.stamp))
                .isPresent();
    }

    /** Returns true if the side has left the family by restoring an independent copy. */
    boolean isRestoredCopy(Side side) {
        return isDetached(side) && linkOf(side).orElseThrow().marksCopy();
    }

    /** Returns the sides in other clusters that this one must keep informed. */
    public List<Side> partnersOf(Side side) {
        return siteOf(side).isEmpty() || hasLeft(side)
                ? List.of()
                : sites.stream()
                        .map(Site::side)
                        .filter(other -> !other.cluster().equals(side.cluster()) && !hasLeft(other))
                        .toList();
    }

    /** The halves of a split stay in touch through its family, even if the split shard's name is used for a copy. */
    private boolean hasLeft(Side side) {
        return isDetached(side) && !new Endings(this).isSplit(side);
    }

    /** Returns true if neither side follows the other now, so that a restore can have made both writable without a promotion. */
    boolean areUnlinked(Side one, Side other) {
        return !isRemoved(one)
                && !isRemoved(other)
                && links.stream()
                        .filter(link -> link.isArmed() && !wasPromotedSince(link))
                        .noneMatch(link -> link.joins(one, other));
    }

    /** Returns true if another cluster has taken the standby's place, at the addresses of both its slot and its nodes. */
    boolean wasRebuilt(Link link) {
        return links.stream()
                .filter(later -> later.stamp() > link.stamp()
                        && later.standby().shard().equals(link.standby().shard()))
                .filter(later -> !Collections.disjoint(
                        later.attachment().addresses(), link.attachment().addresses()))
                .anyMatch(later -> !Collections.disjoint(nodesOf(later.standby()), nodesOf(link.standby())));
    }

    public List<String> nodesOf(Side side) {
        return siteOf(side).map(Site::addresses).orElse(List.of());
    }

    boolean wasPromotedSince(Link link) {
        return promotionOf(link.standby)
                .filter(later -> later.stamp > link.stamp)
                .isPresent();
    }

    /** A local successor has no site in its predecessor's family, so it is found at the addresses of its cluster. */
    public List<String> addressesOf(Side side) {
        Optional<Site> site = siteOf(side)
                .or(() -> sites.stream()
                        .filter(it -> it.side.cluster().equals(side.cluster()))
                        .findFirst());
        return Stream.concat(
                        linkOf(side).stream().flatMap(link -> link.attachment.addresses.stream()),
                        site.stream().flatMap(it -> it.addresses.stream()))
                .distinct()
                .toList();
    }

    /** Returns the promotions that concern a log with this history: all that no copy separates from it. */
    public List<Promotion> promotionsAround(LogHistory history) {
        return promotions.stream()
                .filter(promotion -> !areSeparate(history, promotion.history))
                .toList();
    }

    /** Returns true if only one of two logs descends from an independent copy, or if they are {@link Branches} of one cluster. */
    public boolean areSeparate(LogHistory one, LogHistory other) {
        return differInCopies(one, other) || Branches.areSiblings(this, one, other);
    }

    boolean differInCopies(LogHistory one, LogHistory other) {
        return copies.stream()
                .filter(copy -> Timelines.begins(one, copy) != Timelines.begins(other, copy))
                .anyMatch(this::isCopy);
    }

    /** Returns false for one of the {@link #copies} that a promotion has overruled. */
    boolean isCopy(LogHistory copy) {
        return promotions.stream().noneMatch(promotion -> promotion.history.equals(copy));
    }
}
