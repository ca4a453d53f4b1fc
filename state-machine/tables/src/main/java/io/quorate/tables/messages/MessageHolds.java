package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Keeps a shard from applying messages while a backup fixes the states of its route. A hold is part of the state, so it outlasts a leader
 * and a split. It ends by cluster time, and where a restore, a recovery or a promotion renumbers the entries.
 */
final class MessageHolds {
    static final long MAX_MILLIS = 60_000;

    private static final Bytes KEY =
            new TupleWriter().integer(0).string("holds").toBytes();

    /** @param numbering the distance between revisions and LSNs */
    private record Held(UUID id, long untilMillis, long numbering) {}

    private record Holds(List<Held> all) {
        static final TupleCodec<Holds> CODEC = Codecs.NEWEST.of(Holds.class);
    }

    private MessageHolds() {}

    static boolean isHeld(LogEntry entry, StateTransaction transaction) {
        return !inForce(entry, transaction).isEmpty();
    }

    private static List<Held> inForce(LogEntry entry, StateTransaction transaction) {
        return transaction.get(KEY).stream()
                .flatMap(row -> Holds.CODEC.decode(row).all().stream())
                .filter(hold -> hold.untilMillis() > entry.timestampMillis()
                        && hold.numbering() == numbering(entry, transaction))
                .toList();
    }

    private static long numbering(LogEntry entry, StateTransaction transaction) {
        return transaction.revisionOf(entry) - entry.lsn().value();
    }

    /** Sets a hold's remaining time, and ends it if that is 0. */
    static void set(UUID id, long millis, LogEntry entry, StateTransaction transaction) {
        List<Held> holds = new ArrayList<>(inForce(entry, transaction));
        holds.removeIf(hold -> hold.id().equals(id));
        if (millis > 0) {
            long untilMillis = entry.timestampMillis() + Math.min(millis, MAX_MILLIS);
            holds.add(new Held(id, untilMillis, numbering(entry, transaction)));
        }
        if (holds.isEmpty()) {
            transaction.delete(KEY);
        } else {
            transaction.put(KEY, Holds.CODEC.encode(new Holds(holds)));
        }
    }
}
