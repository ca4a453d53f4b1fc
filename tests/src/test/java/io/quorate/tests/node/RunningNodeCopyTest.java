package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.store.identity.NodeDirectory;
import io.quorate.topology.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RunningNodeCopyTest {
    /** The check reads the directory as a start after a crash would, since the node has had no chance to stop. */
    @Test
    void aRunningNodeOutdatesTheCopiesOfItsFiles(@TempDir Path directory) throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new LogApplication())) {
            nodes.start(1);
            Path place = nodes.data(1).resolve("PLACE");
            String backup = Files.readString(place);
            await().atMost(LocalCluster.TIMEOUT)
                    .until(() -> !Files.readString(place).equals(backup));

            Files.writeString(place, backup);

            assertThatThrownBy(() -> NodeDirectory.check(nodes.data(1), new NodeId("n1")))
                    .hasMessageContaining("came back from a backup");
        }
    }
}
