package io.quorate.statemachine.raft.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StickySignalTest {
    private final AwaitForSignal signal = new StickySignal("test", Duration.ZERO);

    @Test
    void aSignalBeforeTheWaitIsKeptForOneWait() throws InterruptedException {
        signal.signal();
        signal.signal();
        assertThat(signal.await(1, TimeUnit.HOURS)).isTrue();
        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
        signal.signal();
        signal.await();
    }

    @Test
    void ratisOwnLosesIt() throws InterruptedException {
        AwaitForSignal ratis = new AwaitForSignal("test");
        ratis.signal();
        assertThat(ratis.await(1, TimeUnit.MILLISECONDS))
                .as("once it does not, this class is not needed for it")
                .isFalse();
    }

    @Test
    void aSignalEndsAWait() throws InterruptedException {
        CompletableFuture<Void> signaler = CompletableFuture.runAsync(
                signal::signal, CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS));
        assertThat(signal.await(1, TimeUnit.HOURS)).isTrue();
        signaler.join();
    }

    @Test
    void noTimeIsNoWaitAndALittleIsTheLeastThatWasSet() throws InterruptedException {
        StickySignal patient = new StickySignal("test", Duration.ofMillis(50));
        long before = System.nanoTime();
        assertThat(patient.await(0, TimeUnit.HOURS)).isFalse();
        assertThat(patient.await(1, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(System.nanoTime() - before).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(50));
    }
}
