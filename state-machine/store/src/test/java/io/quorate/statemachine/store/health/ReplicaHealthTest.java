package io.quorate.statemachine.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicaHealthTest {
    private static final IOException FULL = new IOException("No space left on device");
    private static final IOException BROKEN = new IOException("Input/output error");

    private final ReplicaHealth health = new ReplicaHealth();

    private static IOException ofSync() {
        IOException failure = new IOException("No space left on device");
        failure.setStackTrace(new StackTraceElement[] {
            new StackTraceElement("sun.nio.ch.FileDispatcherImpl", "force0", "FileDispatcherImpl.java", -2)
        });
        return failure;
    }

    @Test
    void aFullDiskIsAllThatAReplicaMayBeOpenedAnewFor() {
        assertThat(health.ranOutOfSpace()).isFalse();
        health.logFailed(FULL);
        health.park(new Lsn(7), 9, FULL);
        assertThat(health.ranOutOfSpace()).isTrue();
    }

    @Test
    void aFailedSyncOfTheLogIsNotForgottenForAFullDiskLater() {
        health.logFailed(ofSync());
        health.park(new Lsn(7), 9, FULL);
        assertThat(health.ranOutOfSpace()).isFalse();
        health.logFailed(FULL);
        assertThat(health.ranOutOfSpace()).isFalse();
    }

    @Test
    void aFailedSyncOfTheLogIsSeenAfterAFullDisk() {
        health.park(new Lsn(7), 9, FULL);
        health.logFailed(FULL);
        assertThat(health.ranOutOfSpace()).isTrue();
        assertThat(health.isLogBroken()).isFalse();
        health.logFailed(BROKEN);
        assertThat(health.isLogBroken()).isTrue();
        assertThat(health.ranOutOfSpace()).isFalse();
    }

    @Test
    void theFirstFailureOfTheLogIsWhatIsTold() {
        assertThat(health.logFailed(FULL)).isTrue();
        assertThat(health.logFailed(new IOException("Log already failed", FULL)))
                .isFalse();
        assertThat(health.problem().orElseThrow()).contains("No space left").doesNotContain("already");
        health.logFailed(BROKEN);
        assertThat(health.problem().orElseThrow()).contains("Input/output error", "check the disk");
    }

    @Test
    void aHaltedReplicaHasStoppedAndOneThatHangsHasNot() {
        health.standsStill(Optional.of(new ProgressWatch.Finding(ProgressWatch.Standstill.APPLY, "apply hangs")));
        assertThat(health.hasStopped()).isFalse();
        health.park(new Lsn(7), 9, BROKEN);
        assertThat(health.hasStopped()).isTrue();
        health.unpark();
        assertThat(health.hasStopped()).isFalse();
    }
}
