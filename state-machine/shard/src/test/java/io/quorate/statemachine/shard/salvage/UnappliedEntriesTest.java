package io.quorate.statemachine.shard.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class UnappliedEntriesTest {
    private static final UUID GROUP = new UUID(1, 2);

    private static LogRecord part(Keyspace keyspace, String key) {
        ShippedState part = new ShippedState(
                new ShippedState.Copy(7, LogHistory.of(GROUP), new Lsn(5), 1, 0),
                1,
                false,
                false,
                new ShippedState.Range(keyspace.ordinal(), Bytes.EMPTY, Optional.empty()),
                List.of(new ShippedState.Row(Bytes.utf8(key), Bytes.utf8("red"))));
        return LogRecord.sessionless(EntryKind.STATE, part.encode(Compression.LZ4));
    }

    @Test
    void theUsersRowsOfACopiedStateAreListed() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        UnappliedEntries entries = new UnappliedEntries(new SalvageLines(out), 2, false);
        List<LogRecord> parts = List.of(part(Keyspace.USER, "apple"), part(Keyspace.SYSTEM, "versions"));

        entries.accept(1, 3, new EntryBatch(new ClusterId(GROUP), Generation.FIRST, 1, parts).encode());

        assertThat(out.toString(StandardCharsets.UTF_8))
                .isEqualTo("{\"index\":3,\"outcome\":\"unknown\",\"key\":\"apple\",\"row\":\"red\"}\n");
        assertThat(entries.count()).isEqualTo(1);
    }
}
