package io.quorate.wal.stripe.chunk;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.stripe.chunk.ChunkException.Problem;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A chunk as it lies on disk and travels. It says whose it is, so that one that was written to the wrong place, or is of an earlier time, is
 * found out:
 *
 * <pre>
 * offset size  big-endian
 *      0    4  magic "QCHK"      4  1  version, 1      5  1  reserved, 0     6  2  seat
 *      8    8  version of the object                  16  8  epoch of the place
 *     24    8  stripe, from 0                         32  4  number in the stripe, data first, then parity
 *     36    4  bytes of the object in the stripe      40  4  length of the chunk
 *     44    4  CRC32C of the group's id, all before, and the chunk
 *     48    .  the chunk
 * </pre>
 */
public final class ChunkFrame {
    public static final int HEADER_BYTES = 48;

    private static final int MAGIC = 0x5143484b;
    private static final int VERSION = 1;
    private static final int CRC_AT = 44;

    private final Bytes encoded;

    private ChunkFrame(Bytes encoded) {
        this.encoded = encoded;
    }

    /**
     * What a chunk is in its object.
     *
     * @param stripe from 0
     * @param chunk number in the stripe, see {@link io.quorate.topology.layout.Redundancy}
     * @param bytesInStripe how much of the object is in the stripe
     */
    public record Part(long stripe, int chunk, int bytesInStripe) {}

    /**
     * Writes the header before a chunk.
     *
     * @param frame {@link #HEADER_BYTES} of room, then the chunk; belongs to the frame from now on
     * @param length of the chunk
     */
    public static ChunkFrame seal(byte[] frame, int length, ChunkFile file, Part part) {
        ByteBuffer header = ByteBuffer.wrap(frame)
                .putInt(MAGIC)
                .put((byte) VERSION)
                .put((byte) 0)
                .putShort((short) file.seat())
                .putLong(file.version().value())
                .putLong(file.epoch().value())
                .putLong(part.stripe())
                .putInt(part.chunk())
                .putInt(part.bytesInStripe())
                .putInt(length);
        Bytes encoded = Bytes.wrap(frame, 0, HEADER_BYTES + length);
        header.putInt(crc(encoded, file));
        return new ChunkFrame(encoded);
    }

    private static int crc(Bytes frame, ChunkFile file) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(file.group().getMostSignificantBits())
                .putLong(file.group().getLeastSignificantBits())
                .flip());
        frame.slice(0, CRC_AT).addTo(crc);
        frame.slice(HEADER_BYTES, frame.length() - HEADER_BYTES).addTo(crc);
        return (int) crc.getValue();
    }

    /**
     * Reads the chunk of a stripe in a file.
     *
     * @param bytes that may go on behind it
     * @throws ChunkException {@code DAMAGED} if it is not intact, or another one
     */
    public static ChunkFrame check(Bytes bytes, ChunkFile file, long stripe) throws ChunkException {
        if (bytes.length() < HEADER_BYTES || bytes.intAt(0) != MAGIC) {
            throw damaged(file, stripe, "it is not there");
        }
        if (bytes.at(4) != VERSION) {
            throw damaged(file, stripe, "it is of version " + bytes.at(4) + ", known is " + VERSION);
        }
        int length = bytes.intAt(40);
        if (length < 0 || length > bytes.length() - HEADER_BYTES) {
            throw damaged(file, stripe, "it ends early");
        }
        ChunkFrame frame = new ChunkFrame(bytes.slice(0, HEADER_BYTES + length));
        if (bytes.intAt(CRC_AT) != crc(frame.encoded, file)) {
            throw damaged(file, stripe, "it does not match its checksum");
        }
        int seat = bytes.intAt(4) & 0xffff;
        boolean same = bytes.longAt(8) == file.version().value()
                && bytes.longAt(16) == file.epoch().value()
                && frame.stripe() == stripe
                && seat == file.seat();
        if (!same) {
            throw damaged(
                    file,
                    stripe,
                    "it is of stripe " + frame.stripe() + " of part " + seat + ", version " + bytes.longAt(8)
                            + ", epoch " + bytes.longAt(16));
        }
        return frame;
    }

    private static ChunkException damaged(ChunkFile file, long stripe, String why) {
        return new ChunkException(Problem.DAMAGED, "chunk of stripe " + stripe + " in " + file + ": " + why);
    }

    /** As it lies on disk. */
    public Bytes encoded() {
        return encoded;
    }

    public long stripe() {
        return encoded.longAt(24);
    }

    /** What it is in its object. */
    public Part part() {
        return new Part(stripe(), encoded.intAt(32), encoded.intAt(36));
    }

    /** What is behind the header. */
    public Bytes chunk() {
        return encoded.slice(HEADER_BYTES, encoded.length() - HEADER_BYTES);
    }
}
