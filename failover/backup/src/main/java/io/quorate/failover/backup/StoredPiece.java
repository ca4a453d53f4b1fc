package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Numbered objects that a backup needs, and that scheduled backups may share.
 *
 * @param path relative to the place
 * @param objects how many there are; for an archive, how many at least
 * @param crc32c of their content; empty for an archive, and in backups of release 0.4
 */
record StoredPiece(String path, Form form, int objects, Optional<Integer> crc32c) {
    /** How the objects are read. */
    enum Form {
        /** An {@link ObjectRun} that a restore reads. */
        RUN,
        /** An {@link ObjectRun} that only the next backup reads. */
        DIGESTS,
        FILE,
        ARCHIVE
    }

    /** @param root the path that the manifest's paths start from; empty, or ends with a slash */
    static List<StoredPiece> of(SavedShard shard, String root) {
        List<StoredPiece> pieces = new ArrayList<>();
        shard.state()
                .ifPresent(state -> state.layered()
                        .ifPresentOrElse(
                                layered -> {
                                    layered.layers().forEach(run -> pieces.add(of(run, Form.RUN)));
                                    pieces.add(of(layered.outline(), Form.RUN));
                                    layered.digests().forEach(run -> pieces.add(of(run, Form.DIGESTS)));
                                },
                                () -> pieces.add(new StoredPiece(
                                        root + state.path(),
                                        Form.ARCHIVE,
                                        Math.max(2, state.objects()),
                                        Optional.empty()))));
        for (SavedFile file : shard.files()) {
            int objects = (int) ((file.sizeBytes() + BackupFolder.OBJECT_BYTES - 1) / BackupFolder.OBJECT_BYTES);
            pieces.add(new StoredPiece(root + file.path(), Form.FILE, objects, Optional.of(file.crc32c())));
        }
        return pieces;
    }

    private static StoredPiece of(ObjectRun run, Form form) {
        return new StoredPiece(run.path(), form, run.objects(), run.crc32c());
    }

    boolean isRestored() {
        return form != Form.DIGESTS;
    }

    boolean isIn(PlaceListing listing) {
        return listing.countBelow(path) >= objects;
    }
}
