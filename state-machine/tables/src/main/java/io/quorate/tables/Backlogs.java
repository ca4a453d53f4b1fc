package io.quorate.tables;

import io.quorate.statemachine.app.Inspectable.Backlog;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.Span;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.outbox.OutboxLoad;
import io.quorate.tables.outbox.StoredOutbox;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;

/** Measures the pending events that a shard owns. A dropped outbox is listed until its last event is delivered. */
final class Backlogs {
    /** Bounds the time of one count. */
    private static final int MAX_COUNTED = 100_000;

    private Backlogs() {}

    static List<Backlog> of(Layout layout, StateView view, EmitTimes times) {
        return layout.catalogs().forTools().outboxes().stream()
                .map(outbox -> of(layout.outboxes().find(outbox.name()).orElseThrow(), view, times))
                .filter(it -> it.events() + it.setAside() > 0
                        || !layout.isDropped(layout.outbox(it.outbox()).orElseThrow()))
                .toList();
    }

    private static Backlog of(StoredOutbox outbox, StateView view, EmitTimes times) {
        Bytes prefix = outbox.events();
        long[] count = {0};
        long[] oldest = {Long.MAX_VALUE};
        Span.of(prefix, 0).scan(view, (key, event) -> {
            TupleReader id = new TupleReader(StoreKeys.tail(key, prefix.length()));
            id.skip();
            oldest[0] = Math.min(oldest[0], id.integer());
            return ++count[0] < MAX_COUNTED;
        });
        // The stored counts lack the events from below feature level 14, and include another shard's until a split's
        // trim.
        OutboxLoad load = OutboxLoad.of(outbox, view);
        boolean stopped = count[0] == MAX_COUNTED;
        return new Backlog(
                outbox.name(),
                stopped ? Math.max(MAX_COUNTED, load.events()) : count[0],
                stopped && load.events() <= MAX_COUNTED,
                count[0] == 0 ? Optional.empty() : times.millisOf(oldest[0]),
                load.setAside(),
                load.percent());
    }
}
