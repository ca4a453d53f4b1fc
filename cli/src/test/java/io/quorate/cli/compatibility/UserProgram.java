package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;

/** A program of {@code src/test/programs}, compiled as a user would compile it. */
record UserProgram(Path classes) {
    static final Path SOURCES = Path.of("src", "test", "programs");

    /** Compiles the program of one subdirectory, with the shared sources that it uses. */
    static UserProgram compile(String name, String classPath, Path directory) throws IOException {
        Path classes = Files.createTempDirectory(directory, "classes");
        String source = SOURCES.resolve(name).resolve("Program.java").toString();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String[] arguments = {
            "-proc:none", "-cp", classPath, "-sourcepath", SOURCES.toString(), "-d", classes.toString(), source
        };
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
        assertThat(status).as("%s", errors.toString(StandardCharsets.UTF_8)).isZero();
        return new UserProgram(classes);
    }

    /** Runs the program in a process of its own, and returns its results. */
    List<String> run(String classPath, String... furtherArguments) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(classes.getParent(), "run");
        Path results = directory.resolve("results.txt");
        Path log = directory.resolve("output.txt");
        List<String> arguments = new ArrayList<>(
                List.of(results.toString(), directory.resolve("data").toString()));
        FreePorts.pick(2).forEach(port -> arguments.add("127.0.0.1:" + port));
        arguments.addAll(List.of(furtherArguments));
        Build build = new Build("program", classes + File.pathSeparator + classPath);
        awaitSuccess(build.start(log, log, "Program", arguments.toArray(String[]::new)), log);
        return Files.readAllLines(results);
    }

    /** A program counts as hung after ten minutes without output. A build may take longer than that, so it gets up to an hour. */
    static void awaitSuccess(Process process, Path log) throws IOException, InterruptedException {
        try {
            long seen = 0;
            for (int waits = 0;
                    waits < 6 && !process.waitFor(10, TimeUnit.MINUTES) && Files.size(log) > seen;
                    waits++) {
                seen = Files.size(log);
            }
            boolean succeeded = !process.isAlive() && process.exitValue() == 0;
            assertThat(succeeded)
                    .withFailMessage("%s failed; %s says:%n%s", process, log, Files.readString(log))
                    .isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
