package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.node.ShardRestore.Restored;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.MadeUpLog;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.SuiteEngine;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes make a shard of an archive. */
@Tag("integration")
class RestoreTest {
    private static final ShardId SHARD = new ShardId("s1");
    private static final List<String> MEMBERS = List.of("n1", "n2", "n3");

    @TempDir
    Path directory;

    private final AtomicBoolean broken = new AtomicBoolean(true);
    /** Entries that each node has applied, however often. */
    private final Map<String, Integer> applied = new ConcurrentHashMap<>();

    /** On n2 it fails at entry 35 while it is broken, once the others are through. */
    private Ledger ledger(String node) {
        return new Ledger(entry -> {
            if (node.equals("n2") && entry.lsn().value() == 35 && broken.get()) {
                Awaitility.await()
                        .atMost(LocalCluster.TIMEOUT)
                        .until(() -> applied.getOrDefault("n1", 0) == 55 && applied.getOrDefault("n3", 0) == 55);
                throw new IllegalStateException("out of order");
            }
            applied.merge(node, 1, Integer::sum);
        });
    }

    private ShardRestore restore(ClusterAdmin admin, Archive archive, long last) {
        return restore(admin, archive, "archive", last);
    }

    private ShardRestore restore(ClusterAdmin admin, Archive archive, String place, long last) {
        Until until = new Until(new Lsn(last), Long.MAX_VALUE);
        return new ShardRestore(admin, archive, directory.resolve(place).toString(), until, (lsn, bytes) -> {});
    }

    @Test
    void aRestoreThatBrokeOffGoesOnWhereEachMemberWasAndIsNeverFoundedOnTwoStates() throws IOException {
        Archive archive = MadeUpLog.archive(directory.resolve("archive"), 100);
        try (LocalCluster nodes = LocalCluster.embedded(directory, this::ledger)) {
            nodes.startAll(MEMBERS);
            try (ClusterAdmin admin = nodes.admin()) {
                admin.init(3);
                ShardRestore first = restore(admin, archive, 55);
                ShardRecord reserved = first.reserve(SHARD, List.of(), 3, SuiteEngine.consensus());
                assertThatThrownBy(() -> first.load(reserved)).hasMessageContaining("out of order");
                assertThat(nodes.host("n1").shards().find(SHARD)).isEmpty();

                broken.set(false);
                nodes.stop("n3");
                nodes.start("n3");
                assertThatThrownBy(() -> restore(admin, archive, 50).load(reserved))
                        .hasMessageContaining("ends with entry 55");
                Archive hollow = MadeUpLog.archive(directory.resolve("hollow"), 100);
                Files.move(directory.resolve("hollow/log"), directory.resolve("away"));
                assertThatThrownBy(() -> restore(admin, hollow, "hollow", 75).load(reserved))
                        .hasMessageContaining("it is not there");
                ShardRestore again =
                        restore(admin, archive, "hollow", 75); // members fail at it, and are sent the whole one
                again.load(again.reserve(SHARD, List.of(), 3, SuiteEngine.consensus()));
                Restored done = again.open(reserved);
                assertThat(done).isEqualTo(new Restored(new Lsn(75), new Lsn(76)));
                assertThat(applied).as("nothing again, nor through consensus").containsEntry("n1", 75);
                assertThatThrownBy(() -> restore(admin, archive, 80).load(reserved))
                        .as("by who has not heard of that")
                        .hasMessageContaining("has begun here already");
                assertThatThrownBy(() -> again.open(reserved)).hasMessageContaining("is complete and takes writes");
                ShardRestore byMembers = restore(admin, hollow, "archive", 20);
                byMembers.load(byMembers.reserve(new ShardId("s2"), List.of(), 1, SuiteEngine.consensus()));
                assertServes(nodes);
            }
        }
    }

    private static void assertServes(LocalCluster nodes) throws IOException {
        nodes.stopAll();
        nodes.startAll(MEMBERS);
        try (QuorateClient client = nodes.client()) {
            Committed own = (Committed) client.shard(SHARD).appendAndWait(Bytes.utf8("own"));
            for (String node : MEMBERS) {
                Awaitility.await()
                        .atMost(LocalCluster.TIMEOUT)
                        .until(() -> nodes.node(node)
                                .host()
                                .flatMap(host -> host.shards().find(SHARD))
                                .filter(shard -> shard.status().applied().compareTo(own.lsn()) >= 0)
                                .isPresent());
                ManagedShard replica = nodes.shard(node, SHARD);
                Map<Lsn, String> expected = MadeUpLog.upTo(75);
                expected.put(own.lsn(), "own");
                Replicas.assertExactlyOnce(replica, expected);
            }
        }
    }
}
