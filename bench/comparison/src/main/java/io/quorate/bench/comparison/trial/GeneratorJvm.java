package io.quorate.bench.comparison.trial;

import io.quorate.cli.process.ParentWatch;
import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Runs a load generator in a new JVM, so that it is equally cold for every system. The task and its result travel as JSON.
 *
 * <p>Several generators can take turns. A generator ends its turn with a line of output, and a byte on its standard input begins the next one.
 */
public final class GeneratorJvm implements AutoCloseable {
    private static final String RESULT = "result: ";
    private static final String WAITING = "waiting for the next turn";

    private final Process process;
    private final BufferedReader lines;
    private final Consumer<String> progress;
    private Optional<String> result = Optional.empty();
    private String lastLine = "";
    private boolean waiting;

    /**
     * Starts the main method of the task's class with this JVM's options.
     *
     * @param launcher empty, or a command that executes the command line that follows it
     * @param progress takes the generator's output
     */
    GeneratorJvm(List<String> launcher, Record task, Consumer<String> progress) throws IOException {
        List<String> command = new ArrayList<>(launcher);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(task.getClass().getName(), Json.MAPPER.writeValueAsString(task)));
        this.process = new ProcessBuilder(command).redirectErrorStream(true).start();
        this.lines = process.inputReader();
        this.progress = progress;
    }

    /**
     * Runs one task by itself, passes its output on, and waits for its result.
     *
     * @throws ProcessFailedException if it ends without a result
     */
    public static <R> R run(Record task, Class<R> resultType, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (GeneratorJvm generator = new GeneratorJvm(List.of(), task, progress)) {
            takeTurns(List.of(generator));
            return generator.result(resultType);
        }
    }

    /** Gives each generator a turn, round by round, until all have ended. One that ends drops out, and the others go on. */
    static void takeTurns(List<GeneratorJvm> generators) throws IOException {
        List<GeneratorJvm> remaining = new ArrayList<>(generators);
        while (!remaining.isEmpty()) {
            for (GeneratorJvm generator : List.copyOf(remaining)) {
                if (!generator.takeTurn()) {
                    generator.close();
                    remaining.remove(generator);
                }
            }
        }
    }

    /** Returns whether the generator wants another turn. */
    private boolean takeTurn() throws IOException {
        if (waiting) {
            try {
                process.getOutputStream().write('\n');
                process.getOutputStream().flush();
            } catch (IOException e) {
                // It has ended while it waited, and the rest of its output may say why.
                progress.accept("the load generator cannot take its turn: " + e.getMessage());
            }
        }
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.endsWith(WAITING)) {
                waiting = true;
                return true;
            }
            if (line.startsWith(RESULT)) {
                result = Optional.of(line.substring(RESULT.length()));
                return false;
            }
            progress.accept(line);
            lastLine = line;
        }
        process.onExit().join();
        return false;
    }

    /**
     * Returns the result of a generator that has ended.
     *
     * @throws ProcessFailedException if it gave none
     */
    <R> R result(Class<R> type) throws IOException, InterruptedException {
        if (result.isEmpty()) {
            throw new ProcessFailedException(
                    "the load generator ended with status " + process.waitFor() + " after: " + lastLine);
        }
        return Json.parse(result.get(), type);
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }

    /** Reads the task in the new JVM, which from then on ends when its parent does. */
    public static <T> T accept(String[] args, Class<T> taskType) throws IOException {
        return accept(args, taskType, new Turns());
    }

    /** The same, for a task that takes turns. */
    static <T> T accept(String[] args, Class<T> taskType, Turns turns) throws IOException {
        ParentWatch.onParentGone(turns, () -> System.exit(1));
        return Json.parse(args[0], taskType);
    }

    /** Sends the result to the parent, which then ends this JVM. */
    public static void reply(Record result) {
        System.out.println(RESULT + Json.MAPPER.writeValueAsString(result));
    }

    /** The new JVM's standard input. The thread that watches the parent reads it, and each byte permits one turn. */
    static final class Turns extends InputStream {
        private final Semaphore permits = new Semaphore(0);

        /** Lets the other generators have their turns, and returns when this one's next turn begins. */
        void awaitNext() throws InterruptedException {
            System.out.println(WAITING);
            permits.acquire();
        }

        @Override
        public int read() throws IOException {
            int next = System.in.read();
            if (next >= 0) {
                permits.release();
            }
            return next;
        }
    }
}
