package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StoredScheduleTest {
    private static final long HOUR = 3_600_000;
    private static final long START = 1000 * HOUR;

    private final StoredSchedule fresh = set(Optional.empty(), "/a", START);
    private final StoredSchedule done = fresh.succeeded(1, START, true, List.of());

    private static StoredSchedule set(Optional<StoredSchedule> old, String place, long nowMillis) {
        return StoredSchedule.replacing(
                old, new UUID(0, nowMillis), new BackupSchedule(place, Duration.ofHours(1), 2), nowMillis);
    }

    private static void assertDueAt(StoredSchedule schedule, long millis) {
        assertThat(schedule.isDue(millis - 1)).isFalse();
        assertThat(schedule.isDue(millis)).isTrue();
    }

    @Test
    void theFirstRunIsDueAtOnceAndTheNextOnePeriodAfterItsStart() {
        assertThat(fresh.isDue(START)).isTrue();
        assertDueAt(done, START + HOUR);
    }

    @Test
    void retriesBackOffAndSettingTheScheduleAgainRetriesAtOnce() {
        StoredSchedule failing = done.failed(START, "full");
        assertDueAt(failing, START + 5000);
        assertDueAt(failing.failed(START, "full"), START + 10_000);
        for (int i = 0; i < 100; i++) {
            failing = failing.failed(START, "full");
        }
        assertDueAt(failing, START + 1_280_000);
        assertThat(set(Optional.of(failing), "/a", START + 1).isDue(START + 1)).isTrue();
    }

    @Test
    void aScheduleCountsFromItsFirstCompleteBackupAndSettingItAgainRepeatsAnIncompleteOne() {
        StoredSchedule incomplete = fresh.succeeded(1, START, false, List.of("a replica is absent"));
        for (StoredSchedule schedule : List.of(fresh, incomplete, set(Optional.of(done), "/b", START))) {
            assertThat(codesOf(schedule)).containsExactly("backup_pending");
        }
        assertThat(codesOf(done)).isEmpty();
        assertThat(set(Optional.of(incomplete), "/a", START).isDue(START)).isTrue();
        assertThat(set(Optional.of(done), "/a", START).isDue(START)).isFalse();
    }

    private static List<String> codesOf(StoredSchedule schedule) {
        return ScheduleFindings.of(
                        new ScheduleState(Optional.of(schedule), ScheduleLedger.NONE), Optional.empty(), START)
                .stream()
                .map(ClusterFinding::name)
                .toList();
    }

    @Test
    void aLeaderWhoseClockWasAheadDoesNotSuspendBackups() {
        assertThat(done.isDue(START - 1000)).isFalse();
        assertThat(done.isDue(START - HOUR)).isTrue();
    }

    @Test
    void onlyACompleteBackupOrANewPlaceEndsBeingOverdue() {
        long late = START + 2 * HOUR + 10_001;
        assertThat(done.status(late - 1).overdue()).isFalse();
        assertThat(List.of(
                        fresh,
                        done,
                        done.failed(late, "full"),
                        done.succeeded(2, late, false, List.of("a replica is absent")),
                        set(Optional.of(done), "/a", late)))
                .allMatch(schedule -> schedule.status(late).overdue());
        assertThat(List.of(done.succeeded(2, late, true, List.of()), set(Optional.of(done), "/b", late)))
                .noneMatch(schedule -> schedule.status(late).overdue());
    }

    @Test
    void aFirstBackupThatKeepsFailingIsOverdueBeforeItsPeriodsPass() {
        StoredSchedule twice = fresh.failed(START, "down").failed(START, "down");

        assertThat(twice.status(START).overdue()).isFalse();
        assertThat(twice.failed(START, "down").status(START).overdue()).isTrue();
    }

    @Test
    void aScheduleThatWouldKeepNothingOrNeverPauseIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new BackupSchedule("/a", Duration.ofHours(1), 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new BackupSchedule("/a", Duration.ofMillis(999), 1));
    }
}
