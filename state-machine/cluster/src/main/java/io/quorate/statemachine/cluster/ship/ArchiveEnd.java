package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.ForkSearch.Match;
import java.io.IOException;
import java.util.Optional;

/**
 * Compares the end of an archive with a shard's log. Their histories do not show that the shard was put back to an earlier image of its
 * disks, and a restore must never apply the entries of one branch to the state of another. Blocking.
 *
 * @param place of the archive, for messages
 */
record ArchiveEnd(SlotSource source, Archive archive, String place) {
    /**
     * Returns the entry with which the archived log continues. It is empty if the end cannot be compared, so that a new state must come first.
     *
     * @throws StandbyLostException if the archive is of another shard, log or branch
     */
    Optional<Lsn> continuation(ArchiveOwner owner) throws IOException {
        ArchiveManifest manifest = archive.manifest();
        Optional<String> objection = owner.objectionTo(manifest, place);
        if (objection.isPresent()) {
            throw new StandbyLostException(objection.get());
        }
        if (manifest.version() == 0 && owner.mustBeginWithState()) {
            return Optional.empty();
        }
        boolean logMatches = matches(Kind.LOG, manifest.logEnd());
        boolean endMatches =
                manifest.end().equals(manifest.logEnd()) ? logMatches : matches(Kind.STATE, manifest.end());
        return endMatches ? Optional.of((logMatches ? manifest.logEnd() : manifest.end()).next()) : Optional.empty();
    }

    /** Returns whether the slot has confirmed entries that the archive no longer has. */
    boolean hasGoneBack() {
        Lsn end = archive.manifest().end();
        return source.place().compareTo(end) > 0
                && source.lastConfirmation()
                        .filter(confirmed -> confirmed.compareTo(end) > 0)
                        .isPresent();
    }

    /** Returns false if the newest piece that ends with this entry cannot be compared, and true if there is none. */
    private boolean matches(Kind kind, Lsn last) throws IOException {
        Optional<ArchivePiece> piece = archive.manifest().pieces().stream()
                .filter(one -> one.kind() == kind && one.last().equals(last))
                .reduce((older, newer) -> newer);
        Match match = piece.isPresent() ? compare(piece.get()) : Match.SAME;
        if (match == Match.DIFFERENT) {
            throw refusal("its entry " + last + " is another one here, or missing; if this shard was put back to an"
                    + " earlier state, archive it to another place");
        }
        return match == Match.SAME;
    }

    private Match compare(ArchivePiece piece) throws IOException {
        // This waits, because a new leader may still apply the entry.
        Optional<LogSlice> here = source.read(piece.last(), SlotSource.ONE, SlotSource.PATIENCE);
        if (here.isEmpty()) {
            Match match = compareChecksum(source.checksum(piece.last()), piece);
            return match == Match.UNKNOWN && source.isAt(piece.last()) ? Match.SAME : match;
        }
        if (here.get().entries().isEmpty()) {
            return Match.DIFFERENT;
        }
        LogEntry entry = here.get().entries().get(0);
        // The manifest has the time of a log's last entry. The time of a state may be later, and 0.4 stores no checksum
        // with it.
        boolean differs = piece.kind() == Kind.LOG
                ? entry.timestampMillis() != piece.toMillis()
                : compareChecksum(entry.checksum(), piece) == Match.DIFFERENT;
        return differs ? Match.DIFFERENT : Match.SAME;
    }

    private Match compareChecksum(int ours, ArchivePiece piece) throws IOException {
        try {
            return ours == 0 ? Match.UNKNOWN : Match.of(ours, archive.lastChecksum(piece));
        } catch (ArchiveDamagedException reportedByVerify) {
            return Match.UNKNOWN; // A damaged object must not keep later entries out of the archive.
        }
    }

    private StandbyLostException refusal(String why) {
        return new StandbyLostException("the archive at " + place + " is not of this shard's log: " + why);
    }
}
