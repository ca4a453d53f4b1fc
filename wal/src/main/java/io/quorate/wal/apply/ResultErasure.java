package io.quorate.wal.apply;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;

/**
 * A step that erases the results which a shard stores for retries, because they may quote a deleted row. The shard still knows that the
 * commands were applied, so a retry is never applied again. It needs feature level 14.
 *
 * <p>A step is an entry of kind {@link EntryKind#KEYS}, which the readers of every release pass over. Its result is the payload of the next
 * step, or no bytes after the last one. The payload is big-endian: u8 0xfe, u8 version 1, the first two components as u64, and the key.
 *
 * @param upToMillis the results up to this cluster time are erased; -1 in the first step, which uses its own time
 * @param fromSerial the serial number of the next answer to an idempotency key from below feature level 14
 * @param fromKey the key of the next row with a later answer; empty to begin with the first
 */
public record ResultErasure(long upToMillis, long fromSerial, Bytes fromKey) {
    public static final ResultErasure FIRST = startingAt(-1);

    private static final int MARK = 0xfe;
    private static final int VERSION = 1;

    /** Returns the step that begins to erase the results up to a cluster time. */
    public static ResultErasure startingAt(long upToMillis) {
        return new ResultErasure(upToMillis, 0, Bytes.EMPTY);
    }

    public static boolean isStep(LogRecord record) {
        return record.kind() == EntryKind.KEYS
                && record.payload().length() > 0
                && (record.payload().at(0) & 0xff) == MARK;
    }

    public static ResultErasure decode(Bytes payload) {
        return Decoder.decode("erasure of results", payload, in -> {
            in.u8();
            in.version(VERSION);
            return new ResultErasure(in.u64(), in.u64(), in.rest());
        });
    }

    public Bytes encode() {
        return new Encoder()
                .u8(MARK)
                .u8(VERSION)
                .u64(upToMillis)
                .u64(fromSerial)
                .raw(fromKey)
                .toBytes();
    }

    public LogRecord record() {
        return LogRecord.sessionless(EntryKind.KEYS, encode());
    }
}
