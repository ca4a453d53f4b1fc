package io.quorate.tables.outbox;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Advance;
import io.quorate.tables.wire.OutboxRequests.Claim;
import io.quorate.tables.wire.OutboxRequests.Claimed;
import io.quorate.tables.wire.OutboxRequests.Extend;
import io.quorate.tables.wire.OutboxRequests.ReadReady;
import io.quorate.tables.wire.OutboxRequests.ReadSetAside;
import io.quorate.tables.wire.OutboxRequests.Ready;
import io.quorate.tables.wire.OutboxRequests.Request;
import io.quorate.tables.wire.OutboxRequests.ResendRows;
import io.quorate.tables.wire.OutboxRequests.Reset;
import io.quorate.tables.wire.OutboxRequests.Resolve;
import io.quorate.tables.wire.OutboxRequests.Settle;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.util.OptionalLong;

/** Answers the {@link OutboxRequests}. Each method throws {@link CodecException} for a bad one. */
public final class Outboxes {
    /**
     * What a query knows of its replica.
     *
     * @param leases whether it takes the commands
     * @param renumbering the distance between the revision and the LSN of its next entry
     */
    public record Shard(boolean leases, OptionalLong renumbering) {}

    private Outboxes() {}

    public static Bytes query(StoredOutbox outbox, Request query, Shard shard, StateView view) {
        if (query instanceof ReadReady read) {
            check("the number of events", read.maxEvents(), 1, OutboxRequests.MAX_EVENTS);
            return Ready.CODEC.encode(ReadyEvents.read(outbox, read, shard, view));
        } else if (query instanceof ReadSetAside read) {
            return RawPage.CODEC.encode(SetAsideEvents.page(outbox, read.after(), view));
        }
        throw new CodecException("the command of an outbox was sent as a query");
    }

    /** @param captures whether a version up to the shard's has declared the outbox for a table's changes */
    public static void validate(StoredOutbox outbox, boolean captures, Request command) {
        switch (command) {
            case Claim claim -> {
                checkLease(claim.leaseMillis());
                check("the number of attempts", claim.maxAttempts(), 1, Integer.MAX_VALUE);
                check("the number of events", claim.events().size(), 1, OutboxRequests.MAX_EVENTS);
            }
            case Extend extend -> checkLease(extend.leaseMillis());
            case Settle settle ->
                check("the reason's length", settle.reason().length(), 0, OutboxRequests.MAX_REASON_CHARS);
            case ResendRows _ -> checkCapture(outbox, outbox.source().isPresent());
            case Reset _ -> checkCapture(outbox, captures);
            case Advance _, Resolve _ -> {}
            case ReadReady _, ReadSetAside _ ->
                throw new CodecException("the query of an outbox was sent as a command");
        }
    }

    private static void checkLease(long millis) {
        check("the lease in milliseconds", millis, OutboxRequests.MIN_LEASE_MILLIS, OutboxRequests.MAX_LEASE_MILLIS);
    }

    private static void check(String what, long value, long least, long most) {
        if (value < least || value > most) {
            throw new CodecException(what + " is " + value + ", and must be from " + least + " to " + most);
        }
    }

    private static void checkCapture(StoredOutbox outbox, boolean captures) {
        if (!captures) {
            throw new CodecException("outbox " + outbox.name() + " does not capture the changes of a table");
        }
    }

    /** @param command has passed {@link #validate} */
    public static Bytes apply(
            StoredOutbox outbox, Request command, LogEntry entry, Emitter emitter, StateTransaction transaction) {
        return switch (command) {
            case Claim claim -> Claimed.CODEC.encode(new Leases(outbox, entry, transaction).claim(claim));
            case Extend extend -> Extend.ANSWER.encode(new Leases(outbox, entry, transaction).extend(extend));
            case Settle settle -> {
                new Leases(outbox, entry, transaction).settle(settle);
                yield Bytes.EMPTY;
            }
            case Advance _ -> {
                boolean wasDue = Captures.step(outbox, entry, emitter, transaction);
                emitter.load(outbox).store(transaction, entry.timestampMillis());
                yield Advance.ANSWER.encode(wasDue);
            }
            case ResendRows _ -> {
                Captures.beginPass(outbox, transaction);
                yield Bytes.EMPTY;
            }
            case Resolve resolve ->
                Resolve.ANSWER.encode(SetAsideEvents.resolve(outbox, resolve, entry, emitter, transaction));
            case Reset _ -> {
                Captures.reset(outbox, transaction);
                yield Bytes.EMPTY;
            }
            case ReadReady _, ReadSetAside _ -> throw new IllegalStateException("a query was applied: " + command);
        };
    }

    /** Returns the name of the outbox to which a name in the keys of {@link StoreKeys#EVENTS} belongs. */
    public static String outboxOf(String storedName) {
        int space = storedName.indexOf(' ');
        return space < 0 ? storedName : storedName.substring(0, space);
    }

    /** Deletes an event, a hold or a set-aside event whose routing key has gone to another shard. */
    public static void trim(StoredOutbox outbox, RawRow row, LogEntry entry, StateTransaction transaction) {
        TupleReader in = new TupleReader(row.key());
        in.skip();
        in.skip();
        Bytes tail = in.rest();
        if (outbox.isReset(new TupleReader(tail).string())) {
            return;
        }
        transaction.delete(row.key());
        OutboxLoad load = OutboxLoad.of(outbox, transaction);
        if (row.key().startsWith(outbox.events())) {
            load.removed(EventKey.decode(tail).revision(), row.key(), row.row());
        } else if (row.key().startsWith(outbox.setAside())) {
            load.countSetAside(-1, row.key(), row.row());
        }
        load.storeUnlessEmpty(transaction, entry.timestampMillis());
    }
}
