package io.quorate.wal.apply;

import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryOutcomes;
import java.util.BitSet;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which entries had no effect, of those that a replica has applied since it was opened. That is also what it can read from its engine's
 * log, so a reader needs no slot for them. An entry that takes effect costs nothing, and the bits take at most 512 KiB. Thread-safe.
 */
public final class RecentOutcomes {
    private static final int BLOCK_ENTRIES = 1 << 14;
    private static final int MAX_BLOCKS = 256;

    private final NavigableMap<Long, BitSet> blocks = new TreeMap<>();
    private final RecentDetails details = new RecentDetails();

    /** Invariant: all outcomes from the first to the last entry are known. */
    private long first = 1;

    private long last;

    /** Forgets everything, because the state has moved to this entry without applying those before it. */
    public synchronized void jumpedTo(Lsn applied) {
        blocks.clear();
        details.clear();
        last = applied.value();
        first = last + 1;
    }

    public RecentDetails details() {
        return details;
    }

    public synchronized void hadNoEffect(Lsn lsn) {
        blocks.computeIfAbsent(lsn.value() / BLOCK_ENTRIES, block -> new BitSet())
                .set((int) (lsn.value() % BLOCK_ENTRIES));
        if (blocks.size() > MAX_BLOCKS) {
            first = (blocks.pollFirstEntry().getKey() + 1) * BLOCK_ENTRIES;
        }
    }

    public synchronized void appliedUpTo(Lsn lsn) {
        last = lsn.value();
    }

    /** Returns the outcomes of a range, both ends included, if all of them are known. */
    public synchronized Optional<EntryOutcomes> between(Lsn from, Lsn to) {
        if (from.value() < first || to.value() > last || from.compareTo(to) > 0) {
            return Optional.empty();
        }
        Set<Lsn> withoutEffect = new HashSet<>();
        blocks.subMap(from.value() / BLOCK_ENTRIES, true, to.value() / BLOCK_ENTRIES, true)
                .forEach((block, bits) -> bits.stream()
                        .mapToLong(bit -> block * BLOCK_ENTRIES + bit)
                        .filter(lsn -> lsn >= from.value() && lsn <= to.value())
                        .forEach(lsn -> withoutEffect.add(new Lsn(lsn))));
        return Optional.of(new EntryOutcomes(from, withoutEffect));
    }
}
