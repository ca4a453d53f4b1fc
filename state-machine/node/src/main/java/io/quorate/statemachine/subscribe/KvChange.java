package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvCommand.Write;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryOutcomes;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What an entry of a key-value shard asks for, and what came of it. Conditions remain in the command only while its outcome is unknown;
 * the outcome is then inferred from the versions of the keys that it writes. Pure.
 */
record KvChange(long lsn, KvCommand.Transaction command) {
    private static final Bytes POSITION_PREFIX = Bytes.utf8(KvMirror.POSITIONS);

    static KvChange of(LogEntry entry) {
        return new KvChange(entry.lsn().value(), KvFilter.transactionOf(entry));
    }

    boolean isConditional() {
        return !command.conditions().isEmpty();
    }

    /** The writes that took place, without conditions, if the outcome is known; otherwise this change. */
    KvChange resolved(EntryOutcomes outcomes) {
        Lsn own = new Lsn(lsn);
        if (!isConditional() || !outcomes.isKnown(own)) {
            return this;
        }
        List<Write> done = outcomes.withoutEffect().contains(own) ? List.of() : command.writes();
        return new KvChange(lsn, new KvCommand.Transaction(List.of(), done));
    }

    /** Whether neither a recorded outcome nor the version of a key shows whether the conditions held. */
    boolean isInDoubt(Function<Bytes, Optional<KvEntry>> now) {
        return isConditional() && oldest(now) > lsn;
    }

    /** Whether a mirror wrote it. */
    boolean isMirrors() {
        return command.writes().stream().anyMatch(write -> KvFilter.begins(write.key(), POSITION_PREFIX));
    }

    /** Keys whose versions may tell whether the conditions held. */
    List<Bytes> witnesses() {
        return command.conditions().isEmpty()
                ? List.of()
                : command.writes().stream().map(Write::key).toList();
    }

    /** The least version of its witnesses; none of them tells if that is behind this entry. */
    long oldest(Function<Bytes, Optional<KvEntry>> now) {
        return witnesses().stream()
                .flatMap(key -> now.apply(key).stream())
                .mapToLong(KvEntry::version)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * All of its writes or none. Where no witness tells any more, those that agree with what is there now, with the values of now: to wait
     * for the later entry would starve a key that is written all the time.
     *
     * @param now the witnesses, as they were at any time behind this entry
     * @param own whether a value of now may be passed on: one that a mirror brought would overwrite a newer one where it came from
     */
    List<Write> writes(Function<Bytes, Optional<KvEntry>> now, Predicate<KvEntry> own) {
        long oldest = oldest(now);
        if (command.conditions().isEmpty() || oldest == lsn) {
            return command.writes();
        }
        return oldest < lsn
                ? List.of()
                : command.writes().stream()
                        .flatMap(write -> asNow(write, now.apply(write.key()), own).stream())
                        .toList();
    }

    private static Optional<Write> asNow(Write write, Optional<KvEntry> now, Predicate<KvEntry> own) {
        if (write instanceof KvCommand.Put) {
            return now.filter(own).map(entry -> KvCommand.put(entry.key(), entry.value()));
        }
        return now.isEmpty() ? Optional.of(write) : Optional.empty();
    }
}
