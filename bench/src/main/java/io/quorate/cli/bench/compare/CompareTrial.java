package io.quorate.cli.bench.compare;

import io.quorate.cli.bench.failover.LeaderChanges;
import io.quorate.cli.bench.measure.GeneratorJvm;
import io.quorate.cli.process.ProcessFailedException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * One system with one state machine. Each trial has a new JVM as its load generator, because a shared one would be cold only for the
 * first system.
 *
 * @param directory new or empty
 * @param keep whether the servers' files stay
 */
public record CompareTrial(
        ComparedSystem system, ComparedState stateMachine, ComparePlan plan, String directory, boolean keep) {
    /** Starts the load generator with this JVM's options, passes its output on, and waits for its result. */
    public TrialResult run(Consumer<String> progress) throws IOException, InterruptedException {
        try {
            return GeneratorJvm.run(
                    this, TrialResult.class, line -> progress.accept(system + "/" + stateMachine + ": " + line));
        } catch (ProcessFailedException e) {
            return new TrialResult(
                    system,
                    stateMachine,
                    Map.of(),
                    Map.of(),
                    new LeaderChanges.ReadBack(0, 0),
                    List.of(e.getMessage()));
        }
    }

    /** Runs the trial that its argument describes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        GeneratorJvm.reply(new TrialRunner(GeneratorJvm.accept(args, CompareTrial.class), System.out::println).run());
    }
}
