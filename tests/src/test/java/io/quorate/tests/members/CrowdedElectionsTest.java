package io.quorate.tests.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More groups lose their leaders than there are turns for elections, and each must get its turn. */
@Tag("integration")
@RaftOnly("takes turns for Ratis' elections")
class CrowdedElectionsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int SHARDS = 60;

    @TempDir
    Path directory;

    private static void appendToAll(InProcessCluster cluster, List<ShardDescriptor> shards, WriteConcern concern) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
        Awaitility.await("leaders")
                .atMost(PATIENCE)
                .until(() -> shards.stream()
                        .allMatch(shard -> cluster.leaderNow(shard).isPresent()));
        for (ShardDescriptor shard : shards) {
            Awaitility.await(shard.shard().value())
                    .atMost(PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .untilAsserted(() -> assertThat(Replicas.leader(cluster, shard)
                                    .append(record, concern, PATIENCE)
                                    .join())
                            .isInstanceOf(AppendOutcome.Committed.class));
        }
    }

    @Test
    void everyGroupElectsAfterANodeEndsAndAfterNodesWithUnequalLogsRestart() {
        try (InProcessCluster cluster = new InProcessCluster(
                directory, List.of(Ledger::new), config -> config.withRaft(RatisSettings.manyShards()))) {
            List<ShardDescriptor> shards = new ArrayList<>(List.of(cluster.found(3, "s0", Ledger.NAME)));
            for (int i = 1; i < SHARDS; i++) {
                shards.add(cluster.openEverywhere(
                        "s" + i, Ledger.NAME, shards.get(0).peers()));
            }
            appendToAll(cluster, shards, WriteConcern.ALL);

            cluster.stop("n1");
            appendToAll(cluster, shards, WriteConcern.MAJORITY);

            cluster.stop("n2");
            cluster.stop("n3");
            cluster.start("n1");
            cluster.start("n2");
            appendToAll(cluster, shards, WriteConcern.MAJORITY);

            cluster.start("n3");
            appendToAll(cluster, shards, WriteConcern.ALL);
        }
    }
}
