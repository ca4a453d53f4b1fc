package io.quorate.cli.compatibility;

import static io.quorate.cli.compatibility.Recorder.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the last release and one of this build fence each other. No slot connects them by then, so only their lineage can. */
@Tag("release")
class MixedSitesTest {
    private final List<Site> sites = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final class Site {
        private final String address = "127.0.0.1:" + FreePorts.pick(1).get(0);
        private final Build build;
        private Process node;

        Site(Build build) throws IOException {
            this(build, build);
        }

        /** The cluster keeps the feature level of the build that has created it. */
        Site(Build creator, Build build) throws IOException {
            this.build = build;
            sites.add(this);
            start(creator);
            run("init --voters 1");
            if (creator != build) {
                kill();
                start();
                awaitSuccess("status");
            }
        }

        void start() throws IOException {
            start(build);
        }

        private void start(Build running) throws IOException {
            String name = build.name();
            Path config = Files.writeString(
                    directory.resolve(name + ".yaml"),
                    "{node: " + name + ", listen: '" + address + "', dataDirectory: " + name + "}");
            Path out = Files.createTempFile(directory, name, ".out");
            node = running.start(
                    out,
                    directory.resolve(name + ".log"),
                    Build.MAIN,
                    "node",
                    "--config",
                    config.toString(),
                    "--end-with-parent");
            eventually().until(() -> Files.readString(out).contains(name));
        }

        String lineage() throws IOException {
            return Files.readString(directory.resolve(build.name()).resolve("LINEAGE"));
        }

        void kill() {
            node.destroyForcibly().onExit().join();
        }

        void run(String line) throws IOException {
            build.run(line + " --server " + address, directory);
        }

        void awaitSuccess(String line) {
            eventually().untilAsserted(() -> run(line));
        }

        void awaitFence(String shard) {
            eventually()
                    .untilAsserted(() -> assertThat(
                                    CommandReply.of("kv put " + shard + " late x --server " + address, directory)
                                            .toString())
                            .contains("is a standby"));
        }

        void attach(String shard, Site standby) throws IOException {
            run("shards create " + shard + " --replicas 1");
            standby.run("standby create " + shard + " --replicas 1");
            run("standby attach " + shard + " " + standby.address);
            run("kv put " + shard + " key value");
            standby.awaitSuccess("kv get " + shard + " key --consistency eventual");
        }

        void split(String shard) throws IOException {
            run("topology apply "
                    + Files.writeString(directory.resolve("route.yaml"), "routes: {r: {hash: [" + shard + "]}}")
                    + " --yes");
            run("shards split " + shard + " --yes");
        }
    }

    @AfterEach
    void killNodes() {
        sites.forEach(Site::kill);
    }

    /** The standby is down when its slots are dropped, and is promoted while the primary is down. */
    private static void promoteUnnoticed(Site primary, Site standby) throws IOException {
        primary.attach("whole", standby);
        primary.attach("halved", standby);
        standby.kill();
        primary.run("standby detach whole --yes");
        primary.run("standby detach halved --yes");
        primary.split("halved");
        eventually().untilAsserted(() -> assertThat(primary.lineage()).contains("SPLIT"));
        primary.kill();
        standby.start();
        standby.awaitSuccess("standby promote whole --yes");
        standby.awaitSuccess("standby promote halved --yes");
        primary.start();
    }

    @Test
    void aPromotionInTheLastReleaseFencesAShardAndTheHalvesOfThisBuild() throws IOException, InterruptedException {
        Site release = new Site(Build.release(directory));
        Site current = new Site(release.build, Build.current());

        promoteUnnoticed(current, release);

        for (String shard : List.of("whole", "halved-a", "halved-b")) {
            current.awaitFence(shard);
        }
        release.run("kv put whole key new");
        release.run("kv put halved key new");
    }

    @Test
    void aPromotionInThisBuildFencesAShardAndTheHalvesOfTheLastRelease() throws IOException, InterruptedException {
        Site release = new Site(Build.release(directory));
        Site current = new Site(release.build, Build.current());

        promoteUnnoticed(release, current);

        for (String shard : List.of("whole", "halved-a", "halved-b")) {
            release.awaitFence(shard);
        }
        current.run("kv put whole key new");
        current.run("kv put halved key new");
    }
}
