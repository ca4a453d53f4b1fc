package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Message;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * What a receiver remembers in order to recognize a repeat, while it applies one batch. A mark says that all messages of an origin for some
 * keys were handled, up to an id. So the marks grow with the shards and their splits, and not with the messages or the keys. Both halves
 * of a split keep all marks. A mark names its keys, because a changed route may bring older messages for other keys.
 */
final class MessageMarks {
    private record Mark(Bytes keys, Id last, long sentMillis) {
        /** The time comes first, because a sender that starts on an old image of its disk uses its ids again. */
        boolean reaches(Message message) {
            return message.sentMillis() == sentMillis ? !message.id().isAfter(last) : message.sentMillis() < sentMillis;
        }
    }

    private record Marks(List<Mark> marks) {
        static final TupleCodec<Marks> CODEC = Codecs.NEWEST.of(Marks.class);
    }

    private final StateTransaction transaction;
    private final Bytes keysOfBatch;
    private final Map<UUID, List<Mark>> stored = new HashMap<>();
    private final Map<Bytes, Predicate<Bytes>> decoded = new HashMap<>();
    private final Map<UUID, Message> reached = new LinkedHashMap<>();

    MessageMarks(StateTransaction transaction, Bytes keysOfBatch) {
        this.transaction = transaction;
        this.keysOfBatch = keysOfBatch;
    }

    private static Bytes key(UUID origin) {
        return new TupleWriter().integer(StoreKeys.MARKS).uuid(origin).toBytes();
    }

    private List<Mark> of(UUID origin) {
        return stored.computeIfAbsent(origin, absent -> transaction
                .get(key(origin))
                .map(row -> Marks.CODEC.decode(row).marks())
                .orElse(List.of()));
    }

    boolean isRepeat(Message message, Bytes routingKey) {
        for (Mark mark : of(message.origin())) {
            if (mark.reaches(message)
                    && decoded.computeIfAbsent(mark.keys(), MessageSender::decodeKeys)
                            .test(routingKey)) {
                return true;
            }
        }
        return false;
    }

    /** Notes a message that was no repeat, and has now been handled. */
    void handled(Message message) {
        reached.put(message.origin(), message);
    }

    void store() {
        reached.forEach((origin, last) -> {
            List<Mark> marks = new ArrayList<>(of(origin));
            marks.removeIf(mark -> mark.keys().equals(keysOfBatch));
            marks.add(new Mark(keysOfBatch, last.id(), last.sentMillis()));
            transaction.put(key(origin), Marks.CODEC.encode(new Marks(marks)));
        });
    }
}
