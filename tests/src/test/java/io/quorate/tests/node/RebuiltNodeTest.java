package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A damaged node names the file; it gets a new disk, and nothing that was acknowledged is lost. */
@Tag("integration")
class RebuiltNodeTest {
    private static final ShardId SHARD = Orders.SHARD;
    private static final int KEYS = 50;

    @TempDir
    Path directory;

    /** Flips a bit in the middle of the shard's open log segment. */
    private static Path damage(Path node, String shard) throws IOException {
        Path segment;
        try (Stream<Path> files = Files.walk(node.resolve("raft"))) {
            segment = files.filter(file -> file.getFileName().toString().startsWith("log_"))
                    .filter(file -> file.toString().contains(shard))
                    .findFirst()
                    .orElseThrow();
        }
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            long at = 1000; // behind the header, before the end of fifty entries
            file.read(one, at);
            file.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 0x10)}), at);
        }
        return segment;
    }

    @Test
    @RaftOnly("damages a segment of Ratis' log")
    void aDamagedNodeNamesTheFileAndComesBackAsANewPeerOnAWipedDisk() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, name -> new Ledger())) {
            nodes.startAll(3);
            try (ClusterAdmin admin = nodes.admin();
                    QuorateClient client = nodes.client()) {
                admin.init(3);
                admin.typed().createShard(SHARD, "kv", List.of(), 3, SuiteEngine.consensus());
                Orders.putAll(client, KEYS);
                Orders.assertEqualDigests(admin, 3);
                PeerId before = nodes.node("n3").identity().peer();
                String group = nodes.shard("n3", SHARD).descriptor().groupId().toString();
                nodes.stop("n3");
                Path damaged = damage(directory.resolve("n3"), group);
                nodes.start("n3");
                assertThat(nodes.host("n3").shards().damaged().reasons().get(SHARD.value()))
                        .contains(
                                damaged.getParent().getParent().toString(),
                                damaged.getFileName().toString());
                nodes.stop("n3");
                Orders.put(client, KEYS);

                // the disk is replaced, and the node comes back as a new peer
                Files.move(directory.resolve("n3"), directory.resolve("n3-damaged"));
                String address = nodes.start("n3").address();
                PeerId after = nodes.node("n3").identity().peer();
                assertThat(after.node()).isEqualTo(before.node());
                assertThat(after).as("a wiped disk is a new peer").isNotEqualTo(before);
                assertThatThrownBy(() -> admin.addPeer(SHARD, address, true))
                        .as("two peers of one node would be two votes of one disk")
                        .isInstanceOfSatisfying(AdminException.class, refused -> {
                            assertThat(refused.error()).isEqualTo("EARLIER_LIFE");
                            assertThat(refused.getMessage())
                                    .contains("earlier incarnation", before.toString(), "peers remove");
                        });
                assertThat(admin.typed().leader(SHARD).peers().stream()
                                .map(peer -> peer.id().toString()))
                        .contains(before.toString())
                        .doesNotContain(after.toString());
                Orders.rebuild(admin, "n3", address);
                Orders.put(client, KEYS + 1);
                Orders.assertAllThere(client, KEYS + 2);
                Orders.assertEqualDigests(admin, 3);
                nodes.stop("n1"); // the rebuilt one counts: with it alone there is a majority
                Orders.put(client, KEYS + 2);
                Orders.assertAllThere(client, KEYS + 3);
            }
        }
    }

    @Test
    void twoNodesOfOneNameAreNotMadeACluster() throws IOException {
        try (LocalCluster first = LocalCluster.embedded(directory.resolve("a"), name -> new Ledger());
                LocalCluster second = LocalCluster.embedded(directory.resolve("b"), name -> new Ledger())) {
            String one = first.start("n1").address();
            String other = second.start("n1").address();
            try (ClusterAdmin admin =
                    new ClusterAdmin(List.of(one, other), Optional.empty(), LocalCluster.TIMEOUT, line -> {})) {
                assertThatThrownBy(() -> admin.init(2)).isInstanceOfSatisfying(AdminException.class, refused -> {
                    assertThat(refused.error()).isEqualTo("DUPLICATE_NODE");
                    assertThat(refused.getMessage()).contains(one, other);
                });
            }
        }
    }
}
