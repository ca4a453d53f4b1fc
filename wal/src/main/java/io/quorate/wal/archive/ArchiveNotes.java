package io.quorate.wal.archive;

import io.quorate.wal.log.Lsn;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Facts about an archive that its manifest does not hold. As in a place of backups, each but the origin is an empty object, so one listing
 * reads them all, and earlier releases can still read the manifest. Pure.
 *
 * <pre>
 * archive1.marker             the shard's voters were found to share this directory, so the archive may begin here
 * archive1.ended.LSN.MILLIS   archiving ended in order; the entries up to LSN have every write up to that wall time
 * archive1.damaged.PIECE      a check of the piece has failed; its name has dots for slashes
 * archive1.lost.LSN           the archive once had this entry, and was then found to end before it
 * archive1.skipped.LSN        a state was to follow in place of the log from this entry on, as after a stop
 * archive1.reported.ID.FAULT  the cluster was given the report ID of a damaged piece, or of the gap "gap.FIRST.LAST"
 * archive1.read.MILLIS        a leader finished reading all pieces at that time
 * archive1.origin.NUMBER      its content says where the archived shard runs; the highest number counts
 * </pre>
 *
 * @param names of objects; those of other objects than notes are left out
 */
public record ArchiveNotes(List<String> names) {
    static final String PREFIX = "archive1.";
    static final String MARKER = PREFIX + "marker";
    static final String ENDED = PREFIX + "ended.";
    static final String DAMAGED = PREFIX + "damaged.";
    static final String READ = PREFIX + "read.";
    static final String ORIGIN = PREFIX + "origin.";
    static final String SKIPPED = PREFIX + "skipped.";
    static final String REPORTED = PREFIX + "reported.";
    private static final String LOST = PREFIX + "lost.";

    public ArchiveNotes {
        names = names.stream().filter(name -> name.startsWith(PREFIX)).toList();
    }

    static String ended(Lsn last, Instant time) {
        return ENDED + last.value() + "." + Math.max(0, time.toEpochMilli());
    }

    static String damaged(ArchivePiece piece) {
        return DAMAGED + piece.name().replace('/', '.');
    }

    static String lost(Lsn first) {
        return LOST + first.value();
    }

    /** Returns when archiving ended in order, unless the archive has changed since. */
    public Optional<Instant> endOf(ArchiveManifest manifest) {
        return numbersAfter(ENDED + manifest.end().value() + ".")
                .max(Long::compare)
                .map(Instant::ofEpochMilli);
    }

    /** Returns whether the last check of a piece has failed. */
    public boolean isDamaged(ArchivePiece piece) {
        return names.contains(damaged(piece));
    }

    /** Returns the number of the newest origin, or 0 if there is none. */
    public long newestOrigin() {
        return numbersAfter(ORIGIN).max(Long::compare).orElse(0L);
    }

    List<Long> lostEntries() {
        return numbersAfter(LOST).toList();
    }

    List<Long> skippedEntries() {
        return numbersAfter(SKIPPED).toList();
    }

    /** Returns the faults of each report. */
    Map<String, Set<String>> reports() {
        return startingWith(REPORTED).stream()
                .map(name -> name.substring(REPORTED.length()).split("\\.", 2))
                .filter(fields -> fields.length == 2)
                .collect(Collectors.groupingBy(
                        fields -> fields[0], Collectors.mapping(fields -> fields[1], Collectors.toSet())));
    }

    static String reported(String report, String fault) {
        return REPORTED + report + "." + fault;
    }

    Optional<Long> lastReadMillis() {
        return numbersAfter(READ).max(Long::compare);
    }

    Collection<String> startingWith(String prefix) {
        return names.stream().filter(name -> name.startsWith(prefix)).toList();
    }

    private Stream<Long> numbersAfter(String prefix) {
        Pattern form = Pattern.compile(Pattern.quote(prefix) + "([0-9]{1,18})");
        return names.stream().map(form::matcher).filter(Matcher::matches).map(found -> Long.valueOf(found.group(1)));
    }
}
