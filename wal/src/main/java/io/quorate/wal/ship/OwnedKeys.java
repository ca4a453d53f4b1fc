package io.quorate.wal.ship;

import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The keys that a shard owns: those that none of its rules gives to another shard. Each split adds a rule, which leaves every key of the
 * parent to exactly one half. Pure.
 *
 * <p>Stored as u8 version 1, u8 stage and a list of rules. A rule is a shard's name and a list of routes. A route is a list of names, and
 * then either flag 1 and the arcs as indices of names, or flag 0 and the ranges as first key, end and index.
 *
 * @param stage what has become of the rows of other shards
 */
public record OwnedKeys(List<Rule> rules, Stage stage) {
    /** Those of a shard that was never split. */
    public static final OwnedKeys ALL = new OwnedKeys(List.of(), Stage.DROPPED);

    private static final int VERSION = 1;

    /** The order is stored. */
    public enum Stage {
        KEPT,
        DROPPING,
        DROPPED,
        /** The last rule is in force, but is taken back if the shard has data that it gives away. From feature level 12 on. */
        CHECKING;

        /** Returns true if a leader must log further steps. */
        public boolean isUnderWay() {
            return this == DROPPING || this == CHECKING;
        }
    }

    /**
     * Gives a key away if a route sends it to another shard, and none sends it to this one.
     *
     * @param shard the name by which the routes know this shard; a standby or a restored copy may have another
     */
    public record Rule(ShardId shard, List<Route> routes) {
        public Rule {
            routes = List.copyOf(routes);
        }

        private Optional<ShardId> otherOwner(byte[] key) {
            Optional<ShardId> other = Optional.empty();
            for (Route route : routes) {
                Optional<ShardId> owner = route.shardOf(key);
                if (owner.isPresent() && owner.get().equals(shard)) {
                    return Optional.empty();
                }
                other = other.isPresent() ? other : owner;
            }
            return other;
        }

        private boolean ownsAll(Route route, ShardId name) {
            return routes.stream()
                    .anyMatch(own -> route.moves(own).getOrDefault(name, Set.of()).stream()
                            .allMatch(shard::equals));
        }

        /** Equal names count as no move, so each side gets names of its own. */
        private boolean overlaps(Rule other) {
            ShardId left = new ShardId("left");
            ShardId right = new ShardId("right");
            return renamed(left)
                    .anyMatch(own -> other.renamed(right)
                            .anyMatch(route -> own.moves(route)
                                    .getOrDefault(left, Set.of())
                                    .contains(right)));
        }

        private Stream<Route> renamed(ShardId name) {
            ShardId rest = new ShardId("rest");
            return routes.stream()
                    .map(route -> route instanceof KeyRanges ranges
                            ? new KeyRanges(ranges.ranges().stream()
                                    .map(range -> new KeyRanges.Range(
                                            range.from(),
                                            range.to(),
                                            range.shard().equals(shard) ? name : rest))
                                    .toList())
                            : new HashRing(((HashRing) route)
                                    .arcs().stream()
                                            .map(arc -> arc.equals(shard) ? name : rest)
                                            .toList()));
        }

        /** Returns the other shards of a route all of whose keys this gives away. */
        private Stream<ShardId> refusedIn(Route route) {
            return routes.stream().flatMap(own -> {
                Map<ShardId, Set<ShardId>> moves = route.moves(own);
                return route.shards().stream()
                        .filter(other -> !other.equals(shard)
                                && !moves.getOrDefault(other, Set.of()).contains(shard)
                                && !partOf(route, other).leavesOut(own));
            });
        }

        private static Route partOf(Route route, ShardId shard) {
            return route instanceof KeyRanges ranges
                    ? new KeyRanges(ranges.ranges().stream()
                            .filter(range -> range.shard().equals(shard))
                            .toList())
                    : route;
        }

        public void write(Encoder out) {
            out.text(shard.value()).list(routes, OwnedKeys::writeRoute);
        }

        public static Rule read(Decoder in) {
            return new Rule(new ShardId(in.text()), in.list(OwnedKeys::readRoute));
        }
    }

    public OwnedKeys {
        rules = List.copyOf(rules);
    }

    /** Returns the keys that a route sends to a shard. The result stays equal while only other shards of the route are split. */
    public static OwnedKeys shareOf(Route route, ShardId shard) {
        ShardId own = new ShardId("own");
        ShardId other = new ShardId("other");
        if (route instanceof KeyRanges ranges) {
            Route part = new KeyRanges(ranges.ranges().stream()
                    .filter(range -> range.shard().equals(shard))
                    .map(range -> new KeyRanges.Range(range.from(), range.to(), own))
                    .toList());
            return new OwnedKeys(List.of(new Rule(own, List.of(part, new HashRing(List.of(other))))), Stage.DROPPED);
        }
        List<ShardId> arcs = ((HashRing) route)
                .arcs().stream().map(arc -> arc.equals(shard) ? own : other).toList();
        while (arcs.size() % 2 == 0 && everyOther(arcs, 0).equals(everyOther(arcs, 1))) {
            arcs = everyOther(arcs, 0);
        }
        return new OwnedKeys(List.of(new Rule(own, List.of(new HashRing(arcs)))), Stage.DROPPED);
    }

    private static List<ShardId> everyOther(List<ShardId> arcs, int first) {
        return IntStream.range(0, arcs.size() / 2)
                .mapToObj(pair -> arcs.get(2 * pair + first))
                .toList();
    }

    public boolean isAll() {
        return rules.isEmpty();
    }

    /** Returns the keys after a split. No row is dropped before the split asks for that. */
    public OwnedKeys narrowedBy(Rule rule) {
        return new OwnedKeys(
                Stream.concat(withoutClaim().rules.stream(), Stream.of(rule)).toList(), Stage.KEPT);
    }

    /** Returns the keys before a claim that is still being checked, if any. */
    public OwnedKeys withoutClaim() {
        return stage == Stage.CHECKING ? new OwnedKeys(rules.subList(0, rules.size() - 1), Stage.DROPPED) : this;
    }

    /**
     * Returns the rule that a shard must add to refuse the keys that its routes send to other shards; empty if it refuses them already.
     *
     * @param routes all of the cluster
     */
    public Optional<Rule> missingRule(ShardId name, Collection<Route> routes) {
        List<Route> own =
                routes.stream().filter(route -> route.shards().contains(name)).toList();
        boolean getsAll = own.stream()
                .anyMatch(route -> route.shards().size() == 1 && !new HashRing(List.of(name)).leavesOut(route));
        boolean complete = own.stream().allMatch(route -> {
            Set<ShardId> refused =
                    rules.stream().flatMap(rule -> rule.refusedIn(route)).collect(Collectors.toSet());
            return route.shards().stream().allMatch(other -> other.equals(name) || refused.contains(other));
        });
        return getsAll || complete ? Optional.empty() : Optional.of(new Rule(name, own));
    }

    public OwnedKeys at(Stage next) {
        return new OwnedKeys(rules, next);
    }

    public boolean owns(Bytes key) {
        return isAll() || otherOwner(key).isEmpty();
    }

    /** Returns true if it owns all keys from one up to before another, or to the end. A hash ring spreads any range over its shards. */
    public boolean ownsAll(Bytes from, Optional<Bytes> to) {
        if (routes().anyMatch(
                        route -> route instanceof HashRing && route.shards().size() > 1)) {
            return false;
        }
        Optional<Bytes> at = Optional.of(from);
        while (at.isPresent() && (to.isEmpty() || at.get().compareTo(to.get()) < 0)) {
            if (!owns(at.get())) {
                return false;
            }
            at = nextBoundary(at.get());
        }
        return true;
    }

    /** Returns the shard that a key went to, which may have been split since; empty if the key is this shard's. */
    public Optional<ShardId> otherOwner(Bytes key) {
        byte[] bytes = key.toArray();
        for (Rule rule : rules) {
            Optional<ShardId> other = rule.otherOwner(bytes);
            if (other.isPresent()) {
                return other;
            }
        }
        return Optional.empty();
    }

    /** Returns the owner of the first key with a prefix, if the ranges show that no such key is this shard's. */
    public Optional<ShardId> otherOwnerOfPrefix(Bytes prefix) {
        if (!isByRanges()) {
            return Optional.empty();
        }
        for (Optional<Bytes> at = nextBoundary(prefix);
                at.isPresent() && at.get().startsWith(prefix);
                at = nextBoundary(at.get())) {
            if (otherOwner(at.get()).isEmpty()) {
                return Optional.empty();
            }
        }
        return otherOwner(prefix);
    }

    /** Returns false if a route may send keys that this shard refuses to the name that it has there. */
    public boolean ownsAllOf(Route route, ShardId name) {
        return rules.stream().allMatch(rule -> rule.ownsAll(route, name));
    }

    /** Returns false if the routes of two rules show that no key is owned by both. */
    public boolean overlaps(OwnedKeys other) {
        return rules.stream().allMatch(rule -> other.rules.stream().allMatch(rule::overlaps));
    }

    /** Returns true if the owner changes only at {@linkplain #nextBoundary boundaries}. */
    public boolean isByRanges() {
        return routes().allMatch(KeyRanges.class::isInstance);
    }

    /** Returns the first boundary of a range after a key. */
    public Optional<Bytes> nextBoundary(Bytes key) {
        byte[] bytes = key.toArray();
        return routes().filter(KeyRanges.class::isInstance)
                .flatMap(route -> ((KeyRanges) route).boundaryAfter(bytes).stream())
                .min(Arrays::compareUnsigned)
                .map(Bytes::wrap);
    }

    private Stream<Route> routes() {
        return rules.stream().flatMap(rule -> rule.routes().stream());
    }

    /** Returns the answer to a request for a key of another shard. It leaves the key out, because messages may be logged. */
    public static Rejected refusal(ShardId owner) {
        return new Rejected(
                RejectReason.WRONG_SHARD,
                "the key belongs to shard " + owner
                        + "; send the request there, or use the route ('quorate topology show')",
                Optional.of(owner));
    }

    /** Returns the answer to a request with these keys, unless the shard owns them all. */
    public Optional<Rejected> objection(List<Bytes> keys) {
        List<ShardId> others =
                keys.stream().flatMap(key -> otherOwner(key).stream()).toList();
        return others.stream()
                .findFirst()
                .map(owner -> others.size() == keys.size() && others.stream().allMatch(owner::equals)
                        ? refusal(owner)
                        : refusalOfSome(owner));
    }

    /** Returns the answer to a request that the other shard would refuse too. */
    public static Rejected refusalOfSome(ShardId owner) {
        return new Rejected(
                RejectReason.WRONG_SHARD,
                "one shard must own all keys of a request, but only some of them belong to shard " + owner
                        + "; divide the request by the route ('quorate topology show')",
                Optional.of(owner));
    }

    public Bytes encode() {
        return new Encoder()
                .u8(VERSION)
                .u8(stage.ordinal())
                .list(rules, (out, rule) -> rule.write(out))
                .toBytes();
    }

    public static OwnedKeys decode(Bytes bytes) {
        return Decoder.decode("keys of a shard", bytes, in -> {
            Stage stage = in.version(VERSION).constant(Stage.values());
            return new OwnedKeys(in.list(Rule::read), stage);
        });
    }

    private static void writeRoute(Encoder out, Route route) {
        Map<ShardId, Integer> indices = new HashMap<>();
        out.list(route.shards(), (to, name) -> {
            indices.put(name, indices.size());
            to.text(name.value());
        });
        if (route instanceof HashRing ring) {
            out.flag(true).list(ring.arcs(), (to, owner) -> to.number(indices.get(owner)));
        } else {
            out.flag(false)
                    .list(
                            ((KeyRanges) route).ranges(),
                            (to, range) ->
                                    to.text(range.from()).text(range.to()).number(indices.get(range.shard())));
        }
    }

    private static Route readRoute(Decoder in) {
        List<ShardId> names = in.list(name -> new ShardId(name.text()));
        return in.flag()
                ? new HashRing(in.list(arc -> readName(arc, names)))
                : new KeyRanges(
                        in.list(range -> new KeyRanges.Range(range.text(), range.text(), readName(range, names))));
    }

    private static ShardId readName(Decoder in, List<ShardId> names) {
        long index = in.counter();
        if (index >= names.size()) {
            throw in.corrupt("a route names shard " + index + " of " + names.size());
        }
        return names.get((int) index);
    }
}
