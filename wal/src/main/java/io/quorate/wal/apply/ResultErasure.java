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
 * step, or no bytes after the last one. The payload is big-endian: u8 0xfe, u8 version 1, and the two components as u64.
 *
 * @param upToMillis the results up to this cluster time are erased; -1 in the first step, which uses its own time
 * @param fromSerial the serial number of the next answer to an idempotency key
 */
public record ResultErasure(long upToMillis, long fromSerial) {
    public static final ResultErasure FIRST = new ResultErasure(-1, 0);

    private static final int MARK = 0xfe;
    private static final int VERSION = 1;

    public static boolean isStep(LogRecord record) {
        return record.kind() == EntryKind.KEYS
                && record.payload().length() > 0
                && (record.payload().at(0) & 0xff) == MARK;
    }

    public static ResultErasure decode(Bytes payload) {
        return Decoder.decode("erasure of results", payload, in -> {
            in.u8();
            in.version(VERSION);
            return new ResultErasure(in.u64(), in.u64());
        });
    }

    public Bytes encode() {
        return new Encoder()
                .u8(MARK)
                .u8(VERSION)
                .u64(upToMillis)
                .u64(fromSerial)
                .toBytes();
    }

    public LogRecord record() {
        return LogRecord.sessionless(EntryKind.KEYS, encode());
    }
}
