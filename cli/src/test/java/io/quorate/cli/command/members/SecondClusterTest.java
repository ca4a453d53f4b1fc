package io.quorate.cli.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.RunningNode;
import io.quorate.statemachine.cluster.bootstrap.NodeClaim;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster has grown from its one initial peer, which then loses its disk. */
@Tag("integration")
class SecondClusterTest {
    @TempDir
    private Path directory;

    private LocalCluster nodes;
    private String lists;
    private String atFirst;
    private String atOthers;

    @BeforeEach
    void createNodes() {
        nodes = LocalCluster.daemons(directory, "drain: 1ms\n");
        lists = "drain: 1ms\nbootstrap: {peers: ['" + nodes.address(1) + "'], shards: [{name: s}]}\n";
        atFirst = " --server " + nodes.address(1);
        atOthers = " --server " + nodes.address(2) + "," + nodes.address(3);
    }

    private void growAndWipe() throws IOException {
        nodes.start(1, lists).node().awaitFormed(LocalCluster.TIMEOUT);
        CommandRun.run("kv put s old kept" + atFirst);
        for (int node = 2; node <= 3; node++) {
            nodes.start(node);
            CommandRun.run("peers add meta " + nodes.address(node) + atFirst);
            CommandRun.run("peers add s " + nodes.address(node) + atFirst);
        }
        nodes.stop(1);
        nodes.stopAll();
        DurableFiles.deleteTree(directory.resolve("n1"));
    }

    @AfterEach
    void stopNodes() throws IOException {
        nodes.close();
    }

    @Test
    void aSecondClusterStopsAtFirstContactKeepsItsWritesAndReturnsByRepair() throws IOException {
        growAndWipe();
        RunningNode second = nodes.start(1, lists);
        second.node().awaitFormed(LocalCluster.TIMEOUT);
        CommandRun.run("kv put s stray acknowledged" + atFirst);

        nodes.start(2);
        nodes.start(3);
        await().atMost(LocalCluster.TIMEOUT).until(() -> NodeModules.awaitsRestart(second.node()));
        assertThat(second.server().isReady()).isFalse();
        assertThat(second.node().problem()).get().asString().contains("belongs to the older cluster");

        nodes.stop(1);
        assertThat(nodes.start(1, lists).server().isReady()).isFalse();
        assertThat(CommandRun.of(("status --json" + atFirst).split(" ")).out())
                .contains("exists already")
                .doesNotContain("\"init\"");
        CommandRun.run("repair" + atOthers);
        assertThat(CommandRun.run("kv get s old" + atFirst).out()).contains("kept");
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(
                                nodes.attempt("status --json" + atOthers).out())
                        .contains("replica_set_aside"));

        String id = new SetAsideDirectory(directory.resolve("n1")).ids().get(0);
        CommandRun.run("salvage read " + id + " --save " + directory.resolve("saved") + atOthers);
        assertThat(directory.resolve("saved")).content().contains("stray", "acknowledged");
    }

    @Test
    void aClusterThatAnOperatorCreatesAtTheAddressIsLeftAlone() throws IOException {
        RunningNode other = nodes.start(1);
        CommandRun.run("init --voters 1" + atFirst);
        nodes.stop(1);
        QuorateNode node = nodes.start(1, lists).node();
        NodeClaim claim = new NodeClaim(
                new ClusterId(new UUID(0, 1)),
                List.of(new NodeClaim.Known(PeerId.parse("n1.0000000000000001"), nodes.address(1), false, 1)),
                Optional.empty(),
                true);

        try (AdminClient claimant = new AdminClient(Optional.empty())) {
            NodeOps.Hello answer = claimant.call(nodes.address(1), NodeClaim.CLAIM, claim, LocalCluster.TIMEOUT);
            assertThat(answer.cluster()).isEqualTo(other.node().identity().cluster());
        }
        assertThat(node.problem()).isEmpty();
        CommandRun.run("shards create t --replicas 1" + atFirst);
    }
}
