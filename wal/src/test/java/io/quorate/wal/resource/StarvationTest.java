package io.quorate.wal.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.engine.CpuShortage;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StarvationTest {
    private static final long PROBE_MILLIS = 250;

    private Starvation starvation = new Starvation(2_000);
    private long now;

    /** Returns the times of the verdicts. */
    private List<Long> run(long millis, Slowdown own, Slowdown peer) {
        List<Long> verdicts = new ArrayList<>();
        for (long end = now + millis; now < end; now += 50) {
            if (starvation.observe(now, !own.isShort(), peer)) {
                verdicts.add(now);
            }
        }
        return verdicts;
    }

    @Test
    void theVerdictComesAfterFourSecondsAndHoldsUntilThePeerRecovers() {
        assertThat(run(4_000, Slowdown.NONE, Slowdown.MAX)).isEmpty();
        assertThat(starvation.isLasting()).isFalse();
        assertThat(run(5_000, Slowdown.NONE, Slowdown.of(6))).containsExactly(4_000L, 8_000L);
        assertThat(starvation.isLasting()).isTrue();

        assertThat(run(60_000, Slowdown.NONE, Slowdown.MAX.belowStarved())).isEmpty();
        assertThat(starvation.isLasting()).isFalse();
    }

    @Test
    void aLongerElectionTimeoutAlsoAllowsALongerStarvation() {
        starvation = new Starvation(10_000);

        assertThat(run(30_000, Slowdown.NONE, Slowdown.MAX)).containsExactly(20_000L);
    }

    @Test
    void aShortageOfThisNodeRestartsTheWait() {
        run(3_900, Slowdown.NONE, Slowdown.MAX);
        run(100, Slowdown.of(2), Slowdown.MAX);

        assertThat(run(5_000, Slowdown.NONE, Slowdown.MAX)).containsExactly(8_000L);
    }

    @Test
    void oneBurstOfPausesIsNoStarvation() {
        CpuShortage peer = new CpuShortage();
        for (int sample = 0; sample < 100; sample++) {
            peer.record(sample < 3 ? 900 : 0);
            assertThat(run(PROBE_MILLIS, Slowdown.NONE, peer.slowdown())).isEmpty();
        }
    }

    /** Each probe waits between nothing and the whole run queue, whose length changes in bursts. */
    @Test
    void nodesThatShareAProcessorDoNotFindEachOtherStarved() {
        SplittableRandom random = new SplittableRandom(1);
        CpuShortage own = new CpuShortage();
        CpuShortage peer = new CpuShortage();
        int starvedSamples = 0;
        for (int burst = 0; burst < 5_000; burst++) {
            long queueMillis = 1L << random.nextInt(12);
            for (int left = random.nextInt(1, 40); left > 0; left--) {
                own.record(random.nextLong(queueMillis));
                peer.record(random.nextLong(queueMillis));
                starvedSamples += peer.slowdown().isStarved() ? 1 : 0;
                assertThat(run(PROBE_MILLIS, own.slowdown(), peer.slowdown())).isEmpty();
            }
        }
        assertThat(starvedSamples).isGreaterThan(10_000);
    }
}
