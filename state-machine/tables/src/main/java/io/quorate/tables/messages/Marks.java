package io.quorate.tables.messages;

import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.wire.Counts.Mark;
import io.quorate.tables.wire.Counts.OriginMarks;
import io.quorate.tables.wire.Counts.Position;
import io.quorate.tables.wire.Counts.Tally;
import io.quorate.wal.log.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tells from a receiver's marks which messages it has handled. Not thread-safe. */
public final class Marks {
    /** The stored marks of one origin. */
    public record Row(List<Mark> marks) {
        public static final TupleCodec<Row> CODEC = Codecs.NEWEST.of(Row.class);
    }

    private final Function<UUID, List<Mark>> byOrigin;
    private final Map<Bytes, Predicate<Bytes>> decoded = new HashMap<>();

    public Marks(Function<UUID, List<Mark>> byOrigin) {
        this.byOrigin = byOrigin;
    }

    public static Marks of(List<OriginMarks> all) {
        Map<UUID, List<Mark>> byOrigin = new HashMap<>();
        all.forEach(origin -> byOrigin.put(origin.origin(), origin.marks()));
        return new Marks(origin -> byOrigin.getOrDefault(origin, List.of()));
    }

    public boolean reach(UUID origin, Position position, Bytes routingKey) {
        return reach(byOrigin.apply(origin), position, routingKey) || reach(folded(origin), position, routingKey);
    }

    private List<Mark> folded(UUID origin) {
        return Origins.isByEpoch(origin) ? byOrigin.apply(Origins.seriesOf(origin)) : List.of();
    }

    private boolean reach(List<Mark> marks, Position position, Bytes routingKey) {
        for (Mark mark : marks) {
            if (!position.isAfter(mark.position())
                    && decoded.computeIfAbsent(mark.keys(), MessageSender::decodeKeys)
                            .test(routingKey)) {
                return true;
            }
        }
        return false;
    }

    public boolean reach(Tally tally) {
        return reach(tally.origin(), tally.last(), tally.routingKey());
    }

    public Optional<Mark> find(UUID origin, Bytes keys) {
        return byOrigin.apply(origin).stream()
                .filter(mark -> mark.keys().equals(keys))
                .findFirst();
    }

    /** Returns the position up to which the receiver has counted an origin, while it had these keys. */
    Position lastCounted(UUID origin, Bytes keys) {
        return Stream.concat(byOrigin.apply(origin).stream(), folded(origin).stream())
                .filter(mark -> isCounted(mark, keys))
                .map(Mark::position)
                .reduce(Position.NONE, Position::max);
    }

    private static boolean isCounted(Mark mark, Bytes keys) {
        return mark.keys().equals(keys) && mark.sender().isPresent();
    }

    /** Adds up what a receiver has counted of some origins of a series, while it had these keys. */
    static Optional<Tally> tally(List<OriginMarks> all, UUID series, Bytes keys, Predicate<UUID> origins) {
        return all.stream()
                .filter(of -> Origins.inOneSeries(of.origin(), series) && origins.test(of.origin()))
                .flatMap(of -> of.marks().stream()
                        .filter(mark -> isCounted(mark, keys))
                        .map(mark -> new Tally(of.origin(), mark.position(), mark.routingKey(), mark.count())))
                .reduce(SenderChannels::sum);
    }
}
