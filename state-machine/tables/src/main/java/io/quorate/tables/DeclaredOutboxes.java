package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.outbox.Captures;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The outboxes of one {@link Layout}, with their limits and captured tables. It includes the dropped ones. Immutable. */
final class DeclaredOutboxes {
    private final Map<String, StoredOutbox> byName = new HashMap<>();
    private final Map<Table<?, ?>, List<StoredOutbox>> captures = new HashMap<>();
    private final List<Capture<?>> sources = new ArrayList<>();
    private final boolean needsQueues;

    private record Capture<R extends Record>(String outbox, StoredTable<R> table, TupleCodec<?> changes)
            implements StoredOutbox.Source {
        @Override
        public Bytes rows() {
            return table.table().prefix;
        }

        @Override
        public Bytes computed(Bytes stored) {
            return table.computed(stored);
        }

        @Override
        public Optional<Bytes> rowOf(Bytes event) {
            try {
                Change<?> change = (Change<?>) changes.decode(event);
                Optional<? extends Record> row = change.after().isPresent() ? change.after() : change.before();
                return row.map(table.table().rowType::cast)
                        .map(it -> table.table().fields.keyOf(rows(), it));
            } catch (CodecException rejectedByConstructor) {
                return Optional.empty();
            }
        }
    }

    /** @param layout has its tables and the codecs of its events */
    DeclaredOutboxes(Declarations declared, Layout layout) {
        List<Outbox<?>> outboxes = declared.outboxes().keySet().stream()
                .filter(outbox -> declared.outboxes().get(outbox) <= layout.version())
                .sorted(Comparator.comparing(Outbox::name))
                .toList();
        for (Outbox<?> outbox : outboxes) {
            Optional<Capture<?>> source = outbox.table
                    .filter(_ -> !layout.isDropped(outbox))
                    .map(table -> new Capture<>(outbox.name(), layout.table(table), layout.events(outbox)));
            StoredOutbox stored =
                    StoredOutbox.of(outbox.name(), declared.limitOf(outbox, layout.version()), source.map(it -> it));
            byName.put(outbox.name(), stored);
            source.ifPresent(capture -> {
                sources.add(capture);
                captures.computeIfAbsent(capture.table().table(), _ -> new ArrayList<>())
                        .add(stored);
            });
        }
        this.needsQueues = outboxes.stream().anyMatch(outbox -> outbox.table.isPresent())
                || declared.limits().stream().anyMatch(limit -> limit.version() <= layout.version());
    }

    /** Returns true if the shard has leases and bounds. Release 0.9 cannot run a schema with a capture or a limit, so that needs no level. */
    boolean areQueues(int featureLevel) {
        return needsQueues || featureLevel >= VersionSupport.SAFE_DEFAULTS;
    }

    Optional<StoredOutbox> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    StoredOutbox of(Outbox<?> outbox) {
        return byName.get(outbox.name());
    }

    /** Returns the outboxes that get a table's changes, by name. */
    List<StoredOutbox> capturing(Table<?, ?> table) {
        return captures.getOrDefault(table, List.of());
    }

    /** Returns a capture's name among the options of the catalog. */
    static String optionOf(String outbox, Table<?, ?> table) {
        return "outbox " + outbox + ": " + table + ".changes";
    }

    /** Lets the existing rows be sent for each new capture, and for each whose table has a backfill after an earlier version. */
    void beginCaptures(int fromVersion, StateTransaction transaction) {
        for (Capture<?> capture : sources) {
            boolean backfilled = capture.table()
                    .latestBackfill()
                    .filter(backfill -> backfill.version() > fromVersion)
                    .isPresent();
            boolean isNew = StoredCatalog.stored(transaction)
                    .filter(former -> former.options()
                            .contains(optionOf(capture.outbox(), capture.table().table())))
                    .isEmpty();
            Captures.begin(byName.get(capture.outbox()), isNew, backfilled, transaction);
        }
    }
}
