package io.quorate.wal.recovery;

import java.util.ArrayList;
import java.util.List;

/** Collects what a reader of a damaged log has skipped, as a text of bounded length. Not thread-safe. */
public final class SkippedGaps {

    private static final int MAX_NAMED = 8;

    private final List<String> named = new ArrayList<>();
    private long count;

    /** Notes a clause that describes one gap. */
    public void add(String gap) {
        if (count++ < MAX_NAMED) {
            named.add(gap);
        }
    }

    /** Returns the empty text if nothing was skipped. */
    public String describe() {
        return String.join(", ", named) + (count > MAX_NAMED ? ", and " + (count - MAX_NAMED) + " more" : "");
    }
}
