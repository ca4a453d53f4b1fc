package io.quorate.wal.segment;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.LocalizedDigits;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the segments of a log, including those whose names have {@link LocalizedDigits}. Readers take the names as they are, and a writer
 * first calls {@link #renameLocalized}.
 *
 * <p>The releases that wrote such names did not see them at their next start, so they may have begun a new log beside them. The localized
 * files are then superseded, and no part of the log.
 */
final class SegmentFiles {
    private static final String SUPERSEDED = "superseded-";

    private SegmentFiles() {}

    /** Returns the names of the log's segments, oldest first. */
    static List<String> list(Directory directory) throws IOException {
        List<String> all = all(directory);
        List<String> ascii =
                all.stream().filter(name -> !LocalizedDigits.isLocalized(name)).toList();
        boolean superseded = ascii.size() < all.size() && isWholeLog(directory, ascii) && !isChain(directory, all);
        return superseded ? ascii : all;
    }

    /** Returns the name that a segment has now, or the name that it would have if it is missing. */
    static String nameOf(Directory directory, long firstLsn) throws IOException {
        return list(directory).stream()
                .filter(name -> SegmentFormat.firstLsnOf(name) == firstLsn)
                .findFirst()
                .orElse(SegmentFormat.nameOf(firstLsn));
    }

    /**
     * Gives every segment its ASCII name, and sets superseded files aside. No file is replaced, and the call can be repeated after a crash.
     *
     * @return a sentence for each file that was set aside
     * @throws SegmentDamagedException if two segments begin with the same entry; nothing is changed then
     */
    static List<String> renameLocalized(Directory directory) throws IOException {
        List<String> localized =
                all(directory).stream().filter(LocalizedDigits::isLocalized).toList();
        if (localized.isEmpty()) {
            return List.of();
        }
        List<String> segments = list(directory);
        requireDistinct(directory, segments);
        List<String> setAside = new ArrayList<>();
        for (String name : localized) {
            String target = LocalizedDigits.toAscii(name);
            if (!segments.contains(name)) {
                target = unused(directory, SUPERSEDED + target);
                setAside.add(directory.pathOf(target) + " was set aside, because a later log has replaced it");
            }
            directory.rename(name, target);
            directory.sync();
        }
        return setAside;
    }

    /** Returns a name that no file has, by appending a number if necessary. */
    static String unused(Directory directory, String name) throws IOException {
        List<String> taken = directory.names();
        String unused = name;
        for (int i = 2; taken.contains(unused); i++) {
            unused = name + "-" + i;
        }
        return unused;
    }

    private static List<String> all(Directory directory) throws IOException {
        return directory.names().stream()
                .filter(SegmentFormat::isSegment)
                .sorted(Comparator.comparing(LocalizedDigits::toAscii))
                .toList();
    }

    private static void requireDistinct(Directory directory, List<String> segments) throws SegmentDamagedException {
        for (int i = 1; i < segments.size(); i++) {
            if (SegmentFormat.firstLsnOf(segments.get(i - 1)) == SegmentFormat.firstLsnOf(segments.get(i))) {
                String what = segments.get(i - 1) + " begins with the same entry; move one of them away";
                throw new SegmentDamagedException(directory.pathOf(segments.get(i)), 0, what, null);
            }
        }
    }

    /** Returns whether these segments alone reach from the checkpoint to the end of the log. */
    private static boolean isWholeLog(Directory directory, List<String> segments) throws IOException {
        if (segments.isEmpty() || SegmentFormat.firstLsnOf(segments.get(0)) > Checkpoint.read(directory) + 1) {
            return false;
        }
        String last = segments.get(segments.size() - 1);
        long newest = NewestSegment.read(directory);
        boolean isNewest = newest == SegmentFormat.firstLsnOf(last)
                || newest < SegmentFormat.firstLsnOf(last)
                        && footerOf(directory, last).isEmpty();
        return isNewest && isChain(directory, segments);
    }

    /** Returns whether each segment but the last is sealed, and ends right before the next. */
    private static boolean isChain(Directory directory, List<String> segments) throws IOException {
        for (int i = 1; i < segments.size(); i++) {
            Optional<SegmentFooter> footer = footerOf(directory, segments.get(i - 1));
            if (footer.isEmpty() || footer.get().summary().lastLsn() + 1 != SegmentFormat.firstLsnOf(segments.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static Optional<SegmentFooter> footerOf(Directory directory, String name) throws IOException {
        try (BlockFile file = directory.open(name)) {
            return SegmentFooter.read(file);
        } catch (UnsupportedVersionException e) {
            throw new IOException(directory.pathOf(name) + ": " + e.getMessage(), e);
        }
    }
}
