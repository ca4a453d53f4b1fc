package io.quorate.wal.apply;

import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryDetails;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The last refusals and readings of the wall clock that a replica has applied since it was opened. They take at most 512 KiB. Thread-safe. */
public final class RecentDetails {
    static final int MAX_REFUSALS = 4096;
    static final int MAX_CLOCKS = 1024;

    /** The code of each refused entry, or an empty text. */
    private final NavigableMap<Lsn, String> codes = new TreeMap<>();
    /** Invariant: no reading after the first of these is missing. */
    private final NavigableMap<Lsn, EntryDetails.Clock> clocks = new TreeMap<>();

    synchronized void clear() {
        codes.clear();
        clocks.clear();
    }

    public synchronized void refused(Lsn lsn, Optional<String> code) {
        codes.put(lsn, code.map(String::intern).orElse(""));
        if (codes.size() > MAX_REFUSALS) {
            codes.pollFirstEntry();
        }
    }

    public synchronized void clockChanged(EntryDetails.Clock clock) {
        clocks.put(clock.from(), clock);
        if (clocks.size() > MAX_CLOCKS) {
            clocks.pollFirstEntry();
        }
    }

    /** Returns what is known of a range, both ends included. */
    public synchronized EntryDetails between(Lsn from, Lsn to) {
        Lsn firstClock = Objects.requireNonNullElse(clocks.floorKey(from), from);
        return new EntryDetails(
                codes.subMap(from, true, to, true).entrySet().stream()
                        .map(it -> new EntryDetails.Refused(
                                it.getKey(), Optional.of(it.getValue()).filter(code -> !code.isEmpty())))
                        .toList(),
                List.copyOf(clocks.subMap(firstClock, true, to, true).values()));
    }
}
