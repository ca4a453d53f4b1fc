package io.quorate.statemachine.rocksdb;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Reads the checksums with which a transfer checks a checkpoint's files as they arrive. */
public final class ManifestChecksums {
    private ManifestChecksums() {}

    /** Returns the CRC32C of each file by its name, including the manifest; empty for a checkpoint of another store. */
    public static Map<String, Integer> of(Path checkpoint) throws IOException {
        Path file = checkpoint.resolve(CheckpointManifest.FILE_NAME);
        if (Files.notExists(file)) {
            return Map.of();
        }
        Bytes manifest = Bytes.wrap(Files.readAllBytes(file));
        Map<String, Integer> checksums = new HashMap<>(Map.of(CheckpointManifest.FILE_NAME, manifest.crc32c()));
        try {
            CheckpointManifest.decode(manifest).files().forEach(entry -> checksums.put(entry.name(), entry.crc32c()));
        } catch (CorruptFormatException e) {
            throw new IOException(file + " is refused: " + e.getMessage(), e);
        }
        return checksums;
    }
}
