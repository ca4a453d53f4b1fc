package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.archive.AllowedPlaces;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * How a node deals with what is outside of its cluster.
 *
 * @param http how standbys are reached over HTTP; empty if they are not
 * @param archives opens the archive at a place
 * @param promoteAfter standbys that this node leads take the place of their primary once that was silent for so long; empty if only an operator
 *     promotes them
 * @param archivePlaces the directories and S3 prefixes at or below which this node writes and reads archives. If absent, it starts and reads
 *     none, and only continues those that its shards have
 */
public record ShippingConfig(
        Optional<HttpShipping> http,
        Function<String, ArchiveStore> archives,
        Optional<Duration> promoteAfter,
        Optional<List<String>> archivePlaces) {
    /** No standbys over HTTP, archives in directories only, as they are, and nobody is promoted by itself. */
    public static final ShippingConfig NONE =
            new ShippingConfig(Optional.empty(), place -> new DirectoryArchiveStore(Path.of(place)), Optional.empty());

    public ShippingConfig {
        Objects.requireNonNull(http, "http");
        Objects.requireNonNull(archives, "archives");
        if (promoteAfter.filter(after -> after.toMillis() < 1).isPresent()) {
            throw new IllegalArgumentException("promoteAfter of " + promoteAfter.get());
        }
        archivePlaces = archivePlaces.map(List::copyOf);
        archivePlaces.ifPresent(places -> places.forEach(AllowedPlaces::checkForm));
    }

    /** One that allows no new archive. */
    public ShippingConfig(
            Optional<HttpShipping> http, Function<String, ArchiveStore> archives, Optional<Duration> promoteAfter) {
        this(http, archives, promoteAfter, Optional.empty());
    }

    /** Returns the same with archives only at or below these places. */
    public ShippingConfig withArchivePlaces(List<String> places) {
        return new ShippingConfig(http, archives, promoteAfter, Optional.of(places));
    }

    /**
     * Opens the archive at a place that a remote caller names.
     *
     * @throws PlaceRefusedException as {@link #checkArchivePlace} does
     */
    public ArchiveStore openArchive(String place) {
        checkArchivePlace(place);
        return archives.apply(place);
    }

    /** Checks the place of an archive that a shard has. A leader allowed it at its start, so only a list can take that back. */
    void checkRunningArchive(String place) {
        if (archivePlaces.isPresent()) {
            checkArchivePlace(place);
        }
    }

    /**
     * Checks a place. Symbolic links are resolved, so the result may change while the node runs. Blocking.
     *
     * @throws PlaceRefusedException unless the place is allowed
     */
    public void checkArchivePlace(String place) {
        List<String> allowed = archivePlaces.orElse(List.of());
        try {
            if (!AllowedPlaces.allow(allowed, place)) {
                throw new PlaceRefusedException(
                        place,
                        allowed.isEmpty()
                                ? "they list no place; add one to the configuration of each node"
                                : "they list only " + String.join(", ", allowed));
            }
            // Creating a listed directory could put the archive on the disk below an empty mount point.
            if (!place.startsWith("s3://")
                    && allowed.stream()
                            .map(Path::of)
                            .noneMatch(root -> Path.of(place).startsWith(root) && Files.isDirectory(root))) {
                throw new PlaceRefusedException(
                        place, "the directory that they list does not exist; mount or create it");
            }
        } catch (IllegalArgumentException e) {
            throw new PlaceRefusedException(place, e.getMessage(), e);
        } catch (IOException e) {
            throw new PlaceRefusedException(place, "its path cannot be resolved (" + e + ")", e);
        }
    }
}
