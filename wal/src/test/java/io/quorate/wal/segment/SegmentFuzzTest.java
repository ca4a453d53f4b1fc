package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.io.Directory;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.Fuzz;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.BeforeProperty;

/** Whatever a log's files hold, all who read them end well or with a named refusal. */
class SegmentFuzzTest {
    private SimulatedDisk intact;
    private List<LogEntry> entries;

    @BeforeProperty
    void write() throws IOException {
        intact = DamageTest.written(true);
        try (SegmentedLog log = SegmentedLog.open(intact, LogLife.IDENTITY, LogLife.SMALL)) {
            log.checkpoint(new Lsn(10));
            entries = LogLife.readAll(log);
        }
    }

    private String oneOfFirst(int files, long seed) {
        return intact.names().get(Math.floorMod(seed, files));
    }

    private Bytes contentOf(String name) {
        return Bytes.wrap(intact.contentOf(name));
    }

    private void readWith(String name, Bytes content) throws IOException {
        SimulatedDisk disk = intact.afterKill();
        disk.delete(name);
        disk.create(name).write(content.toArray(), 0, content.length(), 0);
        List<Fuzz.Reading> readers = List.of(
                () -> LogRepair.plan(disk),
                () -> LogDump.run(disk, new Lsn(1), Instant.MIN, entry -> true),
                () -> openAndRead(disk));
        readers.forEach(reader -> Fuzz.readsOrRefuses(reader, IOException.class, UnsupportedVersionException.class));
    }

    private static void openAndRead(Directory disk) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL)) {
            log.checkpoint();
            log.sealed();
            for (long lsn = 1; lsn <= log.last().value(); lsn += 33) {
                log.read(new Lsn(lsn), SliceLimits.DEFAULT);
                log.firstAt(lsn);
            }
        }
    }

    @Property(tries = 500)
    void aBrokenFileIsReadOrRefused(@ForAll long seed) throws IOException {
        String name = oneOfFirst(intact.names().indexOf("checkpoint") + 1, seed);
        readWith(name, new Fuzz(seed).broken(contentOf(name)));
    }

    @Property(tries = 300)
    void aChangedHeaderOrCheckpointWithTheRightChecksumIsReadOrRefused(@ForAll long seed) throws IOException {
        String name = oneOfFirst(3, seed);
        Fuzz fuzz = new Fuzz(seed);
        readWith(name, Fuzz.summed(fuzz.changed(contentOf(name), 0, 64), 0, SegmentFormat.HEADER_BYTES));
        readWith("checkpoint", fuzz.forged(contentOf("checkpoint")));
    }

    @Property(tries = 500)
    void aChangedFooterWithTheRightChecksumIsReadOrRefused(@ForAll long seed) throws IOException {
        String name = oneOfFirst(2, seed);
        Bytes whole = contentOf(name);
        int footer = (int)
                SegmentFooter.read(intact.open(name)).orElseThrow().summary().end();
        readWith(name, Fuzz.summed(new Fuzz(seed).changed(whole, footer, whole.length()), footer, whole.length()));
    }

    @Property(tries = 200)
    void anIntactEntryInThePlaceOfAnotherIsReadOrRefused(@ForAll long seed) throws IOException {
        String name = oneOfFirst(3, seed);
        byte[] bytes = contentOf(name).toArray();
        EntryFrame.encode(entries.get(Math.floorMod(seed, entries.size())), bytes, SegmentFormat.ENTRIES);
        readWith(name, Bytes.wrap(bytes));
    }

    @Property
    void brokenEntriesOfAnotherMemberAreRefusedOrTheFirstOfThem(@ForAll long seed) {
        Bytes broken = new Fuzz(seed).broken(EntryFrames.encode(entries.subList(0, 3)));
        Fuzz.readsOrRefuses(
                () -> {
                    List<LogEntry> read = EntryFrames.decode(broken);
                    assertThat(read).hasSizeLessThan(3).isEqualTo(entries.subList(0, read.size()));
                },
                CorruptFormatException.class);
    }
}
