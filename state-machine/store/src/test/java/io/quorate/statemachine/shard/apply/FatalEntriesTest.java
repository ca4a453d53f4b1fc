package io.quorate.statemachine.shard.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Batch N has the entries 10 N and 10 N + 1. A process dies by leaving its instance open. */
class FatalEntriesTest {
    private final List<FatalEntries> processes = new ArrayList<>();
    private long heapBytes = 256 << 20;
    private long proven = 5;

    @TempDir
    private Path live;

    @AfterEach
    void close() {
        processes.forEach(FatalEntries::close);
    }

    private FatalEntries start() throws IOException {
        FatalEntries entries = new FatalEntries(live, heapBytes);
        processes.add(entries);
        entries.load();
        Files.deleteIfExists(live.resolve(FatalEntries.FILE_NAME));
        entries.opened(5, proven);
        return entries;
    }

    private FatalEntries replayUpTo(long lsn) throws IOException {
        FatalEntries entries = start();
        for (long index = 1; index <= lsn / 10; index++) {
            entries.endBatches(index - 1);
            entries.beginBatch(index);
            for (long entry = 10 * index; entry <= Math.min(lsn, 10 * index + 1); entry++) {
                entries.beginEntry(new Lsn(entry));
            }
        }
        return entries;
    }

    private void assertHaltsAt(long lsn) {
        assertThatIllegalStateException()
                .isThrownBy(() -> replayUpTo(lsn))
                .withMessageContaining("while it applied this entry")
                .withMessageContaining("256 MiB");
        processes.get(processes.size() - 1).endBatches(lsn / 10 - 1);
    }

    @Test
    void theSecondDeathHaltsAtThatEntryAlsoAfterDeathsElsewhere() throws IOException {
        replayUpTo(61);
        replayUpTo(61);
        assertHaltsAt(61);
        assertHaltsAt(61);
        replayUpTo(30);
        assertHaltsAt(61);
    }

    @Test
    void aBatchThatAnEarlierProcessHasAppliedSurvivesMoreKills() throws IOException {
        proven = 6;
        for (int kills = 0; kills < 6; kills++) {
            replayUpTo(61);
        }
        assertHaltsAt(61);
    }

    @Test
    void aNormalStopOrAnotherHeapTriesAgain() throws IOException {
        replayUpTo(61);
        replayUpTo(61);
        start().close();
        replayUpTo(61);
        replayUpTo(61);
        assertHaltsAt(61);
        heapBytes *= 2;
        replayUpTo(61);
    }

    @Test
    void aBatchThatWasAppliedIsAcquitted() throws IOException {
        for (int round = 0; round < 3; round++) {
            replayUpTo(61);
            replayUpTo(61).endBatches(6);
        }
        assertThat(live.resolve(FatalEntries.FILE_NAME)).hasSize(32);
    }

    @Test
    void aBatchAfterTheReplayWritesNothing() throws IOException {
        start().beginBatch(1000);
        assertThat(live).isEmptyDirectory();
    }

    @Test
    void theFileStaysAsItWasWrittenAndAnUnknownOneIsIgnored() throws IOException {
        replayUpTo(61);
        replayUpTo(61);
        Path file = live.resolve("APPLYING");
        byte[] bytes = Files.readAllBytes(file);
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo("0000000000000001" + "0000000010000000" + "0000000000000006" + "000000000000003d"
                        + "0000000000000006" + "0000000000000000" + "0000000000000001");

        assertHaltsAt(61);

        bytes[7] = 2;
        Files.write(file, bytes);
        replayUpTo(61);
    }
}
