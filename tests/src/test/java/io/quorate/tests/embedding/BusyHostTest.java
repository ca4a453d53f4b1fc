package io.quorate.tests.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link BusyHost} under each collector, on the Java that runs the tests. */
@Tag("integration")
class BusyHostTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration PAUSE = Duration.ofMillis(300);
    private static final int PAUSES = 3;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"G1", "Parallel", "Z", "Serial"})
    void aBusyHostStopsOnlyTheQueriesThatKeepTheirRows(String collector) throws IOException, InterruptedException {
        Path collections = directory.resolve("gc.log");
        try (ProcessCluster processes = ProcessCluster.open(directory.resolve("processes"), false)) {
            ChildProcess host = processes.start(JavaProcessSpec.of("host", BusyHost.class, processes.logOf("host"))
                    .withJvmArgs(List.of(
                            "-Xmx320m",
                            "-XX:+Use" + collector + "GC",
                            "-XX:+ExitOnOutOfMemoryError",
                            "-XX:TieredStopAtLevel=1",
                            "-Xlog:gc:file=" + collections))
                    .withArgs(List.of(directory.resolve("n1").toString())));
            host.awaitLine(BusyHost.BUSY, TIMEOUT);
            for (int pause = 0; pause < PAUSES; pause++) {
                await().pollDelay(PAUSE).until(() -> true);
                host.pause();
                await().pollDelay(PAUSE).until(() -> true);
                host.resume();
            }
            await().atMost(TIMEOUT).until(() -> !host.isAlive());

            assertThat(host.exitStatus()).as(host.output()).hasValue(0);
            assertThat(host.output()).contains(BusyHost.ANSWERED);
        }
        assertThat(Files.readString(collections)).contains("GC(1)").doesNotContain("System.gc");
    }
}
