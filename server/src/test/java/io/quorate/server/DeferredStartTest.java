package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.wal.engine.ThreadOwner;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DeferredStartTest {
    private static final long NEVER = TimeUnit.DAYS.toMillis(1);

    private final ThreadOwner threads = new ThreadOwner();
    private final AtomicInteger runs = new AtomicInteger();

    @AfterEach
    void stop() {
        assertThat(threads.stopAndAwait()).isEmpty();
    }

    @Test
    void aSlowStartDoesNotHoldTheStepBackAndItRunsOnce() throws IOException {
        try (DeferredStart start = new DeferredStart(threads, "step", 1, runs::incrementAndGet)) {
            await().until(() -> runs.get() == 1);
            start.finish();
        }
        assertThat(runs).hasValue(1);
    }

    @Test
    void theStepWaitsForTheStartAndIsDroppedIfThatFails() throws IOException {
        DeferredStart start = new DeferredStart(threads, "step", NEVER, runs::incrementAndGet);
        start.close();
        start.finish();
        assertThat(runs).hasValue(0);
    }

    @Test
    void aFailureOnTheOtherThreadReachesTheCaller() {
        try (DeferredStart start = new DeferredStart(threads, "step", 1, () -> {
            runs.incrementAndGet();
            throw new IOException("the port is taken");
        })) {
            await().until(() -> runs.get() == 1);
            assertThatThrownBy(start::finish).hasMessage("the port is taken");
        }
    }
}
