package io.quorate.statemachine.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.health.DiskSpace.Need;
import io.quorate.topology.plan.ReplacementCandidate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
    private static final long MIB = 1 << 20;

    @Test
    void eachNeedFitsUpToItsLimitAndNoFurther() {
        DiskSpace disk = new DiskSpace(100, 10);
        Map.of(Need.COPY, 90, Need.LOG, 80, Need.GROWTH, 40).forEach((need, limit) -> {
            assertThat(disk.fits(need, limit)).as("%s", need).isTrue();
            assertThat(disk.fits(need, limit + 1)).as("%s", need).isFalse();
        });
    }

    @Test
    void belowTheReserveOnlyASmallCopyFits() {
        DiskSpace disk = new DiskSpace(8, 10);
        assertThat(disk.fits(Need.COPY, 4)).isTrue();
        assertThat(disk.fits(Need.COPY, 5)).isFalse();
        assertThat(disk.fits(Need.LOG, 0)).isFalse();
    }

    @Test
    void receiversAndPlannersGoByTheSameRule() {
        for (long free = 0; free < 60; free++) {
            DiskSpace disk = new DiskSpace(free, 12);
            for (long bytes = 0; bytes < 60; bytes++) {
                assertThat(disk.fits(Need.COPY, bytes)).isEqualTo(bytes <= disk.receivableBytes());
                assertThat(disk.fits(Need.GROWTH, bytes))
                        .isEqualTo(ReplacementCandidate.hasRoom(disk.spareBytes(), bytes));
            }
        }
    }

    @Test
    void theTwoNumbersThatANodeReportsDetermineItsDisk() {
        for (long reserve : List.of(0L, 12L, Long.MAX_VALUE / 2)) {
            for (long free = 0; free < 60; free += 2) {
                DiskSpace disk = new DiskSpace(free, reserve);
                assertThat(DiskSpace.ofReported(disk.spareBytes(), disk.receivableBytes()))
                        .isEqualTo(disk);
            }
        }
    }

    @Test
    void anObjectionNamesTheNodeAndASizeThatIsEnough() {
        assertThat(new DiskSpace(150 * MIB, 32 * MIB).objection("n1", Need.GROWTH, 156 * MIB + 1, "the halves"))
                .contains(
                        "the disk of n1 has no room for the halves: it needs 377 MiB with the reserve, and has 150 MiB free");
        assertThat(new DiskSpace(377 * MIB, 32 * MIB).objection("n1", Need.GROWTH, 156 * MIB + 1, "the halves"))
                .isEmpty();
    }
}
