package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HaltMarkerTest {
    @TempDir
    Path directory;

    @TempDir
    Path live;

    private UUID boot = new UUID(1, 2);

    private HaltMarker restart(long logEnd) throws IOException {
        return new HaltMarker(directory, logEnd, new LastApplied(live, boot));
    }

    /** Opens the state at index 3, applies up to an index, and dies. Returns the bound that this process began with. */
    private long run(long logEnd, long appliedUpTo) throws IOException {
        HaltMarker marker = restart(logEnd);
        Files.deleteIfExists(live.resolve(LastApplied.FILE_NAME));
        marker.liveDirectoryWiped(3);
        marker.applied(appliedUpTo);
        marker.release();
        return marker.appliedBefore();
    }

    @Test
    void deathsWithinOneBootKeepTheExactBound() throws IOException {
        run(-1, 9);
        assertThat(run(20, 5)).isEqualTo(9);
        assertThat(run(20, 10)).isEqualTo(9);
        assertThat(run(20, 10)).isEqualTo(10);
    }

    @Test
    void afterARebootTheWholeLogMayHaveBeenApplied() throws IOException {
        run(-1, 9);
        boot = new UUID(1, 3);
        assertThat(run(20, 9)).isEqualTo(20);
        assertThat(run(30, 9)).isEqualTo(20);
    }

    @Test
    void theFileOfTheBoundStaysAsItWasWrittenAndADamagedOneIsIgnored() throws IOException {
        run(-1, 9);
        Path file = live.resolve("APPLIED");
        byte[] bytes = Files.readAllBytes(file);
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo("514c4131" + "0000000000000001" + "0000000000000002" + "0000000000000009" + "b797f517");
        assertThat(restart(20).appliedBefore()).isEqualTo(9);

        bytes[27] = 8;
        Files.write(file, bytes);
        assertThat(restart(20).appliedBefore()).isEqualTo(20);
    }

    @Test
    void aReplicaWithoutALiveDirectoryWritesNothingAndMayHaveAppliedItsWholeLog() throws IOException {
        restart(-1).applied(9);
        assertThat(directory).isEmptyDirectory();
        assertThat(restart(20).appliedBefore()).isEqualTo(20);
    }

    @Test
    void aHaltBoundsWhatWasAppliedHoweverFarTheLogGrows() throws IOException {
        restart(-1).parked(9);
        assertThat(restart(20).appliedBefore()).isEqualTo(9);
    }

    @Test
    void aHaltAtTheFirstEntryIsRemembered() throws IOException {
        restart(-1).parked(-1);
        assertThat(restart(20).appliedBefore()).isEqualTo(-1);
    }

    @Test
    void theBoundOutlastsAReplayUpToItAndEndsWithTheNextEntry() throws IOException {
        restart(-1).parked(9);
        HaltMarker replaying = restart(20);
        replaying.applied(9);
        assertThat(restart(20).appliedBefore()).isEqualTo(9);
        replaying.applied(10);
        assertThat(restart(20).appliedBefore()).isEqualTo(20);
    }

    @Test
    void aHaltDuringAReplayDoesNotLowerTheBound() throws IOException {
        restart(20).parked(5);
        assertThat(restart(30).appliedBefore()).isEqualTo(20);
    }

    @Test
    void theHighestOfSeveralMarkersCountsAndAllAreDeleted() throws IOException {
        restart(-1).parked(9);
        restart(20).parked(11);
        HaltMarker marker = restart(20);
        assertThat(marker.appliedBefore()).isEqualTo(11);
        marker.applied(12);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aMarkerThatWasNotWrittenCompletelyDoesNotCount() throws IOException {
        Files.createFile(directory.resolve("halted.9.tmp"));
        assertThat(restart(20).appliedBefore()).isEqualTo(20);
    }
}
