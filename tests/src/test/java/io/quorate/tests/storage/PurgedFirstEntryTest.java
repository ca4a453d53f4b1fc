package io.quorate.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.StripedCluster;
import io.quorate.tests.shipping.SlotTest;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis takes a follower that needs entry 1 for one that has a checkpoint of entry 0, and sends it entries that it cannot check. */
@Tag("integration")
@RaftOnly("depends on the segments of Ratis' log")
class PurgedFirstEntryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void aFollowerThatHasOnlyThePurgedFirstEntryCatchesUp(@TempDir Path directory) {
        try (InProcessCluster cluster = new InProcessCluster(directory, List.of(Ledger::new), SlotTest::forgetful)) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            String first = cluster.awaitLeader(shard);
            String behind = cluster.runningNodes().stream()
                    .filter(node -> !node.equals(first))
                    .findFirst()
                    .orElseThrow();
            StripedCluster.patiently("the follower has the first entry")
                    .until(() -> cluster.shard(behind, shard).status().appliedIndex() == 0);
            cluster.stop(behind);
            cluster.stop(first); // The next term begins a new segment.
            cluster.start(first);

            ManagedShard leader = cluster.leader(shard);
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
            for (int i = 0; i < 850; i++) { // more than is kept for an absent member, but less than a segment
                leader.append(record, WriteConcern.MAJORITY, TIMEOUT).join();
            }
            leader.checkpoint(TIMEOUT).join();
            StripedCluster.patiently("only the first entry is purged")
                    .until(() -> Replicas.firstLoggedIndex(cluster, cluster.awaitLeader(shard), shard) == 1);
            cluster.start(behind);

            StripedCluster.patiently("the follower has caught up")
                    .untilAsserted(() -> assertThat(
                                    cluster.shard(behind, shard).status().applied())
                            .isEqualTo(leader.status().applied()));
        }
    }
}
