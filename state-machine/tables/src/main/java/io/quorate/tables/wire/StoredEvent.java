package io.quorate.tables.wire;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.TraceParent;
import java.util.Optional;

/**
 * The value of an event's row. That is the event's tuple alone if its header is empty. Otherwise the byte {@code 0xfe}, with which no tuple
 * begins, and the header as an element of bytes come before it.
 */
public record StoredEvent(Header header, Bytes value) {
    /**
     * @param firstId the id that the event had before an operator sent it again
     * @param traceparent the span of the traced command that has emitted it
     */
    public record Header(Optional<String> firstId, Optional<String> traceparent) {
        public static final Header EMPTY = new Header(Optional.empty(), Optional.empty());

        private static final TupleCodec<Header> CODEC = Codecs.NEWEST.lenient().of(Header.class);
    }

    public static StoredEvent decode(Bytes stored) {
        if (!stored.startsWith(Reserved.MARK)) {
            return new StoredEvent(Header.EMPTY, stored);
        }
        TupleReader in = new TupleReader(stored.slice(1, stored.length() - 1));
        return new StoredEvent(Header.CODEC.decode(in.bytes()), in.rest());
    }

    public Bytes encode() {
        return header.equals(Header.EMPTY)
                ? value
                : new TupleWriter()
                        .raw(Reserved.MARK)
                        .bytes(Header.CODEC.encode(header))
                        .raw(value)
                        .toBytes();
    }

    /** Returns the id that consumers see for the event that is stored under a key. */
    public String id(EventKey key) {
        return header.firstId().orElseGet(key::id);
    }

    /** Returns the event as it is emitted again. It keeps its id. */
    public StoredEvent resent(EventKey key) {
        return new StoredEvent(new Header(Optional.of(id(key)), header.traceparent()), value);
    }

    public StoredEvent tracedBy(TraceParent span) {
        return new StoredEvent(new Header(header.firstId(), Optional.of(span.header())), value);
    }
}
