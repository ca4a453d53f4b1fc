package io.quorate.statemachine.subscribe;

import io.quorate.topology.api.Stable;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryOutcomes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A committed entry of the application, with its outcome.
 *
 * @param entry empty exactly if the outcome is {@link Outcome#SKIPPED}, because the log gives a skipped entry to no reader
 */
@Stable
public record AuditedEntry(Lsn lsn, Outcome outcome, Optional<LogEntry> entry) {
    /** What became of an entry. Replicas do not store the application's answer or its reason for a refusal. */
    public enum Outcome {
        /** The application accepted the entry. */
        TOOK_EFFECT,
        /** The application refused the entry, or its {@link io.quorate.statemachine.app.Application#tookEffect} returned false. */
        NO_EFFECT,
        /** An operator skipped the entry, so no replica applied it. */
        SKIPPED,
        /** Release 0.1, which records no outcomes, applied the entry. An entry that it skipped is not reported at all. */
        UNKNOWN
    }

    public AuditedEntry {
        Objects.requireNonNull(lsn, "lsn");
        Objects.requireNonNull(outcome, "outcome");
        if (entry.isEmpty() != (outcome == Outcome.SKIPPED)) {
            throw new IllegalArgumentException("entry " + lsn + " has the outcome " + outcome
                    + ", but exactly the skipped entries have no content");
        }
    }

    /** Joins the entries and the outcomes of the same range of a log. */
    static List<AuditedEntry> join(List<LogEntry> entries, EntryOutcomes outcomes) {
        SortedMap<Lsn, AuditedEntry> all = new TreeMap<>();
        for (LogEntry entry : entries) {
            all.put(entry.lsn(), new AuditedEntry(entry.lsn(), outcomeOf(entry.lsn(), outcomes), Optional.of(entry)));
        }
        for (Lsn lsn : outcomes.withoutEffect()) {
            all.putIfAbsent(lsn, new AuditedEntry(lsn, Outcome.SKIPPED, Optional.empty()));
        }
        return List.copyOf(all.values());
    }

    private static Outcome outcomeOf(Lsn lsn, EntryOutcomes outcomes) {
        if (!outcomes.isKnown(lsn)) {
            return Outcome.UNKNOWN;
        }
        return outcomes.withoutEffect().contains(lsn) ? Outcome.NO_EFFECT : Outcome.TOOK_EFFECT;
    }
}
