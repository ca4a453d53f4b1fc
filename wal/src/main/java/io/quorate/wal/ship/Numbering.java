package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The numbers that clients keep: the revision of each entry, and the epoch of each leader. LSNs and an engine's terms repeat when a log is
 * restored, recovered or promoted, so each such timeline continues both at the wall clock's microseconds. Nothing else can tell two
 * restores of one backup apart. Until then, a revision is the LSN and an epoch is the term.
 *
 * <p>Stored as u8 version 1 and a list of steps: u64 LSN, u64 start, and a flag if it renumbers.
 *
 * @param steps the oldest first; their starts rise
 */
public record Numbering(List<Step> steps) {
    /** That of a log in its first timeline. */
    public static final Numbering FIRST = new Numbering(List.of());

    private static final int VERSION = 1;

    /** The microseconds of the year 2005. Every start is above it, and no LSN reaches it. */
    private static final long LOWEST_START = 1L << 50;

    /** The microseconds of the year 2112. A later clock is ignored, so that revisions stay below 2^53. */
    private static final long LATEST_CLOCK = 1L << 52;

    /** How many lost entries a timeline allows for if the clock is of no use. */
    private static final long BLIND_JUMP = 1L << 32;

    /**
     * What the node that begins a timeline knows.
     *
     * @param renumbers false only if the log has every entry of its predecessor, which takes no more; revisions then continue
     */
    public record Stamp(long clockMicros, boolean renumbers) {
        public static Stamp at(Instant now, boolean renumbers) {
            return new Stamp(now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000, renumbers);
        }
    }

    /** The entries after an LSN count their epochs from the start, and also their revisions if the step renumbers. */
    public record Step(Lsn after, long start, boolean renumbers) {}

    public Numbering {
        steps = List.copyOf(steps);
    }

    /** Returns true if a number can only be the revision of a renumbered entry, and is no LSN. */
    public static boolean isRenumbered(long revision) {
        return revision > LOWEST_START;
    }

    /** Returns the revision of an entry, which is also that of the state after it. */
    public long revisionOf(Lsn lsn) {
        for (int i = steps.size() - 1; i >= 0; i--) {
            Step step = steps.get(i);
            if (step.renumbers() && step.after().compareTo(lsn) < 0) {
                return step.start() + lsn.value() - step.after().value();
            }
        }
        return lsn.value();
    }

    /** Returns how far the revisions of the present timeline lie above their LSNs. */
    public long distance() {
        return revisionOf(new Lsn(LOWEST_START)) - LOWEST_START;
    }

    /** Returns the entry that has a revision, or will get it in the present timeline; empty if it belongs to another history. */
    public Optional<Lsn> lsnOf(long revision) {
        long lsn = revision;
        for (Step step : steps) {
            if (step.renumbers() && step.start() < revision) {
                lsn = revision - step.start() + step.after().value();
            }
        }
        return Optional.of(new Lsn(lsn)).filter(found -> revisionOf(found) == revision);
    }

    /** Returns the epoch of an entry that was logged in a term of the engine. */
    public long epochOf(Lsn lsn, long term) {
        for (int i = steps.size() - 1; i >= 0; i--) {
            if (steps.get(i).after().compareTo(lsn) < 0) {
                return steps.get(i).start() + term;
            }
        }
        return term;
    }

    /** Returns the epoch of a leader in the present timeline. */
    public long epochOf(long term) {
        return lastStart() + term;
    }

    /** Returns the term of the engine in which an entry was logged. */
    public long termOf(LogEntry entry) {
        return entry.epoch() - epochOf(entry.lsn(), 0);
    }

    private long lastStart() {
        return steps.isEmpty() ? 0 : steps.get(steps.size() - 1).start();
    }

    /** Begins a timeline after an entry. Its numbers are above all that this log knows, whatever the clock shows. */
    public Numbering begin(Lsn last, Stamp stamp) {
        long floor = Math.max(LOWEST_START, Math.max(revisionOf(last), lastStart()));
        long clock = stamp.clockMicros();
        long start =
                clock > floor && clock < LATEST_CLOCK ? clock : floor + BLIND_JUMP + Math.floorMod(clock, BLIND_JUMP);
        return new Numbering(Stream.concat(steps.stream(), Stream.of(new Step(last, start, stamp.renumbers())))
                .toList());
    }

    /** Returns the steps whose first entries lie in a range. */
    public List<Step> within(Lsn first, Lsn last) {
        return steps.stream()
                .filter(step -> step.after().next().compareTo(first) >= 0
                        && step.after().compareTo(last) < 0)
                .toList();
    }

    /**
     * Returns the numbering with which a standby applies the entry after its last one. It forgets a timeline without entries that came
     * with a copied state, unless its primary has that too.
     */
    public Numbering following(Lsn last, List<Step> shipped) {
        boolean hasLater =
                !steps.isEmpty() && steps.get(steps.size() - 1).after().compareTo(last) >= 0;
        if (shipped.isEmpty() && !hasLater) {
            return this;
        }
        return new Numbering(Stream.concat(
                        steps.stream().filter(step -> step.after().compareTo(last) < 0),
                        shipped.stream().filter(step -> step.after().equals(last)))
                .toList());
    }

    public Bytes encode() {
        return write(steps, new Encoder().u8(VERSION)).toBytes();
    }

    public static Numbering decode(Bytes bytes) {
        return Decoder.decode("numbering of a log", bytes, in -> new Numbering(read(in.version(VERSION))));
    }

    static Encoder write(List<Step> steps, Encoder out) {
        return out.list(
                steps,
                (to, step) -> to.u64(step.after().value()).u64(step.start()).flag(step.renumbers()));
    }

    static List<Step> read(Decoder in) {
        return in.list(step -> new Step(new Lsn(step.u64()), step.u64(), step.flag()));
    }
}
