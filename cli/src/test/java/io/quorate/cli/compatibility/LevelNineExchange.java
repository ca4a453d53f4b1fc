package io.quorate.cli.compatibility;

import static io.quorate.cli.compatibility.Recorder.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.databind.JsonNode;

/** The steps of {@link ReleaseUpgradeTest} that need feature level 9. They use the application {@code AccountBook}, as the release compiled it. */
final class LevelNineExchange {
    private static final String SHARD = "ledger";

    private final String servers;
    private final Path directory;
    private String previous = "start";
    private JsonNode previousAnswer;

    /** Copies the applications' jar from the release's data into the directory of the nodes' configuration files. */
    LevelNineExchange(String servers, Path directory) throws IOException {
        this.servers = servers;
        this.directory = directory;
        try (FileSystem fixture =
                FileSystems.newFileSystem(Baselines.DIRECTORY.resolve(Baselines.RELEASE + "/data.zip"))) {
            Files.copy(fixture.getPath("tally.jar"), directory.resolve("tally.jar"));
        }
    }

    /** Returns the name of the shard, whose leader the caller moves between the builds. */
    String createShard(Build release) throws IOException, InterruptedException {
        run(release, "shards create " + SHARD + " --application ledger");
        leaveForNextLeader(previous);
        return SHARD;
    }

    private void leaveForNextLeader(String stage) throws IOException, InterruptedException {
        run(Build.current(), "app append " + SHARD + " after:3600000:pending-" + stage);
        run(Build.current(), "snapshot take " + SHARD);
        previous = stage;
        previousAnswer = keyedAppend(stage);
    }

    private JsonNode keyedAppend(String stage) {
        return DataProbe.of(String.join(" ", "append", SHARD, stage, stage, servers));
    }

    /** The stage is also the name of a {@code kv} shard. */
    void exchange(Build writer, Build reader, String stage) throws IOException, InterruptedException {
        assertThat(keyedAppend(previous)).as("the repeated append").isEqualTo(previousAnswer);
        assertThat(run(reader, "app append " + SHARD + " cancel:pending-" + previous)
                        .path("value")
                        .asString())
                .isEqualTo("cancelled true");

        run(writer, "app append " + SHARD + " after:1:fired-" + stage);
        run(writer, "kv put orders ~brief 1 --ttl 1ms");
        eventually().untilAsserted(() -> {
            assertThat(run(Build.current(), "app query " + SHARD + " all")
                            .path("value")
                            .asString())
                    .containsOnlyOnce("fired-" + stage + "(timer)");
            assertThat(run(Build.current(), "kv scan orders --prefix ~").path("entries"))
                    .isEmpty();
        });
        eventually().untilAsserted(() -> run(reader, "verify " + SHARD));

        run(writer, "backup create @/backup-" + stage);
        run(writer, "shards remove " + stage + " --yes");
        eventually().untilAsserted(() -> run(reader, "backup restore @/backup-" + stage + " --only " + stage));
        assertThat(run(Build.current(), "kv get " + stage + " key")
                        .path("value")
                        .asString())
                .isEqualTo("value");
        leaveForNextLeader(stage);
    }

    private JsonNode run(Build build, String line) throws IOException, InterruptedException {
        return build.run(line + " --server " + servers, directory);
    }
}
