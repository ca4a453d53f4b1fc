package io.quorate.statemachine.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StandbyTakeoverTest {
    private static final Duration AFTER = Duration.ofSeconds(60);
    private static final LogHistory HISTORY = LogHistory.of(new UUID(1, 2));
    private static final Standing STANDBY = new Standing(true, false, HISTORY, Optional.empty());

    private long seconds = 1000;
    private final StandbyTakeover takeover = new StandbyTakeover(AFTER, () -> seconds * 1_000_000_000);

    @AfterEach
    void close() {
        takeover.close();
    }

    private void listen(int forSeconds) {
        for (int i = 0; i < forSeconds; i++) {
            seconds++;
            takeover.beginLook();
        }
    }

    private boolean isDue(Standing standing, int silentSeconds) {
        return takeover.isDue(standing, Optional.of(Duration.ofSeconds(silentSeconds)));
    }

    @Test
    void aStandbyIsDueOnceItsPrimaryWasSilentForSoLong() {
        listen(60);
        assertThat(isDue(STANDBY, 59)).isFalse();
        assertThat(isDue(STANDBY, 60)).isTrue();
        assertThat(takeover.isDue(STANDBY, Optional.empty()))
                .as("nobody is waited for")
                .isFalse();
    }

    @Test
    void onlyACompleteStandbyIsDue() {
        listen(60);
        assertThat(isDue(new Standing(false, false, HISTORY, Optional.empty()), 99))
                .as("a primary")
                .isFalse();
        assertThat(isDue(new Standing(true, true, HISTORY, Optional.empty()), 99))
                .as("half a state")
                .isFalse();
        assertThat(isDue(new Standing(true, false, LogHistory.NONE, Optional.empty()), 99))
                .as("nothing yet")
                .isFalse();
        assertThat(isDue(
                        new Standing(true, false, HISTORY, Optional.empty(), 1, true, false, ShardGuard.ABSENT, 0), 99))
                .as("another log than the primary's")
                .isFalse();
    }

    @Test
    void whatANodeMissedWhileItStoodStillIsNoSilence() {
        listen(60);
        seconds += 100; // suspended: what the primary sent meanwhile was not read yet
        takeover.beginLook();
        assertThat(isDue(STANDBY, 110)).isFalse();
        listen(59);
        assertThat(isDue(STANDBY, 169)).isFalse();
        listen(1);
        assertThat(isDue(STANDBY, 170)).isTrue();
    }

    @Test
    void aPrimaryThatFellSilentWhileTheNodeStoodStillMayHaveDetachedItsStandby() {
        listen(60);
        seconds += 10;
        listen(100);
        assertThat(isDue(STANDBY, 111)).as("last heard just before the pause").isFalse();
        assertThat(isDue(STANDBY, 98))
                .as("its last requests were read after the pause")
                .isFalse();
        assertThat(isDue(STANDBY, 90)).as("heard again since").isTrue();
    }
}
