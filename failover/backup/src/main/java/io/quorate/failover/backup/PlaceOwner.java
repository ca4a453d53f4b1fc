package io.quorate.failover.backup;

import io.quorate.topology.ClusterId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The object {@code owner}, which gives a place to the first cluster that writes there. It holds the line {@code QUORATE-OWNER 1 CLUSTER},
 * and is never encrypted.
 */
final class PlaceOwner {
    private static final String NAME = "owner";
    private static final Pattern CONTENT =
            Pattern.compile("QUORATE-OWNER 1 ([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\\s*");

    private PlaceOwner() {}

    /** Returns nothing for a new place, and for one that only releases up to 0.4 have written. */
    static Optional<ClusterId> of(ArchiveStore place) throws IOException {
        Matcher content;
        try {
            content = CONTENT.matcher(place.get(NAME).utf8());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        if (!content.matches()) {
            throw new IOException("the object '" + NAME + "' in " + place + " is damaged, or a newer build wrote it;"
                    + " choose a new place, or delete that object if the backups there are this cluster's");
        }
        return Optional.of(ClusterId.parse(content.group(1)));
    }

    /** @throws BackupException {@code REFUSED} if another cluster was first */
    static void take(ArchiveStore place, ClusterId cluster) throws IOException {
        if (!place.putIfAbsent(NAME, Bytes.utf8("QUORATE-OWNER 1 " + cluster + "\n"))) {
            require(place, of(place).orElseThrow(() -> new NoSuchFileException(place + "/" + NAME)), cluster);
        }
    }

    static void require(ArchiveStore place, ClusterId owner, ClusterId cluster) {
        if (!owner.equals(cluster)) {
            throw new BackupException(
                    BackupException.Reason.REFUSED,
                    place + " holds the backups of another cluster, " + owner + "; choose a new place");
        }
    }
}
