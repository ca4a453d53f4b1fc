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
 * @param directory new or empty; the idle phase adds {@code -idle} to its name
 * @param keep whether the servers' files stay
 */
public record CompareTrial(
        ComparedSystem system,
        ComparedState stateMachine,
        ComparePlan plan,
        int windows,
        String directory,
        boolean keep) {
    /** The reply of the load generator. */
    record Windows(List<TrialResult> results) {}

    /**
     * Starts the load generator with this JVM's options, and passes its output on. Returns a result for each window, of which the first also
     * has the phases that run once, and the failures.
     */
    public List<TrialResult> run(Consumer<String> progress) throws IOException, InterruptedException {
        try {
            return GeneratorJvm.run(
                            plan.roundTripMillis() > 0
                                    ? ServerNetwork.withRoundTrip(plan.roundTripMillis())
                                    : List.of(),
                            this,
                            Windows.class,
                            line -> progress.accept(system + "/" + stateMachine + ": " + line))
                    .results();
        } catch (ProcessFailedException e) {
            TrialResult empty = TrialResult.ofLoads(system, stateMachine, Map.of(), Map.of(), List.of());
            List<TrialResult> results = new ArrayList<>(Collections.nCopies(windows, empty));
            results.set(0, TrialResult.failed(system, stateMachine, e.getMessage()));
            return results;
        }
    }

    /** Runs the trial that its argument describes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        GeneratorJvm.reply(
                new Windows(new TrialRunner(GeneratorJvm.accept(args, CompareTrial.class), System.out::println).run()));
    }
}
