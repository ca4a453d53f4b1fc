package io.quorate.wal.files;

import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;

/** Carries files as ordered rows. A key is the file's number in its list (4 bytes) and an offset (8 bytes); its value is the bytes there. */
public final class FileRows {
    private static final int ROW_BYTES = 128 << 10;

    private FileRows() {}

    /** Takes a piece of a file, and returns false to stop. */
    public interface Pieces {
        boolean take(int file, long offset, Bytes content);
    }

    public static Bytes key(int file, long offset) {
        return new Encoder().i32(file).u64(offset).toBytes();
    }

    /** Reads all files in order, and fails at the end of one that differs from the list. */
    public static void read(FileList files, IntFunction<Path> places, Pieces pieces) throws IOException {
        for (int number = 0; number < files.items().size(); number++) {
            FileList.Item item = files.items().get(number);
            if (item.sizeBytes() <= 0) {
                continue;
            }
            Path file = places.apply(number);
            CRC32C crc = new CRC32C();
            long offset = 0;
            try (InputStream in = new FileInputStream(file.toFile())) {
                for (byte[] row = in.readNBytes(ROW_BYTES); row.length > 0; row = in.readNBytes(ROW_BYTES)) {
                    crc.update(row);
                    if (!pieces.take(number, offset, Bytes.wrap(row))) {
                        return;
                    }
                    offset += row.length;
                }
            }
            item.requireEqual(new FileList.Item(item.path(), offset, (int) crc.getValue()), file);
        }
    }

    /** Writes the files into an empty directory, and verifies them. */
    public static void assemble(FileList files, Function<Bytes, Optional<Bytes>> rows, Path root) throws IOException {
        files.createSkeleton(root);
        for (int number = 0; number < files.items().size(); number++) {
            FileList.Item item = files.items().get(number);
            if (item.sizeBytes() <= 0) {
                continue;
            }
            Path file = root.resolve(item.path());
            try (OutputStream out = new FileOutputStream(file.toFile())) {
                long offset = 0;
                while (offset < item.sizeBytes()) {
                    Bytes row = rows.apply(key(number, offset)).orElse(Bytes.EMPTY);
                    if (row.isEmpty()) {
                        throw new IOException(
                                "the copy of '" + item.path() + "' lacks the bytes from " + offset + " on");
                    }
                    row.writeTo(out);
                    offset += row.length();
                }
            }
            item.verify(file);
        }
    }
}
