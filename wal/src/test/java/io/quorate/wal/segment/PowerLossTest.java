package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.io.SimulatedDisk.PowerLoss;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A log on a disk that loses power at each write, cut, fsync and change of a name, and keeps what it likes of what was not synced. */
class PowerLossTest {
    private static final int STEPS = 40;

    @Test
    void whatWasDurableIsFoundAfterALossOfPowerAtAnyStep() {
        SimulatedDisk.seeds(25).forEach(PowerLossTest::losePowerAtEveryStep);
    }

    @Test
    @Tag("integration")
    void whatWasDurableIsFoundInHundredsOfHistories() {
        SimulatedDisk.seeds(200).forEach(PowerLossTest::losePowerAtEveryStep);
    }

    @Test
    @Tag("chaos")
    void whatWasDurableIsFoundInThousandsOfLives() {
        SimulatedDisk.seeds(2_000).forEach(PowerLossTest::losePowerAtEveryStep);
    }

    private static void losePowerAtEveryStep(int seed) {
        int steps = live(seed, Integer.MAX_VALUE);
        for (int lostAt = 1; lostAt <= steps; lostAt++) {
            live(seed, lostAt);
        }
    }

    @Test
    void aDiskThatDoesNotSyncIsFoundOut() {
        assertThatThrownBy(() -> {
                    for (int seed = 0; seed < 20; seed++) {
                        LogLife life = new LogLife(new Random(seed));
                        life.disk.lie();
                        life.open();
                        life.use(STEPS);
                        life.losePower();
                    }
                })
                .isInstanceOfAny(AssertionError.class, IOException.class)
                .isNotInstanceOf(PowerLoss.class);
    }

    /** @return steps of the disk until the end, or until power was lost */
    private static int live(int seed, int lostAt) {
        LogLife life = new LogLife(new Random(seed));
        life.disk.losePowerAt(lostAt);
        try {
            try {
                life.open();
                life.use(STEPS);
            } catch (PowerLoss lost) {
                life.losePower();
                life.use(STEPS / 4);
            }
            life.check();
            return life.disk.steps();
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + ", power lost at step " + lostAt
                            + "; again by: mvn -pl wal test -Dtest=PowerLossTest -Dquorate.seed=" + seed,
                    e);
        }
    }
}
