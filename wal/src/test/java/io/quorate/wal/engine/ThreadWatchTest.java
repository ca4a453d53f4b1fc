package io.quorate.wal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.engine.ThreadWatch.Blocked;
import io.quorate.wal.engine.Work.Pace;
import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThreadWatchTest {
    private static final Work QUERY = Work.of("a query", new ShardId("orders"), Pace.PROMPT);
    private static final Work SAVE = Work.of("a checkpoint", new ShardId("orders"), Pace.STEADY);

    private final ThreadOwner owner = new ThreadOwner();
    private final ThreadWatch watch = owner.watch();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final CompletableFuture<Thread> waiter = new CompletableFuture<>();

    @AfterEach
    void stop() {
        release.complete(null);
        assertThat(owner.stopAndAwait()).isEmpty();
    }

    @Test
    void theEndOfRunningCallsIgnoresOtherWorkAndLaterCalls() {
        ThreadWatch.Call query = watch.begin(QUERY);
        ThreadWatch.Call inner = watch.begin(SAVE);
        BooleanSupplier ended = watch.endOfRunning(QUERY::equals);
        assertThat(ended.getAsBoolean()).isFalse();
        inner.end();
        assertThat(ended.getAsBoolean()).isFalse();
        query.end();
        assertThat(watch.get(QUERY, ended::getAsBoolean)).isTrue();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    private void hang() {
        waiter.complete(Thread.currentThread());
        release.join();
    }

    /** Waits inside a library, which stands for a user's code. */
    private void hangInOutsideCode() {
        waiter.complete(Thread.currentThread());
        Assertions.assertThat(release).succeedsWithin(Duration.ofHours(1));
    }

    private void hangInLog() {
        Logger logger = Logger.getAnonymousLogger();
        logger.setUseParentHandlers(false);
        logger.addHandler(new Handler() {
            @Override
            public void publish(LogRecord record) {
                hang();
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        });
        logger.severe("planted");
    }

    private void block(Executor executor, Runnable work) {
        executor.execute(work);
        Thread thread = waiter.join();
        until(() -> thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING);
    }

    private List<Blocked> afterChecks(int count) {
        for (int i = 0; i < count; i++) {
            watch.check();
        }
        return watch.blocked();
    }

    @Test
    void aPromptCallThatLastsIsNamedWithItsFrameUntilItReturns() {
        block(owner.child().fixedPool("query", 1, Stop.FINISH, QUERY), this::hang);

        assertThat(afterChecks(ThreadWatch.PROMPT_CHECKS)).isEmpty();
        assertThat(afterChecks(1)).singleElement().satisfies(blocked -> {
            assertThat(blocked.work()).isEqualTo(QUERY);
            assertThat(blocked.thread()).isEqualTo("query-1");
            assertThat(blocked.place())
                    .startsWith("io.quorate.wal.engine.ThreadWatchTest.hang(ThreadWatchTest.java:")
                    .endsWith(", in java.util.concurrent.CompletableFuture.join");
        });
        release.complete(null);
        until(() -> afterChecks(1).isEmpty());
    }

    @Test
    void aPromptCallMayLastLongerWhileTheNodeIsShortOfCpu() {
        ThreadWatch.Call call = watch.begin(QUERY);
        for (int i = 0; i < 5 * ThreadWatch.PROMPT_CHECKS; i++) {
            watch.check(Slowdown.of(10));
        }
        assertThat(watch.blocked()).isEmpty();
        assertThat(afterChecks(1)).hasSize(1);
        call.end();
    }

    @Test
    void aThreadThatIsBusyWithOneCallAfterAnotherIsNotBlocked() {
        for (int i = 0; i < 3 * ThreadWatch.PROMPT_CHECKS; i++) {
            assertThat(watch.get(QUERY, () -> afterChecks(2))).isEmpty();
        }
    }

    @Test
    void aCallIsNotBlockedWhileItsCallerStillWaits() {
        ThreadWatch.Call call = watch.begin(QUERY);
        call.allowUntil(System.nanoTime() + Duration.ofHours(1).toNanos());
        assertThat(afterChecks(2 * ThreadWatch.PROMPT_CHECKS)).isEmpty();
        call.allowUntil(System.nanoTime());
        assertThat(afterChecks(1)).hasSize(1);
        call.end();
    }

    @Test
    void longWorkIsBlockedOnlyIfItStandsStill() {
        assertThat(watch.get(SAVE, () -> afterChecks(2 * ThreadWatch.INSIDE_CHECKS)))
                .isEmpty();

        block(owner.timer("duty", Stop.FINISH), this::hang);
        assertThat(afterChecks(ThreadWatch.INSIDE_CHECKS)).isEmpty();
        until(() -> afterChecks(10).size() == 1);
    }

    @Test
    void longWorkThatWaitsInOutsideCodeIsBlockedSooner() {
        block(owner.fixedPool("save", 1, Stop.FINISH, SAVE), this::hangInOutsideCode);

        assertThat(afterChecks(ThreadWatch.OUTSIDE_CHECKS)).isEmpty();
        assertThat(afterChecks(ThreadWatch.OUTSIDE_CHECKS))
                .singleElement()
                .satisfies(blocked -> assertThat(blocked.place()).startsWith("org.assertj."));
    }

    @Test
    void aTaskMayWaitForAnyTime() {
        block(work -> owner.task("sender", Stop.FINISH, work).start(), this::hang);

        assertThat(afterChecks(2 * ThreadWatch.INSIDE_CHECKS)).isEmpty();
    }

    @Test
    void anyThreadThatIsStuckInTheLogIsBlocked() {
        block(work -> owner.task("sender", Stop.FINISH, work).start(), this::hangInLog);

        assertThat(afterChecks(2 * ThreadWatch.PROMPT_CHECKS))
                .extracting(Blocked::thread)
                .containsExactly("sender");
    }

    @Test
    void aPlaceNamesTheLibraryThatWaitsAndTheMethodThatQuorateCalled() {
        CallStack stack = new CallStack(
                List.of(
                        new StackTraceElement("java.net.Socket", "read", "Socket.java", 1),
                        new StackTraceElement("org.db.Driver", "fetch", "Driver.java", 2),
                        new StackTraceElement("shop.Reports", "query", "Reports.java", 3),
                        new StackTraceElement("shop.Reports$$Lambda$7/0x01", "apply", null, -1),
                        new StackTraceElement("io.quorate.StateReader", "query", "StateReader.java", 4)),
                false);

        assertThat(stack.describe())
                .isEqualTo("org.db.Driver.fetch(Driver.java:2), in java.net.Socket.read,"
                        + " called from shop.Reports.query(Reports.java:3)");
    }
}
