package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Damage to synced entries, on a disk that has lost all that was not synced. */
class SyncedDamageTest {
    private static final String FILE = SegmentFormat.nameOf(1);
    private static final int HEADERS = SegmentFormat.ENTRY_HEADER_BYTES + LogRecord.HEADER_BYTES;

    private final SimulatedDisk disk = new SimulatedDisk();
    private SegmentedLog log;

    @BeforeEach
    void open() throws IOException {
        log = SegmentedLog.open(disk, LogLife.IDENTITY, LogLimits.DEFAULT);
    }

    /** Returns the length of the entry. */
    private int append(String payload) throws IOException {
        log.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(payload)), 1, 0, Durability.SYNC);
        return HEADERS + payload.length();
    }

    private SimulatedDisk syncedOnly() {
        return disk.afterPowerLoss(() -> 0);
    }

    private static void assertRefused(SimulatedDisk damaged, long offset) {
        byte[] before = damaged.contentOf(FILE);
        assertThatThrownBy(() -> SegmentedLog.open(damaged, LogLife.IDENTITY, LogLimits.DEFAULT))
                .isInstanceOfSatisfying(
                        SegmentDamagedException.class,
                        e -> assertThat(e.offset()).isEqualTo(offset));
        assertThat(damaged.contentOf(FILE)).isEqualTo(before);
    }

    @Test
    void aChangedBitInTheFirstEntryAfterAMarkIsRefused() throws IOException {
        int marked = SegmentFormat.ENTRIES + append("x".repeat(300_000));
        append("synced");
        SimulatedDisk found = syncedOnly();
        assertThat(SyncMark.inHeader(found.open(FILE))).isEqualTo(marked);
        found.flip(FILE, marked + HEADERS);

        assertRefused(found, marked);
    }

    @Test
    void zerosWithWhichAnEntryEndsAreNoUnwrittenSectorIfTheNextEntryIsInIt() throws IOException {
        append("x".repeat(SegmentFormat.SECTOR_BYTES - HEADERS) + "\0\0");
        append("next");
        SimulatedDisk found = syncedOnly();
        found.flip(FILE, SegmentFormat.ENTRIES + HEADERS);

        assertRefused(found, SegmentFormat.ENTRIES);
    }

    @Test
    void theLossOfTheLastSectorIsRefusedAfterAClose() throws IOException {
        append("synced");
        log.close();
        SimulatedDisk found = syncedOnly();
        try (BlockFile file = found.open(FILE)) {
            file.write(new byte[SegmentFormat.SECTOR_BYTES], 0, SegmentFormat.SECTOR_BYTES, SegmentFormat.ENTRIES);
        }

        assertRefused(found, SegmentFormat.ENTRIES);
    }
}
