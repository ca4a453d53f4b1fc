package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.store.Position;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.UnsupportedVersionException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a checkpoint consists of: file {@value #FILE_NAME} in its directory, written last. A directory without it is no
 * checkpoint.
 *
 * <pre>
 * offset size  big-endian
 *      0    8  magic "QROCKSST"
 *      8    2  version, 2; 1 differs in the {@link KeyLayout} alone, and is read, too
 *     10    2  flags, 0; a set bit that is not known is refused
 *     12    4  CRC32C of bytes 0 to 12: the same in all versions, so that damage is not taken for a newer version
 *     16    8  reserved, 0
 *     24   37  position ({@link Position#encode})
 *     61    4  number of files
 *     65    .  each file, in order of name: u16 length of name, name in UTF-8, u64 size in bytes, u32 CRC32C
 *      .    4  CRC32C of all before
 * </pre>
 *
 * @param position that the checkpoint holds
 * @param files every file but this one, in order of name
 */
record CheckpointManifest(Position position, List<FileEntry> files) {
    static final String FILE_NAME = "QUORATE-STATE";
    static final int VERSION = 2;

    private static final long MAGIC = 0x51524f434b535354L;
    private static final int HEADER_BYTES = 24;
    private static final int HEADER_CRC_OFFSET = 12;
    private static final int POSITION_BYTES = Position.START.encode().length();

    /**
     * One file.
     *
     * @param name without a path
     * @param sizeBytes from 0
     * @param crc32c of its bytes, as an unsigned 32-bit number in an int
     */
    record FileEntry(String name, long sizeBytes, int crc32c) {
        FileEntry {
            if (name.isEmpty() || name.contains("/") || name.equals(".") || name.equals("..")) {
                throw new IllegalArgumentException("'" + name + "' is no file name");
            }
            if (sizeBytes < 0) {
                throw new IllegalArgumentException(name + " of size " + sizeBytes);
            }
        }
    }

    CheckpointManifest {
        Objects.requireNonNull(position, "position");
        Map<String, FileEntry> sorted = new TreeMap<>();
        for (FileEntry file : files) {
            if (sorted.put(file.name(), file) != null) {
                throw new IllegalArgumentException("file " + file.name() + " twice");
            }
        }
        files = List.copyOf(sorted.values());
    }

    Bytes encode() {
        Encoder out = new Encoder().u64(MAGIC).u16(VERSION).u16(0).checksum().u64(0);
        out.raw(position.encode()).i32(files.size());
        files.forEach(file -> out.text16(file.name()).u64(file.sizeBytes()).i32(file.crc32c()));
        return out.checksum().toBytes();
    }

    /** @throws CorruptFormatException if the bytes are no intact manifest of a known version */
    static CheckpointManifest decode(Bytes bytes) {
        ByteBuffer in = bytes.buffer();
        if (bytes.length() < HEADER_BYTES + POSITION_BYTES + 8 || in.getLong(0) != MAGIC) {
            throw new CorruptFormatException("no checkpoint manifest: " + bytes);
        }
        if (in.getInt(HEADER_CRC_OFFSET) != bytes.slice(0, HEADER_CRC_OFFSET).crc32c()) {
            throw new CorruptFormatException("checkpoint manifest has a damaged header: " + bytes);
        }
        int version = Short.toUnsignedInt(in.getShort(8));
        int flags = Short.toUnsignedInt(in.getShort(10));
        if (version < 1 || version > VERSION || flags != 0) {
            throw new CorruptFormatException(
                    "checkpoint format version " + version + ", flags " + flags
                            + "; this build knows versions up to " + VERSION
                            + " without flags: open it with the build that wrote it, or a newer one",
                    new UnsupportedVersionException("checkpoint format version " + version));
        }
        Bytes body = Decoder.verified("checkpoint manifest", bytes);
        return Decoder.decode("checkpoint manifest", body, CheckpointManifest::decodeBody);
    }

    private static CheckpointManifest decodeBody(Decoder in) {
        in.raw(HEADER_BYTES);
        return new CheckpointManifest(
                Position.decode(in.raw(POSITION_BYTES)),
                in.repeat(in.i32(), file -> new FileEntry(in.text16(), in.u64(), in.i32())));
    }
}
