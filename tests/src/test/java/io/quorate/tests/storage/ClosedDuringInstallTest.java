package io.quorate.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.StripedCluster;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes the calls that Ratis makes when the apply thread fails between the arrival of a snapshot and its loading. */
@Tag("integration")
@RaftOnly("closes Ratis' division")
class ClosedDuringInstallTest {
    @Test
    void theReplicaIsReopenedWithItsEntries(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard closed = cluster.leader(shard);
            long before = append(closed);
            RaftServer.Division division = ((RaftView) read(read(closed, "group"), "view")).division();

            division.getStateMachine().pause();
            division.close();

            StripedCluster.patiently("the replica is reopened")
                    .ignoreExceptions()
                    .until(() -> cluster.shard("n1", shard) != closed);
            assertThat(append(cluster.leader(shard))).isEqualTo(before + 1);
        }
    }

    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    private static long append(ManagedShard leader) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
        return ((Committed) leader.append(record, WriteConcern.MAJORITY, Duration.ofSeconds(30))
                        .join())
                .lsn()
                .value();
    }
}
