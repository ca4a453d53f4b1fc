package io.quorate.bench.comparison.trial;

import io.quorate.bench.system.ServerNetwork;
import io.quorate.cli.process.ProcessFailedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * One system with one state machine. Each trial has a new JVM as its load generator, because a shared one would be cold only for the
 * first system.
 *
 * @param windows how often each load is measured on the same servers
 * @param leadInMillis the unmeasured load before each window, for servers that were idle during the turns of others
 * @param directory new or empty; the idle phase adds {@code -idle} to its name
 * @param keep whether the servers' files stay
 */
public record CompareTrial(
        ComparedSystem system,
        ComparedState stateMachine,
        ComparePlan plan,
        int windows,
        long leadInMillis,
        String directory,
        boolean keep) {
    /** The reply of the load generator. */
    record Windows(List<TrialResult> results) {}

    /**
     * Runs trials with the same plan side by side. They take turns at starting their servers, and at each warm-up, window and kill.
     *
     * @return for each trial, a result for each window, of which the first also has the phases that run once, and the failures
     */
    public static List<List<TrialResult>> run(List<CompareTrial> trials, Consumer<String> progress)
            throws IOException, InterruptedException {
        List<GeneratorJvm> generators = new ArrayList<>();
        try {
            for (CompareTrial trial : trials) {
                generators.add(trial.start(progress));
            }
            GeneratorJvm.takeTurns(generators);
            List<List<TrialResult>> results = new ArrayList<>();
            for (int i = 0; i < trials.size(); i++) {
                results.add(trials.get(i).results(generators.get(i)));
            }
            return results;
        } finally {
            generators.forEach(GeneratorJvm::close);
        }
    }

    private GeneratorJvm start(Consumer<String> progress) throws IOException {
        return new GeneratorJvm(
                plan.roundTripMillis() > 0 ? ServerNetwork.withRoundTrip(plan.roundTripMillis()) : List.of(),
                this,
                line -> progress.accept(system + "/" + stateMachine + ": " + line));
    }

    private List<TrialResult> results(GeneratorJvm generator) throws IOException, InterruptedException {
        try {
            return generator.result(Windows.class).results();
        } catch (ProcessFailedException e) {
            TrialResult empty = TrialResult.ofLoads(system, stateMachine, Map.of(), Map.of(), List.of());
            List<TrialResult> results = new ArrayList<>(Collections.nCopies(windows, empty));
            results.set(0, TrialResult.failed(system, stateMachine, e.getMessage()));
            return results;
        }
    }

    /** Runs the trial that its argument describes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        GeneratorJvm.Turns turns = new GeneratorJvm.Turns();
        CompareTrial trial = GeneratorJvm.accept(args, CompareTrial.class, turns);
        GeneratorJvm.reply(new Windows(new TrialRunner(trial, turns, System.out::println).run()));
    }
}
