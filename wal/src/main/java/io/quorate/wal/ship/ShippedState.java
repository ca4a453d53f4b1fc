package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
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

    /** Returns whether an encoded part is the last one, without decompressing its rows. */
    public static boolean isLast(Bytes encoded) {
        return (encoded.at(3) & 1) != 0;
    }

    /** Returns whether the rows of an encoded part are compressed. */
    static boolean isCompressed(Bytes encoded) {
        return encoded.at(1) != Compression.NONE.ordinal();
    }

    /** The same with the {@link Copy#checksum}, which a standby takes from the last part. */
    public ShippedState withChecksum(int checksum) {
        Copy known = new Copy(copy.id(), copy.history(), copy.lsn(), copy.clusterTimeMillis(), checksum);
        return new ShippedState(known, number, last, appends, range, rows);
    }

    /** The form that {@link #decode} reads, no longer than without compression. */
    public Bytes encode(Compression compression) {
        List<Bytes> pieces = headerAndBody(compression);
        Encoder out = new Encoder(pieces.get(0).length() + pieces.get(1).length());
        pieces.forEach(out::raw);
        return out.toBytes();
    }

    /** Returns the record whose payload is this part. */
    public LogRecord toRecord(Compression compression) {
        return LogRecord.joining(EntryKind.STATE, headerAndBody(compression));
    }

    private List<Bytes> headerAndBody(Compression compression) {
        Bytes plain = encodeRows();
        Bytes body = compression.shrink(plain).orElse(plain);
        Encoder out = new Encoder(HEADER_BYTES + copy.history().encodedBytes());
        out.u8(VERSION).u8((body == plain ? Compression.NONE : compression).ordinal());
        out.u8(range.keyspace()).u8((last ? 1 : 0) | (appends ? 2 : 0)).i32(number);
        out.u64(copy.id()).u64(copy.lsn().value()).u64(copy.clusterTimeMillis());
        out.i32(copy.checksum()).i32(plain.length());
        return List.of(out.raw(copy.history().encode()).view(), body);
    }

    private Bytes encodeRows() {
        long length = new Row(range.from(), range.to().orElse(Bytes.EMPTY)).length();
        for (Row row : rows) {
            length += row.length();
        }
        Encoder out = new Encoder(Math.toIntExact(length)).bytes32(range.from());
        range.to().ifPresentOrElse(out::bytes32, () -> out.i32(-1));
        rows.forEach(row -> out.bytes32(row.key()).bytes32(row.value()));
        return out.toBytes();
    }

    /** Returns the length that an encoded part declares for its uncompressed rows, without checking it. */
    static int declaredBytes(Bytes bytes) {
        return bytes.length() < HEADER_BYTES ? 0 : bytes.intAt(36);
    }

    /** @throws CorruptFormatException if it is not intact, or of a newer build */
    public static ShippedState decode(Bytes bytes) {
        if (bytes.length() < HEADER_BYTES || bytes.at(0) != VERSION || (bytes.at(3) & ~3) != 0) {
            throw new CorruptFormatException("no part of a state of version " + VERSION + ": " + bytes);
        }
        return Decoder.decode("part of a state", bytes.slice(4, bytes.length() - 4), in -> {
            int number = in.i32();
            long id = in.u64();
            Lsn lsn = new Lsn(in.u64());
            long clusterTimeMillis = in.u64();
            int checksum = in.i32();
            int plainBytes = in.i32();
            Copy copy = new Copy(id, LogHistory.read(in), lsn, clusterTimeMillis, checksum);
            Decoder body = new Decoder("rows of a state", Compression.open(bytes.at(1), in.rest(), plainBytes));
            Bytes from = body.bytes32();
            int toBytes = body.i32();
            Range range =
                    new Range(bytes.at(2), from, toBytes == -1 ? Optional.empty() : Optional.of(body.raw(toBytes)));
            List<Row> rows = body.untilEnd(row -> new Row(row.bytes32(), row.bytes32()));
            return new ShippedState(copy, number, (bytes.at(3) & 1) != 0, (bytes.at(3) & 2) != 0, range, rows);
        });
    }
}
