package io.quorate.server.api;

import io.quorate.server.http.EventText;
import io.quorate.statemachine.node.ChangePosition;
import io.quorate.statemachine.node.ChangeReader;
import io.quorate.statemachine.subscribe.KeyChange;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The changes between two positions as the text of server-sent events, which all watchers share. An entry always has the same text,
 * whichever page it is read with.
 */
record ChangePage(ChangePosition after, ChangePosition end, List<Event> events) {
    /** Roughly the heap that a page, an event or a change takes beside its bytes. */
    private static final int OVERHEAD_BYTES = 256;

    private static final Bytes COMMA = Bytes.utf8(",");

    record Change(Bytes key, Bytes json) {}

    record Event(Lsn lsn, Bytes head, List<Change> changes) {
        /**
         * Returns the text for a watcher of some keys, in pieces; none if no key matches. The id is in the last piece, because some
         * clients resume from an id even if its event broke off.
         */
        List<Bytes> pieces(Predicate<Bytes> keys, Supplier<String> id) {
            List<Bytes> pieces = new ArrayList<>();
            for (Change change : changes) {
                if (keys.test(change.key())) {
                    pieces.add(pieces.isEmpty() ? head : COMMA);
                    pieces.add(change.json());
                }
            }
            if (!pieces.isEmpty()) {
                pieces.add(Bytes.utf8("]}\nid: " + id.get() + "\n\n"));
            }
            return pieces;
        }
    }

    static ChangePage of(ChangePosition after, ChangeReader.Page read, boolean isKv) {
        List<Event> events = new ArrayList<>();
        for (LogEntry entry : read.entries()) {
            String head = "data: {\"version\":" + entry.lsn() + ",\"changes\":[";
            events.add(new Event(
                    entry.lsn(),
                    Bytes.utf8(head),
                    isKv ? KeyChange.of(entry).stream().map(ChangePage::ofKey).toList() : List.of(ofCommand(entry))));
        }
        return new ChangePage(after, read.end(), events);
    }

    private static Change ofKey(KeyChange change) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("type", change.type().name().toLowerCase(Locale.ROOT));
        put(json, "key", change.key());
        change.value().ifPresent(value -> put(json, "value", value));
        return new Change(change.key().compact(), text(json));
    }

    private static Change ofCommand(LogEntry entry) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("type", "entry");
        put(json, "value", entry.payload());
        return new Change(Bytes.EMPTY, text(json));
    }

    private static Bytes text(ObjectNode json) {
        return Bytes.utf8(EventText.oneLine(json.toString()));
    }

    private static void put(ObjectNode json, String name, Bytes bytes) {
        ByteEncoding.strictUtf8(bytes)
                .ifPresentOrElse(text -> json.put(name, text), () -> json.put(name + "Base64", bytes.toArray()));
    }

    long heapBytes() {
        return OVERHEAD_BYTES * (1L + events.size())
                + events.stream()
                        .flatMap(event -> event.changes().stream())
                        .mapToLong(change -> OVERHEAD_BYTES
                                + change.key().length()
                                + change.json().length())
                        .sum();
    }
}
