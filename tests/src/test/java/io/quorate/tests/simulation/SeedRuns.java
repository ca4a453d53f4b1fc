package io.quorate.tests.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Runs a model with many seeds. {@code -Dquorate.seeds} sets their number. {@code -Dquorate.seed} replays one seed, or is the first if
 * both are given. The trace of a failed or replayed seed is written to {@code target/simulation}.
 */
public final class SeedRuns {
    private static final int MAX_FAILURES = 5;

    private final String test;
    private final Consumer<Simulator> model;

    /** @param test the test that replays a seed, as {@code Class#method} */
    public SeedRuns(String test, Consumer<Simulator> model) {
        this.test = test;
        this.model = model;
    }

    /**
     * Runs the seeds, and returns how often they reached each kind of situation.
     *
     * @param required the kinds that the seeds must reach between them, unless fewer than {@code defaultSeeds} were asked for
     * @throws AssertionError with the first few failed seeds and their replay commands, or with the kinds that were not reached
     */
    public Map<Enum<?>, Long> run(int defaultSeeds, Enum<?>... required) {
        Optional<Long> chosen = Optional.ofNullable(Long.getLong("quorate.seed"));
        int seeds = Integer.getInteger("quorate.seeds", chosen.isPresent() ? 1 : defaultSeeds);
        Map<Enum<?>, Long> counts = run(chosen.orElse(0L), seeds, List.of(required));
        if (chosen.isPresent() && seeds == 1) {
            writeTrace(chosen.get());
        }
        if (seeds >= defaultSeeds) {
            requireAll(counts);
        }
        return counts;
    }

    Map<Enum<?>, Long> run(long first, int seeds, List<Enum<?>> kinds) {
        Map<Enum<?>, Long> counts = new LinkedHashMap<>();
        List<String> reports = new ArrayList<>();
        List<Throwable> failures = new ArrayList<>();
        for (long seed = first; seed < first + seeds && failures.size() < MAX_FAILURES; seed++) {
            Simulator simulator = new Simulator(seed);
            Optional<Throwable> failure = failureOf(model, simulator);
            if (failure.isPresent()) {
                failures.add(failure.get());
                reports.add(report(seed, simulator.now(), failure.get()));
            }
            kinds.forEach(kind -> counts.merge(kind, simulator.countOf(kind), Long::sum));
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(String.join("\n", reports), failures.get(0));
        }
        return counts;
    }

    static void requireAll(Map<Enum<?>, Long> counts) {
        List<Enum<?>> missed =
                counts.keySet().stream().filter(kind -> counts.get(kind) == 0).toList();
        if (!missed.isEmpty()) {
            throw new AssertionError("no seed reached " + missed + "; the counts are " + counts);
        }
    }

    /** Runs a model once, and returns what it threw. */
    public static Optional<Throwable> failureOf(Consumer<Simulator> model, Simulator simulator) {
        try {
            model.accept(simulator);
            return Optional.empty();
        } catch (RuntimeException | AssertionError e) {
            simulator.trace(() -> "FAILED " + e);
            return Optional.of(e);
        }
    }

    /** Requires that one of the first seeds breaks a rule in a model with a planted bug, and passes in the model without it. */
    public static void assertFindsBug(
            Consumer<Simulator> withBug, Consumer<Simulator> withoutBug, Enum<?> rule, int maxSeeds) {
        long seed = LongStream.range(0, maxSeeds)
                .filter(candidate -> failureOf(withBug, new Simulator(candidate))
                        .filter(failure -> failure instanceof RuleViolation broken
                                && broken.rule().equals(rule.name()))
                        .isPresent())
                .findFirst()
                .orElseThrow(() -> new AssertionError("none of " + maxSeeds + " seeds breaks " + rule));
        failureOf(withoutBug, new Simulator(seed)).ifPresent(failure -> {
            throw new AssertionError("seed " + seed + " also fails without the bug", failure);
        });
    }

    /** Runs one seed and returns its trace, which ends with the failure if there is one. */
    public List<String> traceOf(long seed) {
        List<String> lines = new ArrayList<>();
        failureOf(model, new Simulator(seed, lines::add));
        return lines;
    }

    private String report(long seed, long now, Throwable failure) {
        return "seed " + seed + " failed at " + now + " ms: "
                + (failure instanceof RuleViolation ? failure.getMessage() : failure)
                + "\n  replay: mvn -B test -pl tests -am -Dtest='" + test
                + "' -Dsurefire.failIfNoSpecifiedTests=false -Dquorate.seed=" + seed
                + "\n  trace: " + writeTrace(seed);
    }

    private Path writeTrace(long seed) {
        Path file = Path.of("target", "simulation", test.replace('#', '-') + "-" + seed + ".txt");
        try {
            Files.createDirectories(file.getParent());
            return Files.write(file, traceOf(seed)).toAbsolutePath();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the trace of seed " + seed, e);
        }
    }
}
