package io.quorate.cli.bench.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.cli.bench.failover.LeaderChanges;
import io.quorate.cli.process.ParentWatch;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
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
    private static final ObjectMapper JSON = JsonMapper.builder().build();
    private static final String RESULT = "result: ";

    /** Starts the load generator with this JVM's options, passes its output on, and waits for its result. */
    public TrialResult run(Consumer<String> progress) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(CompareTrial.class.getName(), JSON.writeValueAsString(this)));
        Process generator =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader lines = generator.inputReader()) {
            String last = "";
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(RESULT)) {
                    return JSON.readValue(line.substring(RESULT.length()), TrialResult.class);
                }
                progress.accept(system + "/" + stateMachine + ": " + line);
                last = line;
            }
            String failure = "the load generator ended with status " + generator.waitFor() + " after: " + last;
            return new TrialResult(
                    system, stateMachine, Map.of(), Map.of(), new LeaderChanges.ReadBack(0, 0), List.of(failure));
        } finally {
            generator.destroy();
            generator.waitFor();
        }
    }

    /** Runs the trial that its argument describes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        ParentWatch.onParentGone(System.in, () -> System.exit(1));
        TrialResult result = new TrialRunner(JSON.readValue(args[0], CompareTrial.class), System.out::println).run();
        System.out.println(RESULT + JSON.writeValueAsString(result));
    }
}
