package io.quorate.tests.resources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Threads of Ratis that have nothing to do wait, and do not look again and again: with hundreds of shards that is most of an idle node. */
@Tag("integration")
@RaftOnly("watches Ratis' threads")
class WaitingThreadsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int REPLICAS = 3;

    @TempDir
    Path directory;

    private static List<ThreadInfo> threads(String name) {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .filter(thread -> thread.getThreadName().contains(name))
                .toList();
    }

    private static long waitsInASecond(String name) throws InterruptedException {
        long before =
                threads(name).stream().mapToLong(ThreadInfo::getWaitedCount).sum();
        Thread.sleep(1000);
        return threads(name).stream().mapToLong(ThreadInfo::getWaitedCount).sum() - before;
    }

    @Test
    void whoAppliesAndWhoSendsWaitForASignal() throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, List.of(Ledger::new), config -> config)) {
            ShardDescriptor shard = cluster.found(REPLICAS, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry"));
            assertThat(leader.append(record, WriteConcern.ALL, PATIENCE).join()).isInstanceOf(Committed.class);
            assertThat(threads("LogAppenderDaemon"))
                    .hasSize(REPLICAS - 1)
                    .allMatch(thread -> thread.getThreadName().contains("PromptAppender"));
            Awaitility.await("ten times a second each by Ratis' own signal")
                    .atMost(PATIENCE)
                    .until(() -> waitsInASecond("StateMachineUpdater") <= 2 * REPLICAS);
        }
    }
}
