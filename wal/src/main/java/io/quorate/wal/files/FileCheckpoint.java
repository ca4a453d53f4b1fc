package io.quorate.wal.files;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * A checkpoint with an application's files. They are stored by number, since an engine's transfer may leave out empty directories and
 * certain names. A plain store finds none of its own files here, so it refuses the directory instead of opening a part of the state.
 *
 * <pre>
 * file.N         item N of the list, unless that is a directory or empty
 * rows           Quorate's own rows, each as u8 keyspace, i32 length, key, i32 length, value; then the byte 255
 * QUORATE-FILES  written last: u8 version (1), u64 size and CRC32C of rows, the position and the {@link FileList}
 *                (each after an i32 length), and a CRC32C
 * </pre>
 */
public record FileCheckpoint(Path directory, Bytes position, FileList files) {
    private static final String MANIFEST = "QUORATE-FILES";
    private static final String ROWS = "rows";
    private static final int END = 255;

    /** Takes Quorate's own rows. */
    public interface RowSink {
        void accept(int keyspace, Bytes key, Bytes value);
    }

    public static boolean isIn(Path directory) {
        return Files.exists(directory.resolve(MANIFEST));
    }

    /** Returns true also if the manifest is lost. */
    public static boolean hasPartsIn(Path directory) {
        return isIn(directory) || Files.exists(directory.resolve(ROWS));
    }

    public Path place(int file) {
        return directory.resolve("file." + file);
    }

    /** Moves the listed files in from a tree, deletes that, adds the rows, and makes the directory and its name durable. */
    public void write(Path tree, Consumer<RowSink> rows) throws IOException {
        for (int file : stored()) {
            Files.move(tree.resolve(files.items().get(file).path()), place(file));
        }
        DurableFiles.deleteTree(tree);
        Path rowFile = directory.resolve(ROWS);
        try (OutputStream out = new BufferedOutputStream(new FileOutputStream(rowFile.toFile()), 1 << 16)) {
            rows.accept((keyspace, key, value) -> {
                try {
                    new Encoder()
                            .u8(keyspace)
                            .bytes32(key)
                            .bytes32(value)
                            .toBytes()
                            .writeTo(out);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            out.write(END);
        }
        DurableFiles.syncTree(directory);
        FileList.Item written = FileList.Item.of(ROWS, rowFile);
        Encoder manifest = new Encoder().u8(1).u64(written.sizeBytes()).i32(written.crc32c());
        manifest.bytes32(position).bytes32(files.encode()).checksum();
        DurableFiles.writeAtomically(
                directory.resolve(MANIFEST), manifest.toBytes().buffer());
        DurableFiles.syncDirectory(directory.toAbsolutePath().getParent());
    }

    /** Compares every byte of a checkpoint with its manifest. */
    public static FileCheckpoint verified(Path directory) throws IOException {
        return verified(directory, bytes -> {});
    }

    /** The same, and reports the size of each file that it has read. */
    public static FileCheckpoint verified(Path directory, LongConsumer bytesRead) throws IOException {
        Manifest manifest = readManifest(directory);
        manifest.rows().verify(directory.resolve(ROWS));
        FileCheckpoint checkpoint = manifest.checkpoint();
        for (int file : checkpoint.stored()) {
            checkpoint.files.items().get(file).verify(checkpoint.place(file));
            bytesRead.accept(checkpoint.files.items().get(file).sizeBytes());
        }
        return checkpoint;
    }

    /**
     * Reads only the manifest, and returns the files that it describes, each with its path in the directory. Their numbers change from one
     * checkpoint to the next, so the keys are names that do not.
     */
    public static Map<String, FileList.Item> storedFiles(Path directory) throws IOException {
        Manifest manifest = readManifest(directory);
        FileCheckpoint checkpoint = manifest.checkpoint();
        Map<String, FileList.Item> stored = new HashMap<>(Map.of(ROWS, manifest.rows()));
        for (int file : checkpoint.stored()) {
            FileList.Item item = checkpoint.files.items().get(file);
            String place = checkpoint.place(file).getFileName().toString();
            stored.put("files/" + item.path(), new FileList.Item(place, item.sizeBytes(), item.crc32c()));
        }
        return stored;
    }

    /** Returns the CRC32C of each file by its name in the directory, including the manifest. */
    public static Map<String, Integer> checksumsOf(Path directory) throws IOException {
        Map<String, Integer> checksums = new HashMap<>();
        storedFiles(directory).values().forEach(file -> checksums.put(file.path(), file.crc32c()));
        checksums.put(
                MANIFEST,
                FileList.Item.of(MANIFEST, directory.resolve(MANIFEST)).crc32c());
        return checksums;
    }

    private record Manifest(FileList.Item rows, FileCheckpoint checkpoint) {}

    private static Manifest readManifest(Path directory) throws IOException {
        if (!isIn(directory) && hasPartsIn(directory)) {
            throw DiskErrors.damage(directory.resolve(MANIFEST) + " is missing: the checkpoint is incomplete");
        }
        Path manifest = directory.resolve(MANIFEST);
        if (!isIn(directory)) {
            throw new IOException(
                    manifest
                            + " is missing: the checkpoint is incomplete, or was written by an application that keeps keys and values");
        }
        String what = manifest.toString();
        Decoder in = new Decoder(what, Decoder.verified(what, Bytes.wrap(Files.readAllBytes(manifest)))).version(1);
        FileList.Item rows = new FileList.Item(ROWS, in.u64(), in.i32());
        FileCheckpoint checkpoint = new FileCheckpoint(directory, in.bytes32(), FileList.decode(in.bytes32()));
        in.end();
        return new Manifest(rows, checkpoint);
    }

    public void readRows(RowSink sink) throws IOException {
        readRows(directory, sink);
    }

    /** Reads the rows of a checkpoint without verifying it. */
    public static void readRows(Path directory, RowSink sink) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(
                new FileInputStream(directory.resolve(ROWS).toFile()), 1 << 16))) {
            for (int keyspace = in.readUnsignedByte(); keyspace != END; keyspace = in.readUnsignedByte()) {
                sink.accept(keyspace, Bytes.wrap(in.readNBytes(in.readInt())), Bytes.wrap(in.readNBytes(in.readInt())));
            }
        }
    }

    /** Recreates the application's tree in an empty directory. */
    public void restore(Path root, ImmutableFiles immutable) throws IOException {
        files.createSkeleton(root);
        for (int file : stored()) {
            FileList.Item item = files.items().get(file);
            immutable.restore(item, place(file), root.resolve(item.path()));
        }
    }

    private int[] stored() {
        return IntStream.range(0, files.items().size())
                .filter(file -> files.items().get(file).sizeBytes() > 0)
                .toArray();
    }
}
