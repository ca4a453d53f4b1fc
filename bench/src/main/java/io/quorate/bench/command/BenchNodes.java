package io.quorate.bench.command;

import io.quorate.bench.system.LaunchSettings;
import io.quorate.cli.command.support.Converters;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** How the nodes of a measurement run, and where they keep their files. A mixin. */
public final class BenchNodes {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = ".",
            converter = Converters.Directory.class,
            description = "Where a directory for the files of the nodes is made. Default: the working directory.")
    private Path directory;

    @Option(names = "--keep", description = "Keep data and logs of the nodes.")
    private boolean keep;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            defaultValue = "512m",
            converter = Converters.Heap.class,
            description = "Heap of each node, for example 512m or 2g. Default: ${DEFAULT-VALUE}.")
    private String heap;

    @Option(
            names = "--jvm-arg",
            paramLabel = "ARG",
            converter = Converters.Text.class,
            description = "One more option for each node's JVM; may be repeated. Default: none.")
    private List<String> jvmArgs = new ArrayList<>();

    public Path directory() {
        return directory.toAbsolutePath();
    }

    /** A new directory there, of this process alone. */
    public Path directory(String benchmark) {
        return directory()
                .resolve("bench-" + benchmark + "-" + ProcessHandle.current().pid());
    }

    public boolean keep() {
        return keep;
    }

    /** Of each node's JVM. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>(List.of("-Xmx" + heap));
        arguments.addAll(jvmArgs);
        return arguments;
    }

    public LaunchSettings launch(String benchmark) {
        return new LaunchSettings(directory(benchmark), keep, arguments());
    }
}
