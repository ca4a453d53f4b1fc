package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EntryPositionTest {
    private static final LogRecord FIRST = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("one"));
    private static final LogRecord SECOND = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("two"));
    private static final EntryPosition OF_SECOND = new EntryPosition(
            new Lsn(1), EntryPosition.FIRST_OFFSET + EntryPosition.bytesOf(FIRST), EntryPosition.bytesOf(SECOND));

    private static SimulatedDisk diskWithTwoEntries() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        LogIdentity identity = new LogIdentity(new ClusterId(new UUID(1, 2)), new ShardId("orders"), Generation.FIRST);
        try (SegmentedLog log = SegmentedLog.open(disk, identity, LogLimits.DEFAULT)) {
            log.append(FIRST, 1, 0, Durability.SYNC);
            log.append(SECOND, 1, 0, Durability.SYNC);
        }
        return disk;
    }

    @Test
    void anEntryIsReadByItsPosition() throws IOException {
        SimulatedDisk disk = diskWithTwoEntries();
        assertThat(OF_SECOND.read(disk, OF_SECOND.open(disk)).record()).isEqualTo(SECOND);
    }

    @Test
    void everyChangedByteOfTheEntryIsNamedByFileAndOffset() throws IOException {
        SimulatedDisk disk = diskWithTwoEntries();
        String name = SegmentFormat.nameOf(1);
        for (int at = OF_SECOND.offset(); at < OF_SECOND.offset() + OF_SECOND.bytes(); at++) {
            disk.flip(name, at);
            assertThatThrownBy(() -> OF_SECOND.read(disk, OF_SECOND.open(disk)))
                    .isInstanceOf(SegmentDamagedException.class)
                    .hasMessageContaining(name + " is damaged at offset " + OF_SECOND.offset());
            disk.flip(name, at);
        }
    }
}
