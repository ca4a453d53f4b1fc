package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Batch N has the entries 10 N and 10 N + 1. A process dies by leaving its instance open. */
class FatalEntriesTest {
    private final List<FatalEntries> processes = new ArrayList<>();
    private long heapBytes = 256 << 20;
    private long proven = 5;
    private long checkpoint = -1;
    private Optional<Path> moved = Optional.empty();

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
        if (moved.isPresent()) {
            entries.moveTo(moved.get());
        }
        entries.opened(checkpoint, 5, proven);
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
    void aNormalStopTriesAgain() throws IOException {
        replayUpTo(61);
        replayUpTo(61);
        start().close();
        replayUpTo(61);
        replayUpTo(61);
        assertHaltsAt(61);
    }

    @Test
    void deathsAreCountedAlthoughTheHeapDiffersAtEachStart() throws IOException {
        heapBytes = 250 << 20;
        replayUpTo(61);
        heapBytes = 256 << 20;
        replayUpTo(61);
        for (long mib : new long[] {240, 288, 128}) {
            heapBytes = mib << 20;
            assertHaltsAt(61);
        }
    }

    @Test
    void aClearlyLargerHeapGetsOneMoreAttemptEvenIfAnEarlierBatchIsInterrupted() throws IOException {
        heapBytes = 128 << 20;
        replayUpTo(61);
        replayUpTo(61);
        heapBytes = 256 << 20;
        replayUpTo(30);
        replayUpTo(61);
        assertHaltsAt(61);
    }

    @Test
    void theCountCanBeKeptOutsideTheDirectoryOfTheStore(@TempDir Path elsewhere) throws IOException {
        moved = Optional.of(elsewhere);
        replayUpTo(61);
        replayUpTo(61);
        assertHaltsAt(61);
        assertThat(live).isEmptyDirectory();
    }

    @Test
    void deathsOutsideAnyEntryHaltAtTheBatch() throws IOException {
        for (int deaths = 0; deaths < 3; deaths++) {
            start().beginBatch(6);
        }
        assertHaltsAt(60);
    }

    @Test
    void aBatchThatWasAppliedIsAcquitted() throws IOException {
        for (int round = 0; round < 3; round++) {
            replayUpTo(61);
            replayUpTo(61).endBatches(6);
        }
        checkpoint = 6;
        start().beginBatch(7);
        assertThat(live.resolve(FatalEntries.FILE_NAME)).hasSize(32);
    }

    @Test
    void noReplayAsksForHintsUntilACheckpointHasTheBatchOfADeath() throws IOException {
        assertThat(replayUpTo(61).allowsHints()).isTrue();
        for (int starts = 0; starts < 2; starts++) {
            FatalEntries entries = replayUpTo(71);
            assertThat(entries.allowsHints()).isFalse();
            entries.endBatches(7);
            entries.beginBatch(1000);
            assertThat(entries.allowsHints()).isTrue();
        }
        checkpoint = 6;
        assertThat(replayUpTo(71).allowsHints()).isTrue();
    }

    @Test
    void aBatchAfterTheReplayWritesNothing() throws IOException {
        start().beginBatch(1000);
        assertThat(live).isEmptyDirectory();
    }

    @Test
    void theFileOfTheTimersStaysAsItWasWritten() throws IOException {
        for (int deaths = 0; deaths < 3; deaths++) {
            startTimers().beginBatch(0);
        }
        assertThat(HexFormat.of().formatHex(Files.readAllBytes(live.resolve("FIRING"))))
                .isEqualTo("0000000000000001" + "0000000010000000" + "0000000000000000" + "0000000000000000"
                        + "0000000000000000" + "0000000000000000" + "0000000000000002");
        assertThatIllegalStateException()
                .isThrownBy(() -> startTimers().beginBatch(0))
                .withMessageContaining("died 3 times");
    }

    private FatalEntries startTimers() {
        FatalEntries timers = FatalEntries.ofTimers(live, heapBytes);
        processes.add(timers);
        timers.load();
        timers.opened(-1, 0, -1);
        return timers;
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
