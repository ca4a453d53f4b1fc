package io.quorate.wal.merge;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes the keys of a multi-master shard as an export, which {@link ExportReader} reads. Not thread-safe.
 *
 * <pre>
 * export  "QGEX", u32 version 1, key frames, end frame
 * frame   u32 length, body, u32 CRC32C of all bytes of the export before it, other than checksums
 * body    a key's state; empty in the end frame
 * </pre>
 *
 * Numbers are big-endian. The running checksum also detects a frame that is missing, repeated or out of place.
 */
public final class ExportWriter {
    static final int MAGIC = 0x51474558;
    static final int VERSION = 1;

    private final OutputStream out;
    private final CRC32C checksum = new CRC32C();
    private long keys;

    /** Writes the header. The caller buffers, syncs and closes the stream. */
    public ExportWriter(OutputStream out) throws IOException {
        this.out = out;
        writeChecked(word(MAGIC));
        writeChecked(word(VERSION));
    }

    /** Writes one key. */
    public void write(KeyState state) throws IOException {
        Encoder body = new Encoder();
        MergeCodec.writeState(state, body);
        writeFrame(body.toBytes());
        keys++;
    }

    /** Writes the end frame, without which the export counts as truncated, and returns the number of keys. */
    public long finish() throws IOException {
        writeFrame(Bytes.EMPTY);
        out.flush();
        return keys;
    }

    private void writeFrame(Bytes body) throws IOException {
        writeChecked(word(body.length()));
        writeChecked(body);
        word((int) checksum.getValue()).writeTo(out);
    }

    private void writeChecked(Bytes bytes) throws IOException {
        bytes.addTo(checksum);
        bytes.writeTo(out);
    }

    private static Bytes word(int value) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }
}
