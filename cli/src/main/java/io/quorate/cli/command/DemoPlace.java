package io.quorate.cli.command;

import io.quorate.cli.demo.LimitedRun;
import io.quorate.cli.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Where the nodes of a demonstration keep their files. A mixin. */
final class DemoPlace {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "Where the nodes keep their files; new or empty. Default: a temporary one.")
    private Path directory;

    @Option(names = "--keep", description = "Leave the nodes' files and logs there.")
    private boolean keep;

    /** Behind {@link #check}. */
    ProcessCluster open() throws IOException {
        return ProcessCluster.open(create(), keep);
    }

    Path create() throws IOException {
        return directory != null ? Files.createDirectories(directory) : Files.createTempDirectory("quorate-demo");
    }

    boolean keeps() {
        return keep;
    }

    /** Where their files are left; empty if they are removed. */
    Optional<String> kept(ProcessCluster processes) {
        return keep ? Optional.of(processes.directory().toString()) : Optional.empty();
    }

    /** Refuses a directory that is not new or empty. */
    void check() throws IOException {
        if (directory == null || !Files.exists(directory)) {
            return;
        }
        if (!Files.isDirectory(directory)) {
            throw new ParameterException(spec.commandLine(), "--directory: " + directory + " is no directory");
        }
        try (Stream<Path> content = Files.list(directory)) {
            if (content.findAny().isPresent()) {
                throw new ParameterException(spec.commandLine(), "--directory: " + directory + " is not empty");
            }
        }
    }

    <R> R run(LimitedRun<R> demo) throws IOException, InterruptedException {
        ProcessCluster processes = open();
        return demo.run(processes, kept(processes));
    }
}
