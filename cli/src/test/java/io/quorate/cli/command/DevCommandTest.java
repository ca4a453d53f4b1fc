package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.local.DevCluster;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.JavaProcessSpec;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevCommandTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path temp;

    @Test
    void aDirectoryWithFilesIsRefusedAndKept() throws Exception {
        Path file = Files.createFile(temp.resolve("mine"));
        CommandRun run = CommandRun.of("dev", "--directory", temp.toString());
        assertThat(run.status()).isEqualTo(ExitCode.USAGE.status());
        assertThat(run.err()).contains("is not empty");
        assertThat(file).exists();
    }

    @Test
    @Tag("integration")
    void theClusterServesItsShardAndPageRestartsAKilledNodeAndLeavesNothing() throws Exception {
        Path directory = temp.resolve("a cluster");
        ChildProcess dev = ChildProcess.start(JavaProcessSpec.of("dev", Main.class, temp.resolve("dev.log"))
                .withJvmArgs(List.of("-XX:TieredStopAtLevel=1"))
                .withArgs(List.of("dev", "--json", "--directory", directory.toString())));
        try {
            var cluster = new ObjectMapper().readValue(dev.awaitLine("\"page\"", TIMEOUT), DevCluster.Started.class);
            CommandRun.run("kv put " + cluster.shard() + " apple 3 --server " + cluster.server());

            ProcessHandle.of(cluster.nodes().get(0).pid()).orElseThrow().destroyForcibly();
            dev.awaitLine("n1 ended with status 137, and runs again", TIMEOUT);
            assertThat(CommandRun.run("kv get " + cluster.shard() + " apple --server " + cluster.server())
                            .out())
                    .isEqualTo("3\n");
            try (InputStream page = URI.create(cluster.page()).toURL().openStream()) {
                assertThat(page).asString(StandardCharsets.UTF_8).contains("<html");
            }

            List<ProcessHandle> nodes =
                    ProcessHandle.of(dev.pid()).orElseThrow().children().toList();
            dev.terminate(TIMEOUT);
            assertThat(nodes).hasSize(3).noneMatch(ProcessHandle::isAlive);
            assertThat(directory).doesNotExist();
        } finally {
            dev.kill();
        }
    }
}
