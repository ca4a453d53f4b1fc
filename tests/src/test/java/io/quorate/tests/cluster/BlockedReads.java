package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Holds the queries and digests that call it, until it is closed. */
public final class BlockedReads implements Callable<Boolean>, AutoCloseable {
    private final Semaphore entered = new Semaphore(0);
    private final CountDownLatch released = new CountDownLatch(1);

    @Override
    public Boolean call() throws InterruptedException {
        entered.release();
        return released.await(5, TimeUnit.MINUTES);
    }

    /** Waits until so many further calls are held. */
    public void awaitCalls(int count) throws InterruptedException {
        assertThat(entered.tryAcquire(count, 1, TimeUnit.MINUTES))
                .as("%d reads have begun", count)
                .isTrue();
    }

    @Override
    public void close() {
        released.countDown();
    }
}
