package io.quorate.wal.ship;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A part of a primary's state, for a standby that begins where the log does not reach any more; payload of a record of kind {@link
 * io.quorate.wal.log.EntryKind#STATE}:
 *
 * <pre>
 * offset size  big-endian
 *      0    1  version, 1
 *      1    1  {@link Compression}
 *      2    1  keyspace
 *      3    1  1 for the last part, 2 if values are appended to those that are there, 3 for both
 *      4    4  number of the part, from 0
 *      8    8  {@link Copy#id}     16  8  {@link Copy#lsn}     24  8  {@link Copy#clusterTimeMillis}
 *     32    4  {@link Copy#checksum}
 *     36    4  length of the rows before they were compressed
 *     40    .  {@link LogHistory} of the primary
 *      .    .  range and rows: each key and value behind its length in 4 bytes, -1 for no end
 * </pre>
 *
 * @param copy what it is a part of
 * @param number from 0; the parts before it came before it
 * @param last with it the standby has the whole state
 * @param appends whether the one row goes on with the value that the part before it ended with, which was too long for one
 * @param range that the rows take the place of
 * @param rows in the order of their keys
 */
public record ShippedState(Copy copy, int number, boolean last, boolean appends, Range range, List<Row> rows) {
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 40;

    /**
     * A state that is being copied.
     *
     * @param id tells it from others, also from one of the same entry
     * @param history of the primary
     * @param lsn last entry that is applied in it
     * @param clusterTimeMillis of that entry
     * @param checksum of that entry; 0 if it is not known
     */
    public record Copy(long id, LogHistory history, Lsn lsn, long clusterTimeMillis, int checksum) {
        public Copy {
            Objects.requireNonNull(history, "history");
            Objects.requireNonNull(lsn, "lsn");
            if (clusterTimeMillis < 0 || history.life() == 0) {
                throw new IllegalArgumentException(
                        "state at cluster time " + clusterTimeMillis + " in life " + history.life() + " of a log");
            }
        }
    }

    /**
     * Keys of one keyspace.
     *
     * @param keyspace its number, from 0
     * @param from the first
     * @param to the first behind it; empty for all that follow
     */
    public record Range(int keyspace, Bytes from, Optional<Bytes> to) {
        public Range {
            Objects.requireNonNull(from, "from");
            Objects.requireNonNull(to, "to");
        }
    }

    /** A key and its value. */
    public record Row(Bytes key, Bytes value) {
        static final int HEADER_BYTES = 2 * Integer.BYTES;

        public Row {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(value, "value");
        }

        /** That it takes in a part. */
        public int length() {
            return HEADER_BYTES + key.length() + value.length();
        }
    }

    public ShippedState {
        Objects.requireNonNull(copy, "copy");
        Objects.requireNonNull(range, "range");
        rows = List.copyOf(rows);
        if (number < 0 || appends && rows.size() != 1) {
            throw new IllegalArgumentException("part " + number + " of a state with " + rows.size() + " rows");
        }
    }

    /** The same with the {@link Copy#checksum}, which a standby takes from the last part. */
    public ShippedState withChecksum(int checksum) {
        Copy known = new Copy(copy.id(), copy.history(), copy.lsn(), copy.clusterTimeMillis(), checksum);
        return new ShippedState(known, number, last, appends, range, rows);
    }

    /** The form that {@link #decode} reads, no longer than without compression. */
    public Bytes encode(Compression compression) {
        Bytes plain = encodeRows();
        Bytes body = compression.shrink(plain).orElse(plain);
        byte[] bytes = new byte[HEADER_BYTES + copy.history().encodedBytes() + body.length()];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        out.put((byte) VERSION)
                .put((byte) (body == plain ? Compression.NONE : compression).ordinal())
                .put((byte) range.keyspace())
                .put((byte) ((last ? 1 : 0) | (appends ? 2 : 0)))
                .putInt(number)
                .putLong(copy.id())
                .putLong(copy.lsn().value())
                .putLong(copy.clusterTimeMillis())
                .putInt(copy.checksum())
                .putInt(plain.length());
        copy.history().encode(out);
        body.copyTo(bytes, out.position());
        return Bytes.wrap(bytes);
    }

    private Bytes encodeRows() {
        long length = new Row(range.from(), range.to().orElse(Bytes.EMPTY)).length();
        for (Row row : rows) {
            length += row.length();
        }
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(length));
        put(out, range.from());
        range.to().ifPresentOrElse(to -> put(out, to), () -> out.putInt(-1));
        for (Row row : rows) {
            put(out, row.key());
            put(out, row.value());
        }
        return Bytes.wrap(out.array());
    }

    private static void put(ByteBuffer out, Bytes bytes) {
        out.putInt(bytes.length()).put(bytes.buffer());
    }

    /** @throws CorruptFormatException if it is not intact, or of a newer build */
    public static ShippedState decode(Bytes bytes) {
        if (bytes.length() < HEADER_BYTES || bytes.at(0) != VERSION || (bytes.at(3) & ~3) != 0) {
            throw new CorruptFormatException("no part of a state of version " + VERSION + ": " + bytes);
        }
        LogHistory history = LogHistory.decode(bytes, HEADER_BYTES);
        int at = HEADER_BYTES + history.encodedBytes();
        Bytes body = Compression.open(bytes.at(1), bytes.slice(at, bytes.length() - at), bytes.intAt(36));
        try {
            Copy copy =
                    new Copy(bytes.longAt(8), history, new Lsn(bytes.longAt(16)), bytes.longAt(24), bytes.intAt(32));
            Fields fields = new Fields(body);
            Range range = new Range(bytes.at(2), fields.take().orElseThrow(fields::broken), fields.take());
            List<Row> rows = new ArrayList<>();
            while (!fields.isAtEnd()) {
                rows.add(new Row(
                        fields.take().orElseThrow(fields::broken), fields.take().orElseThrow(fields::broken)));
            }
            return new ShippedState(copy, bytes.intAt(4), (bytes.at(3) & 1) != 0, (bytes.at(3) & 2) != 0, range, rows);
        } catch (IllegalArgumentException e) {
            throw new CorruptFormatException("part of a state: " + e.getMessage(), e);
        }
    }

    /** Texts behind their lengths, one after the other. */
    private static final class Fields {
        private final Bytes bytes;
        private int at;

        Fields(Bytes bytes) {
            this.bytes = bytes;
        }

        boolean isAtEnd() {
            return at == bytes.length();
        }

        CorruptFormatException broken() {
            return new CorruptFormatException("part of a state ends or breaks at byte " + at + " of " + bytes.length());
        }

        Optional<Bytes> take() {
            int left = bytes.length() - at - Integer.BYTES;
            int length = left < 0 ? -2 : bytes.intAt(at);
            if (length < -1 || length > left) {
                throw broken();
            }
            at += Integer.BYTES;
            if (length == -1) {
                return Optional.empty();
            }
            Bytes field = bytes.slice(at, length);
            at += length;
            return Optional.of(field);
        }
    }
}
