package io.quorate.tables;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.Timers;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.messages.MessageRequests;
import io.quorate.tables.messages.Sending;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What a command's handler reads and changes. Reads see the earlier writes, and all changes take effect together or not at all.
 *
 * <p>Every replica runs the handler, so it must depend only on its request and on this object, and have no other effects. Take the time from
 * {@link #now} and random numbers from {@link #random}, reach other shards through {@link #send}, and the outside world through
 * {@link #emit}.
 *
 * <p>A method throws a {@link Refusal}, and has then changed nothing, if a value cannot be stored, or if a key or an event belongs to another
 * shard. Using a table, an index or an outbox before the version that adds it is a bug, and halts the replica. Using one after
 * the version that drops it is a failure of the handler.
 */
@Stable
public final class Writes extends Reads {
    private static final Duration LONGEST_DELAY = Duration.ofDays(1_000_000);

    /** How long a timer waits before it tries again after a passing refusal. It is part of every apply function, and must not change. */
    private static final long UNREADY_DELAY_MILLIS = 10_000;

    /** Even with each byte escaped, a message then fits an entry of the smallest preset. */
    private static final int MAX_MESSAGE_BYTES = 100 << 10;

    /** Such a row still fits the answer and the line of an export. A larger one from before this limit may keep its size. */
    private static final int MAX_ROW_BYTES = 8 << 20;

    private final LogEntry entry;
    private final StateTransaction transaction;
    private final EmitTimes emitTimes;
    private final CommandContext context;
    private final boolean checksOwnership;
    final Sending sending;
    private Emitting emitting;

    @SuppressWarnings("checkstyle:ParameterNumber") // It only holds them.
    Writes(
            Layout layout,
            CommandContext context,
            StateTransaction transaction,
            KeyUse keys,
            EmitTimes emitTimes,
            CursorSeal seal) {
        super(layout, transaction, false, Optional.of(keys), () -> context.caller(transaction.featureLevel()), seal);
        this.checksOwnership = keys != KeyUse.IGNORED || !transaction.ownsEveryKey();
        this.context = context;
        this.entry = context.entry;
        this.emitTimes = emitTimes;
        this.transaction = transaction;
        this.sending = new Sending(
                context.entry, context.request, context.ofMessage, () -> context.revision(transaction), transaction);
    }

    /**
     * Inserts a row, or replaces the one with the same key, and returns the argument. Fields that a later version adds are not stored.
     *
     * @throws Refusal if another row has the same values in a unique index, the row exceeds 8 MiB, or it would lose the value of a field that
     *     the request's sender does not know
     */
    public <R extends Record> R put(Table<?, R> table, R row) {
        return write(table, row, true);
    }

    /**
     * Inserts a row, and returns the argument.
     *
     * @throws Refusal if a row has the same key, or the same values in a unique index
     */
    public <R extends Record> R insert(Table<?, R> table, R row) {
        return write(table, row, false);
    }

    private <R extends Record> R write(Table<?, R> table, R row, boolean replaces) {
        StoredTable<R> stored = writable(table);
        Bytes value = stored.encode(row);
        Bytes key = table.fields.keyOf(table.prefix, row);
        checkOwnsRow(key, table.prefix);
        if (!replaces && transaction.get(key).isPresent()) {
            throw Refusal.of(Refusal.DUPLICATE_KEY, stored + " already has a row with this key");
        }
        if (value.length() > MAX_ROW_BYTES
                && transaction.featureLevel() >= VersionSupport.SERVICES
                && value.length() > transaction.get(key).map(Bytes::length).orElse(0)) {
            throw Refusal.of(Refusal.BAD_VALUE, "a row of " + stored + " exceeds " + MAX_ROW_BYTES + " bytes");
        }
        context.erasures.check(stored, key, value, transaction);
        if (stored.captures().isEmpty()) {
            stored.put(transaction, key, row, value);
        } else {
            emitting().write(stored, key, () -> stored.put(transaction, key, row, value));
        }
        return row;
    }

    /** Deletes a row and cancels its timer. Returns false if there was no such row. */
    public <K extends Record> boolean delete(Table<K, ?> table, K key) {
        StoredTable<?> stored = writable(table);
        Bytes storeKey = stored.storeKey(key);
        checkOwnsRow(storeKey, table.prefix);
        Optional<Bytes> value = transaction.get(storeKey);
        value.ifPresent(present -> context.erasures.deleted(stored, storeKey, present));
        value.ifPresent(
                present -> emitting().write(stored, storeKey, () -> stored.delete(transaction, storeKey, present)));
        return value.isPresent();
    }

    /**
     * Sets a row's timer, and replaces an earlier one. After the delay the shard applies the request once, unless the timer was cancelled or
     * the row deleted. The timer may be late, but is never early. If its handler needs an index that is not ready, it waits for that.
     *
     * @param request one that the schema declares as a {@linkplain Schema.Builder#timer timer}, with the row's routing key
     * @throws Refusal if the row does not exist, so put it first; or if the request has another routing key, or takes more than about 200 KiB
     */
    public <K extends Record> void schedule(Table<K, ?> table, K key, Duration delay, Request<?> request) {
        StoredTable<?> stored = writable(table);
        Handler<?, ?> handler = layout.handler(request);
        layout.checkNotDropped(handler.type());
        if (handler.kind() != Handler.Kind.TIMER || handler.since() > version()) {
            throw new IllegalStateException(handler.name() + " is not declared as a timer in version " + version());
        }
        Bytes id = stored.storeKey(key);
        Bytes routingKey = ownedRoutingKey(id, table.prefix);
        Bytes command = encoded("timer " + handler.shownName(), () -> handler.encode(request));
        context.erasures.checkForwarded(layout, handler, command, transaction);
        if (transaction.get(id).isEmpty()) {
            throw Refusal.of(Refusal.BAD_VALUE, "a timer needs its row in " + stored);
        } else if (!RoutingKeys.ofRequest(command).equals(routingKey)) {
            throw Refusal.of(
                    Refusal.BAD_VALUE,
                    "the first field of " + handler.shownName() + " must be the routing key of its row in " + stored);
        } else if (delay.compareTo(LONGEST_DELAY) > 0) {
            throw Refusal.of(Refusal.BAD_VALUE, "the delay of a timer exceeds " + LONGEST_DELAY.toDays() + " days");
        } else if ((long) id.length() + command.length() + routingKey.length() > Timers.MAX_BYTES) {
            throw Refusal.of(Refusal.BAD_VALUE, "a timer and its key exceed " + Timers.MAX_BYTES + " bytes");
        }
        long delayMillis = delay.isNegative() ? 0 : delay.plusNanos(999_999).toMillis();
        transaction
                .timers()
                .schedule(id, entry.timestampMillis() + delayMillis, command, routingKey, context.nextHop());
    }

    /** Cancels a row's timer, even if it is due already. Returns false if none was pending. */
    public <K extends Record> boolean cancel(Table<K, ?> table, K key) {
        Bytes id = writable(table).storeKey(key);
        ownedRoutingKey(id, table.prefix);
        return transaction.timers().cancel(id);
    }

    /**
     * Stores an event for the outbox's consumers.
     *
     * @throws Refusal if it takes more than 8 MiB, or its routing key more than 100 KiB; or with {@link Refusal#BACKLOG_FULL}, after which a timer or
     *     a message is tried again
     */
    public <E extends Record> void emit(Outbox<E> outbox, E event) {
        layout.checkNotDropped(outbox);
        if (outbox.table.isPresent()) {
            throw new IllegalStateException(outbox + " gets only the changes of " + outbox.table.get());
        }
        Bytes value = encoded(outbox, () -> layout.events(outbox).encode(event));
        emitting().emit(outbox, event, value, ownedRoutingKey(value, Bytes.EMPTY));
    }

    private Emitting emitting() {
        if (emitting == null) {
            emitting = new Emitting(
                    layout,
                    transaction,
                    Emitting.emitter(layout, entry, transaction, this::revision, emitTimes)
                            .tracedBy(context.trace),
                    this::passing);
        }
        return emitting;
    }

    /**
     * Sends a command to its routing key, in whichever shard of the route that is. It is stored with this command's writes, and applied
     * later, exactly once. The messages from one routing key to another are applied in the order in which they were sent. Their results are
     * dropped, so a receiver that must answer sends a message of its own. A refused message is kept for the operator.
     *
     * @param command one that the schema declares as a {@linkplain Schema.Builder#message message} or a command
     * @throws Refusal if it is of another schema or takes more than 100 KiB, or if the command sends more than a million messages or 128 MiB; or with
     *     {@link Refusal#BACKLOG_FULL}, after which a timer or a message is tried again
     */
    public void send(Request<?> command) {
        if (!layout.declares(command) && transaction.featureLevel() >= VersionSupport.SERVICES) {
            throw Refusal.of(
                    Refusal.BAD_VALUE,
                    command.getClass().getSimpleName()
                            + " is a request of another application, which no message can reach;"
                            + " emit an event to an outbox, and let its relay call that application");
        }
        Handler<?, ?> handler = layout.handler(command);
        layout.checkNotDropped(handler.type());
        if (handler.kind() != Handler.Kind.MESSAGE && handler.kind() != Handler.Kind.COMMAND) {
            throw new IllegalStateException(handler.name() + " is declared neither as a message nor as a command");
        } else if (handler.since() > version()) {
            throw layout.lacks("the request " + handler.name());
        }
        Bytes request = encoded("message " + handler.shownName(), () -> handler.encode(command));
        context.erasures.checkForwarded(layout, handler, request, transaction);
        if (request.length() > MAX_MESSAGE_BYTES) {
            throw Refusal.of(Refusal.BAD_VALUE, "a message exceeds " + MAX_MESSAGE_BYTES + " bytes");
        }
        MessageRequests.levelObjection(transaction).ifPresent(tooLow -> {
            throw passing(Refusal.of(Refusal.BAD_REQUEST, tooLow));
        });
        sending.send(handler.name(), request, context.nextHop()).ifPresent(objection -> {
            if (objection.shortage() == Sending.Shortage.EXCESS) {
                throw Refusal.of(Refusal.BAD_VALUE, objection.reason());
            }
            Refusal refusal = new Refusal(Refusal.BACKLOG_FULL, objection.reason());
            if (objection.shortage() == Sending.Shortage.FULL) {
                context.noteJam();
            }
            throw context.ofMessage && objection.shortage() == Sending.Shortage.HOPELESS ? refusal : passing(refusal);
        });
    }

    /** Returns the leader's clock at this command, to within 50 ms. It is the same on every replica, and never goes back. */
    public Instant now() {
        return Instant.ofEpochMilli(transaction.wallClockMillis(entry));
    }

    /**
     * Returns this command's revision, which is higher than that of any earlier command for the same routing key. It suits a row's version,
     * or a generated id beside the routing key. Another shard may use the same number, and so may an imported row from elsewhere, so store a row with
     * such an id by {@link #insert}. It jumps to a number near 2^51 after a restore, and after an import.
     */
    public long revision() {
        return context.revision(transaction);
    }

    /** Returns a generator that gives the same numbers on every replica. They can be predicted, so they do not suit secrets. */
    public RandomGenerator random() {
        return context.random();
    }

    @Override
    void checkReadable(Range<?> range) {
        layout.checkNotDropped(range.table);
        if (range.index.isPresent() && !layout.has(range.index.get())) {
            // A refusal would differ from the result of a replica that has the older build.
            throw layout.lacks(range.index.get());
        }
        range.routingKey().ifPresent(this::checkOwns);
        if (transaction.featureLevel() >= VersionSupport.KEY_CHECKS) { // Release 0.7 finds no rows there.
            range.laterRoutingKey().ifPresent(this::checkOwns);
            range.interval()
                    .filter(it -> !it.isOpen() || transaction.featureLevel() >= VersionSupport.SERVICES)
                    .ifPresent(interval -> checkOwns(range, interval));
        }
        try {
            checkReady(range);
        } catch (Refusal unready) {
            throw passing(unready);
        }
    }

    /** The cause will pass, so a client tries again with the same idempotency key, and a timer or a message must not be lost. */
    private Refusal passing(Refusal refusal) {
        return passing(refusal, context, transaction);
    }

    static Refusal passing(Refusal refusal, CommandContext context, StateTransaction transaction) {
        transaction.forgetKeyIfRefused();
        transaction.timers().repeatIfRefused(context.entry.timestampMillis() + UNREADY_DELAY_MILLIS);
        context.notePassing(refusal);
        return refusal;
    }

    @Override
    boolean checksOwnership() {
        return checksOwnership;
    }

    private void checkOwnsRow(Bytes key, Bytes prefix) {
        if (checksOwnership) {
            ownedRoutingKey(key, prefix);
        }
    }

    private Bytes ownedRoutingKey(Bytes key, Bytes prefix) {
        Bytes routingKey = RoutingKeys.of(key, prefix.length());
        checkOwns(routingKey);
        return routingKey;
    }

    private <R extends Record> StoredTable<R> writable(Table<?, R> table) {
        StoredTable<R> stored = layout.table(table);
        if (!stored.exists()) {
            throw layout.lacks(table);
        }
        return stored;
    }

    private static Bytes encoded(Object target, Supplier<Bytes> encoder) {
        try {
            return encoder.get();
        } catch (CodecException e) {
            throw Refusal.of(Refusal.BAD_VALUE, "bad value for " + target + ": " + e.getMessage());
        }
    }
}
