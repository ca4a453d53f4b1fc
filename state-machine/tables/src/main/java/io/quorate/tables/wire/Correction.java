package io.quorate.tables.wire;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * An operator's command that stores or deletes one row, and runs no handler. It needs feature level 13. Its result is the row as it was stored,
 * or no bytes after a deletion. {@code NodeCommands} recognizes its first bytes, and reads the table's name for the audit log.
 *
 * @param key a tuple of the key's fields
 * @param expected the fingerprint that the present row must have, or empty if there must be none. So the log gets no further copy of that row
 * @param row empty to delete
 */
public record Correction(String table, Bytes key, Optional<Bytes> expected, Optional<Bytes> row) {
    /** The first bytes of each. */
    public static final Bytes START =
            new TupleWriter().raw(Reserved.MARK).string("Row").toBytes();

    /** The code of the refusal if the present row is not the expected one. */
    public static final String ROW_CHANGED = "row-changed";

    private static final TupleCodec<Correction> CODEC = Codecs.NEWEST.of(Correction.class);

    public Bytes encode() {
        TupleWriter out = new TupleWriter().raw(START);
        CODEC.write(out, this);
        return out.toBytes();
    }

    /**
     * Returns empty for any other command.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static Optional<Correction> decode(Bytes command) {
        int start = START.length();
        return command.startsWith(START)
                ? Optional.of(CODEC.decode(command.slice(start, command.length() - start)))
                : Optional.empty();
    }
}
