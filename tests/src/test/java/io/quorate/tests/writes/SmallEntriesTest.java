package io.quorate.tests.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.compat.LogCache;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.tests.cluster.StripedCluster;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One writer sends entries whose objects take much more heap than their bytes. */
@Tag("integration")
@RaftOnly("measures Ratis' log")
class SmallEntriesTest {
    private static final long MAX_ENTRIES = 600;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void theLogStaysWithinItsBudgetAndLosesNothing(@TempDir Path directory) throws ReflectiveOperationException {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            Object group = read(leader, "group");
            RaftServer.Division division = ((RaftView) read(group, "view")).division();
            LogCache cache = new LogCache(division);
            shrink(read(read(group, "resources"), "caches"));

            append(leader, 100);
            assertThat(cache.bytes()).isGreaterThan(100 * 300);
            append(leader, 300);
            StripedCluster.patiently("a long segment is closed").until(() -> cache.openEntries() < 256);
            long last = append(leader, 300);

            StripedCluster.patiently("the log is purged").until(() -> cache.entries() <= MAX_ENTRIES);
            StripedCluster.patiently("no reply is kept")
                    .until(() -> division.getRetryCache().getStatistics().size() == 0);
            cluster.stop("n1");
            cluster.start("n1");
            assertThat(append(cluster.leader(shard), 1)).isEqualTo(last + 1);
        }
    }

    @Test
    void aWitnessKeepsWhatAnAbsentVoterLacksAndStopsWritesBeforeItsHeapIsFull(@TempDir Path directory)
            throws ReflectiveOperationException {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(2, "s1", Ledger.NAME);
            ManagedShard witness = addWitness(cluster, shard);
            shrink(read(read(read(witness, "group"), "resources"), "caches"));
            ManagedShard leader = cluster.leader(shard);
            String away = leader.status().self().node().value().equals("n1") ? "n2" : "n1";
            cluster.stop(away);
            long lacked = leader.status().committedIndex() + 1;

            StripedCluster.patiently("the witness warns").until(() -> {
                tryAppend(leader, 200);
                return witness.status().health().isPresent();
            });
            assertThat(witness.status().health().orElseThrow()).contains("this witness keeps", "heap");
            StripedCluster.patiently("writes stop").until(() -> {
                AppendOutcome outcome = tryAppend(leader, 100);
                return outcome instanceof Rejected rejected
                        && rejected.reason() == RejectReason.DISK_FULL
                        && rejected.message().contains("heap");
            });
            assertThat(leader.status().committedIndex())
                    .as("writes go on after the warning")
                    .isGreaterThan(3 * MAX_ENTRIES);
            assertThat(Replicas.firstLoggedIndex(cluster, "n3", shard)).isLessThanOrEqualTo(lacked);

            cluster.start(away);
            StripedCluster.patiently("the warning ends").until(() -> {
                witness.checkpoint(TIMEOUT).join();
                return witness.status().health().isEmpty();
            });
            StripedCluster.patiently("writes resume")
                    .until(() -> tryAppend(cluster.leader(shard), 1) instanceof Committed);
        }
    }

    private static ManagedShard addWitness(InProcessCluster cluster, ShardDescriptor shard) {
        Peer witness = cluster.define("n3").withRole(Role.WITNESS);
        cluster.start("n3");
        cluster.open("n3", shard.forJoining(witness));
        LogVersions versions = new LogVersions(VersionSupport.WITNESS, 1);
        StripedCluster.patiently("the level is raised")
                .until(() ->
                        cluster.leader(shard).raiseVersions(versions, TIMEOUT).join() instanceof Committed);
        StripedCluster.patiently("the witness is added").ignoreExceptions().until(() -> {
            cluster.leader(shard).membership().put(witness, TIMEOUT).join();
            return cluster.shard("n3", shard).status().peers().contains(witness);
        });
        return cluster.shard("n3", shard);
    }

    /** No JVM runs with a heap that is small enough for a short test. */
    private static void shrink(Object budget) throws ReflectiveOperationException {
        Field index = field(budget, "index");
        Constructor<?> constructor = index.getType().getDeclaredConstructor(long.class);
        constructor.setAccessible(true);
        index.set(budget, constructor.newInstance(MAX_ENTRIES));
    }

    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        return field(owner, name).get(owner);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Returns the last outcome. */
    private static AppendOutcome tryAppend(ManagedShard leader, int count) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
        return IntStream.range(0, count)
                .mapToObj(i ->
                        leader.append(record, WriteConcern.MAJORITY, TIMEOUT).join())
                .toList()
                .get(count - 1);
    }

    private static long append(ManagedShard leader, int count) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
        long lsn = 0;
        for (int i = 0; i < count; i++) {
            lsn = ((Committed) leader.append(record, WriteConcern.MAJORITY, Duration.ofSeconds(30))
                            .join())
                    .lsn()
                    .value();
        }
        return lsn;
    }
}
