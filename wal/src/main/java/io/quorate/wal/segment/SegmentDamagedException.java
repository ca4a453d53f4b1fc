package io.quorate.wal.segment;

import java.io.IOException;
import java.nio.file.Path;

/** A segment is not what was written. Nothing was changed; the message names file and offset, and what to do. */
public final class SegmentDamagedException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient Path file;
    private final long offset;
    private final String what;

    SegmentDamagedException(Path file, long offset, String what, Throwable cause) {
        this(
                file,
                offset,
                what,
                file + " is damaged at offset " + offset + ": " + what
                        + ". Restore it from a replica or a backup; 'quorate wal inspect' shows what is intact, and"
                        + " 'quorate wal repair' can cut what is not, which loses it",
                cause);
    }

    SegmentDamagedException(Path file, long offset, String what, String message, Throwable cause) {
        super(message, cause);
        this.file = file;
        this.offset = offset;
        this.what = what;
    }

    /** The damaged file; null only in a copy that was serialized. */
    public Path file() {
        return file;
    }

    /** Where the damage begins, in bytes. */
    public long offset() {
        return offset;
    }

    /** Returns what is wrong there, without the file, the offset and the advice. */
    public String what() {
        return what;
    }
}
