package io.quorate.paxos.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.engine.ThreadOwner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WorkerPoolTest {
    @Test
    void whileCpuIsShortThePoolGrowsOnlyForTasksThatTakeMuchLongerThanTheWaitForIt() {
        ThreadOwner owner = new ThreadOwner();
        for (int sample = 0; sample < 16; sample++) {
            owner.cpu().record(200);
        }
        WorkerPool pool = new WorkerPool(owner, "pool", 1);
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        long before = System.nanoTime();
        try {
            pool.execute(() -> {
                started.complete(null);
                released.join();
            });
            pool.execute(released::join);
            started.join();

            pool.resize(before + TimeUnit.SECONDS.toNanos(3));
            assertThat(pool.size()).isEqualTo(1);
            pool.resize(System.nanoTime() + TimeUnit.SECONDS.toNanos(4));
            assertThat(pool.size()).isEqualTo(2);
        } finally {
            released.complete(null);
            owner.stop();
        }
    }
}
