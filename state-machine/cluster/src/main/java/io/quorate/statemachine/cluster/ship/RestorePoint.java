package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where the restore of an archive stops, and how that may fall short of the request.
 *
 * @param source the archive to read; it leaves out the states that are known to be damaged, if the log can replace them
 * @param shortfalls a sentence for each reason why the shard may lack writes that were asked for
 */
public record RestorePoint(Archive source, Until until, List<String> shortfalls) {
    public RestorePoint {
        shortfalls = List.copyOf(shortfalls);
    }

    /**
     * Finds the point at an entry or a time, whichever comes first, or else at the end. Blocking.
     *
     * @throws IllegalArgumentException if the archive cannot reach it; the message says what it can reach
     */
    public static RestorePoint of(Archive archive, Optional<Lsn> lsn, Optional<Instant> time) throws IOException {
        ArchiveManifest manifest = archive.manifest();
        if (lsn.filter(last -> last.compareTo(manifest.end()) > 0).isPresent()) {
            throw new IllegalArgumentException(
                    "the archive can restore " + manifest.range() + ", not entry " + lsn.get());
        }
        Until entry = lsn.map(last -> new Until(last, Long.MAX_VALUE)).orElse(Until.END);
        Until until = time.map(moment -> entry.orAt(moment, manifest)).orElse(entry);
        manifest.path(Lsn.ZERO, until.lsn(), until.millis());
        List<String> shortfalls = new ArrayList<>();
        if (lsn.isEmpty() && until.lsn().compareTo(manifest.end()) >= 0 && until.millis() >= manifest.endMillis()) {
            ofEnd(manifest, archive.notes().endOf(manifest), time).ifPresent(shortfalls::add);
        }
        time.filter(moment -> manifest.times().upTo(moment).estimated())
                .ifPresent(moment -> shortfalls.add("the archive's times around " + moment
                        + " are estimates, and may be off by as long as the shard was idle or"
                        + " down: look at what is restored, or use --to-lsn"));
        return new RestorePoint(archive.avoidingDamage(until.lsn(), until.millis()), until, shortfalls);
    }

    private static Optional<String> ofEnd(ArchiveManifest manifest, Optional<Instant> ended, Optional<Instant> time) {
        String end = "the archive ends with entry " + manifest.end() + " ("
                + manifest.times().of(manifest.end(), manifest.endMillis()) + ")";
        String effect = "; the restore lacks any writes that shard " + manifest.shard() + " took after that"
                + time.map(moment -> " and before " + moment).orElse("");
        if (ended.isEmpty()) {
            return Optional.of(end + ", and is still running or was not ended in order" + effect);
        }
        return time.filter(ended.get()::isBefore).map(moment -> end + ", and was ended at " + ended.get() + effect);
    }
}
