package io.quorate.tables.messages;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.keys.Revisions;
import io.quorate.tables.keys.Span;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.tables.wire.Counts.Load;
import io.quorate.tables.wire.Messages.Id;
import io.quorate.tables.wire.Messages.Refused;
import io.quorate.tables.wire.Messages.Resolve;
import io.quorate.tables.wire.RefusalText;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tables.wire.Reserved.RawRow;
import io.quorate.tables.wire.RoutingKeys;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.VersionSupport;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the messages that their handlers have refused, for an operator. They are the events of an outbox, so a split divides them.
 *
 * <p>From feature level 13, the reason and the code have a row of their own. No check compares its value, and no step of a trim reads it, so
 * builds may word a refusal differently.
 */
public final class RefusedMessages {
    /** Bounds the time of one count. */
    static final int MAX_COUNTED = 10_000;

    private static final int PAGE_ROWS = 256;
    /** No declared outbox has a space in its name. */
    private static final Bytes PREFIX = new TupleWriter()
            .integer(StoreKeys.EVENTS)
            .string("refused messages")
            .toBytes();

    private static final Span ALL = Span.of(PREFIX, 0);
    private static final Bytes WORDINGS =
            new TupleWriter().integer(0).string("refusals").toBytes();

    private record Wording(String reason, Optional<String> code) {
        static final TupleCodec<Wording> CODEC = Codecs.NEWEST.of(Wording.class);
    }

    private RefusedMessages() {}

    public static boolean isOne(Bytes key) {
        return key.startsWith(PREFIX);
    }

    public static boolean isWording(Bytes key) {
        return key.startsWith(WORDINGS);
    }

    private static Bytes wordingKey(Bytes key) {
        return StoreKeys.join(WORDINGS, StoreKeys.tail(key, PREFIX.length()));
    }

    /** Deletes the row of any event, with its wording if it is a refused message that has one. */
    public static void deleteEvent(StateTransaction transaction, Bytes key) {
        transaction.delete(key);
        if (key.startsWith(PREFIX) && transaction.get(wordingKey(key)).isPresent()) {
            transaction.delete(wordingKey(key));
        }
    }

    private static Bytes withWording(StateView view, Bytes key, Bytes row) {
        return view.get(wordingKey(key))
                .map(Wording.CODEC::decode)
                .map(wording -> {
                    Refused kept = Refused.CODEC.decode(row);
                    return Refused.CODEC.encode(
                            new Refused(kept.atMillis(), kept.request(), wording.reason(), wording.code()));
                })
                .orElse(row);
    }

    static void keep(StateTransaction transaction, Bytes request, long revision, long millis, RefusalText refusal) {
        Bytes key = new TupleWriter()
                .raw(PREFIX)
                .string(RoutingKeys.ofRequest(request).utf8())
                .integer(revision)
                .toBytes();
        // The round trip replaces a lone surrogate, which a tuple cannot hold.
        String reason = Bytes.utf8(refusal.message()).utf8();
        if (transaction.featureLevel() < VersionSupport.SERVICES) {
            transaction.put(key, Refused.CODEC.encode(new Refused(millis, request, reason, refusal.code())));
        } else {
            transaction.put(key, Refused.CODEC.encode(new Refused(millis, request, "", Optional.empty())));
            transaction.put(wordingKey(key), Wording.CODEC.encode(new Wording(reason, refusal.code())));
            count(transaction, request, 1);
        }
    }

    /** Counts the kept messages of each request, so that its senders can stop before they fill the disk. */
    private static void count(StateTransaction transaction, Bytes request, int sign) {
        if (MessageQueue.isCounting(transaction)) {
            String name = new TupleReader(request).string();
            Bytes key = LedgerKeys.of(LedgerKeys.REFUSED, name);
            Load load = transaction
                    .get(key)
                    .map(Load.CODEC::decode)
                    .orElse(new Load(name, 0, 0))
                    .plus(sign, (long) sign * request.length());
            if (load.messages() == 0) {
                transaction.delete(key);
            } else {
                transaction.put(key, Load.CODEC.encode(load));
            }
        }
    }

    /** Notes that a trim drops an event, which may be a refused message. */
    public static void trimmed(StateTransaction transaction, RawRow event) {
        if (event.key().startsWith(PREFIX)) {
            count(transaction, Refused.CODEC.decode(event.row()).request(), -1);
        }
    }

    /** Those from before feature level 13 are in no sum, so only a bounded scan finds them. */
    static long count(StateView view) {
        long[] summed = {0};
        view.scanPrefix(LedgerKeys.REFUSED, (key, row) -> {
            summed[0] += Load.CODEC.decode(row).messages();
            return true;
        });
        long[] count = {0};
        ALL.scan(view, (key, row) -> ++count[0] < MAX_COUNTED);
        return count[0] < MAX_COUNTED ? count[0] : Math.max(summed[0], count[0]);
    }

    static void forEach(StateView view, Consumer<Bytes> request) {
        ALL.scan(view, (key, row) -> {
            request.accept(Refused.CODEC.decode(row).request());
            return true;
        });
    }

    static RawPage page(StateView view, Optional<Bytes> after) {
        return after.map(tail -> ALL.after(StoreKeys.join(PREFIX, tail)))
                .orElse(ALL)
                .page(view, PAGE_ROWS, (key, row) -> withWording(view, key, row));
    }

    /** Returns the number of messages that it has found. */
    static int resolve(Resolve command, LogEntry entry, StateTransaction transaction) {
        long revision = Revisions.of(entry, transaction);
        int found = 0;
        for (Bytes tail : command.rows()) {
            Bytes key = StoreKeys.join(PREFIX, tail);
            Optional<Bytes> row = transaction.get(key);
            if (row.isPresent() && transaction.owns(RoutingKeys.of(tail, 0))) {
                deleteEvent(transaction, key);
                Bytes request = Refused.CODEC.decode(row.get()).request();
                count(transaction, request, -1);
                if (command.sendAgain()) {
                    MessageQueue.add(entry, transaction, "", new Id(revision, found), request);
                }
                found++;
            }
        }
        return found;
    }
}
