package io.quorate.cli.command;

import io.quorate.cli.demo.LimitedRun;
import io.quorate.cli.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Where the nodes of a demonstration keep their files. A mixin. */
final class DemoPlace {
    private static final String PREFIX = "quorate-demo";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description =
                    "Where the nodes keep their files; new or empty. Without --keep, a new one is deleted at the end with"
                            + " all that it holds, and an existing one gets a subdirectory for that. Default: a temporary one.")
    private Path directory;

    @Option(names = "--keep", description = "Leave the nodes' files and logs there.")
    private boolean keep;

    /** Behind {@link #check}. */
    ProcessCluster open() throws IOException {
        return ProcessCluster.open(create(), keep);
    }

    /** Unless the files are kept, the result is deleted at the end. So it is then a directory that this very call has made. */
    Path create() throws IOException {
        if (directory == null) {
            return Files.createTempDirectory(PREFIX);
        }
        if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectories(directory.toAbsolutePath().getParent());
        }
        try {
            return Files.createDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            check(); // Another process may have taken it since the first check.
            return keep ? directory : Files.createTempDirectory(directory, PREFIX);
        }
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
        if (directory == null || !Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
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
