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
        for (Mark mark : byOrigin.apply(origin)) {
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

    /** Returns what the receiver has counted of an origin, while it had these keys. */
    public Optional<Tally> tally(UUID origin, Bytes keys) {
        return find(origin, keys)
                .filter(mark -> mark.sender().isPresent())
                .map(mark -> new Tally(origin, mark.position(), mark.routingKey(), mark.count()));
    }
}
