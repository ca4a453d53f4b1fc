package io.quorate.bench.comparison.trial;

import io.quorate.cli.process.ParentWatch;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Runs a load generator in a new JVM, so that it is equally cold for every system. The task and its result travel as JSON. */
public final class GeneratorJvm {
    private static final String RESULT = "result: ";

    private GeneratorJvm() {}

    /**
     * Runs the main method of the task's class with this JVM's options, passes its output on, and waits for its result.
     *
     * @throws ProcessFailedException if it ends without a result
     */
    public static <R> R run(Record task, Class<R> resultType, Consumer<String> progress)
            throws IOException, InterruptedException {
        return run(List.of(), task, resultType, progress);
    }

    /** Runs the task through a launcher command, which executes the command line that follows it. */
    public static <R> R run(List<String> launcher, Record task, Class<R> resultType, Consumer<String> progress)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(launcher);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(task.getClass().getName(), Json.MAPPER.writeValueAsString(task)));
        Process generator =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader lines = generator.inputReader()) {
            String last = "";
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(RESULT)) {
                    return Json.parse(line.substring(RESULT.length()), resultType);
                }
                progress.accept(line);
                last = line;
            }
            throw new ProcessFailedException(
                    "the load generator ended with status " + generator.waitFor() + " after: " + last);
        } finally {
            generator.destroy();
            generator.waitFor();
        }
    }

    /** Reads the task in the new JVM, which from then on ends when its parent does. */
    public static <T> T accept(String[] args, Class<T> taskType) throws IOException {
        ParentWatch.onParentGone(System.in, () -> System.exit(1));
        return Json.parse(args[0], taskType);
    }

    /** Sends the result to the parent, which then ends this JVM. */
    public static void reply(Record result) {
        System.out.println(RESULT + Json.MAPPER.writeValueAsString(result));
    }
}
