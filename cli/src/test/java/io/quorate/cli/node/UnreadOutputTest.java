package io.quorate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.JavaProcessSpec;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command fails where its output is lost; a node is not there for that. */
@Tag("integration")
class UnreadOutputTest {
    private static final Path FULL = Path.of("/dev/full");

    @TempDir
    private Path directory;

    private static JavaProcessSpec printingToAFullDisk(JavaProcessSpec spec) {
        return new JavaProcessSpec(spec.name(), spec.mainClass(), spec.jvmArgs(), spec.args(), spec.env(), FULL);
    }

    @Test
    void aNodeServesAlsoWhereWhatItPrintsIsNotTaken() throws IOException, InterruptedException {
        try (NodeProcesses nodes = new NodeProcesses(
                        ProcessCluster.open(directory, false),
                        1,
                        List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                        "preset: many-shards\n",
                        UnreadOutputTest::printingToAFullDisk);
                ClusterAdmin admin =
                        new ClusterAdmin(nodes.addresses(1), Optional.empty(), Duration.ofSeconds(60), line -> {})) {
            nodes.launchAll(1);
            admin.init(1);
            admin.typed().createShard(new ShardId("events"), "log", List.of(), 1);
            assertThat(nodes.process(1).isAlive()).isTrue();
        }
    }
}
