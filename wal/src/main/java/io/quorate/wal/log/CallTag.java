package io.quorate.wal.log;

import java.util.HexFormat;
import java.util.Optional;

/** Identifies a call on its way to a replica. It travels beside the request, is never logged, and has no effect on an outcome. */
public interface CallTag {
    /** The tag of a request that has come without one. */
    CallTag NONE = new Sent(0, Optional.empty());

    /** A tag as a client sends it. */
    record Sent(long id, Optional<TraceParent> trace) implements CallTag {}

    /** Returns a random number, or 0 if the caller has given none. */
    long id();

    /** Returns the span that the receiver's spans continue. */
    Optional<TraceParent> trace();

    /** Returns an id as users see it. */
    static String text(long id) {
        return HexFormat.of().toHexDigits(id);
    }
}
