package io.quorate.wal.slot;

import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;

/**
 * What a replica still knows of a range of its log, beyond the {@link EntryOutcomes}.
 *
 * @param refusals some of the entries that the application has refused; the replica may have forgotten others
 * @param clocks in the order of their LSNs
 */
public record EntryDetails(List<Refused> refusals, List<Clock> clocks) {
    public static final EntryDetails NONE = new EntryDetails(List.of(), List.of());

    /** An entry that the application has refused, with the code if it gave one. */
    public record Refused(Lsn lsn, Optional<String> code) {}

    /**
     * Gives the wall-clock time of the entries from one LSN up to the next reading of a leader's clock.
     *
     * @param offsetMillis wall-clock time less cluster time
     * @param floorMillis the wall-clock time that the log had reached before
     */
    public record Clock(Lsn from, long offsetMillis, long floorMillis) {}

    public EntryDetails {
        refusals = List.copyOf(refusals);
        clocks = List.copyOf(clocks);
    }

    /** Returns the wall-clock time that the application saw for an entry of the range, if that is known. */
    public Optional<Long> wallClockMillis(LogEntry entry) {
        return clocks.reversed().stream()
                .filter(clock -> clock.from().compareTo(entry.lsn()) <= 0)
                .findFirst()
                .map(clock -> Math.max(clock.floorMillis(), entry.timestampMillis() + clock.offsetMillis()));
    }
}
