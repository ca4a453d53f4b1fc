package io.quorate.statemachine.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ElectionCrowdTest {
    private final ElectionCrowd crowd = new ElectionCrowd();

    private void takeAllTurns(BooleanSupplier lacksLeader) {
        crowd.setGroups(1_000);
        for (int group = 0; group < 32; group++) {
            crowd.awaitTurn(lacksLeader);
        }
    }

    private Thread waiting(BooleanSupplier lacksLeader) {
        Thread follower = new Thread(() -> crowd.awaitTurn(lacksLeader));
        follower.start();
        Awaitility.await().until(() -> follower.getState() == Thread.State.WAITING);
        return follower;
    }

    @Test
    void aNodeWithFewGroupsIsNotAffected() {
        crowd.setGroups(16);
        for (int election = 0; election < 100; election++) {
            crowd.awaitTurn(() -> true);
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
        crowd.awaitTurn(() -> false);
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
}
