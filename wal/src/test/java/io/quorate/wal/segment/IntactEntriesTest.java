package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.LogGap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The value of each entry is an intact entry with the next LSN, as a client could write it. */
class IntactEntriesTest {

    private static final int COUNT = 5;
    private static final String FILE = SegmentFormat.nameOf(1);

    private final SimulatedDisk intact = new SimulatedDisk();
    private Found all;

    private record Found(List<LogEntry> entries, List<EntryPosition> positions, List<LogGap> gaps)
            implements IntactEntries.Visitor {

        static Found in(SimulatedDisk disk) throws IOException {
            Found found = new Found(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
            IntactEntries.read(disk, found);
            return found;
        }

        @Override
        public void visit(LogEntry entry, EntryPosition position) {
            entries.add(entry);
            positions.add(position);
        }

        @Override
        public void skipped(LogGap gap) {
            gaps.add(gap);
        }
    }

    @BeforeEach
    void write() throws IOException {
        try (SegmentedLog log = SegmentedLog.open(intact, LogLife.IDENTITY, LogLife.SMALL)) {
            for (int lsn = 1; lsn <= COUNT; lsn++) {
                LogRecord forged = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("forged"));
                Bytes value = EntryFrames.encode(List.of(new LogEntry(new Lsn(lsn + 1), 1, 0, forged)));
                log.append(LogRecord.sessionless(EntryKind.USER, value), 1, 0, Durability.SYNC);
            }
        }
        all = Found.in(intact);
        assertThat(all.entries).hasSize(COUNT);
        assertThat(all.gaps).isEmpty();
    }

    private List<LogEntry> without(int lsn) {
        return all.entries.stream().filter(entry -> entry.lsn().value() != lsn).toList();
    }

    @Test
    void aFlippedBitAnywhereCostsOnlyItsEntry() throws IOException {
        for (int lsn = 1; lsn <= COUNT; lsn++) {
            EntryPosition position = all.positions.get(lsn - 1);
            for (int at = 0; at < position.bytes(); at++) {
                SimulatedDisk disk = intact.afterKill();
                disk.flip(FILE, position.offset() + at);
                Found found = Found.in(disk);
                assertThat(found.entries).as("byte %d of entry %d", at, lsn).isEqualTo(without(lsn));
                assertThat(found.gaps.stream().map(LogGap::describe))
                        .containsExactly(
                                "entry " + lsn + " is damaged (" + FILE + " at byte " + position.offset() + ")");
            }
        }
    }

    @Test
    void aForgedEntryIsNotTakenWhenBothLengthsAreLost() throws IOException {
        try (BlockFile file = intact.open(FILE)) {
            file.write(new byte[40], 0, 40, all.positions.get(1).offset());
        }
        assertThat(Found.in(intact).entries).isEqualTo(without(2));
    }

    @Test
    void aCutFileLeavesNothingHidden() throws IOException {
        try (BlockFile file = intact.open(FILE)) {
            file.truncate(all.positions.get(3).offset() + 100);
        }
        Found found = Found.in(intact);
        assertThat(found.entries).isEqualTo(all.entries.subList(0, 3));
        assertThat(found.gaps).extracting(LogGap::kind).containsExactly(LogGap.Kind.MISSING);
    }

    @Test
    void aDamagedFooterHidesNothingAndADeletedSegmentIsNamed() throws IOException {
        SimulatedDisk disk = DamageTest.written(true);
        List<String> segments = SegmentFiles.list(disk);
        disk.flip(segments.get(0), disk.contentOf(segments.get(0)).length - 1);
        assertThat(Found.in(disk).entries).hasSize(100);
        assertThat(Found.in(disk).gaps).isEmpty();

        disk.delete(segments.get(1));
        assertThat(Found.in(disk).gaps).singleElement().satisfies(gap -> {
            assertThat(gap.first()).isEqualTo(SegmentFormat.firstLsnOf(segments.get(1)));
            assertThat(gap.last()).isEqualTo(SegmentFormat.firstLsnOf(segments.get(2)) - 1);
        });
    }
}
