package io.quorate.cli.node;

import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SpaceAfterDeletionsTest {
    private static final List<String> ENGINES = List.of("raft", "paxos", "gossip");
    private static final int ROWS = 30;

    @TempDir
    private Path directory;

    @Test
    void idleShardsOfEveryEngineReturnTheSpaceOfDeletedKeysAndKeepTheRest() throws IOException {
        byte[] noise = new byte[400_000];
        new SplittableRandom(1).nextBytes(noise);
        try (LocalCluster nodes =
                LocalCluster.daemons(directory, "checkpoint: {interval: 1s}\n").init(1)) {
            String value = Base64.getEncoder().encodeToString(noise);
            for (String engine : ENGINES) {
                nodes.run("shards create " + engine + " --nodes n1 --consensus " + engine);
                nodes.run("kv put " + engine + " kept yes");
                for (int row = 0; row < ROWS; row++) {
                    nodes.run("kv put " + engine + " k" + row + " --value-encoding base64 " + value);
                }
                nodes.run("snapshot take " + engine);
            }
            await().ignoreExceptions().until(this::largestStoreBytes, bytes -> bytes >= ROWS * noise.length);

            for (String engine : ENGINES) {
                for (int row = 0; row < ROWS; row++) {
                    nodes.run("kv delete " + engine + " k" + row);
                }
            }

            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(this::largestStoreBytes, bytes -> bytes < ROWS * noise.length / 2);
            nodes.stop(1);
            nodes.start(1);
            for (String engine : ENGINES) {
                nodes.eventually("kv get " + engine + " kept");
                nodes.expect(ExitCode.NOT_FOUND, "kv get " + engine + " k0");
            }
        }
    }

    /** Returns the size of the largest store or checkpoint. A large value may lie in a blob file or in a table. */
    private long largestStoreBytes() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files
                    .filter(file -> file.toString().matches(".*\\.(blob|sst)"))
                    .collect(Collectors.groupingBy(
                            Path::getParent,
                            Collectors.summingLong(file -> file.toFile().length())))
                    .values()
                    .stream()
                    .reduce(0L, Math::max);
        }
    }
}
