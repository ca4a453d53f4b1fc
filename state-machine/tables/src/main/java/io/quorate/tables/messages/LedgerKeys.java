package io.quorate.tables.messages;

import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.UUID;

/**
 * The keys of the rows that make up a {@link MessageLedger}. Each is a tuple:
 *
 * <pre>
 * (0, "messages")              the {@link QueueHead}
 * (5, origin)                  the marks of one origin at its receiver
 * (6, "log")                   present once the shard counts; the id of its log, or no bytes
 * (6, "origin", origin)        the position of the last message of an earlier origin
 * (6, "channel", log, keys)    what one receiver has confirmed
 * (6, "refused", request)      the number and the size of the refused messages
 * (6, "loss", id)              messages that are undone or missing
 * (6, "journal", "sent")       the extent of a journal; the other one is "applied"
 * (6, "rewind", log, origin, keys)
 *                              between the steps of a rewind, the last message that the receiver still has
 * </pre>
 *
 * <p>In place of an origin, a key may have the id of a series. That row holds what {@link OriginFolding} has folded.
 */
public final class LedgerKeys {
    public static final Bytes QUEUE_HEAD =
            new TupleWriter().integer(0).string("messages").toBytes();
    public static final Bytes MARKS = new TupleWriter().integer(5).toBytes();
    public static final Bytes COUNTS = new TupleWriter().integer(6).toBytes();
    public static final Bytes LOG = named("log");
    public static final Bytes ORIGINS = named("origin");
    public static final Bytes CHANNELS = named("channel");
    public static final Bytes REFUSED = named("refused");
    public static final Bytes LOSSES = named("loss");
    public static final Bytes JOURNALS = named("journal");
    static final Bytes REWINDS = named("rewind");

    private LedgerKeys() {}

    private static Bytes named(String name) {
        return of(COUNTS, name);
    }

    public static Bytes of(Bytes prefix, UUID id) {
        return new TupleWriter().raw(prefix).uuid(id).toBytes();
    }

    public static Bytes of(Bytes prefix, String name) {
        return new TupleWriter().raw(prefix).string(name).toBytes();
    }
}
