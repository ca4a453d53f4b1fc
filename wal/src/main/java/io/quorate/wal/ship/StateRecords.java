package io.quorate.wal.ship;

import io.quorate.wal.log.LogRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Writes the parts of one state as records. After a large part that LZ4 cannot shrink, it leaves the next few uncompressed, because
 * neighboring rows tend to be alike. For one thread.
 */
public final class StateRecords {
    private static final int LARGE_BYTES = 64 << 10;
    private static final int SKIPPED_PARTS = 7;

    private int skipped;

    /** Appends the record of the next part. */
    public void write(ShippedState part, ByteArrayOutputStream out) {
        LogRecord record = part.toRecord(skipped > 0 ? Compression.NONE : Compression.LZ4);
        if (skipped > 0) {
            skipped--;
        } else if (record.length() >= LARGE_BYTES && !ShippedState.isCompressed(record.payload())) {
            skipped = SKIPPED_PARTS;
        }
        try {
            record.encoded().writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
