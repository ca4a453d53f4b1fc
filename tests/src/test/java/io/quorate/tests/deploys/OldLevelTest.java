package io.quorate.tests.deploys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.deploys.Shop.Build;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that members compare their outcomes although their log cannot hold any. */
@Tag("integration")
class OldLevelTest {
    @TempDir
    private Path directory;

    @Test
    void twoEditedFollowersHaltAndTheLeaderKeepsItsWrite() {
        Map<String, Build> builds = new ConcurrentHashMap<>();
        try (InProcessCluster cluster = new InProcessCluster(
                directory,
                node -> List.of(() -> new Shop(() -> builds.getOrDefault(node, Build.STRICT))),
                UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(3, "s", Shop.NAME);
            ManagedShard leader = cluster.leader(shard);
            String leading = leader.status().self().node().value();
            builds.put(leading, Build.FIRST);
            assertThat(leader.status().versions().featureLevel()).isLessThan(VersionSupport.OUTCOMES);

            LogRecord order = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("wine"));
            assertThat(leader.append(order, WriteConcern.MAJORITY, LocalCluster.TIMEOUT)
                            .join())
                    .isInstanceOf(Committed.class);

            cluster.runningNodes().stream()
                    .filter(node -> !node.equals(leading))
                    .forEach(node -> await().atMost(LocalCluster.TIMEOUT)
                            .untilAsserted(() -> assertThat(cluster.shard(node, shard)
                                            .status()
                                            .health()
                                            .orElse(""))
                                    .contains("entry 1 another outcome")));
            assertThat(leader.status().health()).isEmpty();
            assertThat(leader.query(Bytes.EMPTY, new ReadConsistency.Linearizable(), LocalCluster.TIMEOUT)
                            .join()
                            .value()
                            .utf8())
                    .isEqualTo("1");
        }
    }
}
