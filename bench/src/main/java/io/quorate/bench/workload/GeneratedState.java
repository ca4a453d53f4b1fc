package io.quorate.bench.workload;

import io.quorate.bench.load.RequestWindow;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.plugin.ApplicationJars;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.Iterator;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Fills a shard before the measurement, and checks it afterwards. Each request has a timeout; the whole has none. */
public record GeneratedState(WorkloadGenerator generator, ShardClient shard, Consumer<String> progress) {
    /** Outlasts a stall of the store, and ends before {@link RequestWindow} gives up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(170);

    private static final int FILL_OUTSTANDING = 8;
    private static final long PROGRESS_NANOS = Duration.ofSeconds(10).toNanos();

    public void fill() throws InterruptedException {
        progress.accept("filling the shard");
        long start = System.nanoTime();
        long[] reported = {start};
        try (Stream<Bytes> fill = generator.fill()) {
            Iterator<Bytes> commands = fill.iterator();
            long count = RequestWindow.run(number -> commands.hasNext(), FILL_OUTSTANDING, number -> {
                if (System.nanoTime() - reported[0] > PROGRESS_NANOS) {
                    reported[0] = System.nanoTime();
                    progress.accept("filling: " + number + " commands sent");
                }
                return shard.append(commands.next(), TIMEOUT).thenAccept(GeneratedTarget::requireApplied);
            });
            progress.accept("filled with " + count + " commands in "
                    + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s");
        } catch (RuntimeException | LinkageError | AssertionError e) {
            throw new CommandFailure(
                    ExitCode.FAILED, "the fill failed: " + Failures.plain(ApplicationJars.explain(e)), e);
        }
    }

    public void check() {
        progress.accept("checking the state");
        LongSummaryStatistics positions = new LongSummaryStatistics();
        try {
            Optional<String> verified = generator.check(query -> {
                QueryResult answer =
                        shard.query(query, ReadPreference.PRIMARY, TIMEOUT).join();
                positions.accept(answer.applied().value());
                return answer.value();
            });
            progress.accept(verified.map(text -> "check passed: " + text).orElse("the workload has no check"));
        } catch (CompletionException e) {
            throw new CommandFailure(
                    ExitCode.FAILED, "the check could not read the state: " + Failures.plain(e.getMessage()), e);
        } catch (RuntimeException | LinkageError | AssertionError e) {
            String caveat = positions.getMin() < positions.getMax()
                    ? "; the shard applied entries during the check, so its queries may have seen different states"
                    : "";
            throw new CommandFailure(ExitCode.FAILED, "the check failed: " + ApplicationJars.explain(e) + caveat, e);
        }
    }
}
