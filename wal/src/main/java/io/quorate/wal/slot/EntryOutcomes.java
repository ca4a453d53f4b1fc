package io.quorate.wal.slot;

import io.quorate.wal.log.Lsn;
import java.util.Objects;
import java.util.Set;

/**
 * Which entries in a range of a shard's log had no effect. The log holds what writers asked for; a replica records what came of it for as
 * long as a replication slot holds the entry.
 *
 * @param knownFrom the first entry whose outcome is known. Earlier entries are held by no slot, or were applied by a build that recorded
 *     no outcomes
 * @param withoutEffect the entries from {@code knownFrom} on that were refused or skipped, or whose conditions did not hold
 */
public record EntryOutcomes(Lsn knownFrom, Set<Lsn> withoutEffect) {
    public EntryOutcomes {
        Objects.requireNonNull(knownFrom, "knownFrom");
        withoutEffect = Set.copyOf(withoutEffect);
    }

    /** Returns the outcomes of a range that ends with {@code last} and of which nothing is known. */
    public static EntryOutcomes unknownUpTo(Lsn last) {
        return new EntryOutcomes(last.next(), Set.of());
    }

    /** Whether the outcome of an entry in the range is known. */
    public boolean isKnown(Lsn lsn) {
        return lsn.compareTo(knownFrom) >= 0;
    }
}
