package io.quorate.wal.recovery;

import io.quorate.wal.log.Bytes;
import java.io.IOException;

/** One replica's log, on this node or another. One thread at a time uses it. */
public interface SurvivingLog {
    /** Returns the same extent at every call. */
    LogExtent extent();

    /** Returns the record at an index within the extent, in a form that only its engine reads. May block. */
    Bytes read(long index) throws IOException;
}
