package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.io.ArabicNames;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.LocalizedDigits;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.io.SimulatedDisk.PowerLoss;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentFilesTest {
    private static final int LAST = 300;

    private static List<String> payloads(String word, int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(lsn -> word + lsn).toList();
    }

    private static SegmentedLog open(Directory directory) throws IOException {
        return SegmentedLog.open(directory, LogLife.IDENTITY, LogLife.SMALL);
    }

    private static <D extends Directory> D write(D directory, List<String> payloads) throws IOException {
        try (SegmentedLog log = open(directory)) {
            for (String payload : payloads) {
                log.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(payload)), 1, 0, Durability.NONE);
            }
        }
        return directory;
    }

    private static List<String> read(Directory directory) throws IOException {
        try (SegmentedLog log = open(directory)) {
            return LogLife.readAll(log).stream()
                    .map(entry -> entry.payload().utf8())
                    .toList();
        }
    }

    /** Returns a log in which the segments whose bit is set have Arabic names. */
    private static SimulatedDisk localized(int bits) throws IOException {
        SimulatedDisk disk = write(new SimulatedDisk(), payloads("old", 1, LAST));
        List<String> names = SegmentFiles.list(disk);
        assertThat(names).hasSizeGreaterThan(3);
        for (int i = 0; i < names.size(); i++) {
            if ((bits >> i & 1) == 1) {
                disk.rename(names.get(i), ArabicNames.of(names.get(i)));
            }
        }
        disk.sync();
        return disk;
    }

    private static void copyLocalized(SimulatedDisk from, SimulatedDisk to) throws IOException {
        for (String name : SegmentFiles.list(from)) {
            if (LocalizedDigits.isLocalized(name)) {
                try (BlockFile file = to.create(name)) {
                    byte[] content = from.contentOf(name);
                    file.write(content, 0, content.length, 0);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1, -2, 0b0101, 0b1010})
    void aLogWithAnyMixOfNamesOpensWholeWheneverThePowerIsLost(int bits) throws IOException {
        SimulatedDisk before = localized(bits);
        boolean opened = false;
        for (int step = 1; !opened; step++) {
            SimulatedDisk disk = before.afterKill();
            disk.losePowerAt(step);
            try {
                open(disk).close();
                opened = true;
            } catch (PowerLoss lost) {
                disk = disk.afterPowerLoss(new Random(step));
            }
            disk.losePowerAt(Integer.MAX_VALUE);
            assertThat(read(disk)).as("power lost at step %d", step).isEqualTo(payloads("old", 1, LAST));
            assertThat(disk.names()).noneMatch(LocalizedDigits::isLocalized);
        }
    }

    @Test
    void filesOnDiskAreReadInPlaceAndRenamedByTheFirstWriter(@TempDir Path path) throws IOException {
        Directory directory = write(Directory.onDisk(path), payloads("old", 1, LAST));
        List<String> names = SegmentFiles.list(directory);
        for (String name : names) {
            ArabicNames.rename(path.resolve(name));
        }
        List<String> dumped = new ArrayList<>();
        LogDump.run(
                directory,
                new Lsn(1),
                Instant.MIN,
                entry -> dumped.add(entry.payload().utf8()));
        assertThat(dumped).isEqualTo(payloads("old", 1, LAST));
        assertThat(LogRepair.plan(directory)).isEmpty();
        try (BlockFile file = new EntryPosition(new Lsn(1), 0, 0).open(directory)) {
            assertThat(file.size()).isGreaterThan(SegmentFormat.ENTRIES);
        }
        assertThat(SegmentFiles.list(directory))
                .isEqualTo(names.stream().map(ArabicNames::of).toList());

        write(directory, payloads("old", LAST + 1, LAST + 1));
        assertThat(read(directory)).isEqualTo(payloads("old", 1, LAST + 1));
        assertThat(SegmentFiles.list(directory)).containsAll(names);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void aLogThatWasBegunBesideLocalizedFilesStaysTheLog(int checkpoint) throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        Checkpoint.write(disk, checkpoint);
        List<String> later = payloads("new", checkpoint + 1, 40);
        write(disk, later);
        SimulatedDisk old = localized(-1);
        copyLocalized(old, disk);

        assertThat(LogRepair.plan(disk)).isEmpty();
        assertThat(read(disk)).isEqualTo(later);
        for (String name : SegmentFiles.list(old)) {
            assertThat(disk.contentOf("superseded-" + LocalizedDigits.toAscii(name)))
                    .isEqualTo(old.contentOf(name));
        }
    }

    @Test
    void twoFilesForOneSegmentAreRefusedIfNeitherIsSuperseded() throws IOException {
        SimulatedDisk disk = localized(-2);
        copyLocalized(localized(1), disk);
        List<String> names = disk.names();
        assertThatThrownBy(() -> open(disk))
                .isInstanceOf(SegmentDamagedException.class)
                .hasMessageContaining("begins with the same entry");
        assertThat(disk.names()).isEqualTo(names);
    }

    @Test
    void damageInALocalizedFileIsReportedAndRepaired() throws IOException {
        SimulatedDisk disk = localized(-2);
        String second = SegmentFiles.list(disk).get(1);
        disk.flip(second, disk.contentOf(second).length - 1);
        assertThatThrownBy(() -> open(disk.afterKill())).isInstanceOf(SegmentDamagedException.class);
        LogRepair.plan(disk).orElseThrow().apply();
        assertThat(read(disk)).isEqualTo(payloads("old", 1, LAST));
    }
}
