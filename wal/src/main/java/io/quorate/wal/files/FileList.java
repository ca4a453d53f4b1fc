package io.quorate.wal.files;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The files and directories of a tree, parents first. Encoded, it is a version byte (1), a list of path, size and CRC32C as {@link Encoder}
 * writes them, and a checksum.
 */
public record FileList(List<Item> items) {
    /**
     * A file or a directory.
     *
     * @param path relative to the tree, which it cannot leave
     * @param sizeBytes -1 for a directory
     */
    public record Item(String path, long sizeBytes, int crc32c) {
        public Item {
            if (sizeBytes < -1 || Stream.of(path.split("/", -1)).anyMatch(Set.of("", ".", "..")::contains)) {
                throw new IllegalArgumentException("'" + path + "' with " + sizeBytes + " bytes is not a valid file");
            }
        }

        /** Reads a whole file. */
        public static Item of(String path, Path file) throws IOException {
            CRC32C crc = new CRC32C();
            long size = 0;
            try (InputStream in = new FileInputStream(file.toFile())) {
                byte[] buffer = new byte[1 << 17];
                for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                    crc.update(buffer, 0, read);
                    size += read;
                }
            }
            return new Item(path, size, (int) crc.getValue());
        }

        public boolean isDirectory() {
            return sizeBytes < 0;
        }

        void verify(Path file) throws IOException {
            if (!Files.isRegularFile(file)) {
                throw DiskErrors.damage("the saved file '" + path + "' is missing at " + file);
            }
            requireEqual(of(path, file), file);
        }

        void requireEqual(Item found, Path file) throws IOException {
            if (!equals(found)) {
                throw DiskErrors.damage(String.format(
                        Locale.ROOT,
                        "the saved file '%s' at %s is damaged or was changed: it has %d bytes with checksum %08x instead of %d with %08x",
                        path,
                        file,
                        found.sizeBytes,
                        found.crc32c,
                        sizeBytes,
                        crc32c));
            }
        }
    }

    /** Finds a file's size and checksum. */
    public interface Describer {
        Item describe(String path, Path file) throws IOException;
    }

    public FileList {
        items = List.copyOf(items);
    }

    /** Lists a tree. Symbolic links and special files are refused, because their content would be left out. */
    public static FileList of(Path root, Describer describer) throws IOException {
        List<Item> items = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path file : tree.skip(1).sorted().toList()) {
                String path = textOf(root.relativize(file));
                if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                    items.add(new Item(path, -1, 0));
                } else if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                    items.add(describer.describe(path, file));
                } else {
                    throw new IOException(
                            file + " is a symbolic link or a special file; only regular files can be saved");
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return new FileList(items);
    }

    /** Refuses a name that would be stored with replacement characters, because it could not be restored. */
    private static String textOf(Path relative) throws IOException {
        String text = relative.toString();
        try {
            if (relative.getFileSystem().getPath(text).equals(relative)) {
                return text;
            }
        } catch (InvalidPathException e) {
            throw unreadableName(text, e);
        }
        throw unreadableName(text, null);
    }

    private static IOException unreadableName(String text, Throwable cause) {
        return new IOException(
                "the name '" + text + "' is not valid in the charset of the JVM's locale; use names in ASCII, or"
                        + " in UTF-8 with a locale such as LC_ALL=C.UTF-8",
                cause);
    }

    /** Creates the directories and the empty files. */
    void createSkeleton(Path root) throws IOException {
        for (Item item : items) {
            if (item.isDirectory()) {
                Files.createDirectory(root.resolve(item.path()));
            } else if (item.sizeBytes() == 0) {
                Files.createFile(root.resolve(item.path()));
            }
        }
    }

    public Bytes encode() {
        return new Encoder()
                .u8(1)
                .list(
                        items,
                        (out, item) ->
                                out.text16(item.path()).u64(item.sizeBytes()).i32(item.crc32c()))
                .checksum()
                .toBytes();
    }

    public static FileList decode(Bytes bytes) {
        String what = "a list of files";
        return Decoder.decode(
                what,
                Decoder.verified(what, bytes),
                in -> new FileList(in.version(1).list(from -> new Item(from.text16(), from.u64(), from.i32()))));
    }
}
