package io.quorate.server.api;

import io.quorate.statemachine.node.ChangePosition;
import io.quorate.wal.log.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * How far one watcher has been served, down to the byte within an event. It holds no page, so a watcher that stalls in the middle of a
 * large event costs one chunk. Not thread-safe.
 */
final class ChangeCursor {
    static final int CHUNK_BYTES = 16 << 10;

    private final Predicate<Bytes> keys;
    private ChangePosition position;
    private long events;

    /** The bytes of the next event that were taken. */
    private long offset;

    ChangeCursor(ChangePosition position, Predicate<Bytes> keys) {
        this.position = position;
        this.keys = keys;
    }

    ChangePosition position() {
        return position;
    }

    /** Returns the number of events that were taken whole. */
    long events() {
        return events;
    }

    boolean isBetweenEvents() {
        return offset == 0;
    }

    /**
     * Adds to a chunk from a page that continues the position, and returns true if it reached the page's end.
     *
     * @param limit the value of {@link #events} at which it stops
     * @param id gives the id of the event at a position
     */
    boolean take(ChangePage page, ByteArrayOutputStream chunk, long limit, Function<ChangePosition, String> id) {
        if (page.after().compareTo(position) > 0 || page.end().compareTo(position) < 0) {
            throw new IllegalStateException(
                    "the page from " + page.after() + " to " + page.end() + " does not continue " + position);
        }
        for (ChangePage.Event event : page.events()) {
            if (event.lsn().compareTo(position.lsn()) > 0) {
                List<Bytes> pieces = event.pieces(keys, () -> id.apply(position.at(event.lsn())));
                if (events == limit || !copy(pieces, chunk)) {
                    return false;
                }
                offset = 0;
                position = position.at(event.lsn());
                events += pieces.isEmpty() ? 0 : 1;
            }
        }
        position = page.end();
        return true;
    }

    /** Splits only an event that is larger than a chunk, and never its last piece, which has the id. */
    private boolean copy(List<Bytes> pieces, ByteArrayOutputStream chunk) {
        long left = pieces.stream().mapToLong(Bytes::length).sum() - offset;
        int room = CHUNK_BYTES - chunk.size();
        if (left > room && chunk.size() > 0) {
            return false;
        }
        long end = offset
                + (left <= room
                        ? left
                        : Math.min(room, left - pieces.get(pieces.size() - 1).length()));
        long skip = offset;
        for (Bytes piece : pieces) {
            int from = (int) Math.min(skip, piece.length());
            int length = (int) Math.min(piece.length() - from, end - offset);
            chunk.writeBytes(piece.slice(from, length).toArray());
            skip -= from;
            offset += length;
            if (from + length < piece.length()) {
                return false;
            }
        }
        return true;
    }
}
