package io.quorate.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gossip shard on three processes under load, with a real partition, a wrong clock and a full disk. */
@Tag("chaos")
class GossipFaultsTest {

    private static final int PUTS = 200;

    @TempDir
    private Path work;

    private static Path nodes(String name) throws IOException {
        return Report.begin("gossip-" + name, 0).directory().resolve("nodes");
    }

    @Test
    @Tag("faults")
    void bothSidesOfAPartitionTakeWritesAndConverge() throws Exception {
        List<NodeNetwork.Link> links = Stream.of(2, 3)
                .flatMap(other -> Stream.of(new NodeNetwork.Link(1, other), new NodeNetwork.Link(other, 1)))
                .toList();
        try (ChaosCluster cluster = ChaosCluster.start(nodes("partition"), NodeNetwork::inItsGroup);
                NodeNetwork network = NodeNetwork.create(cluster.ports());
                GossipLoad load = new GossipLoad(cluster)) {
            load.start();
            load.awaitPuts(PUTS, "n1", "n2", "n3");
            for (NodeNetwork.Link link : links) {
                network.cut(link);
            }
            load.awaitPuts(PUTS, "n1", "n2", "n3");
            load.stop();
            cluster.addresses()
                    .forEach(address -> assertThat(load.missingAt(address)).isNotEmpty());

            for (NodeNetwork.Link link : links) {
                network.mend(link);
            }
            load.assertNothingLost();
        }
    }

    /** One write with a stamp from the next day would keep the digests apart until then. */
    @Test
    void aReplicaWhoseClockJumpsADayAheadTakesNoWriteUntilItIsCorrected() throws Exception {
        WallClocks clocks = WallClocks.in(work);
        try (ChaosCluster cluster = ChaosCluster.start(nodes("clock"), clocks::withClock);
                GossipLoad load = new GossipLoad(cluster)) {
            load.start();
            load.awaitPuts(PUTS, "n1", "n2", "n3");
            clocks.set(1, Duration.ofDays(1));
            load.awaitPuts(PUTS, "n2", "n3");
            load.stop();
            load.assertNothingLost();
            awaitProblem(cluster, problem -> problem.contains("clock is ahead of 2 of the 2 replicas"));

            clocks.set(1, Duration.ZERO);
            assertRecovers(cluster, load);
        }
    }

    @Test
    void aReplicaWithAFullDiskSaysSoAndCatchesUpWhenThereIsRoom() throws Exception {
        try (PoweredCluster powered = PoweredCluster.start(work, nodes("full"), "xfs", Role.VOTER);
                GossipLoad load = new GossipLoad(powered.cluster())) {
            load.start();
            load.awaitPuts(PUTS, "n1", "n2", "n3");
            Path ballast = powered.dataOf(1).resolve("ballast");
            long nearlyAll = Files.getFileStore(powered.dataOf(1)).getUsableSpace() - (32 << 20);
            Shell.run("fallocate", "-l", Long.toString(nearlyAll), ballast.toString());
            assertThatThrownBy(() -> Files.write(ballast, new byte[96 << 20], StandardOpenOption.APPEND))
                    .hasMessageContaining("No space left");

            awaitProblem(powered.cluster(), problem -> problem.contains("disk"));
            load.awaitPuts(10 * PUTS, "n2", "n3");
            load.stop();

            Files.delete(ballast);
            assertRecovers(powered.cluster(), load);
        }
    }

    private static void assertRecovers(ChaosCluster cluster, GossipLoad load) {
        awaitProblem(cluster, String::isEmpty);
        load.start();
        load.awaitPuts(PUTS, "n1", "n2", "n3");
        load.stop();
        load.assertNothingLost();
    }

    private static void awaitProblem(ChaosCluster cluster, Predicate<String> expected) {
        Awaitility.await("the problem that n1 reports")
                .atMost(GossipLoad.TIMEOUT)
                .until(
                        () -> cluster.status(1, GossipLoad.SHARD)
                                .map(status -> status.path("problem").asString("")),
                        problem -> problem.filter(expected).isPresent());
    }
}
