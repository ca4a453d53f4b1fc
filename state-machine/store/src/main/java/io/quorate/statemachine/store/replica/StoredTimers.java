package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.app.Timers;
import io.quorate.statemachine.store.BatchTransaction;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.outcome.EntryEffects;
import io.quorate.wal.apply.AgreedVersions;
import io.quorate.wal.apply.SystemState;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.TraceParent;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Inheritance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * A shard's timers as rows of {@link Keyspace#SYSTEM}, so that every copy of the state has them and they take no heap:
 *
 * <pre>
 * key                                      value, big-endian
 * "timers1"                                u64 pending timers, u64 last serial number
 * "timers1/d", u64 due time, u64 serial    u32 length, id, command; from feature level 14, after 0xff and a {@link TraceParent} if it is traced
 * "timers1/i", id                          u64 due time, u64 serial; then u32 length and routing key, unless that is the id
 * "timers1/s"                              {@link TimerShares}, after a split
 * </pre>
 *
 * <p>The digit is the format's version. Serial numbers never repeat, so a late record cannot fire a timer that replaced its own. An instance
 * is owned by the thread that applies.
 */
public final class StoredTimers implements Timers {
    private static final Bytes COUNTS = Bytes.utf8("timers1");
    private static final Bytes BY_TIME = Bytes.utf8("timers1/d");
    private static final Bytes BY_ID = Bytes.utf8("timers1/i");
    private static final int TIMER_BYTES = 2 * Long.BYTES;
    private static final byte TRACED = (byte) 0xff;

    /** The number of pending timers, the due time of the first, and the LSN at which a split last divided them. */
    public record Summary(long pending, long nextDueMillis, long dividedAtLsn) {
        public static final Summary NONE = new Summary(0, Long.MAX_VALUE, 0);
    }

    /** Ends a call of {@code apply} that needs a higher feature level. */
    private static final class LevelTooLowException extends RuntimeException {
        private static final long serialVersionUID = 1;

        LevelTooLowException() {
            super("timers need feature level 9; raise it with 'quorate shards upgrade'");
        }
    }

    /** The timer that has appended the entry being applied. */
    private record Fired(Bytes id, Bytes routingKey) {}

    private final StateStore store;
    private final AgreedVersions versions;
    private final EntryEffects effects;
    private BatchTransaction rows;
    private TimerShares shares = TimerShares.NONE;
    private long pending;
    private long serial;
    private long savedPending;
    private long savedSerial;
    private boolean changed;
    private Optional<Fired> fired = Optional.empty();
    private OptionalLong repeatAtMillis = OptionalLong.empty();

    /** Invariant: no timer is due earlier. It is exact after {@link #begin}. */
    private long nextDueMillis;

    private boolean firstWasRemoved = true;

    StoredTimers(StateStore store, SystemState system, EntryEffects effects) {
        this.effects = effects;
        this.store = store;
        this.versions = system.versions();
        if (!system.followed().isCopying()) {
            shares = TimerShares.load(store.view(Keyspace.SYSTEM));
            store.view(Keyspace.SYSTEM).get(COUNTS).ifPresent(counts -> {
                pending = counts.longAt(0);
                serial = counts.longAt(Long.BYTES);
            });
        }
    }

    /**
     * Returns the records that fire the first timers that are due, in order, or drop those that another shard fires.
     *
     * @param mayFire the timers of records that fail this test stay pending, and do not count towards the limits
     */
    public static List<LogRecord> due(
            StateView system, long nowMillis, SliceLimits limits, Predicate<LogRecord> mayFire) {
        List<LogRecord> records = new ArrayList<>();
        long[] bytes = {0};
        TimerShares shares = TimerShares.load(system);
        system.scan(BY_TIME, Optional.of(key(BY_TIME, pair(nowMillis + 1, 0))), (key, row) -> {
            Decoder in = untraced(row);
            Bytes id = in.bytes32();
            Bytes timer = key.slice(BY_TIME.length(), TIMER_BYTES);
            LogRecord record = shares.isForeign(timer.longAt(Long.BYTES), () -> routingKey(system, id))
                    ? LogRecord.sessionless(EntryKind.SESSION_TOUCH, timer)
                    : LogRecord.sessionless(EntryKind.USER, in.rest())
                            .firedBy(timer)
                            .tagged(tagOf(row));
            if (mayFire.test(record)) {
                records.add(record);
                bytes[0] += row.length();
            }
            return records.size() < limits.maxEntries() && bytes[0] < limits.maxBytes();
        });
        return records;
    }

    /** Passes on the id and the command of each pending timer, except those that another shard fires. */
    public static void forEach(StateView system, BiConsumer<Bytes, Bytes> timer) {
        TimerShares shares = TimerShares.load(system);
        system.scan(BY_TIME, Optional.of(BY_ID), (key, row) -> {
            Decoder in = untraced(row);
            Bytes id = in.bytes32();
            if (!shares.isForeign(key.longAt(BY_TIME.length() + Long.BYTES), () -> routingKey(system, id))) {
                timer.accept(id, in.rest());
            }
            return true;
        });
    }

    /** Returns a decoder of a row by time, at the timer's id. No length begins with the mark of a trace. */
    public static Decoder untraced(Bytes row) {
        int start = row.at(0) == TRACED ? 1 + TraceParent.BYTES : 0;
        return new Decoder("timer", row.slice(start, row.length() - start));
    }

    private static CallTag tagOf(Bytes row) {
        return row.at(0) == TRACED ? new CallTag.Sent(0, Optional.of(TraceParent.decode(row, 1))) : CallTag.NONE;
    }

    private static Bytes routingKey(StateView system, Bytes id) {
        return system.get(key(BY_ID, id))
                .filter(row -> row.length() > TIMER_BYTES)
                .map(row -> new Decoder("timer", row.slice(TIMER_BYTES, row.length() - TIMER_BYTES)).bytes32())
                .orElse(id);
    }

    private static Bytes key(Bytes prefix, Bytes rest) {
        return new Encoder(prefix.length() + rest.length())
                .raw(prefix)
                .raw(rest)
                .toBytes();
    }

    private static Bytes pair(long first, long second) {
        return new Encoder(2 * Long.BYTES).u64(first).u64(second).toBytes();
    }

    /** Starts a batch. The store must hold the previous one. */
    void begin(StateBatch batch) {
        StateView stored = store.view(Keyspace.SYSTEM);
        rows = new BatchTransaction(stored, batch, Keyspace.SYSTEM);
        if (pending == 0) {
            nextDueMillis = Long.MAX_VALUE;
        } else if (firstWasRemoved) {
            stored.scan(key(BY_TIME, pair(nextDueMillis, 0)), Optional.of(BY_ID), (key, row) -> {
                nextDueMillis = key.longAt(BY_TIME.length());
                return false;
            });
        }
        firstWasRemoved = false;
    }

    void drain(StateBatch batch) {
        if (changed && serial > 0) {
            batch.put(Keyspace.SYSTEM, COUNTS, pair(pending, serial));
        }
        changed = false;
    }

    Summary summary() {
        return pending == 0 ? Summary.NONE : new Summary(pending, nextDueMillis, shares.lastLsn());
    }

    boolean isPending(Bytes timer) {
        return rows.get(key(BY_TIME, timer)).isPresent();
    }

    /** Removes the timer that an entry fires, if any. It stays removed if the entry is refused or skipped. */
    void consume(LogEntry entry) {
        fired = Optional.empty();
        repeatAtMillis = OptionalLong.empty();
        if (entry.record().isConditional()) {
            fired = entry.record()
                    .timer()
                    .flatMap(timer -> rows.get(key(BY_TIME, timer)))
                    .map(row -> untraced(row).bytes32())
                    .map(id -> new Fired(id, routingKey(rows, id)));
            fired.ifPresent(timer -> cancel(timer.id()));
        }
    }

    /** Follows the entries that divide the timers in a split, and those that drop a timer of the other half. */
    void placed(LogEntry entry) {
        if (pending == 0) {
            return;
        }
        if (entry.kind() == EntryKind.PROMOTE) {
            Inheritance.in(entry.payload()).timers().ifPresent(share -> {
                shares = shares.with(new TimerShares.Split(entry.lsn().value(), serial, share));
                rows.put(TimerShares.KEY, shares.encode());
            });
        } else if (entry.kind() == EntryKind.SESSION_TOUCH && entry.payload().length() == TIMER_BYTES) {
            // A client can send this kind of record too, so the owner is checked again.
            rows.get(key(BY_TIME, entry.payload()))
                    .map(row -> untraced(row).bytes32())
                    .filter(id -> shares.isForeign(entry.payload().longAt(Long.BYTES), () -> routingKey(rows, id)))
                    .ifPresent(this::cancel);
        }
    }

    void savepoint() {
        savedPending = pending;
        savedSerial = serial;
        rows.savepoint();
    }

    void rollback() {
        rows.rollback();
        firstWasRemoved |= serial != savedSerial;
        pending = savedPending;
        serial = savedSerial;
    }

    /** Calls the application, and undoes its changes of timers if it refuses the entry. */
    ApplyResult apply(Application application, LogEntry entry, StateTransaction transaction) {
        savepoint();
        ApplyResult result;
        try {
            result = application.apply(entry, transaction);
        } catch (LevelTooLowException e) {
            if (store instanceof ExternalState) {
                throw e; // A refusal could not undo what the application has changed so far.
            }
            result = ApplyResult.refusal(e.getMessage());
        }
        if (result.refused()) {
            rollback();
            effects.undo();
            if (fired.isPresent() && repeatAtMillis.isPresent()) {
                schedule(
                        fired.get().id(),
                        repeatAtMillis.getAsLong(),
                        entry.payload(),
                        fired.get().routingKey(),
                        entry.record().trace().flatMap(TraceParent::nextHop));
            }
        }
        return result;
    }

    @Override
    public boolean isAvailable() {
        return versions.current().featureLevel() >= VersionSupport.EMBEDDING;
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command) {
        schedule(id, dueMillis, command, id);
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command, Bytes routingKey) {
        schedule(id, dueMillis, command, routingKey, Optional.empty());
    }

    @Override
    public void schedule(Bytes id, long dueMillis, Bytes command, Bytes routingKey, Optional<TraceParent> trace) {
        if (!isAvailable()) {
            throw new LevelTooLowException();
        }
        boolean keyed = !routingKey.equals(id);
        long bytes = (long) id.length() + command.length() + (keyed ? routingKey.length() : 0);
        if (bytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "a timer's id and command have " + bytes + " bytes, and the limit is " + MAX_BYTES);
        }
        cancel(id);
        long due = Math.max(0, dueMillis);
        Bytes timer = pair(due, ++serial);
        rows.put(
                key(BY_ID, id),
                keyed ? new Encoder().raw(timer).bytes32(routingKey).toBytes() : timer);
        Encoder row = new Encoder(Integer.BYTES + (int) bytes);
        trace.ifPresent(parent -> row.u8(TRACED & 0xff).raw(parent.encode()));
        rows.put(key(BY_TIME, timer), row.bytes32(id).raw(command).toBytes());
        effects.scheduled(id, timer, command, routingKey);
        nextDueMillis = Math.min(nextDueMillis, due);
        pending++;
        changed = true;
    }

    @Override
    public void repeatIfRefused(long dueMillis) {
        repeatAtMillis = OptionalLong.of(dueMillis);
    }

    @Override
    public boolean cancel(Bytes id) {
        Optional<Bytes> timer = pending == 0 ? Optional.empty() : rows.get(key(BY_ID, id));
        if (timer.isPresent()) {
            rows.delete(key(BY_ID, id));
            rows.delete(key(BY_TIME, timer.get().slice(0, TIMER_BYTES)));
            firstWasRemoved |= timer.get().longAt(0) <= nextDueMillis;
            effects.cancelled(id);
            pending--;
            changed = true;
        }
        return timer.isPresent();
    }
}
