package io.quorate.failover.backup;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.archive.AllowedPlaces;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * What a node may do for backups, restores and the schedule. None of it leaves the node. Give all nodes the same settings.
 *
 * @param places absolute directories, and {@code s3://bucket/prefix}; an operator may name these, and places below them
 * @param stores opens an allowed place with the node's own endpoint and credentials, and does not encrypt
 * @param key the AES key of 16, 24 or 32 bytes that encrypts the backups
 */
@Stable
public record BackupSettings(
        List<String> places, @Internal Function<String, ArchiveStore> stores, Optional<Bytes> key) {
    /** Allows no place. */
    public static final BackupSettings NONE = directories(List.of());

    public BackupSettings {
        places = List.copyOf(places);
        places.forEach(AllowedPlaces::checkForm);
        Objects.requireNonNull(stores, "stores");
        key.ifPresent(BackupFolder::checkKey);
    }

    /** Allows these directories, without encryption. */
    public static BackupSettings directories(List<Path> directories) {
        return new BackupSettings(
                directories.stream()
                        .map(directory -> directory.toAbsolutePath().normalize().toString())
                        .toList(),
                place -> new DirectoryArchiveStore(Path.of(place)),
                Optional.empty());
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return "BackupSettings" + places;
    }
}
