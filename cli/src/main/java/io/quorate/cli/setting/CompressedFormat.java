package io.quorate.cli.setting;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;

/** The formats of compressed files, by their first bytes. No command unpacks one; those that parse their input refuse it. */
public enum CompressedFormat {
    GZIP("gzip", "gzip -dc", "1f8b08"),
    ZSTD("zstd", "zstd -dc", "28b52ffd"),
    XZ("xz", "xz -dc", "fd377a585a00"),
    LZ4("lz4", "lz4 -dc", "04224d18"),
    ZIP("zip", "unzip -p", "504b0304"),
    /** "BZh", any block size, and the mark of a block. */
    BZIP2("bzip2", "bzip2 -dc", "425a6800314159265359");

    private static final int MAX_START_BYTES = 10;
    private static final int BLOCK_SIZE_POSITION = 3;

    private final String label;
    private final String unpacker;
    private final byte[] start;

    CompressedFormat(String label, String unpacker, String start) {
        this.label = label;
        this.unpacker = unpacker;
        this.start = HexFormat.of().parseHex(start);
    }

    /** Consumes nothing, and waits for no byte after the first that rules out all formats, because a pipe's writer may pause. */
    public static Optional<CompressedFormat> of(BufferedInputStream in) throws IOException {
        for (CompressedFormat format : values()) {
            in.mark(MAX_START_BYTES);
            int matched = 0;
            while (matched < format.start.length && format.has(matched, in.read())) {
                matched++;
            }
            in.reset();
            if (matched == format.start.length) {
                return Optional.of(format);
            }
        }
        return Optional.empty();
    }

    private boolean has(int position, int value) {
        return this == BZIP2 && position == BLOCK_SIZE_POSITION || value == (start[position] & 0xff);
    }

    /** Returns the cause of a refusal, and the way on. */
    public String objection() {
        return "it is compressed with " + label + "; pipe it through '" + unpacker + "'";
    }
}
