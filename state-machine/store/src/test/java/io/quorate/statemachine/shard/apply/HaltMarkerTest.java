package io.quorate.statemachine.shard.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HaltMarkerTest {
    @TempDir
    Path directory;

    private HaltMarker restart(long logEnd) throws IOException {
        return new HaltMarker(directory, logEnd);
    }

    @Test
    void aReplicaThatNeverHaltedWritesNothingAndMayHaveAppliedItsWholeLog() throws IOException {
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
