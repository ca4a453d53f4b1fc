package io.quorate.statemachine.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.subscribe.AuditedEntry.Outcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryOutcomes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditedEntryTest {
    @Test
    void anEntryBeforeTheRecordedOutcomesIsNotSaidToHaveTakenEffect() {
        List<LogEntry> entries = Stream.of(1, 2, 5)
                .map(lsn -> new LogEntry(new Lsn(lsn), 1, 0, LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY)))
                .toList();
        assertThat(AuditedEntry.join(entries, new EntryOutcomes(new Lsn(2), Set.of(new Lsn(3), new Lsn(5)))))
                .extracting(AuditedEntry::outcome)
                .containsExactly(Outcome.UNKNOWN, Outcome.TOOK_EFFECT, Outcome.SKIPPED, Outcome.NO_EFFECT);
    }
}
