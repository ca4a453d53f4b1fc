package io.quorate.wal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TickerTest {
    private static final long BUSY_MILLIS = 10;

    private final ManualTimer timer = new ManualTimer();
    private final List<Throwable> failures = new ArrayList<>();

    /** Notes what is scheduled, and runs it only when the test says so. */
    private static final class ManualTimer extends ScheduledThreadPoolExecutor {
        private record Entry(long millis, RunnableScheduledFuture<?> task) {}

        private final List<Entry> entries = new ArrayList<>();

        ManualTimer() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            RunnableScheduledFuture<?> parked = (RunnableScheduledFuture<?>) super.schedule(task, 1, TimeUnit.DAYS);
            entries.add(new Entry(unit.toMillis(delay), parked));
            return parked;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        Entry next() {
            entries.removeIf(entry -> entry.task().isDone());
            assertThat(entries).hasSize(1);
            return entries.get(0);
        }

        long runAndGetDelay() {
            next().task().run();
            return next().millis();
        }
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private Ticker start(long timeoutMillis, BooleanSupplier work) {
        Ticker ticker = new Ticker(timer, BUSY_MILLIS, timeoutMillis);
        ticker.start(work, failures::add);
        return ticker;
    }

    @Test
    void itSlowsDownWithoutWorkAndAWakeBringsItBack() {
        Ticker ticker = start(1500, () -> false);
        assertThat(timer.runAndGetDelay()).isBetween(50L, ticker.longestMillis());
        ticker.wake();
        ticker.wake();
        assertThat(timer.next().millis()).isEqualTo(BUSY_MILLIS);
        assertThat(timer.runAndGetDelay())
                .as("the caller may add its deadline after the wake")
                .isEqualTo(BUSY_MILLIS);
        assertThat(timer.runAndGetDelay()).isGreaterThan(BUSY_MILLIS);
    }

    @Test
    void itStaysFastWhileTheTaskHasDeadlines() {
        start(1500, () -> true);
        assertThat(List.of(timer.runAndGetDelay(), timer.runAndGetDelay())).containsOnly(BUSY_MILLIS);
    }

    @Test
    void aWakeDuringARunIsNotLost() {
        Ticker ticker = new Ticker(timer, BUSY_MILLIS, 1500);
        ticker.start(
                () -> {
                    ticker.wake();
                    return false;
                },
                failures::add);
        assertThat(timer.runAndGetDelay()).isEqualTo(BUSY_MILLIS);
    }

    @Test
    void aShortElectionTimeoutLeavesNoRoomForSleep() {
        start(150, () -> false);
        assertThat(timer.runAndGetDelay()).isEqualTo(BUSY_MILLIS);
    }

    @Test
    void aFailureIsReportedAndTheRunsContinue() {
        start(1500, () -> {
            throw new OutOfMemoryError();
        });
        assertThat(timer.runAndGetDelay()).isEqualTo(BUSY_MILLIS);
        assertThat(failures).singleElement().isInstanceOf(OutOfMemoryError.class);
    }

    @Test
    void aWakeAfterTheShutdownDoesNothing() {
        Ticker ticker = start(1500, () -> false);
        timer.runAndGetDelay();
        timer.shutdownNow();
        ticker.wake();
        assertThat(timer.getQueue()).isEmpty();
    }
}
