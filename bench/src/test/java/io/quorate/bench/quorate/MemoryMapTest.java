package io.quorate.bench.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryMapTest {
    @Test
    void theLastPutIsReadAfterASave(@TempDir Path directory) throws Exception {
        Bytes key = Bytes.utf8("key");
        OwnState state = OwnStores.openState(new MemoryMap(), new ShardId("s"), directory, 1);
        for (String value : List.of("first", "two", "end")) {
            state.apply(
                    new LogEntry(
                            new Lsn(1),
                            1,
                            0,
                            LogRecord.sessionless(
                                    EntryKind.USER,
                                    KvCommand.put(key, Bytes.utf8(value)).encode())),
                    null);
        }
        state.save(directory).finish();
        Bytes answer = OwnStores.openState(new MemoryMap(), new ShardId("s"), directory, 1)
                .query(KvQuery.get(key).encode());
        assertThat(((KvResult.Found) KvResult.decode(answer)).entry().map(KvEntry::value))
                .contains(Bytes.utf8("end"));
    }
}
