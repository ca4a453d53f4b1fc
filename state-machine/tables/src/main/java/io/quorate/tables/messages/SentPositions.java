package io.quorate.tables.messages;

import io.quorate.tables.messages.MessageLedger.Sent;
import io.quorate.tables.wire.Counts.Position;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BinaryOperator;

/** Tells how far the present histories of some senders have sent each origin, including the origins that they have folded. */
public final class SentPositions {
    private final Map<UUID, Position> byOrigin = new HashMap<>();
    private final Map<UUID, Position> bySeries = new HashMap<>();
    private final Map<UUID, UUID> newest = new HashMap<>();

    public SentPositions(List<Sent> all) {
        for (Sent sent : all) {
            UUID series = Origins.seriesOf(sent.origin());
            byOrigin.merge(sent.origin(), sent.last(), Position::max);
            bySeries.merge(series, sent.last(), Position::max);
            newest.merge(series, sent.origin(), BinaryOperator.maxBy(Comparator.comparingLong(Origins::numberOf)));
        }
    }

    /**
     * Returns the last message of an origin, or {@link Position#NONE} if no sender knows it. For an origin that the sender has folded, it
     * returns the last folded message. For the id of a series, it returns the last message of the series.
     */
    public Position last(UUID origin) {
        UUID series = Origins.seriesOf(origin);
        if (origin.equals(series)) {
            return bySeries.getOrDefault(series, Position.NONE);
        }
        Position own = byOrigin.getOrDefault(origin, Position.NONE);
        return Origins.isOlder(origin, newest.getOrDefault(series, series), Origins.KEPT_BY_SENDER)
                ? own.max(byOrigin.getOrDefault(series, Position.NONE))
                : own;
    }

    public boolean knows(UUID origin) {
        return last(origin).isAfter(Position.NONE);
    }
}
