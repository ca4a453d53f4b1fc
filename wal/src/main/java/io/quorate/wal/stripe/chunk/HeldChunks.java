package io.quorate.wal.stripe.chunk;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * A file of chunks that a node has. A list of them in bytes: for each 1 byte length of the name, the name, 1 byte whether it is finished, 8
 * bytes size.
 *
 * @param finished whether all of it was written and synced
 * @param bytes of the file
 */
public record HeldChunks(ChunkFile file, boolean finished, long bytes) {
    /** Most in one answer. */
    public static final int MOST = 10_000;

    public HeldChunks {
        Objects.requireNonNull(file, "file");
    }

    static Bytes encode(List<HeldChunks> list) {
        Encoder out = new Encoder();
        for (HeldChunks held : list) {
            Bytes name = Bytes.utf8(held.file.name());
            out.u8(name.length()).raw(name).flag(held.finished).u64(held.bytes);
        }
        return out.toBytes();
    }

    /**
     * Reads the answer to {@code LIST}.
     *
     * @throws CorruptFormatException if it is none
     */
    public static List<HeldChunks> decode(UUID group, Bytes bytes) {
        return new Decoder("list of chunks", bytes).untilEnd(in -> {
            String name = in.raw(in.u8()).utf8();
            ChunkFile file = ChunkFile.parse(group, name)
                    .orElseThrow(() -> new CorruptFormatException("no name of chunks: '" + name + "'"));
            return new HeldChunks(file, in.u8() == 1, in.u64());
        });
    }
}
