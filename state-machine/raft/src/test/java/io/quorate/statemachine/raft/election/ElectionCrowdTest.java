package io.quorate.statemachine.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ElectionCrowdTest {
    private final ElectionCrowd crowd = new ElectionCrowd(() -> Slowdown.NONE);

    private void takeAllTurns(BooleanSupplier lacksLeader) {
        crowd.setGroups(1_000);
        for (int group = 0; group < ElectionCrowd.LEADERLESS_AT_ONCE; group++) {
            crowd.awaitPermit(lacksLeader, () -> false, true);
        }
    }

    private Thread waiting(BooleanSupplier lacksLeader) {
        Thread follower = new Thread(() -> crowd.awaitPermit(lacksLeader, () -> false, true));
        follower.start();
        Awaitility.await().until(() -> follower.getState() == Thread.State.WAITING);
        return follower;
    }

    @Test
    void aNodeWithFewGroupsIsNotAffected() {
        crowd.setGroups(16);
        for (int election = 0; election < 100; election++) {
            crowd.awaitPermit(() -> true, () -> false, true);
        }
        assertThat(crowd.spreadMillis()).isZero();
        assertThat(crowd.advance(System.nanoTime())).isFalse();
    }

    @Test
    void theSpreadGrowsWithTheGroupsUpToALimit() {
        crowd.setGroups(116);
        assertThat(crowd.spreadMillis()).isEqualTo(4_000);
        crowd.setGroups(10_000);
        assertThat(crowd.spreadMillis()).isEqualTo(10_000);
    }

    @Test
    void aFollowerWaitsUntilOtherGroupsHaveTheirLeaders() throws InterruptedException {
        long start = System.nanoTime();
        AtomicBoolean electing = new AtomicBoolean(true);
        takeAllTurns(electing::get);
        crowd.awaitPermit(() -> false, () -> false, true);
        Thread follower = waiting(() -> true);
        assertThat(crowd.advance(start)).isTrue();
        electing.set(false);
        assertThat(crowd.advance(start)).isFalse();
        follower.join();
    }

    @Test
    void aFollowerThatHasFoundALeaderOrIsStoppedTakesNoTurn() throws InterruptedException {
        takeAllTurns(() -> true);
        AtomicBoolean lacksLeader = new AtomicBoolean(true);
        Thread led = waiting(lacksLeader::get);
        Thread stopped = waiting(() -> true);
        stopped.interrupt();
        stopped.join();
        lacksLeader.set(false);
        assertThat(crowd.advance(System.nanoTime() + TimeUnit.MINUTES.toNanos(1)))
                .isFalse();
        led.join();
        takeAllTurns(() -> true);
    }

    /** An attempt that notes its name when it begins, and never finds a leader. */
    private record Hopeless(String name, boolean isUrgent, List<String> begun) implements ElectionPermits.Attempt {
        @Override
        public boolean isNeeded() {
            return true;
        }

        @Override
        public void begin() {
            begun.add(name);
        }
    }

    @Test
    void groupsThatClientsWaitForGetEveryOtherTurn() {
        ElectionPermits turns = new ElectionPermits(1, Duration.ofNanos(1), () -> Slowdown.NONE, new Random(1));
        List<String> begun = new ArrayList<>();
        for (String name : List.of("running", "a", "b", "c", "urgent-1", "urgent-2")) {
            turns.add(new Hopeless(name, name.startsWith("urgent"), begun), 0);
        }

        for (long now = 1; now <= 5; now++) {
            turns.advance(now);
        }

        assertThat(begun).containsExactly("running", "urgent-1", "a", "urgent-2", "b", "c");
    }
}
