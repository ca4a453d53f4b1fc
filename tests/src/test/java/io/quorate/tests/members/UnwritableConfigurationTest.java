package io.quorate.tests.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.StripedCluster;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis only logs why it cannot write a configuration, and closes the division from the apply thread. */
@Tag("integration")
@RaftOnly("obstructs a file of Ratis")
class UnwritableConfigurationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void theReplicaReportsTheConfigurationThatItCannotStore(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(4, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
            leader.append(record, WriteConcern.MAJORITY, TIMEOUT).join();
            List<String> followers = cluster.runningNodes().stream()
                    .filter(node -> cluster.shard(node, shard) != leader)
                    .toList();
            ManagedShard victim = cluster.shard(followers.getFirst(), shard);
            StripedCluster.patiently("the follower has applied the entry")
                    .until(() -> victim.status().applied().value() > 0);
            Path group = Replicas.directory(cluster.directory(followers.getFirst()), shard);
            Files.createDirectories(group.resolve("current/raft-meta.conf.tmp/obstacle"));

            leader.membership()
                    .remove(cluster.peer(followers.getLast()).id(), TIMEOUT)
                    .join();

            StripedCluster.patiently("the follower reports the failure")
                    .untilAsserted(() -> assertThat(victim.status().health())
                            .hasValueSatisfying(problem ->
                                    assertThat(problem).contains("the configuration of index", "raft-meta.conf.tmp")));
        }
    }
}
