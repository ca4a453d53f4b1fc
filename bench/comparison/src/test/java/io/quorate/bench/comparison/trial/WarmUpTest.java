package io.quorate.bench.comparison.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.bench.load.ClosedLoop;
import io.quorate.bench.load.LoadOperation;
import io.quorate.bench.load.VirtualClock;
import io.quorate.bench.load.Workload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    private final VirtualClock clock = new VirtualClock();

    @Test
    void itEndsOnceTheCompilersHaveBeenNearlyIdleForAWholeWindow() throws InterruptedException {
        WarmUp.Result result = run(300, this::answer, second -> Math.min(second, 42) + second * 0.05);

        assertThat(result.warm()).isTrue();
        assertThat(result.seconds()).isEqualTo(52);
        assertThat(result.compilerCores()).isCloseTo(0.05, within(1e-9));
        assertThat(result.errors()).isZero();
    }

    @Test
    void aPauseOfTheCompilersThatIsShorterThanTheWindowDoesNotEndIt() throws InterruptedException {
        WarmUp.Result result =
                run(300, this::answer, second -> Math.min(second, 20) + Math.min(Math.max(0, second - 27), 5));

        assertThat(result.seconds()).isBetween(41.0, 42.0);
    }

    @Test
    void busyCompilersEndItAtTheLimit() throws InterruptedException {
        assertThat(run(60, this::answer, second -> second / 2)).isEqualTo(new WarmUp.Result(false, 60, 0.5, 0));
    }

    @Test
    void aLimitBelowTheWindowIsJudgedAsAWhole() throws InterruptedException {
        assertThat(run(2, this::answer, second -> 7)).isEqualTo(new WarmUp.Result(true, 2, 0, 0));
    }

    @Test
    void aSystemThatServesNothingIsNotWarm() throws InterruptedException {
        WarmUp.Result result = run(20, (client, sequence) -> new CompletableFuture<>(), second -> 0);

        assertThat(result).isEqualTo(new WarmUp.Result(false, 20, 0, 3));
    }

    private CompletableFuture<Void> answer(int client, long sequence) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        clock.schedule(clock.nanoTime() + Duration.ofMillis(100).toNanos(), () -> answer.complete(null));
        return answer;
    }

    /** @param compiledBy the compilers' CPU time up to each second */
    private WarmUp.Result run(int limitSeconds, LoadOperation operation, DoubleUnaryOperator compiledBy)
            throws InterruptedException {
        return new WarmUp(Duration.ofSeconds(limitSeconds), 0.1)
                .run(
                        recorder -> new ClosedLoop(Workload.closedAppends(3, 1, 1), operation, recorder, clock),
                        () -> compiledBy.applyAsDouble(clock.nanoTime() / 1e9),
                        clock);
    }
}
