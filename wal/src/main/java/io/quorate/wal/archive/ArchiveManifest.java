package io.quorate.wal.archive;

import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.io.ChecksumHeader;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What an archive has. As text, a line each:
 *
 * <pre>
 * QUORATE-ARCHIVE 2 CRC32C-of-the-rest-in-8-hex-digits
 * shard NAME APPLICATION
 * history HEX                            {@link LogHistory} of the log
 * clock FIRST EPOCH MILLIS BEHIND-MILLIS ESTIMATED     {@link WallTimes}; version 1 has none: its cluster times are the estimate
 * log FIRST LAST FROM-MILLIS TO-MILLIS BYTES CRC OBJECT 1
 * state LSN LSN MILLIS MILLIS BYTES CRC OBJECTS COUNT
 * </pre>
 *
 * @param version from 1, each the successor of the one before; 0 before the first
 * @param shard whose log it is
 * @param application of the shard
 * @param history of the log up to its end here
 * @param pieces those of the log one behind the other without a gap, and states among them, in the order in which they were added
 * @param times at which their entries were logged
 */
public record ArchiveManifest(
        long version,
        ShardId shard,
        String application,
        LogHistory history,
        List<ArchivePiece> pieces,
        WallTimes times) {
    private static final ChecksumHeader HEADER = new ChecksumHeader("QUORATE-ARCHIVE 2");
    private static final ChecksumHeader FIRST_HEADER = new ChecksumHeader("QUORATE-ARCHIVE 1");
    private static final String CLOCK = "clock ";
    private static final Pattern FIRST_VERSION = Pattern.compile("\\.v(\\d{1,9})$");

    public ArchiveManifest {
        pieces = List.copyOf(pieces);
    }

    /** Of a shard that has nothing there yet. */
    public static ArchiveManifest empty(ShardId shard, String application) {
        return new ArchiveManifest(0, shard, application, LogHistory.NONE, List.of(), WallTimes.NONE);
    }

    /** The last entry that can be restored; 0 if nothing can. */
    public Lsn end() {
        return pieces.stream().map(ArchivePiece::last).max(Lsn::compareTo).orElse(Lsn.ZERO);
    }

    /** Returns the cluster time of its last entry. */
    public long endMillis() {
        return pieces.stream().mapToLong(ArchivePiece::toMillis).max().orElse(0);
    }

    /** The last entry up to which the log is there; 0 before the first. */
    public Lsn logEnd() {
        return all(Kind.LOG).stream()
                .map(ArchivePiece::last)
                .max(Lsn::compareTo)
                .orElse(Lsn.ZERO);
    }

    private List<ArchivePiece> all(Kind kind) {
        return pieces.stream().filter(piece -> piece.kind() == kind).toList();
    }

    /** The next version, with one more piece. */
    public ArchiveManifest with(ArchivePiece piece, LogHistory now) {
        List<ArchivePiece> more = new ArrayList<>(pieces);
        more.add(piece);
        LogHistory longer = now.life() < history.life() ? history : now; // a state may be ahead of the log
        return new ArchiveManifest(version + 1, shard, application, longer, more, times);
    }

    /** The same version with other times. */
    ArchiveManifest with(WallTimes dated) {
        return new ArchiveManifest(version, shard, application, history, pieces, dated);
    }

    /** Returns the same version without some pieces. */
    ArchiveManifest without(Collection<ArchivePiece> unusable) {
        List<ArchivePiece> rest =
                pieces.stream().filter(piece -> !unusable.contains(piece)).toList();
        return new ArchiveManifest(version, shard, application, history, rest, times);
    }

    /** Returns the next version with the same content. */
    ArchiveManifest repeated() {
        return new ArchiveManifest(version + 1, shard, application, history, pieces, times);
    }

    /** Returns the newest state that is not later than a cluster time. */
    public Optional<ArchivePiece> stateBefore(long millis) {
        return all(Kind.STATE).stream()
                .filter(state -> state.toMillis() <= millis)
                .reduce((older, newer) -> newer);
    }

    /** Pieces of the log next to each other that are small, if there are many: to be put together. */
    List<ArchivePiece> smallNeighbours(int many, long smallBytes, long mostBytes) {
        List<ArchivePiece> run = new ArrayList<>();
        long bytes = 0;
        for (ArchivePiece piece : all(Kind.LOG)) {
            boolean follows =
                    run.isEmpty() || run.get(run.size() - 1).last().next().equals(piece.first());
            boolean isFull = bytes + piece.bytes() > mostBytes;
            if (isFull && run.size() > 1) {
                return run;
            }
            if (piece.bytes() >= smallBytes || !follows || isFull) {
                run.clear();
                bytes = 0;
            }
            if (piece.bytes() < smallBytes) {
                run.add(piece);
                bytes += piece.bytes();
            }
            if (run.size() == many) {
                return run;
            }
        }
        return List.of();
    }

    /** The next version, with one piece in place of some. */
    ArchiveManifest with(ArchivePiece whole, List<ArchivePiece> parts) {
        List<ArchivePiece> rest = new ArrayList<>(pieces);
        rest.set(rest.indexOf(parts.get(0)), whole);
        rest.removeAll(parts);
        return new ArchiveManifest(version + 1, shard, application, history, rest, times);
    }

    /** What is missing between its first and its last entry, in words. */
    public List<String> holes() {
        List<String> holes = new ArrayList<>();
        Lsn next = Lsn.ZERO;
        for (ArchivePiece piece : all(Kind.LOG)) {
            if (next.value() > 0 && piece.first().compareTo(next) > 0) {
                holes.add("entries " + next + " to " + (piece.first().value() - 1) + " are not in the archive");
            }
            next = piece.last().next();
        }
        return holes;
    }

    /**
     * The next version without what nobody needs who goes back no further than a time: the newest state before it stays, and all behind that.
     * Empty if all of it is needed.
     */
    public Optional<ArchiveManifest> without(long beforeMillis) {
        Optional<ArchivePiece> oldest = stateBefore(beforeMillis);
        if (oldest.isEmpty()) {
            return Optional.empty();
        }
        List<ArchivePiece> rest = pieces.stream()
                .filter(piece -> piece.kind() == Kind.STATE
                        ? piece.last().compareTo(oldest.get().last()) >= 0
                        : piece.last().compareTo(oldest.get().last()) > 0)
                .toList();
        return rest.size() == pieces.size()
                ? Optional.empty()
                : Optional.of(new ArchiveManifest(
                        version + 1,
                        shard,
                        application,
                        history,
                        rest,
                        times.from(oldest.get().last())));
    }

    /**
     * What leads to the state at an entry and a time, whatever comes first: a state if one is needed, then the log behind it.
     * @param from last entry that is there already; 0 for none
     * @param target last entry that is wanted
     * @param millis last cluster time that is wanted
     * @throws IllegalArgumentException if it cannot be reached; says what can
     */
    public List<ArchivePiece> path(Lsn from, Lsn target, long millis) {
        List<ArchivePiece> logs = all(Kind.LOG);
        Optional<ArchivePiece> state = all(Kind.STATE).stream()
                .filter(piece -> from.value() == 0)
                .filter(piece -> piece.last().compareTo(target) <= 0 && piece.toMillis() <= millis)
                .reduce((older, newer) -> newer);
        boolean fromBeginning = beginsWithTheLog() && logs.get(0).fromMillis() <= millis;
        if (from.value() == 0 && state.isEmpty() && !fromBeginning) {
            throw new IllegalArgumentException("the archive can restore " + range() + ", and nothing earlier");
        }
        List<ArchivePiece> path = new ArrayList<>();
        state.ifPresent(path::add);
        Lsn behind = state.map(ArchivePiece::last).orElse(from);
        logs.stream()
                .filter(piece -> piece.last().compareTo(behind) > 0 && target.compareTo(behind) > 0)
                .filter(piece -> piece.first().compareTo(target) <= 0 && piece.fromMillis() <= millis)
                .forEach(path::add);
        checkWhole(path, behind.next(), target);
        return path;
    }

    /** Where a shard's log was gone before it was archived, a state comes behind a hole. */
    private void checkWhole(List<ArchivePiece> path, Lsn from, Lsn target) {
        Lsn next = from;
        for (ArchivePiece piece : path) {
            if (piece.kind() == Kind.LOG && piece.first().compareTo(next) > 0) {
                throw hole(next);
            }
            next = piece.last().next();
        }
        Lsn behind = next;
        boolean goesOn = all(Kind.LOG).stream()
                .anyMatch(piece ->
                        piece.first().compareTo(behind) <= 0 && piece.last().compareTo(behind) >= 0);
        if (!goesOn && next.compareTo(target) <= 0 && next.compareTo(end()) <= 0) {
            throw hole(next); // what is missing may well be of the time that was asked for
        }
    }

    private static IllegalArgumentException hole(Lsn missing) {
        return new IllegalArgumentException(
                "the archive lacks entry " + missing + " and some behind it: restore up to entry "
                        + (missing.value() - 1) + ", or to a state behind them; see 'quorate archive list --json'");
    }

    private boolean beginsWithTheLog() {
        List<ArchivePiece> logs = all(Kind.LOG);
        return !logs.isEmpty() && logs.get(0).first().value() == 1;
    }

    /** Returns the entry after which the earliest possible restore replays the log: that of the oldest state, or 0 for the log's beginning. */
    public Lsn oldestBase() {
        return beginsWithTheLog()
                ? Lsn.ZERO
                : all(Kind.STATE).stream()
                        .map(ArchivePiece::last)
                        .min(Lsn::compareTo)
                        .orElse(Lsn.ZERO);
    }

    /** Returns the name of a piece of the log, which notes the apply version with which that log began. */
    public static String logPieceName(String unique, int firstApplyVersion) {
        return unique + ".v" + firstApplyVersion;
    }

    /** Returns the apply version of the log's first entries; empty if they are not here, or release 0.3 or earlier wrote them. */
    public Optional<Integer> firstApplyVersion() {
        return all(Kind.LOG).stream()
                .filter(piece -> piece.first().value() == 1)
                .map(piece -> FIRST_VERSION.matcher(piece.name()))
                .filter(Matcher::find)
                .map(found -> Integer.parseInt(found.group(1)))
                .findFirst();
    }

    /** Returns the entry after which a restore to the end replays the log. */
    public Lsn newestBase() {
        return all(Kind.STATE).stream()
                .map(ArchivePiece::last)
                .max(Lsn::compareTo)
                .orElse(Lsn.ZERO);
    }

    /** From where to where it can restore, in words. */
    public String range() {
        List<ArchivePiece> states = all(Kind.STATE);
        if (!beginsWithTheLog() && states.isEmpty()) {
            return "nothing yet";
        }
        ArchivePiece first = beginsWithTheLog() ? pieces.get(0) : states.get(0);
        long end = endMillis();
        return "entries " + first.first() + " (" + times.of(first.first(), first.fromMillis()) + ") to " + end() + " ("
                + times.of(end(), end) + ")";
    }

    /** Version and checksum: the same for whoever has read the same. */
    public String identity() {
        return version + "/" + encode().crc32c();
    }

    /** The form that {@link #decode} reads. */
    Bytes encode() {
        StringBuilder text = new StringBuilder();
        text.append("shard ").append(shard).append(' ').append(application).append('\n');
        text.append("history ")
                .append(HexFormat.of().formatHex(history.encode().toArray()))
                .append('\n');
        for (WallTimes.Span span : times.spans()) {
            text.append(CLOCK + span.first() + " " + span.epoch() + " " + span.millis() + " " + span.behindMillis()
                    + " " + span.estimated() + "\n");
        }
        for (ArchivePiece piece : pieces) {
            text.append(String.format(
                    Locale.ROOT,
                    "%s %d %d %d %d %d %08x %s %d\n",
                    piece.kind() == Kind.LOG ? "log" : "state",
                    piece.first().value(),
                    piece.last().value(),
                    piece.fromMillis(),
                    piece.toMillis(),
                    piece.bytes(),
                    piece.crc(),
                    piece.name(),
                    piece.objects()));
        }
        return HEADER.wrap(text.toString());
    }

    /** @throws CorruptFormatException if it is not intact, or of a newer build */
    static ArchiveManifest decode(long version, Bytes bytes) {
        String text = bytes.utf8();
        ChecksumHeader header = FIRST_HEADER.begins(text) ? FIRST_HEADER : HEADER;
        if (!header.begins(text)) {
            throw new CorruptFormatException(
                    "it is no manifest of version 1 or 2; is it of a newer build, or encrypted?");
        }
        String body = header.unwrap(text)
                .orElseThrow(() -> new CorruptFormatException("its checksum is not that of its content"));
        try {
            List<String> lines = body.lines().toList();
            String[] shard = lines.get(0).split(" ");
            LogHistory history = LogHistory.decode(
                    Bytes.wrap(HexFormat.of().parseHex(lines.get(1).split(" ")[1])));
            List<ArchivePiece> pieces = lines.stream()
                    .skip(2)
                    .filter(one -> header.equals(FIRST_HEADER) || !one.startsWith(CLOCK))
                    .map(ArchiveManifest::piece)
                    .toList();
            List<WallTimes.Span> spans = header.equals(FIRST_HEADER)
                    ? List.of(new WallTimes.Span(new Lsn(1), 0, 0, 0, true))
                    : lines.stream()
                            .filter(one -> one.startsWith(CLOCK))
                            .map(ArchiveManifest::span)
                            .toList();
            return new ArchiveManifest(version, new ShardId(shard[1]), shard[2], history, pieces, new WallTimes(spans));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new CorruptFormatException("it cannot be understood: " + e.getMessage(), e);
        }
    }

    private static WallTimes.Span span(String line) {
        String[] words = line.split(" ");
        return new WallTimes.Span(
                new Lsn(Long.parseLong(words[1])),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]),
                Boolean.parseBoolean(words[5]));
    }

    private static ArchivePiece piece(String line) {
        String[] words = line.split(" ");
        return new ArchivePiece(
                words[0].equals("log") ? Kind.LOG : Kind.valueOf(words[0].toUpperCase(java.util.Locale.ROOT)),
                new Lsn(Long.parseLong(words[1])),
                new Lsn(Long.parseLong(words[2])),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]),
                Long.parseLong(words[5]),
                Integer.parseUnsignedInt(words[6], 16),
                words[7],
                Integer.parseInt(words[8]));
    }
}
