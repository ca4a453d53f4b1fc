package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A changed bit anywhere in what was durable is refused, whatever ended the log. */
class DamageTest {
    /** A hundred entries in three segments; the time of each is one less than its LSN. */
    static SimulatedDisk written(boolean closed) throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        SegmentedLog log = SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL);
        for (int i = 0; i < 100; i++) {
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("payload of entry " + i));
            log.append(record, 1, i, Durability.SYNC);
        }
        if (closed) {
            log.close();
        }
        return disk.afterKill();
    }

    @Test
    void aChangedBitOfTheOpenSegmentIsRefusedAfterACloseAndAfterAKill() throws IOException {
        for (boolean closed : new boolean[] {true, false}) {
            SimulatedDisk intact = written(closed);
            List<String> names = SegmentFiles.list(intact);
            String name = names.get(names.size() - 1);
            int end = endOfEntries(intact);
            assertThat(end).isGreaterThan(SegmentFormat.ENTRIES);
            for (int at = SegmentFormat.ENTRIES; at < end; at++) {
                SimulatedDisk disk = intact.afterKill();
                disk.flip(name, at);
                assertThatThrownBy(() -> SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL))
                        .as("bit at %d", at)
                        .isInstanceOf(SegmentDamagedException.class)
                        .hasMessageContaining(name)
                        .hasMessageContaining("quorate wal repair");
                assertThat(disk.contentOf(name)).hasSameSizeAs(intact.contentOf(name));
            }
        }
    }

    @Test
    void anIntactEntryInThePlaceOfAnotherIsFoundWhenItIsRead() throws IOException {
        SimulatedDisk disk = written(true);
        String name = disk.names().get(0);
        byte[] content = disk.contentOf(name);
        int length = EntryFrame.lengthAt(Bytes.wrap(content), SegmentFormat.ENTRIES);
        try (BlockFile file = disk.open(name)) {
            file.write(content, SegmentFormat.ENTRIES, length, SegmentFormat.ENTRIES + length);
        }
        assertThatThrownBy(() -> LogLife.readAll(SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL)))
                .isInstanceOf(SegmentDamagedException.class)
                .hasMessageContaining("not entry 2");
    }

    private static int endOfEntries(SimulatedDisk disk) throws IOException {
        List<SegmentReport> segments = new ArrayList<>();
        LogCheck.run(disk, segments::add);
        return (int) segments.get(segments.size() - 1).end();
    }

    @Test
    void aChangedBitOfASealedSegmentIsFoundWhenItIsRead() throws IOException {
        SimulatedDisk intact = written(true);
        String name = intact.names().get(0);
        int size = intact.contentOf(name).length;
        for (int at = 0; at < size; at++) {
            if (at >= SegmentFormat.HEADER_BYTES && at < SegmentFormat.ENTRIES) {
                continue; // where marks were: nobody reads that in a sealed segment
            }
            SimulatedDisk disk = intact.afterKill();
            disk.flip(name, at);
            assertThatThrownBy(() -> LogLife.readAll(SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL)))
                    .as("bit at %d", at)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(name);
        }
    }

    /** Whatever a write left that was under way, entries before the last mark were durable, and are not cut for a changed bit. */
    @Test
    void aSegmentIsCheckedBeforeItIsCopied() throws IOException {
        SimulatedDisk intact = written(true);
        String name = intact.names().get(0);
        check(intact, name);
        for (int at = SegmentFormat.ENTRIES; at < intact.contentOf(name).length; at++) {
            SimulatedDisk disk = intact.afterKill();
            disk.flip(name, at);
            assertThatThrownBy(() -> check(disk, name)).as("bit at %d", at).isInstanceOf(IOException.class);
        }
    }

    private static void check(SimulatedDisk disk, String name) throws IOException {
        try (BlockFile file = disk.open(name)) {
            SealedSegment.open(file, Path.of(name), new Lsn(1)).check();
        }
    }

    @Test
    void anOldEntryIsNotTakenForATornOneAfterALossOfPower() throws IOException {
        int refused = 0;
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            SimulatedDisk disk = new SimulatedDisk();
            SegmentedLog log = SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL);
            byte[] zeros = new byte[600]; // of which every entry has a sector that looks as if it was never written
            disk.losePowerAt(40 + random.nextInt(20));
            try {
                while (true) {
                    log.append(LogRecord.sessionless(EntryKind.USER, Bytes.wrap(zeros)), 1, 0, Durability.SYNC);
                }
            } catch (SimulatedDisk.PowerLoss lost) {
                SimulatedDisk found = disk.afterPowerLoss(random);
                List<String> names = SegmentFiles.list(found);
                String name = names.get(names.size() - 1);
                if (found.contentOf(name).length > SegmentFormat.ENTRIES + 3000) {
                    found.flip(name, SegmentFormat.ENTRIES + 100);
                    assertThatThrownBy(() -> LogLife.readAll(SegmentedLog.open(found, LogLife.IDENTITY, LogLife.SMALL)))
                            .as("seed %d", seed)
                            .isInstanceOf(SegmentDamagedException.class);
                    refused++;
                }
            }
        }
        assertThat(refused).isPositive();
    }
}
