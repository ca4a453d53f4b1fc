package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EndingCopies;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shard that is removed is gone from all who served it, known to the metadata or not. */
@Tag("integration")
class ShardRemovalTest {
    private static final ShardId SHARD = new ShardId("s1");

    @TempDir
    Path directory;

    @Test
    void whoWasLetInUnknownToTheMetadataLosesTheShardToo() throws IOException {
        try (LocalCluster nodes = LocalCluster.embedded(directory, node -> new Ledger())) {
            nodes.startAll(3);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(3);
                admin.typed().createShard(SHARD, Ledger.NAME, List.of(), 3, SuiteEngine.consensus());
                ManagedShard fourth = Newcomers.letIn(nodes, admin, SHARD, "n4");
                Path group = Replicas.directory(directory.resolve("n4"), fourth.descriptor());
                assertThat(group).exists();

                admin.typed().removeShard(SHARD);

                assertThat(nodes.host("n4").shards().find(SHARD)).isEmpty();
                assertThat(group).doesNotExist();
                admin.typed().createShard(SHARD, Ledger.NAME, List.of(), 4, SuiteEngine.consensus());
                assertThat(admin.typed().leader(SHARD).generation().value()).isEqualTo(2);
                admin.typed().removeShard(SHARD);
                admin.typed().removeShard(SHARD);

                assertThatThrownBy(() -> admin.typed().removeShard(new ShardId("nothing")))
                        .isInstanceOfSatisfying(
                                AdminException.class, e -> assertThat(e.error()).isEqualTo("UNKNOWN_SHARD"));
                assertThatThrownBy(() ->
                                admin.typed().createShard(SHARD, "nonsense", List.of(), 3, SuiteEngine.consensus()))
                        .isInstanceOf(AdminException.class)
                        .hasMessageContainingAll("nonsense", "kv");
                assertAShardWithoutALeaderIsCheckedFirst(nodes, admin);
            }
        }
    }

    private void assertAShardWithoutALeaderIsCheckedFirst(LocalCluster nodes, ClusterAdmin admin) throws IOException {
        admin.typed()
                .createShard(
                        SHARD, Ledger.NAME, List.of(new NodeId("n3"), new NodeId("n4")), 2, SuiteEngine.consensus());
        Map.of("billing", "", "spare", nodes.address("n4"), "archive", "archive:" + directory.resolve("archive"))
                .forEach((slot, target) -> admin.typed()
                        .changeSlot(
                                SHARD,
                                new SlotCommand(SlotCommand.Operation.CREATE, slot, Lsn.ZERO, 0, target, false)));
        ManagedShard survivor = nodes.host("n3").shards().find(SHARD).orElseThrow();
        await().atMost(LocalCluster.TIMEOUT).until(() -> survivor.slots().size() == 3);
        nodes.stop("n4");
        await().atMost(LocalCluster.TIMEOUT).until(() -> !survivor.status().leads());

        try (ClusterAdmin hasty =
                new ClusterAdmin(List.of(nodes.address("n1")), Optional.empty(), Duration.ofSeconds(3), line -> {})) {
            assertThatThrownBy(() -> hasty.typed().removeShard(SHARD))
                    .hasMessageContainingAll(
                            "is not removed", "slot 'billing'", "standby 'spare'", "striped files", "the archive at");
        }
        assertThat(nodes.host("n3").shards().find(SHARD)).isPresent();

        nodes.stop("n3");
        assertThat(new EndingCopies(NodeModules.calls(admin), SHARD).previewRemoval())
                .singleElement()
                .asString()
                .contains("no member");
    }
}
