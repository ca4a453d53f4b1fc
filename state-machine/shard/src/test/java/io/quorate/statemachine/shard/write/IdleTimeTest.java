package io.quorate.statemachine.shard.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.shard.peer.IdleReading;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class IdleTimeTest {
    private static final Duration ELECTION = Duration.ofSeconds(2);
    private static final long LOGGED = 5_000;

    private long nanos = Long.MAX_VALUE - 1_000_000; // System.nanoTime() may overflow.
    private final IdleTime idle = new IdleTime(() -> nanos);

    private void pass(long millis) {
        nanos += millis * 1_000_000;
    }

    private void begin() {
        idle.contact(Duration.ZERO, ELECTION);
        idle.reached(7, LOGGED);
    }

    private void led(int seconds) {
        for (int i = 0; i < seconds; i++) {
            pass(1000);
            idle.contact(Duration.ZERO, ELECTION);
        }
    }

    private void leaderless(int seconds) {
        for (int i = 1; i <= seconds; i++) {
            pass(1000);
            idle.contact(Duration.ofSeconds(i), ELECTION);
        }
    }

    @Test
    void timeUnderALeaderAndAShortElectionCount() {
        begin();
        led(20);
        leaderless(1);
        led(1);

        assertThat(idle.clusterTimeMillis()).isEqualTo(LOGGED + 22_000);
        assertThat(idle.gaps()).isEqualTo(1);
    }

    @Test
    void noPartOfAnOutageCounts() {
        begin();
        led(20);
        leaderless(60);
        led(1);

        assertThat(idle.clusterTimeMillis()).isEqualTo(LOGGED + 20_000);
        assertThat(idle.gaps()).isEqualTo(2);
    }

    @Test
    void aFrozenLeaderThatKeepsItsEpochDoesNotCountItsPause() {
        begin();
        ClusterClock clock = new ClusterClock(idle::clusterTimeMillis, idle::nanos, () -> 0);
        assertThat(clock.now(1)).isEqualTo(LOGGED);
        led(3);
        pass(60_000);

        assertThat(clock.now(1)).isEqualTo(LOGGED + 3000);
        led(2);
        assertThat(clock.now(1)).isEqualTo(LOGGED + 4000);
    }

    @Test
    void aReplicaTakesAnotherCountForItsBatchAlsoBeforeItHasReplayedThat() {
        idle.offer(new IdleReading(9, LOGGED, 20_000));
        idle.reached(3, LOGGED - 1);
        assertThat(idle.clusterTimeMillis()).isEqualTo(LOGGED - 1);
        assertThat(idle.reading(3)).isEqualTo(new IdleReading(9, LOGGED, 20_000));

        begin();
        led(1);
        idle.offer(new IdleReading(9, LOGGED, 10_000));
        assertThat(idle.reading(8)).isEqualTo(new IdleReading(8, LOGGED, 21_000));
    }

    @Test
    void aCountFromBeforeTheLastBatchIsIgnoredEvenIfThatHasTheSameTime() {
        begin();
        idle.offer(new IdleReading(6, LOGGED, 20_000));
        idle.offer(new IdleReading(7, LOGGED - 1, 20_000));
        assertThat(idle.clusterTimeMillis()).isEqualTo(LOGGED);

        idle.offer(new IdleReading(7, LOGGED, 20_000));
        idle.reached(8, LOGGED);
        assertThat(idle.clusterTimeMillis()).isEqualTo(LOGGED);
    }

    /** Three replicas apply late, lose contact, exchange counts and take turns as leader. */
    @Test
    void clusterTimeNeverRunsFasterThanRealTimeBetweenTwoEntries() {
        for (int seed = 0; seed < 200; seed++) {
            simulate(new SplittableRandom(seed), seed);
        }
    }

    private void simulate(SplittableRandom random, int seed) {
        IdleTime[] replicas = {new IdleTime(() -> nanos), new IdleTime(() -> nanos), new IdleTime(() -> nanos)};
        ClusterClock clock = new ClusterClock(() -> LOGGED, replicas[0]::nanos, () -> 0);
        long[] applied = {-1, -1, -1};
        long index = -1;
        long logged = LOGGED;
        long sinceEntry = 0;
        for (int step = 0; step < 300; step++) {
            long millis = random.nextInt(10) == 0 ? random.nextInt(6000) : random.nextInt(300);
            pass(millis);
            sinceEntry += millis;
            int one = random.nextInt(3);
            int event = index < 0 ? 0 : random.nextInt(8);
            if (event == 0) {
                long stamp = Math.max(logged, clock.now(1));
                assertThat(stamp - logged).as("seed %d", seed).isLessThanOrEqualTo(sinceEntry);
                logged = stamp;
                sinceEntry = 0;
                index++;
            } else if (event <= 2 && applied[one] < index) {
                applied[one] = index;
                replicas[one].reached(index, logged);
            } else if (event == 1) {
                clock = new ClusterClock(replicas[one]::clusterTimeMillis, replicas[one]::nanos, () -> 0);
            } else if (event == 3) {
                replicas[random.nextInt(3)].offer(replicas[one].reading(applied[one]));
            } else {
                replicas[one].contact(Duration.ofMillis(random.nextInt(2500)), ELECTION);
            }
            clock.now(1);
        }
    }
}
