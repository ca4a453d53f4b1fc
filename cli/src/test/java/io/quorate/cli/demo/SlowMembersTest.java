package io.quorate.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.process.ProcessCluster;
import io.quorate.topology.Consensus;
import io.quorate.wal.log.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("release")
class SlowMembersTest {
    @Test
    void theDemoFinishesAlthoughAVoterIsFrozenWhileItsShardIsCreated(@TempDir Path directory) throws Exception {
        try (ProcessCluster processes = ProcessCluster.open(directory, false)) {
            CompletableFuture<Void> frozen = CompletableFuture.runAsync(() -> {
                await().atMost(Duration.ofMinutes(3))
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> Files.exists(directory.resolve("n1-data/shards/demo.shard")));
                processes.get("n3").pause();
            });
            Consumer<String> thawOnceEntriesAreAcknowledged = line -> {
                if (line.matches(".*, with [1-9].*")) {
                    frozen.thenRun(() -> processes.get("n3").resume());
                }
            };
            DemoProgress progress =
                    new DemoProgress(Optional.empty(), thawOnceEntriesAreAcknowledged, System::nanoTime);

            DemoReport report = new Demo(Collections.nCopies(400, Bytes.utf8("entry")), Consensus.RAFT, progress)
                    .run(processes, Optional.empty());

            assertThat(frozen).isCompleted();
            assertThat(report.equal()).isTrue();
        }
    }
}
