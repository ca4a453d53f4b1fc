package io.quorate.cli.command.raid;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The smoke scenario for stripes. {@link RaidCommandsTest} has the others, which build on one another. */
class StripedFileSmokeTest {
    @Test
    void aStripedFileIsReadBackWhileOneOfItsNodesIsDown(@TempDir Path directory) throws IOException {
        byte[] content = new byte[1_000_001];
        new Random(5).nextBytes(content);
        Path input = Files.write(directory.resolve("input"), content);
        Path output = directory.resolve("output");
        try (LocalCluster cluster = LocalCluster.withShards(directory, "")) {
            cluster.json(
                    ExitCode.OK,
                    "raid",
                    "put",
                    "orders",
                    "file",
                    input.toString(),
                    "--redundancy",
                    "raid5:2+1",
                    "--chunk",
                    "64KiB");
            cluster.stop(3);

            cluster.json(ExitCode.OK, "raid", "get", "orders", "file", "--save", output.toString());

            assertThat(output).hasBinaryContent(content);
        }
    }
}
