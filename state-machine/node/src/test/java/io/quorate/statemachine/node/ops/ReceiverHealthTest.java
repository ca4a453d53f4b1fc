package io.quorate.statemachine.node.ops;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.host.ShipProgress;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReceiverHealthTest {
    private static final String STANDBY = "127.0.0.1:7001";
    private static final String ARCHIVE = "archive:/archive flush=3600";

    private static Optional<ShipProgress> progress(long lagEntries, Optional<Duration> lag, Optional<String> problem) {
        return Optional.of(new ShipProgress(Lsn.ZERO, lagEntries, 0, lag, 0, 0, problem));
    }

    private static Optional<ShipProgress> lagging(long seconds) {
        return progress(5, Optional.of(Duration.ofSeconds(seconds)), Optional.empty());
    }

    @Test
    void aReceiverThatHasNotAnsweredThisLeaderDoesNotCountAlthoughNothingHasFailed() {
        assertThat(ReceiverHealth.problemOf(STANDBY, Optional.empty())).isPresent();
        assertThat(ReceiverHealth.problemOf(STANDBY, progress(0, Optional.empty(), Optional.of("not connected yet"))))
                .contains("not connected yet");
        assertThat(ReceiverHealth.problemOf(STANDBY, progress(5, Optional.empty(), Optional.empty())))
                .isPresent();
        assertThat(ReceiverHealth.problemOf(STANDBY, progress(0, Optional.empty(), Optional.empty())))
                .isEmpty();
    }

    @Test
    void aSenderThatHangsWithoutAnErrorIsFoundByItsLag() {
        assertThat(ReceiverHealth.problemOf(STANDBY, lagging(60))).isEmpty();
        assertThat(ReceiverHealth.problemOf(STANDBY, lagging(61))).isPresent();
        assertThat(ReceiverHealth.problemOf(ARCHIVE, lagging(4200))).isEmpty();
        assertThat(ReceiverHealth.problemOf(ARCHIVE, lagging(4201))).isPresent();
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
