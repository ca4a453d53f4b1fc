package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.apply.WriterSessions;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the records that a store would answer from a writer session or an idempotency key. It changes nothing, on any thread. */
public final class StoredRepeats {
    private StoredRepeats() {}

    public static Set<LogRecord> among(List<LogRecord> records, StateStore store) {
        WriterSessions sessions = new WriterSessions(SessionLimits.FEATURE_LEVEL_1);
        records.stream()
                .mapToLong(LogRecord::writer)
                .filter(writer -> writer != 0)
                .distinct()
                .forEach(writer -> store.view(Keyspace.SESSIONS)
                        .get(StoredSessions.key(writer))
                        .ifPresent(stored -> sessions.load(writer, stored)));
        StoredAnswers answers = StoredAnswers.toRead(store);
        long nowMillis = store.position().clusterTimeMillis();
        return records.stream()
                .filter(record -> sessions.remembers(record)
                        || answers.admit(record, nowMillis).isPresent())
                .collect(Collectors.toSet());
    }

    /** Returns a repeat in a form that is never applied, because its key may expire or be dropped before the record is committed. */
    public static LogRecord onlyAsRepeat(LogRecord record) {
        if (record.keyDigest().isEmpty()) {
            return record;
        }
        LogRecord fenced = record.fencedBy(LogRecord.ONLY_AS_REPEAT);
        return record.directCaller().isPresent()
                ? fenced.calledBy(record.caller())
                : record.caller().map(fenced::forwardedFor).orElse(fenced);
    }

    /** Returns the outcome of a record of {@link #onlyAsRepeat}, or the objection to it if it was no repeat after all. */
    public static AppendOutcome orObjection(AppendOutcome outcome, Rejected objection) {
        return outcome instanceof Rejected fenced && fenced.reason() == RejectReason.STALE_EPOCH ? objection : outcome;
    }
}
