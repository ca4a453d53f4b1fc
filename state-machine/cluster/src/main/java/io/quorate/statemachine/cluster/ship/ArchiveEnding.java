package io.quorate.statemachine.cluster.ship;

import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveDamage;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.slot.Slot;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Completes one archive on its shard's leader when it ends in order, or says what it lacks. It never refuses the end. One caller uses an
 * instance; blocking.
 */
public final class ArchiveEnding {
    private final SlotSource source;
    private final Slot slot;
    private final Optional<Archiver> archiver;
    private final long waitNanos;
    private Optional<String> failure = Optional.empty();
    private Optional<ArchiveDamage> damage = Optional.empty();

    /** The last entry that the archive is known to have after a failure. */
    private Lsn known = Lsn.ZERO;
    /** The entries after that only change slots up to this one. */
    private Lsn harmless = Lsn.ZERO;

    ArchiveEnding(SlotSource source, Slot slot, Optional<Archiver> archiver, Duration wait) {
        this.source = source;
        this.slot = slot;
        this.archiver = archiver;
        this.waitNanos = wait.toNanos();
    }

    /** Writes what the shard has applied. It comes first, because a dropped slot retains no log. */
    public void flush() {
        long deadline = System.nanoTime() + waitNanos;
        failure = archiver.isPresent()
                ? archiver.get().requests.flush(applied().value(), false, deadline)
                : Optional.of(
                        slot.condition() == Slot.Condition.ACTIVE
                                ? "its leader has stopped writing it"
                                : "its slot was " + slot.condition().name().toLowerCase(Locale.ROOT));
        inspect();
    }

    private void inspect() {
        damage = archiver.flatMap(Archiver::damage);
        if (failure.isPresent()) {
            survey();
        }
    }

    /** After {@link #flush}: waits for the entries before the one that has dropped or paused the slot, and returns what is missing. */
    public List<String> stoppedAt(Lsn stop) {
        Lsn last = new Lsn(stop.value() - 1);
        if (failure.isEmpty()) {
            archiver.orElseThrow().leave();
            failure = archiver.get().requests.awaitFinish(last.value(), lastDeadline());
        }
        return shortfall(last);
    }

    /**
     * After {@link #flush}: writes the rest of a log that takes no more writes, notes the end, and returns what is missing.
     *
     * @param holdWrites makes a shard that is about to be removed refuse writes
     */
    List<String> finish(Runnable holdWrites) {
        if (failure.isEmpty() && !source.shard().shipping().standing().standby()) {
            holdWrites.run();
            // This entry follows the appends that were accepted before.
            source.confirm(archiver.orElseThrow().archived().value(), Duration.ofNanos(waitNanos / 2))
                    .join();
        }
        Lsn last = applied();
        if (failure.isEmpty()) {
            failure = archiver.orElseThrow().requests.flush(last.value(), true, lastDeadline());
            inspect();
        }
        List<String> shortfall = shortfall(last);
        // An archive that has lost everything fails in the same way as one that is unreachable.
        return shortfall.isEmpty() && archiver.isPresent() && failure.isPresent()
                ? List.of(name() + " cannot be checked for the entries of shard " + shard() + ": " + failure.get())
                : shortfall;
    }

    private long lastDeadline() {
        return System.nanoTime() + waitNanos / 2;
    }

    private Lsn applied() {
        return source.shard().status().applied();
    }

    private void survey() {
        try {
            known = archiver.map(Archiver::archived)
                    .filter(lsn -> lsn.value() > 0)
                    .or(source::lastConfirmation)
                    .orElse(Lsn.ZERO);
            harmless = source.read(known.next(), SliceLimits.DEFAULT, Duration.ZERO)
                    .map(this::lastChangeOfSlots)
                    .orElse(known);
        } catch (StandbyLostException | ReadUnavailableException e) {
            harmless = known; // The warning then names all entries that are not known to be archived.
        }
    }

    private Lsn lastChangeOfSlots(LogSlice slice) {
        return slice.entries().stream()
                .takeWhile(entry -> entry.kind() == EntryKind.SLOT)
                .reduce((earlier, later) -> later)
                .map(entry -> entry.lsn())
                .orElse(known);
    }

    private List<String> shortfall(Lsn last) {
        Optional<String> damaged = damage.flatMap(ArchiveDamage::lostEntries)
                .map(entries -> " is damaged, and cannot restore " + entries + " of shard " + shard() + ": "
                        + damage.get().cause());
        return Stream.concat(missing(last).stream(), damaged.stream())
                .map(name()::concat)
                .toList();
    }

    private String name() {
        return "the archive at " + ArchiveTarget.parse(slot.target()).place();
    }

    private ShardId shard() {
        return source.shard().descriptor().shard();
    }

    private Optional<String> missing(Lsn last) {
        long archived = archiver.map(it -> it.archived().value()).orElse(0L);
        long first = Math.max(archived, Math.max(known.value(), harmless.value())) + 1;
        String entries = first == last.value() ? "entry " + last : "entries " + first + " to " + last;
        return failure.filter(why -> first <= last.value())
                .map(why -> (archived > 0 ? " lacks " : " may lack ") + entries + " of shard " + shard() + ": " + why);
    }
}
