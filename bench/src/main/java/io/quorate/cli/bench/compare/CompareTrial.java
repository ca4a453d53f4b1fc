package io.quorate.cli.bench.compare;

import io.quorate.cli.bench.measure.GeneratorJvm;
import io.quorate.cli.bench.system.ServerNetwork;
import io.quorate.cli.process.ProcessFailedException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * One system with one state machine. Each trial has a new JVM as its load generator, because a shared one would be cold only for the
 * first system.
 *
 * @param directory new or empty; the idle phase adds {@code -idle} to its name
 * @param keep whether the servers' files stay
 */
public record CompareTrial(
        ComparedSystem system, ComparedState stateMachine, ComparePlan plan, String directory, boolean keep) {
    /** Starts the load generator with this JVM's options, passes its output on, and waits for its result. */
    public TrialResult run(Consumer<String> progress) throws IOException, InterruptedException {
        try {
            return GeneratorJvm.run(
                    plan.roundTripMillis() > 0 ? ServerNetwork.withRoundTrip(plan.roundTripMillis()) : List.of(),
                    this,
                    TrialResult.class,
                    line -> progress.accept(system + "/" + stateMachine + ": " + line));
        } catch (ProcessFailedException e) {
            return TrialResult.failed(system, stateMachine, e.getMessage());
        }
    }

    /** Runs the trial that its argument describes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        GeneratorJvm.reply(new TrialRunner(GeneratorJvm.accept(args, CompareTrial.class), System.out::println).run());
    }
}
