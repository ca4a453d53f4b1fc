package io.quorate.tests.sequences;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.tests.simulation.RuleViolation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Runs sequences side by side, since each mostly waits, and then shrinks and reports those that failed. */
final class Batch {
    private static final String REPLAY =
            "mvn -B test -Pintegration -pl tests -am -Dsurefire.failIfNoSpecifiedTests=false -Dtest='OperatorSequencesTest#aFewSeeds*' ";

    private Batch() {}

    /** @throws AssertionError with the shrunk steps and the replay command of each sequence that failed */
    static List<Sequence.Result> run(Stream<Supplier<Sequence.Result>> sequences) {
        List<Sequence.Result> results = runCheckingTheRowCache(sequences);
        List<Sequence.Result> failed =
                results.stream().filter(result -> result.failure().isPresent()).toList();
        if (failed.isEmpty()) {
            return results;
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("quorate.shrinkSeconds", 600));
        List<String> reports = inParallel(failed.stream().map(result -> () -> report(result, deadline)));
        throw new AssertionError(
                failed.size() + " of " + results.size() + " sequences failed\n" + String.join("\n", reports),
                failed.get(0).failure().get());
    }

    /** A cached row that differs from RocksDB halts its replica, but a later step of the sequence may restart it. */
    private static List<Sequence.Result> runCheckingTheRowCache(Stream<Supplier<Sequence.Result>> sequences) {
        Logger reads = (Logger) LoggerFactory.getLogger("io.quorate.statemachine.rocksdb.PointReads");
        ListAppender<ILoggingEvent> differences = new ListAppender<>();
        differences.start();
        reads.addAppender(differences);
        try {
            List<Sequence.Result> results = inParallel(sequences.map(sequence -> () -> print(sequence.get())));
            assertThat(differences.list).isEmpty();
            return results;
        } finally {
            reads.detachAppender(differences);
        }
    }

    static <T> List<T> inParallel(Stream<Supplier<T>> tasks) {
        ExecutorService pool = Executors.newFixedThreadPool(Integer.getInteger("quorate.parallel", 6));
        try {
            return tasks.map(task -> CompletableFuture.supplyAsync(task, pool)).toList().stream()
                    .map(CompletableFuture::join)
                    .toList();
        } finally {
            pool.shutdownNow();
        }
    }

    private static Sequence.Result print(Sequence.Result result) {
        System.out.println("sequence " + result.name()
                + result.failure()
                        .map(failure ->
                                " FAILED " + describe(failure) + "\n  steps: " + OperatorStep.format(result.steps()))
                        .orElse(" passed with " + result.acknowledgedWrites() + " acknowledged writes: "
                                + OperatorStep.format(result.steps())));
        return result;
    }

    private static String describe(Throwable failure) {
        return failure instanceof RuleViolation
                ? failure.getMessage()
                : failure + " at " + Stream.of(failure.getStackTrace()).limit(5).toList();
    }

    private static String report(Sequence.Result failed, long deadline) {
        AtomicInteger trials = new AtomicInteger();
        List<OperatorStep> shrunk = Shrinker.shrink(
                failed.steps(),
                steps -> Optional.of(print(Sequence.replay(failed.name() + "-" + trials.incrementAndGet(), steps)))
                        .filter(trial -> trial.brokenRule().equals(failed.brokenRule()))
                        .map(Sequence.Result::steps),
                () -> failed.brokenRule().isPresent() && System.nanoTime() - deadline < 0);
        return failed.name() + ": " + describe(failed.failure().orElseThrow())
                + "\n  trace: " + World.REPORTS.resolve(failed.name() + ".txt").toAbsolutePath()
                + "\n  replay " + shrunk.size() + " of its " + failed.steps().size() + " steps: " + REPLAY
                + "-Dquorate.steps='" + OperatorStep.format(shrunk) + "'";
    }
}
