package io.quorate.wal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.engine.TransferBudget.Permit;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TransferBudgetTest {
    private static final long SECOND = 1_000_000_000;

    private final TransferBudget budget = new TransferBudget(2, 1000);
    private final TransferBudget.Direction receiving = budget.receiving();

    @Test
    void permitsAreGrantedInOrderAndOnlyOnceForEachThatIsClosed() {
        Permit first = receiving.acquire(false).join();
        Permit second = receiving.acquire(false).join();
        CompletableFuture<Permit> cancelled = receiving.acquire(false);
        CompletableFuture<Permit> third = receiving.acquire(false);
        CompletableFuture<Permit> fourth = receiving.acquire(false);
        cancelled.cancel(false);
        assertThat(receiving.waiting()).isEqualTo(2);

        first.close();
        first.close();

        assertThat(third).isCompleted();
        assertThat(fourth).isNotDone();
        assertThat(receiving.tryAcquire(false)).isEmpty();
        assertThat(budget.sending().tryAcquire(false)).isPresent();
        second.close();
        third.join().close();
        fourth.join().close();
        assertThat(receiving.active()).isZero();
    }

    @Test
    void transfersShareOneRateAndSaveNothingWhileTheyAreIdle() {
        Permit one = receiving.acquire(false).join();
        Permit other = receiving.acquire(false).join();

        assertThat(one.pace(500, -SECOND)).isZero();
        assertThat(other.pace(1000, -SECOND)).isEqualTo(SECOND / 2);
        assertThat(one.pace(500, 0)).isEqualTo(SECOND / 2);
        assertThat(one.pace(1000, 60 * SECOND)).isZero();
        assertThat(other.pace(1000, 60 * SECOND)).isEqualTo(SECOND);
        assertThat(receiving.bytes()).isEqualTo(4000);
    }

    @Test
    void anUrgentTransferWaitsForNeitherAPermitNorTheRate() {
        receiving.acquire(false).join().pace(1000, 0);
        receiving.acquire(false);

        try (Permit urgent = receiving.tryAcquire(true).orElseThrow()) {
            assertThat(urgent.pace(1000, 0)).isZero();
        }

        assertThat(receiving.active()).isEqualTo(2);
    }
}
