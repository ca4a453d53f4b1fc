package io.quorate.tables.messages;

import io.quorate.tables.wire.Counts.Channel;
import io.quorate.tables.wire.Counts.Mark;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Peer;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Checks that the states of a route's shards fit together: for each origin and receiver, delivered &lt;= applied &lt;= sent. A peer whose
 * log is not in the route was removed or replaced through an import, and is left out. So are messages that a loss names already. Pure.
 */
public final class RouteAudit {
    private final Map<ShardId, MessageLedger> route;
    private final SentPositions sentPositions;
    private final Map<UUID, MessageLedger.Sent> parents = new HashMap<>();

    private RouteAudit(Map<ShardId, MessageLedger> route) {
        this.route = route;
        this.sentPositions = new SentPositions(route.values().stream()
                .flatMap(ledger -> ledger.sent().stream())
                .toList());
        route.values().forEach(ledger -> parents.putAll(ForkedMessages.branches(ledger)));
    }

    /** @param route the ledgers of all its shards */
    public static List<Imbalance> of(Map<ShardId, MessageLedger> route) {
        RouteAudit audit = new RouteAudit(route);
        List<Imbalance> found = new ArrayList<>();
        route.entrySet().stream()
                .sorted(Comparator.comparing(shard -> shard.getKey().value()))
                .forEach(shard -> {
                    found.addAll(audit.behind(shard.getKey(), shard.getValue()));
                    found.addAll(audit.undoneAt(shard.getKey(), shard.getValue()));
                });
        return found;
    }

    /** @param route none of its ledgers may have been read before the receiver's */
    public static List<Imbalance.Undone> undoneAt(
            ShardId receiver, MessageLedger ledger, Map<ShardId, MessageLedger> route) {
        return new RouteAudit(route).undoneAt(receiver, ledger);
    }

    private List<Imbalance.Undone> undoneAt(ShardId receiver, MessageLedger ledger) {
        return ledger.marks().stream()
                .flatMap(origin -> undone(receiver, ledger, origin).stream())
                .toList();
    }

    /** A state from before a shard's first message does not know its log yet, and is recognized by its name. */
    private List<MessageLedger> statesOf(Peer peer) {
        return route.entrySet().stream()
                .filter(shard -> shard.getValue()
                        .log()
                        .map(peer.log()::equals)
                        .orElse(shard.getKey().value().equals(peer.shard())))
                .map(Map.Entry::getValue)
                .toList();
    }

    private List<Imbalance> behind(ShardId sender, MessageLedger ledger) {
        List<Imbalance> found = new ArrayList<>();
        for (Channel channel : ledger.channels()) {
            List<MessageLedger> states = statesOf(channel.receiver());
            List<Marks> receivers =
                    states.stream().map(state -> Marks.of(state.marks())).toList();
            long count = 0;
            for (Tally tally : channel.delivered()) {
                if (!receivers.isEmpty() && receivers.stream().noneMatch(marks -> marks.reach(tally))) {
                    long applied = states.stream()
                            .flatMap(state ->
                                    Marks.tally(state.marks(), tally.origin(), channel.keys(), _ -> true).stream())
                            .mapToLong(Tally::count)
                            .max()
                            .orElse(0);
                    count += Math.max(1, tally.count() - applied);
                }
            }
            if (count > 0) {
                found.add(
                        new Imbalance.Behind(sender.value(), channel.receiver().shard(), count));
            }
        }
        return found;
    }

    /** A sender that has gone back to before it relabelled some messages does so again, if the receiver still has the other history. */
    private Position lastSent(UUID origin, MessageLedger receiver) {
        return Optional.ofNullable(parents.get(origin))
                .filter(parent -> receiver.marks().stream()
                        .filter(of -> of.origin().equals(parent.origin()))
                        .flatMap(of -> of.marks().stream())
                        .anyMatch(mark -> mark.named().isPresent()))
                .map(MessageLedger.Sent::last)
                .orElse(Position.NONE)
                .max(sentPositions.last(origin));
    }

    private Optional<Imbalance.Undone> undone(ShardId receiver, MessageLedger ledger, OriginMarks of) {
        Position sent = lastSent(of.origin(), ledger);
        List<Mark> ahead = of.marks().stream()
                .filter(mark -> mark.sender().isPresent() && mark.lastValid().isAfter(sent))
                .sorted(Comparator.comparing(Mark::position))
                .toList();
        if (ahead.isEmpty()) {
            return Optional.empty();
        }
        Mark last = ahead.get(ahead.size() - 1);
        Peer sender = last.sender().orElseThrow();
        // A half that is restored without its route shares its log with senders that are not there.
        boolean alone = route.size() == 1 && !sender.shard().equals(receiver.value());
        if (alone || statesOf(sender).isEmpty()) {
            return Optional.empty();
        }
        long count = ahead.stream()
                .mapToLong(mark -> Math.max(1, mark.count() - delivered(sender, of.origin(), mark, ledger)))
                .sum();
        Position upTo = ahead.stream().map(Mark::lastValid).reduce(Position.NONE, Position::max);
        return Optional.of(new Imbalance.Undone(sender.shard(), receiver.value(), count, of.origin(), sent, upTo));
    }

    /** Returns how many of a mark's messages the sender is known to have delivered. Its tally also counts the series' earlier origins. */
    private long delivered(Peer sender, UUID origin, Mark mark, MessageLedger receiver) {
        Bytes keys = mark.keys();
        long earlier = Marks.tally(
                        receiver.marks(), origin, keys, other -> Origins.numberOf(other) < Origins.numberOf(origin))
                .map(Tally::count)
                .orElse(0L);
        return statesOf(sender).stream()
                .flatMap(ledger -> ledger.channels().stream())
                .filter(channel -> channel.keys().equals(keys))
                .flatMap(channel -> channel.delivered().stream())
                .filter(tally -> Origins.includes(origin, tally.origin()))
                .mapToLong(tally -> tally.count() - earlier)
                .reduce(0, Math::max);
    }
}
