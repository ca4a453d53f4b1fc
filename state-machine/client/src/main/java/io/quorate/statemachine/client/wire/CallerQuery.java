package io.quorate.statemachine.client.wire;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * Puts the name of its caller before a query, on the way from a node's port to an application of tables. A client can send the same bytes,
 * so each place where a query enters a node must call {@link #as}. Nothing of it is stored.
 *
 * <pre>
 * the byte 0xfe, the string "Caller" as an element of a tuple, u16 length, the name in UTF-8, the query
 * </pre>
 */
public final class CallerQuery {
    private static final Bytes START = Bytes.wrap(new byte[] {(byte) 0xfe, 2, 'C', 'a', 'l', 'l', 'e', 'r', 0});
    private static final int NAME_AT = START.length() + Short.BYTES;

    private CallerQuery() {}

    /** Returns a query with this caller in place of any that it names. */
    public static Bytes as(Optional<String> caller, Bytes query) {
        Bytes plain = anonymous(query);
        return caller.isEmpty()
                ? plain
                : new Encoder(NAME_AT + caller.get().length() + plain.length())
                        .raw(START)
                        .text16(caller.get())
                        .raw(plain)
                        .toBytes();
    }

    /** Returns a query without any caller's name. */
    public static Bytes anonymous(Bytes query) {
        Bytes rest = query;
        for (int end = endOfName(rest); end > 0; end = endOfName(rest)) {
            rest = rest.slice(end, rest.length() - end);
        }
        return rest;
    }

    public static Optional<String> callerOf(Bytes query) {
        int end = endOfName(query);
        return end <= NAME_AT
                ? Optional.empty()
                : Optional.of(query.slice(NAME_AT, end - NAME_AT).utf8());
    }

    /** Returns 0 unless the query begins with a whole name. */
    private static int endOfName(Bytes query) {
        if (query.length() < NAME_AT || query.at(0) != START.at(0) || !query.startsWith(START)) {
            return 0;
        }
        int end = NAME_AT + ((query.at(NAME_AT - 2) & 0xff) << 8 | query.at(NAME_AT - 1) & 0xff);
        return end <= query.length() ? end : 0;
    }
}
