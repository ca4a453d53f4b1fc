package io.quorate.statemachine.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ExpiringPutsTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private static AuditedEntry entry(long lsn, AuditedEntry.Outcome outcome, KvCommand command) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, command.encode());
        return new AuditedEntry(new Lsn(lsn), outcome, Optional.of(new LogEntry(new Lsn(lsn), 1, 1, record)));
    }

    @Test
    void aSubscriberGetsAPlainPutAndNoneThatAnOlderReplicaRefused() {
        KvCommand plain = KvCommand.put(KEY, KEY);
        KvCommand expiring = KvCommand.put(KEY, KEY, Duration.ofHours(1));
        Map<Long, KvCommand> taken = new TreeMap<>();
        Subscriber subscriber = (entries, upTo) ->
                entries.forEach(entry -> taken.put(entry.lsn().value(), KvCommand.decode(entry.payload())));

        new Subscription.Effective(entry -> true, subscriber, true)
                .take(
                        List.of(
                                entry(1, AuditedEntry.Outcome.UNKNOWN, plain),
                                entry(2, AuditedEntry.Outcome.UNKNOWN, expiring),
                                entry(3, AuditedEntry.Outcome.TOOK_EFFECT, expiring)),
                        new Lsn(3));

        assertThat(taken).isEqualTo(Map.of(1L, plain, 3L, plain));
    }
}
