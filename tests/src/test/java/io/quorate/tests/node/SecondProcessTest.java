package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.RatisShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two processes under one name: with one identity they would be two logs with one vote. */
@Tag("integration")
class SecondProcessTest {
    private static final ShardId SHARD = new ShardId("s1");

    @TempDir
    Path directory;

    private LocalCluster nodes;

    @BeforeEach
    void start() throws IOException {
        nodes = LocalCluster.embedded(directory, node -> new Ledger());
        nodes.startAll(3);
        try (ClusterAdmin admin = nodes.admin()) {
            admin.init(3);
            admin.typed().createShard(SHARD, KvApplication.NAME, List.of(), 3, SuiteEngine.consensus());
        }
        append("before");
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private void append(String key) {
        try (QuorateClient client = nodes.client()) {
            Bytes put = KvCommand.put(Bytes.utf8(key), Bytes.utf8("value")).encode();
            assertThat(client.shard(SHARD).appendAndWait(put)).isInstanceOf(Committed.class);
        }
    }

    private ManagedShard shard(String node) {
        return nodes.shard(node, SHARD);
    }

    @Test
    void copiedFilesAreRefusedAlsoWhileTheOriginalIsDown() throws IOException {
        nodes.stop("n3");
        DiskImage.copy(directory.resolve("n3"), directory.resolve("copy"));
        Files.copy(directory.resolve("n3/PLACE"), directory.resolve("copy/PLACE"));
        assertThatThrownBy(() -> nodes.startCopy("copy", "n3"))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining(directory.resolve("copy") + " is a copy of a data directory");
        nodes.start("n3");
        append("after");
        assertThat(shard("n3").status().health()).isEmpty();
    }

    @Test
    void anImageThatTookPartAtAnotherAddressIsThePeerAndTheOriginalIsRefused() throws IOException {
        nodes.stop("n3");
        DiskImage.copy(directory.resolve("n3"), directory.resolve("copy"));
        String moved = nodes.startCopy("copy", "n3").address();
        Awaitility.await("the move is known")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> shard("n1").status().peers().stream()
                        .anyMatch(peer -> peer.address().equals(moved)));
        nodes.stop("n2");
        append("with the image's vote");

        assertThatThrownBy(() -> nodes.start("n3")).isInstanceOf(DataDirectoryException.class);
        assertThat(shard("copy").status().health()).isEmpty();
        nodes.stop("copy");
        assertThatThrownBy(() -> nodes.start("n3"))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("has moved to " + moved);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anImageIsNotElectedBeforeAnotherNodeHasLookedForItsOriginal(boolean restarts) throws IOException {
        nodes.stopAll();
        DiskImage.copy(directory.resolve("n3"), directory.resolve("copy"));
        String moved = nodes.startCopy("copy", "n3").address();
        if (restarts) {
            nodes.startCopy("copy", "n3");
        }

        try (ServerSocket silent = new ServerSocket()) {
            int port = Integer.parseInt(nodes.address("n3").split(":")[1]);
            silent.setReuseAddress(true);
            silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            nodes.start("n1");

            Awaitility.await("a leader")
                    .atMost(LocalCluster.TIMEOUT)
                    .until(() -> shard("copy").status().leader().isPresent());
            assertThat(shard("n1").status().peers())
                    .anyMatch(peer -> peer.address().equals(moved));
        }
    }

    @Test
    void anImageThatNoNodeHasHeardOfStopsOnceTheOriginalIsBack() throws IOException {
        nodes.stopAll();
        DiskImage.copy(directory.resolve("n3"), directory.resolve("copy"));
        QuorateNode copy = nodes.startCopy("copy", "n3").node();
        RatisShardHost host = nodes.host("copy");
        ManagedShard replica = shard("copy");

        nodes.start("n3");
        nodes.start("n1");

        // Either a greeting or the metadata tells it first, and the latter also ends its host.
        Awaitility.await("the copy has noticed")
                .atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(copy.dismissal()
                                .or(() -> replica.status().health())
                                .orElse(""))
                        .containsPattern("(another process runs as peer|two processes are) "
                                + shard("n3").status().self()));
        Awaitility.await("the copy's group has closed")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> copy.host().isEmpty() || !replica.status().leads());
        Throwable refusal = catchThrowable(() -> host.reopen(SHARD));
        if (copy.dismissal().isEmpty()) {
            assertThat(refusal).isInstanceOf(IOException.class).hasMessageContaining("another process runs as peer");
        }
        append("after");
        assertThat(shard("n3").status().health()).isEmpty();
    }
}
