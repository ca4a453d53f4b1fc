package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.wal.ship.ShardGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only survivor of a primary had slept through the setting of its arbiter, which may therefore still promote the standby. */
@Tag("chaos")
@Tag("faults")
class LostArbiterTest {
    @TempDir
    private Path directory;

    private LocalCluster cluster(String name, int nodes) throws IOException {
        return LocalCluster.daemons(Files.createDirectory(directory.resolve(name)), "drain: 1ms")
                .init(nodes);
    }

    private static void awaitStatus(LocalCluster cluster, String server, String text) {
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(cluster.attempt("status" + server).out()).contains(text));
    }

    @Test
    void aRecoveredPrimaryWritesOnlyAfterItsStandbyHasStoodDown() throws IOException {
        try (LocalCluster home = cluster("home", 3);
                LocalCluster remote = cluster("remote", 1);
                LocalCluster third = cluster("third", 1)) {
            String atSurvivor = " --server " + home.address(3);
            home.run("shards create s --replicas 3");
            remote.run("standby create s --replicas 1");
            home.run("standby attach s " + remote.servers());
            home.run("kv put s key value");
            remote.eventually("kv get s key --consistency eventual");
            third.run("shards create arbiter --replicas 1");
            awaitLineage(home.data(3), "ATTACHED");
            home.stop(3);
            home.eventually("standby arbiter set s " + third.servers() + " --promote-after 10m");
            awaitLineage(remote.data(1), "guard/");
            home.stopAll();
            home.start(3);
            awaitLineage(home.data(3), "guard/");
            remote.stopAll();

            home.run("recover --lost n1,n2 --yes" + atSurvivor);

            awaitStatus(home, atSurvivor, "standby arbiter remove s --force");
            assertThat(home.attempt("kv put s key late --timeout 2s" + atSurvivor)
                            .status())
                    .isNotZero();
            assertThat(home.attempt("standby arbiter remove s --yes" + atSurvivor)
                            .err())
                    .contains("may have been promoted");

            remote.start(1);
            home.eventually("kv put s key late" + atSurvivor);
            assertThat(remote.replicas("s").get(0).shipping().standing().guard())
                    .isEqualTo(ShardGuard.ABSENT);
            awaitStatus(home, atSurvivor, "so no standby is promoted automatically");
            home.run("standby arbiter remove s --yes" + atSurvivor);
            assertThat(home.attempt("status" + atSurvivor).out()).doesNotContain("arbiter_problem");
        }
    }

    private static void awaitLineage(Path data, String text) {
        await().atMost(LocalCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> Files.readString(data.resolve("LINEAGE")).contains(text));
    }
}
