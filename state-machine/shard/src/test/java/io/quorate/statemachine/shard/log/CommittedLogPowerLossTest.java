package io.quorate.statemachine.shard.log;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorate.wal.io.SimulatedDisk;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The committed log on a disk that stops at each write, cut, fsync and change of a name, see {@link CommittedLogLife}. */
class CommittedLogPowerLossTest {
    private static final int STEPS = 25;
    /** It reports each of the disk's failures. */
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(CommittedLog.class);

    @BeforeAll
    static void silence() {
        LOGGER.setLevel(Level.OFF);
    }

    @AfterAll
    static void endSilence() {
        LOGGER.setLevel(null);
    }

    @Test
    void noSlotReaderMissesACommittedEntryAfterALossOfPowerAtAnyStep() {
        SimulatedDisk.seeds(20).forEach(seed -> stopAtEveryStep(seed, true));
    }

    @Test
    @Tag("chaos")
    void noSlotReaderMissesACommittedEntryInThousandsOfLives() {
        SimulatedDisk.seeds(3_000).forEach(seed -> stopAtEveryStep(seed, true));
    }

    @Test
    void aCheckpointThatIsPublishedBeforeItsEntriesAreDurableIsFoundOut() {
        assertThatThrownBy(() -> IntStream.range(0, 20).forEach(seed -> stopAtEveryStep(seed, false)))
                .cause()
                .hasMessageContaining("a reader misses entry");
    }

    private static void stopAtEveryStep(int seed, boolean makesDurable) {
        boolean stopped = true;
        for (int step = 1; stopped; step++) {
            try {
                stopped = live(seed, step, makesDurable, false);
                live(seed, step, makesDurable, true);
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "seed " + seed + ", stopped at step " + step
                                + "; again by: mvn -pl state-machine/shard -am test"
                                + " -Dtest=CommittedLogPowerLossTest -Dsurefire.failIfNoSpecifiedTests=false -Dquorate.seed="
                                + seed,
                        e);
            }
        }
    }

    /**
     * @param twice whether the first end may be a kill, and power is lost while the next process recovers or soon after
     * @return whether the disk came as far as that step
     */
    private static boolean live(int seed, int step, boolean makesDurable, boolean twice) throws IOException {
        RandomGenerator random = new SplittableRandom(seed);
        CommittedLogLife life = new CommittedLogLife(random, makesDurable);
        life.disk.losePowerAt(step);
        life.run(STEPS);
        boolean stopped = !life.disk.hasPower();
        random.nextBytes(new byte[Long.BYTES * step]); // neighbouring steps are to have different luck
        if (twice) {
            if (random.nextBoolean()) {
                life.kill();
            } else {
                life.losePower();
            }
            life.disk.losePowerAt(1 + random.nextInt(60));
            life.run(STEPS / 3);
        }
        life.losePower();
        life.run(0);
        life.check();
        return stopped;
    }
}
