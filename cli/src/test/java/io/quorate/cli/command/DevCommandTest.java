package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.local.DevCluster;
import io.quorate.cli.process.ChildProcess;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.statemachine.client.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevCommandTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<DatagramSocket> reserved = new ArrayList<>();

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
    void onlyADirectoryThatDevHasMadeIsDeleted() throws Exception {
        Path existing = Files.createDirectory(temp.resolve("existing"));
        Path link = Files.createSymbolicLink(temp.resolve("link"), existing);
        for (Path directory : List.of(existing, link, temp.resolve("new"))) {
            CommandRun run = CommandRun.of("dev", "" + temp.resolve("none.jar"), "--directory", "" + directory);
            assertThat(run.err()).contains("none.jar does not exist");
        }

        assertThat(existing).isEmptyDirectory();
        assertThat(link).isSymbolicLink();
        assertThat(temp.resolve("new")).doesNotExist();
    }

    /** Reserves the ports as {@link FreePorts} does, by their UDP twins, so that no other test picks them. */
    private int firstOfFreePorts(int count) {
        return Stream.generate(() -> FreePorts.pick(1).get(0))
                .limit(100)
                .filter(first -> IntStream.range(first + 1, first + count).allMatch(this::reserve))
                .findFirst()
                .orElseThrow();
    }

    private boolean reserve(int port) {
        try {
            reserved.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException | IllegalArgumentException takenOrTooHigh) {
            return false;
        }
    }

    @AfterEach
    void releasePorts() {
        reserved.forEach(DatagramSocket::close);
    }

    @Test
    @Tag("release")
    void theClusterServesItsShardAndPageRestartsAKilledNodeAndLeavesNothing() throws Exception {
        Path directory = temp.resolve("a cluster");
        int port = firstOfFreePorts(6);
        ChildProcess dev = ChildProcess.start(JavaProcessSpec.of("dev", Main.class, temp.resolve("dev.log"))
                .withJvmArgs(List.of("-XX:TieredStopAtLevel=1"))
                .withArgs(List.of(
                        "dev",
                        "--json",
                        "--directory",
                        directory.toString(),
                        "--port",
                        "" + port,
                        "--http-port",
                        "" + (port + 3))));
        try {
            var cluster = Json.MAPPER.readValue(dev.awaitLine("\"page\"", TIMEOUT), DevCluster.Started.class);
            for (int node = 0; node < 3; node++) {
                assertThat(cluster.nodes().get(node).address()).isEqualTo("127.0.0.1:" + (port + node));
                assertThat(cluster.nodes().get(node).http()).isEqualTo("http://127.0.0.1:" + (port + 3 + node));
            }
            assertThat(CommandRun.of("dev", "--port", "" + (port + 2)).err()).contains((port + 2) + " cannot be used");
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
