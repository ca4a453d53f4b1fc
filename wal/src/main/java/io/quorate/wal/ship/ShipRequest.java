package io.quorate.wal.ship;

import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.util.Objects;

/**
 * What a primary's leader sends to a standby's:
 *
 * <pre>
 * offset size  big-endian
 *      0    1  version, 2     1  1  length of the shard's name     2  1  flags: 1 for a farewell, others 0     3  1  reserved, 0
 *      4    8  token          12  8  current
 *     20    8  epoch
 *     28    .  the shard's name, then a {@link LogRecord}
 * </pre>
 *
 * <p>One without an epoch is of version 1, which lacks that field.
 *
 * @param shard name of the standby
 * @param epoch in which the sender leads the primary; 0 if it is no leader, as a restore: no epoch fences that
 * @param token that an answer of the standby's leader had; 0 if none had yet
 * @param current where the primary was, at the earliest, when it had that answer; 0 if that is not known
 * @param record of kind {@code SHIPPED} or {@code STATE}
 * @param farewell whether nothing more is sent since somebody wants it so: silence is no sign of the primary's end from then on
 */
public record ShipRequest(ShardId shard, long epoch, long token, Lsn current, LogRecord record, boolean farewell) {
    private static final int VERSION = 2;
    private static final int WITHOUT_EPOCH = 1;
    private static final int FAREWELL = 1;
    private static final int HEADER_BYTES = 20;

    public ShipRequest {
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(current, "current");
        Objects.requireNonNull(record, "record");
        if (epoch < 0) {
            throw new IllegalArgumentException("epoch < 0: " + epoch);
        }
    }

    /** One without an epoch, that others may follow. */
    public ShipRequest(ShardId shard, long token, Lsn current, LogRecord record) {
        this(shard, 0, token, current, record, false);
    }

    /** Returns the most bytes that decoding the record's payload allocates for decompression. */
    public int uncompressedBytes() {
        int declared = switch (record.kind()) {
            case SHIPPED -> ShippedEntries.declaredBytes(record.payload());
            case STATE -> ShippedState.declaredBytes(record.payload());
            default -> 0;
        };
        return Math.max(0, declared);
    }

    /** The form that {@link #decode} reads. */
    public Bytes encode() {
        Bytes head = head();
        Encoder out = new Encoder(head.length() + record.length());
        return out.raw(head).raw(record.encoded()).toBytes();
    }

    /** What of that stands before the record, for a transport that need not copy the two together. */
    public Bytes head() {
        Bytes name = Bytes.utf8(shard.value());
        Encoder out = new Encoder().u8(epoch == 0 ? WITHOUT_EPOCH : VERSION).u8(name.length());
        out.u8(farewell ? FAREWELL : 0).u8(0).u64(token).u64(current.value());
        return (epoch == 0 ? out : out.u64(epoch)).raw(name).toBytes();
    }

    /** @throws CorruptFormatException if it is not intact, or of a newer build */
    public static ShipRequest decode(Bytes bytes) {
        int version = bytes.length() < HEADER_BYTES ? 0 : bytes.at(0);
        if (version < WITHOUT_EPOCH || version > VERSION || bytes.at(3) != 0) {
            throw new CorruptFormatException("nothing that was shipped in a version up to " + VERSION + ": " + bytes);
        }
        if ((bytes.at(2) & ~FAREWELL) != 0) {
            throw new CorruptFormatException("what was shipped has flags that are not known here: " + bytes.at(2));
        }
        return Decoder.decode("what was shipped", bytes, in -> {
            Bytes header = in.raw(HEADER_BYTES);
            long epoch = version == WITHOUT_EPOCH ? 0 : in.u64();
            ShardId shard = new ShardId(in.raw(header.at(1)).utf8());
            LogRecord record = LogRecord.decode(bytes, bytes.length() - in.remaining());
            in.raw(record.length());
            return new ShipRequest(
                    shard, epoch, header.longAt(4), new Lsn(header.longAt(12)), record, header.at(2) == FAREWELL);
        });
    }
}
