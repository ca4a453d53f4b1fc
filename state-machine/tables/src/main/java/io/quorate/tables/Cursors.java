package io.quorate.tables;

import io.quorate.tables.CursorCipher.Part;
import io.quorate.tables.keys.Span;
import io.quorate.tables.keys.StoreKeys;
import io.quorate.wal.log.Bytes;
import java.util.Base64;

/**
 * A position is one byte for the direction, and then a key of the store, which names the table or index. A cursor is a position in URL-safe
 * Base64, which {@link CursorCipher} has sealed from feature level 14 on. Neither names a shard, so both survive a split.
 */
final class Cursors {
    private static final Bytes ASCENDING = Bytes.wrap(new byte[] {0});
    private static final Bytes DESCENDING = Bytes.wrap(new byte[] {1});

    private Cursors() {}

    /** @param key without the span's prefix */
    static Bytes position(Span span, Bytes key) {
        return StoreKeys.join(StoreKeys.join(span.descending() ? DESCENDING : ASCENDING, span.prefix()), key);
    }

    /** Compares two positions of one range in the order in which it is read. */
    static int compare(Bytes first, Bytes second) {
        return first.startsWith(DESCENDING) ? second.compareTo(first) : first.compareTo(second);
    }

    static String format(Bytes position) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(position.toArray());
    }

    static Bytes parse(String cursor) {
        try {
            return Bytes.wrap(Base64.getUrlDecoder().decode(cursor));
        } catch (IllegalArgumentException malformed) {
            throw foreign();
        }
    }

    /** Returns what is left of a span after a cursor. A cursor is input, so it must not lead outside the span. */
    static Span rest(Span span, String cursor, CursorSeal seal) {
        Bytes position = seal.open(Part.CURSOR, parse(cursor));
        if (!position.startsWith(span.descending() ? DESCENDING : ASCENDING)
                || !span.contains(StoreKeys.tail(position, 1))) {
            throw foreign();
        }
        return span.after(StoreKeys.tail(position, 1));
    }

    static Refusal foreign() {
        return Refusal.of(Refusal.BAD_REQUEST, "the cursor does not belong to this query");
    }

    static int checkedLimit(int limit) {
        if (limit < 1 || limit > Span.MAX_PAGE_ROWS) {
            throw Refusal.of(
                    Refusal.BAD_REQUEST,
                    "the limit of a page is " + limit + ", and must be from 1 to " + Span.MAX_PAGE_ROWS);
        }
        return limit;
    }
}
