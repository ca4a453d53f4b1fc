package io.quorate.cli.node;

import io.quorate.archive.s3.S3Access;
import io.quorate.archive.s3.S3ArchiveStore;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.archive.SealedArchiveStore;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Where archives may be: in a directory, or at {@code s3://bucket/prefix}.
 *
 * @param key by which they are encrypted, if they are
 * @param s3 how S3 is reached
 */
public record ArchivePlaces(Optional<Bytes> key, S3Access s3) {
    /** AWS itself, as the environment says. */
    public static final S3Access AWS = new S3Access(Optional.empty(), S3Access.DEFAULT_REGION, Optional.empty());

    /** The archive at a place. */
    public ArchiveStore open(String place) {
        ArchiveStore plain =
                place.startsWith("s3://") ? S3ArchiveStore.at(place, s3) : new DirectoryArchiveStore(Path.of(place));
        return key.isPresent() ? new SealedArchiveStore(plain, key.get().toArray()) : plain;
    }
}
