package io.quorate.failover.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.node.lineage.core.ScheduleInheritance.Schedule;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LapsedScheduleTest {
    private static final ScheduleOps.Wanted ORIGINAL = InheritedSchedules.wantedOf(new Schedule("/b", 1000, 2));

    private static ScheduleState rebuiltFrom(ScheduleState state) {
        return ScheduleState.NONE.adopt(state.declaration().orElseThrow());
    }

    @Test
    void aLapseAndItsEndSurviveRebuiltMetadata() {
        ScheduleState restored = ScheduleState.NONE.lapse(new ScheduleDeclaration(5, Optional.of(ORIGINAL)));
        ScheduleState promoted = ScheduleState.NONE.inherit(ORIGINAL, 5);

        for (ScheduleState state : List.of(restored, promoted)) {
            assertThat(rebuiltFrom(state).lapsed()).contains(ORIGINAL);
            ScheduleState settled = state.declare(Optional.empty(), 1);
            assertThat(rebuiltFrom(settled)
                            .adopt(state.declaration().orElseThrow())
                            .lapsed())
                    .isEmpty();
        }
    }

    @Test
    void aRemovalSettlesARepeatedRestoreButNotALaterPromotion() {
        ScheduleDeclaration backup = new ScheduleDeclaration(5, Optional.of(ORIGINAL));
        ScheduleState settled = ScheduleState.NONE.lapse(backup).declare(Optional.empty(), 100);

        assertThat(settled.lapse(backup).lapsed()).isEmpty();
        assertThat(settled.inherit(ORIGINAL, 50).lapsed()).contains(ORIGINAL);
    }

    @Test
    void aClusterKeepsItsOwnSchedule() {
        ScheduleState own = ScheduleState.NONE.declare(
                Optional.of(new ScheduleOps.Wanted(new ScheduleOps.Marker(new UUID(1, 1), "/own"), 2000, 3)), 5);

        assertThat(own.inherit(ORIGINAL, 9)).isEqualTo(own);
    }

    @Test
    void unusableValuesOfAnotherClusterGiveWayToTheDefaults() {
        assertThat(InheritedSchedules.wantedOf(new Schedule("/b", 1, Long.MAX_VALUE))
                        .schedule())
                .isEqualTo(new BackupSchedule("/b", BackupSchedule.DEFAULT_EVERY, BackupSchedule.DEFAULT_KEEP));
    }
}
