package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Role;
import io.quorate.wal.log.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All replicas of a gossip shard lose power while each takes writes. {@link ClusterPowerLossTest} explains which answers count. */
@Tag("chaos")
class GossipPowerLossTest {

    private static final int ROUNDS = Integer.getInteger("chaos.rounds", 4);
    private static final String HALTED = "The log was lost or restored from an older copy";

    @TempDir
    private Path work;

    @ParameterizedTest
    @ValueSource(strings = {"xfs", "ext4"})
    @Tag("faults")
    void acknowledgedWritesSurviveAndNoIncrementCountsTwice(String fileSystem) throws Exception {
        Report report = Report.begin("gossip-power-" + fileSystem, 0);
        try (PoweredCluster powered =
                        PoweredCluster.start(work, report.directory().resolve("nodes"), fileSystem, Role.VOTER);
                GossipLoad load = new GossipLoad(powered.cluster())) {
            for (int round = 0; round < ROUNDS; round++) {
                load.start();
                load.awaitPuts(200, "n1", "n2", "n3");
                if (round % 2 == 0) {
                    powered.kill();
                    powered.cutPower();
                    load.stop();
                } else {
                    powered.cluster().admin().typed().checkpoint(GossipLoad.SHARD);
                    load.awaitPuts(100, "n1", "n2", "n3");
                    Set<Bytes> beforeTheCut = load.acknowledged();
                    powered.cutPower();
                    powered.kill();
                    load.stop();
                    load.retain(beforeTheCut);
                }
                powered.restorePower();
                powered.restart(UnaryOperator.identity());

                load.assertNothingLost();
                report.add("round " + round + ": all replicas have "
                        + load.acknowledged().size() + " acknowledged puts");
            }
        }
    }

    /** A node may notice the loss itself, and refuse to start or halt its replica. */
    @Test
    void withoutFsyncTheLossIsNoticed() throws Exception {
        Path unsynced = work.resolve("unsynced");
        Map<String, String> environment = Map.of(
                "LD_PRELOAD",
                PreloadedLibrary.compile("nofsync", work).toString(),
                "NOFSYNC_PATH",
                "/engines/gossip/",
                "NOFSYNC_FILE",
                unsynced.toString());
        Report report = Report.begin("gossip-power-control", 0);
        try (PoweredCluster powered =
                        PoweredCluster.start(work, report.directory().resolve("nodes"), "xfs", Role.VOTER);
                GossipLoad load = new GossipLoad(powered.cluster())) {
            powered.kill();
            powered.restart(spec -> spec.withEnv(environment));
            awaitStart(powered, load);
            load.start();
            load.awaitPuts(100, "n1", "n2", "n3");
            powered.sync();
            Files.createFile(unsynced);
            load.awaitPuts(100, "n1", "n2", "n3");
            powered.kill();
            powered.cutPower();
            load.stop();
            powered.restorePower();
            powered.restart(spec -> spec.withEnv(Map.of()));
            awaitStart(powered, load);

            if (powered.refused().isPresent()) {
                assertThat(powered.refused().get()).as("names what is damaged").contains("-data/");
            } else if (powered.hasLogged(HALTED)) {
                assertThat(load.hasConverged())
                        .as("a halted replica fails the check")
                        .isFalse();
            } else {
                assertThatThrownBy(load::assertNothingLost).hasMessageContaining("lost at");
            }
            report.add("without fsync: " + powered.refused().orElse("acknowledged puts were lost"));
        }
    }

    private static void awaitStart(PoweredCluster powered, GossipLoad load) {
        Awaitility.await("nodes serve or refuse")
                .atMost(GossipLoad.TIMEOUT)
                .ignoreException(AdminException.class)
                .until(() -> powered.refused().isPresent() || powered.hasLogged(HALTED) || load.hasConverged());
    }
}
