package io.quorate.bench.system;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * What a system is started with, the same for all systems of a comparison.
 *
 * @param directory new or empty; holds data and logs of all its servers
 * @param keepFiles whether the directory stays after the system is closed
 * @param jvmArgs options of each server JVM, for example {@code -Xmx512m}
 */
public record LaunchSettings(Path directory, boolean keepFiles, List<String> jvmArgs) {
    public LaunchSettings {
        Objects.requireNonNull(directory, "directory");
        jvmArgs = List.copyOf(jvmArgs);
    }

    /** Takes the directory. Closing the result ends its processes. */
    public ProcessCluster processes() {
        return ProcessCluster.open(directory, keepFiles);
    }

    /** As {@link #processes}, for so many nodes with further lines in their configuration. */
    public NodeProcesses nodes(int count, String settings) {
        return new NodeProcesses(processes(), count, jvmArgs, settings);
    }
}
