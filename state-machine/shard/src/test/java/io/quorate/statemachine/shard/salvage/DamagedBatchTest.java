package io.quorate.statemachine.shard.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DamagedBatchTest {

    private static final int ENGINE_BYTES = 30;
    private static final LogRecord FIRST = record(Bytes.utf8("first"));
    private static final LogRecord SECOND = record(record(Bytes.utf8("forged")).encoded());
    private static final LogRecord THIRD = record(Bytes.utf8("third"));

    private static LogRecord record(Bytes payload) {
        return LogRecord.sessionless(EntryKind.USER, payload);
    }

    private static List<LogRecord> withFlipAt(int offset) {
        Bytes batch = new EntryBatch(new ClusterId(new UUID(1, 2)), Generation.FIRST, 1, List.of(FIRST, SECOND, THIRD))
                .encode();
        byte[] remains = new byte[ENGINE_BYTES + batch.length() + Integer.BYTES];
        batch.copyTo(remains, ENGINE_BYTES);
        remains[ENGINE_BYTES + offset] ^= 1;
        return DamagedBatch.recordsIn(Bytes.wrap(remains));
    }

    @Test
    void aDamagedHeaderCostsNoRecord() {
        for (int at = -ENGINE_BYTES; at < EntryBatch.HEADER_BYTES; at++) {
            assertThat(withFlipAt(at)).as("byte %d", at).containsExactly(FIRST, SECOND, THIRD);
        }
    }

    @Test
    void aDamagedRecordCostsTheLaterOnesOnlyIfItsLengthIsLost() {
        for (int at = 0; at < SECOND.length(); at++) {
            assertThat(withFlipAt(EntryBatch.HEADER_BYTES + FIRST.length() + at))
                    .as("byte %d", at)
                    .isEqualTo(at < Integer.BYTES ? List.of(FIRST) : List.of(FIRST, THIRD));
        }
    }
}
