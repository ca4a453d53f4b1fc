package io.quorate.wal.merge;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Reads what an {@link ExportWriter} wrote. Damage shows only when it is reached, so read an export to its end once before loading any of
 * it. Not thread-safe.
 */
public final class ExportReader {
    /** Twice the largest record that a shard accepts. It bounds the memory that a garbled length can claim. */
    private static final int MAX_FRAME_BYTES = 128 << 20;

    private final InputStream in;
    private final CRC32C checksum = new CRC32C();
    private long offset;
    private long keys;
    private boolean ended;

    /**
     * Reads the header. The caller buffers and closes the stream.
     *
     * @throws CorruptFormatException if the stream is not an export, or is of an unknown version
     */
    public ExportReader(InputStream in) throws IOException {
        this.in = in;
        if (readChecked(Integer.BYTES).intAt(0) != ExportWriter.MAGIC) {
            throw new CorruptFormatException("this is not an export of a gossip shard: it does not begin with QGEX");
        }
        int version = readChecked(Integer.BYTES).intAt(0);
        if (version != ExportWriter.VERSION) {
            throw new CorruptFormatException(
                    "the export has version " + version + ", and this build reads version " + ExportWriter.VERSION);
        }
    }

    /**
     * Returns the next key, or nothing at the end.
     *
     * @throws CorruptFormatException if the export is truncated or damaged
     */
    public Optional<KeyState> next() throws IOException {
        if (ended) {
            return Optional.empty();
        }
        int length = readChecked(Integer.BYTES).intAt(0);
        if (length < 0 || length > MAX_FRAME_BYTES) {
            throw corrupt("damaged", "a frame claims " + Integer.toUnsignedString(length) + " bytes");
        }
        Bytes body = readChecked(length);
        if (read(Integer.BYTES).intAt(0) != (int) checksum.getValue()) {
            throw corrupt("damaged", "the checksum does not match");
        }
        if (length > 0) {
            keys++;
            return Optional.of(Decoder.decode("key " + keys + " of the export", body, MergeCodec::readState));
        }
        if (in.read() >= 0) {
            throw corrupt("damaged", "more bytes follow its end");
        }
        ended = true;
        return Optional.empty();
    }

    private Bytes readChecked(int length) throws IOException {
        Bytes bytes = read(length);
        bytes.addTo(checksum);
        return bytes;
    }

    private Bytes read(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        offset += bytes.length;
        if (bytes.length < length) {
            throw corrupt("truncated", "its end frame is missing");
        }
        return Bytes.wrap(bytes);
    }

    private CorruptFormatException corrupt(String state, String problem) {
        return new CorruptFormatException(
                "the export is " + state + " at byte " + offset + ", after " + keys + " keys: " + problem);
    }
}
