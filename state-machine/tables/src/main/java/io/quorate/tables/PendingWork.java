package io.quorate.tables;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.Span;
import io.quorate.tables.messages.MessageRequests;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.wal.log.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Finds the events, messages and timers that still need something which an upgrade would drop. The leader asks before it logs the upgrade, so
 * more can come between the two, or later from a shard at an older version. Those are kept too: a dropped outbox still delivers its events,
 * and a dropped command's handler still runs for a message or a timer.
 */
final class PendingWork {
    /** The descriptions of the dropped parts: tables by their prefixes, and commands by their logged names. */
    private final Map<Bytes, String> tables = new HashMap<>();

    private final Map<String, String> commands = new HashMap<>();
    private final Map<Finding, Long> counts = new HashMap<>();

    private enum Kind {
        EVENTS("pending events", "let a relay deliver them"),
        SET_ASIDE("set-aside events", "resolve them with 'quorate tables outbox'"),
        MESSAGES("pending messages", "wait for their delivery"),
        REFUSED("refused messages", "resolve them with 'quorate tables refused'"),
        TIMERS("pending timers", "let them fire, or cancel them");

        private final String text;
        private final String advice;

        Kind(String text, String advice) {
            this.text = text;
            this.advice = advice;
        }
    }

    private record Finding(String part, Kind kind) {}

    private PendingWork() {}

    /** Returns a sentence for each part and kind of work. It reads nothing unless the upgrade drops something. */
    static List<String> objections(
            Declarations declared, int from, int to, StateView view, Consumer<BiConsumer<Bytes, Bytes>> timers) {
        PendingWork work = new PendingWork();
        PartChanges changes = declared.changes();
        changes.drops().forEach((part, version) -> {
            if (version <= from || version > to) {
                return;
            }
            String drop = "version " + version + " drops ";
            if (part instanceof Table<?, ?> table) {
                work.tables.put(table.prefix, drop + "table " + changes.nameAt(table, version));
            } else if (part instanceof Outbox<?> outbox && outbox.table.isEmpty()) { // Changes never run out.
                work.countEvents(drop + outbox, outbox, view);
            } else if (part instanceof Class<?> type) {
                work.commands.put(
                        changes.nameAt(type, PartChanges.FIRST_NAMES), drop + "command " + type.getSimpleName());
            }
        });
        if (!work.commands.isEmpty()) {
            MessageRequests.forEachKept(
                    view,
                    pending -> work.countRequest(pending, Kind.MESSAGES),
                    refused -> work.countRequest(refused, Kind.REFUSED));
        }
        if (!work.commands.isEmpty() || !work.tables.isEmpty()) {
            timers.accept(work::countTimer);
        }
        return work.counts.entrySet().stream()
                .map(it -> it.getKey().part + ", which still has " + it.getKey().kind.text + " (" + it.getValue()
                        + "); " + it.getKey().kind.advice)
                .sorted()
                .toList();
    }

    private void countEvents(String part, Outbox<?> outbox, StateView view) {
        Span.of(outbox.prefix, 0).scan(view, (key, event) -> count(part, Kind.EVENTS) > 0);
        Span.of(StoredOutbox.named(outbox.name()).setAside(), 0)
                .scan(view, (key, event) -> count(part, Kind.SET_ASIDE) > 0);
    }

    private void countRequest(Bytes request, Kind kind) {
        Optional.ofNullable(commands.get(new TupleReader(request).string())).ifPresent(part -> count(part, kind));
    }

    /** A timer's id is the key of its row. */
    private void countTimer(Bytes id, Bytes command) {
        countRequest(command, Kind.TIMERS);
        tables.forEach((prefix, part) -> {
            if (id.startsWith(prefix)) {
                count(part, Kind.TIMERS);
            }
        });
    }

    private long count(String part, Kind kind) {
        return counts.merge(new Finding(part, kind), 1L, Long::sum);
    }
}
