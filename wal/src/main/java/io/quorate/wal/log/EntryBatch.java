package io.quorate.wal.log;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * What one consensus entry carries: the records of many writers, and the identity and cluster time that they were logged
 * under. Encoded:
 *
 * <pre>
 * offset size  big-endian
 *      0    4  magic "QBAT"
 *      4    1  version, 1
 *      5    1  flags: 0; from feature level 12 also 1 with an outcome, or 3 with an inherited one; others are refused
 *      6    2  header length, 64
 *      8   16  cluster id
 *     24    8  generation of the shard
 *     32    8  cluster time in milliseconds
 *     40    4  number of records
 *     44    4  bytes of records
 *     48   12  {@link LoggedOutcome}: u32 index, u16 origin, u48 digest; must be 0 without one
 *     60    4  CRC32C of bytes 0 to 60
 *     64    .  records ({@link LogRecord}), each with a checksum of its own
 * </pre>
 *
 * @param cluster cluster of the shard
 * @param generation life of the shard
 * @param clusterTimeMillis time by which sessions expire; never goes back within a shard
 * @param records at least one
 * @param outcome what the leader had computed up to an earlier batch
 */
public record EntryBatch(
        ClusterId cluster,
        Generation generation,
        long clusterTimeMillis,
        List<LogRecord> records,
        Optional<LoggedOutcome> outcome) {
    public static final int HEADER_BYTES = 64;

    private static final int MAGIC = 0x51424154;
    private static final int VERSION = 1;
    private static final int CRC_AT = 60;
    private static final int OUTCOME_AT = 48;
    private static final int OUTCOME = 1;
    private static final int INHERITED_OUTCOME = 3;

    public EntryBatch {
        records = new BatchRecords(records);
        if (records.isEmpty()) {
            throw new IllegalArgumentException("batch without records");
        }
        if (clusterTimeMillis < 0) {
            throw new IllegalArgumentException("cluster time < 0: " + clusterTimeMillis);
        }
    }

    /** Creates a batch without an outcome. */
    public EntryBatch(ClusterId cluster, Generation generation, long clusterTimeMillis, List<LogRecord> records) {
        this(cluster, generation, clusterTimeMillis, records, Optional.empty());
    }

    /** The form that {@link #decode} reads; the records in it are the bytes that their writers made. */
    public Bytes encode() {
        int bodyBytes = 0;
        for (LogRecord record : records) {
            bodyBytes = Math.addExact(bodyBytes, record.length());
        }
        byte[] bytes = new byte[Math.addExact(HEADER_BYTES, bodyBytes)];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        out.putInt(MAGIC).put((byte) VERSION).put((byte) 0).putShort((short) HEADER_BYTES);
        UUID id = cluster.value();
        out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        out.putLong(generation.value())
                .putLong(clusterTimeMillis)
                .putInt(records.size())
                .putInt(bodyBytes);
        outcome.ifPresent(logged -> out.put(5, (byte) (logged.inherited() ? INHERITED_OUTCOME : OUTCOME))
                .putInt(logged.index())
                .putLong((long) logged.origin() << 48 | logged.digest()));
        out.putInt(CRC_AT, Bytes.wrap(bytes, 0, CRC_AT).crc32c());
        int at = HEADER_BYTES;
        for (LogRecord record : records) {
            record.encoded().copyTo(bytes, at);
            at += record.length();
        }
        return Bytes.wrap(bytes);
    }

    /**
     * Decodes and checks everything but whether the identity is the expected one.
     *
     * @throws CorruptFormatException if the bytes are not a whole, intact batch of a known version
     */
    public static EntryBatch decode(Bytes bytes) {
        if (bytes.length() < HEADER_BYTES) {
            throw new CorruptFormatException("batch of " + bytes.length() + " bytes, header is " + HEADER_BYTES);
        }
        ByteBuffer in = bytes.buffer();
        if (in.getInt(0) != MAGIC) {
            throw new CorruptFormatException(
                    String.format(Locale.ROOT, "not a Quorate batch: magic %08x", in.getInt(0)));
        }
        int flags = in.get(5);
        boolean hasOutcome = flags == OUTCOME || flags == INHERITED_OUTCOME;
        if (in.get(4) != VERSION || flags != 0 && !hasOutcome || in.getShort(6) != HEADER_BYTES) {
            throw new CorruptFormatException("batch of version " + in.get(4) + ", flags " + in.get(5)
                    + ", header length " + in.getShort(6) + "; this build knows version " + VERSION);
        }
        int crc = bytes.slice(0, CRC_AT).crc32c();
        if (crc != in.getInt(CRC_AT)) {
            throw new CorruptFormatException(
                    String.format(Locale.ROOT, "batch header: checksum %08x, computed %08x", in.getInt(CRC_AT), crc));
        }
        if (!hasOutcome && (in.getLong(48) != 0 || in.getInt(56) != 0)) {
            throw new CorruptFormatException("batch header: reserved bytes are set; written by a newer version?");
        }
        int count = in.getInt(40);
        int bodyBytes = in.getInt(44);
        if (count < 1 || bodyBytes != bytes.length() - HEADER_BYTES) {
            throw new CorruptFormatException("batch of " + count + " records in " + bodyBytes + " bytes, but "
                    + (bytes.length() - HEADER_BYTES) + " bytes follow its header");
        }
        List<LogRecord> records = decodeRecords(bytes, count);
        try {
            ClusterId cluster = new ClusterId(new UUID(in.getLong(8), in.getLong(16)));
            return new EntryBatch(
                    cluster,
                    new Generation(in.getLong(24)),
                    in.getLong(32),
                    records,
                    hasOutcome ? Optional.of(decodeOutcome(in)) : Optional.empty());
        } catch (IllegalArgumentException e) {
            throw new CorruptFormatException("batch header: " + e.getMessage(), e);
        }
    }

    private static LoggedOutcome decodeOutcome(ByteBuffer in) {
        int at = OUTCOME_AT + Integer.BYTES;
        return new LoggedOutcome(
                in.getInt(OUTCOME_AT),
                in.getShort(at),
                in.getLong(at) & LoggedOutcome.DIGEST_MASK,
                in.get(5) == INHERITED_OUTCOME);
    }

    private static List<LogRecord> decodeRecords(Bytes bytes, int count) {
        int at = HEADER_BYTES;
        List<LogRecord> records = new ArrayList<>(Math.min(count, bytes.length() / LogRecord.HEADER_BYTES));
        for (int i = 0; i < count; i++) {
            LogRecord record = LogRecord.decode(bytes, at);
            records.add(record);
            at += record.length();
        }
        if (at != bytes.length()) {
            throw new CorruptFormatException("batch: " + (bytes.length() - at) + " bytes after its last record");
        }
        return records;
    }
}
