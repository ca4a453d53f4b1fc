package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReceiverHealthTest {
    private static final String STANDBY = "127.0.0.1:7001";
    private static final String ARCHIVE = "archive:/archive flush=3600";
    private static final Lsn APPLIED = new Lsn(20);

    private static Optional<ShipProgress> progress(long lagEntries, Optional<Duration> lag, Optional<String> problem) {
        return Optional.of(new ShipProgress(APPLIED, lagEntries, 0, lag, 0, 0, problem));
    }

    private static Optional<ShipProgress> lagging(long seconds) {
        return progress(5, Optional.of(Duration.ofSeconds(seconds)), Optional.empty());
    }

    @Test
    void aReceiverThatHasNotAnsweredThisLeaderDoesNotCountAlthoughNothingHasFailed() {
        assertThat(ReceiverHealth.problemOf(STANDBY, APPLIED, Optional.empty())).isPresent();
        assertThat(ReceiverHealth.problemOf(
                        STANDBY, APPLIED, progress(0, Optional.empty(), Optional.of("not connected yet"))))
                .contains("receives nothing: not connected yet");
        assertThat(ReceiverHealth.problemOf(STANDBY, APPLIED, progress(5, Optional.empty(), Optional.empty())))
                .isPresent();
        assertThat(ReceiverHealth.problemOf(STANDBY, APPLIED, progress(0, Optional.empty(), Optional.empty())))
                .isEmpty();
    }

    @Test
    void aSenderThatHangsWithoutAnErrorIsFoundByItsLag() {
        assertThat(ReceiverHealth.problemOf(STANDBY, APPLIED, lagging(60))).isEmpty();
        assertThat(ReceiverHealth.problemOf(STANDBY, APPLIED, lagging(61))).isPresent();
        assertThat(ReceiverHealth.problemOf(ARCHIVE, APPLIED, lagging(4200))).isEmpty();
        assertThat(ReceiverHealth.problemOf(ARCHIVE, APPLIED, lagging(4201))).isPresent();
    }

    @Test
    void anArchiveThatHasNeverBeenCompleteShowsItsProgress() {
        assertThat(ReceiverHealth.problemOf(ARCHIVE, APPLIED, progress(5, Optional.empty(), Optional.empty())))
                .contains("has not caught up yet: it has 20 of 25 entries, and this leader has sent it 0 MiB");
    }

    @Test
    void aStandbyThatWasCreatedAgainDoesNotLiveOnTheProofOfItsPredecessor() {
        assertThat(ReceiverHealth.problemOf(STANDBY, APPLIED.next(), lagging(1)))
                .isPresent();
    }

    @Test
    void anArchiveNeedNotHaveTheChangesOfItsSlot() {
        assertThat(ReceiverHealth.problemOf(ARCHIVE, APPLIED.next(), lagging(1)))
                .isEmpty();
    }

    @Test
    void aStandbyReportsASilentPrimary() {
        assertThat(ReceiverHealth.problemOfStandby(Optional.empty())).isEmpty();
        assertThat(ReceiverHealth.problemOfStandby(Optional.of(Duration.ofSeconds(15))))
                .isEmpty();
        assertThat(ReceiverHealth.problemOfStandby(Optional.of(Duration.ofSeconds(16))))
                .isPresent();
    }
}
