package io.quorate.tables.outbox;

import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests.ReadReady;
import io.quorate.tables.wire.OutboxRequests.Ready;
import io.quorate.tables.wire.OutboxRequests.ReadyEvent;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads one page for a consumer. A page begins each key at its first pending event, and the next page begins at a later key, so the keys take
 * turns. This is a query, so no outcome of a command depends on its rules.
 *
 * <p>A consumer that dies at an event, or fails a whole batch, does not say which event was at fault. The first event of each key then gets the
 * blame. So a key's share of a page halves with each further failure, and an event is alone in its page for its last attempt.
 */
final class ReadyEvents implements StateView.Visitor {
    private static final int PAGE_BYTES = 1 << 20;
    private static final int MAX_ANSWER_BYTES = 30 << 20;

    /** Bounds the time of a page among held keys and those of other shards. */
    private static final int MAX_EXAMINED_KEYS = 10_000;

    /** After this many events of a key that it does not take, a new scan is faster than stepping over the rest. */
    private static final int MAX_STEPS_OVER = 16;

    private final StoredOutbox outbox;
    private final StateView view;
    private final int maxAttempts;
    private final long clockMillis;
    private final List<ReadyEvent> events = new ArrayList<>();
    private final List<String> cut = new ArrayList<>();
    private int maxEvents;
    private long bytes;
    private int examined;
    private long freeAtMillis = Long.MAX_VALUE;
    private boolean more;

    // The key under examination.
    private Optional<String> key;
    private int room;
    private boolean taken;
    private int steppedOver;

    private ReadyEvents(StoredOutbox outbox, ReadReady query, long clockMillis, StateView view) {
        this.outbox = outbox;
        this.view = view;
        this.maxEvents = query.maxEvents();
        this.maxAttempts = query.maxAttempts();
        this.clockMillis = clockMillis;
        this.key = query.after();
    }

    static Ready read(StoredOutbox outbox, ReadReady query, Outboxes.Shard shard, StateView view) {
        OutboxLoad load = OutboxLoad.of(outbox, view);
        ReadyEvents page = new ReadyEvents(outbox, query, load.clockMillis(), view);
        do {
            page.steppedOver = 0;
            view.scan(page.start(), Optional.of(TupleWriter.endOf(outbox.events())), page);
        } while (!page.more && page.steppedOver == MAX_STEPS_OVER);
        boolean skipped = page.freeAtMillis != Long.MAX_VALUE;
        return new Ready(
                page.events,
                page.more ? page.key : Optional.empty(),
                page.cut,
                view.get(StoreKeys.HEAD).orElse(Bytes.EMPTY),
                shard.leases(),
                Captures.isDue(outbox, load, shard.renumbering(), view)
                        || !page.events.isEmpty() && Captures.hasPass(outbox, view),
                skipped ? page.clockMillis : 0,
                skipped ? Optional.of(page.freeAtMillis) : Optional.empty());
    }

    private Bytes start() {
        return key.map(last -> TupleWriter.endOf(
                        new TupleWriter().raw(outbox.events()).string(last).toBytes()))
                .orElse(outbox.events());
    }

    @Override
    public boolean visit(Bytes storeKey, Bytes stored) {
        EventKey event =
                EventKey.decode(StoreKeys.tail(storeKey, outbox.events().length()));
        if (key.isEmpty() || !key.get().equals(event.key())) {
            more = isFull() || examined++ == MAX_EXAMINED_KEYS || !begin(event, storeKey);
            if (more) {
                return false;
            }
        }
        if (room > 0 && !isFull()) {
            events.add(new ReadyEvent(event, fitsAnswer(stored) ? stored : Bytes.EMPTY));
            bytes += storeKey.length() + stored.length();
            room--;
            taken = true;
            return true;
        }
        if (taken) {
            cut.add(event.key());
            taken = false;
        }
        more = isFull();
        return !more && ++steppedOver < MAX_STEPS_OVER;
    }

    private boolean isFull() {
        return events.size() >= maxEvents || bytes >= PAGE_BYTES;
    }

    /** Decides how many events of a key to take. Returns false if the key needs a page of its own, and this one has begun. */
    private boolean begin(EventKey first, Bytes storeKey) {
        boolean owned = outbox.isOwned(view, first.key());
        Optional<KeyHold> hold = owned ? KeyHold.of(outbox, first.key(), view) : Optional.empty();
        boolean held = hold.isPresent() && hold.get().freeAtMillis() > clockMillis;
        int failures = hold.map(it -> it.failuresAfterExpiry(KeyHold.Position.of(first)))
                .orElse(0);
        boolean lastAttempt = failures > 0 && failures + 1 >= maxAttempts;
        // A longer key is from before that limit, and its claim may be too large for a node.
        if (owned && !held && (lastAttempt || storeKey.length() > 2 * StoredOutbox.MAX_KEY_BYTES)) {
            if (!events.isEmpty()) {
                return false;
            }
            maxEvents = 1;
        }
        if (held) {
            freeAtMillis = Math.min(freeAtMillis, hold.get().freeAtMillis());
        }
        key = Optional.of(first.key());
        room = !owned || held ? 0 : Math.max(1, maxEvents >> Math.clamp(failures - 1, 0, 30));
        taken = false;
        steppedOver = 0;
        return true;
    }

    /** Only an event from below feature level 14, or the change of a row from below level 13, can be too large. */
    static boolean fitsAnswer(Bytes stored) {
        return stored.length() <= MAX_ANSWER_BYTES / 2
                || new TupleWriter().bytes(stored).length() <= MAX_ANSWER_BYTES;
    }
}
