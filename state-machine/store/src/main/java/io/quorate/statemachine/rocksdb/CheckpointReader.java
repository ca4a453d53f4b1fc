package io.quorate.statemachine.rocksdb;

import io.quorate.statemachine.rocksdb.CheckpointManifest.FileEntry;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.LongConsumer;

/** A checkpoint on disk, to be verified and brought into a live directory. Changes nothing in it. */
final class CheckpointReader {
    /** Reading a file up to this size costs little more than opening it. */
    private static final long SMALL_BYTES = 256 << 10;

    private final Path directory;
    private final CheckpointManifest manifest;

    private CheckpointReader(Path directory, CheckpointManifest manifest) {
        this.directory = directory;
        this.manifest = manifest;
    }

    /**
     * Reads every byte of a checkpoint and compares it with the manifest. Files that the manifest does not name are ignored.
     *
     * @throws StateStoreException if anything is missing, damaged or of an unknown version; names the file
     */
    static CheckpointReader verify(Path directory, DirectIo io) {
        return verify(directory, io, bytes -> {});
    }

    static CheckpointReader verify(Path directory, DirectIo io, LongConsumer bytesRead) {
        CheckpointManifest manifest = readManifest(directory);
        for (FileEntry file : manifest.files()) {
            verify(directory.resolve(file.name()), file, true, io);
            bytesRead.accept(file.sizeBytes());
        }
        return new CheckpointReader(directory, manifest);
    }

    /** As {@link #verify(Path, DirectIo)}, but checks only the sizes of large tables and blob files. RocksDB checks each block or value that it reads. */
    static CheckpointReader skim(Path directory, DirectIo io) {
        CheckpointManifest manifest = readManifest(directory);
        manifest.files()
                .forEach(file -> verify(
                        directory.resolve(file.name()),
                        file,
                        !isSkimmed(file),
                        isImmutable(file.name()) ? io : DirectIo.OFF));
        return new CheckpointReader(directory, manifest);
    }

    static boolean hasSkimmedFiles(Path directory) {
        return readManifest(directory).files().stream().anyMatch(CheckpointReader::isSkimmed);
    }

    private static boolean isSkimmed(FileEntry file) {
        return isImmutable(file.name()) && file.sizeBytes() > SMALL_BYTES;
    }

    static CheckpointManifest readManifest(Path directory) {
        Path file = directory.resolve(CheckpointManifest.FILE_NAME);
        if (!Files.isRegularFile(file)) {
            throw StoreErrors.damaged(file, "is missing: this is no complete checkpoint");
        }
        try {
            return CheckpointManifest.decode(Bytes.wrap(Files.readAllBytes(file)));
        } catch (CorruptFormatException e) {
            throw StoreErrors.damaged(file, "is refused: " + e.getMessage(), e);
        } catch (IOException e) {
            throw StoreErrors.failed("reading", file, e);
        }
    }

    static void verify(Path path, FileEntry expected, boolean readsContent, DirectIo io) {
        try {
            if (!Files.isRegularFile(path)) {
                throw StoreErrors.damaged(path, "is missing");
            }
            long size = Files.size(path);
            if (size != expected.sizeBytes()) {
                throw StoreErrors.damaged(path, "has " + size + " bytes, written were " + expected.sizeBytes());
            }
            if (!readsContent) {
                return;
            }
            int crc = io.crc32c(path);
            if (crc != expected.crc32c()) {
                throw StoreErrors.damaged(
                        path,
                        String.format(Locale.ROOT, "has checksum %08x, written was %08x", crc, expected.crc32c()));
            }
        } catch (IOException e) {
            throw StoreErrors.failed("reading", path, e);
        }
    }

    CheckpointManifest manifest() {
        return manifest;
    }

    /** Brings the files into another directory: tables, which never change, as hard links, the others as copies. */
    void copyTo(Path target) throws IOException {
        for (FileEntry file : manifest.files()) {
            Path from = directory.resolve(file.name());
            Path to = target.resolve(file.name());
            if (isImmutable(file.name())) {
                Files.createLink(to, from);
            } else {
                Files.copy(from, to);
            }
        }
    }

    /** True for tables and blob files, which RocksDB never changes once written. */
    static boolean isImmutable(String name) {
        return name.endsWith(".sst") || name.endsWith(BlobFiles.SUFFIX);
    }
}
