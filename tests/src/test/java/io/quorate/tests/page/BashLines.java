package io.quorate.tests.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.cli.process.ProcessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs lines of Bash in the module's directory. They end with the given processes, and have their logs there. */
final class BashLines {
    private BashLines() {}

    static ChildProcess start(ProcessCluster processes, String name, Map<String, String> environment, String lines)
            throws IOException {
        List<String> command = List.of("bash", "-ec", lines);
        return processes.start(new ProcessSpec.External(name, command, environment, processes.logOf(name)));
    }

    /** Waits for lines that must succeed. */
    static void run(ProcessCluster processes, String name, Map<String, String> environment, String lines)
            throws Exception {
        int status = start(processes, name, environment, lines)
                .onExit()
                .get(BalancedCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(status)
                .as("%s: %s", lines, Files.readString(processes.logOf(name)))
                .isZero();
    }
}
