package io.quorate.tests.writes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.raft.BatchLimits;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.ApplyGate;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.WriteConcern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Raft entries that are committed while an earlier one is applied share one batch of the store. */
@Tag("integration")
class GatheredEntriesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    /** For entries that nobody will answer. */
    private static final Duration SHORT = Duration.ofSeconds(5);

    @TempDir
    Path directory;

    private static void refusePoison(LogEntry entry) {
        if (entry.payload().utf8().equals("poison")) {
            throw new IllegalArgumentException("cannot stomach it");
        }
    }

    /** A record is a Raft entry. */
    private static NodeConfig single(NodeConfig config) {
        return config.withRaft(config.raft().withBatches(new BatchLimits(4096, 4096, 1, 64, 64, 1 << 20)));
    }

    private InProcessCluster cluster(ApplyGate gate) {
        return new InProcessCluster(
                directory,
                List.of(() -> new Ledger(gate.andThen(GatheredEntriesTest::refusePoison))),
                GatheredEntriesTest::single);
    }

    private static CompletableFuture<AppendOutcome> append(ManagedShard leader, String text, Duration timeout) {
        return leader.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text)), WriteConcern.MAJORITY, timeout);
    }

    private static AppendOutcome answer(CompletableFuture<AppendOutcome> append) {
        return append.orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    private static Lsn committed(CompletableFuture<AppendOutcome> append) {
        AppendOutcome outcome = answer(append);
        assertThat(outcome).isInstanceOf(Committed.class);
        return ((Committed) outcome).lsn();
    }

    /** Appends while the first is held in apply, and waits until all are committed. */
    private static List<CompletableFuture<AppendOutcome>> appendBehindHold(ManagedShard leader, String... texts) {
        long before = leader.status().committedIndex();
        List<CompletableFuture<AppendOutcome>> appends = Stream.concat(Stream.of("hold"), Stream.of(texts))
                .map(text -> append(leader, text, TIMEOUT))
                .toList();
        Awaitility.await("all are committed")
                .atMost(TIMEOUT)
                .until(() -> leader.status().committedIndex() >= before + appends.size());
        return appends;
    }

    private static long storeBatches(ManagedShard leader) {
        return leader.metrics().getTimers().get("quorate.apply;shard=s1").getCount();
    }

    @Test
    void entriesThatAreCommittedMeanwhileShareABatchOfTheStore() {
        try (ApplyGate gate = new ApplyGate();
                InProcessCluster cluster = cluster(gate);
                ApplyGate opened = gate) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            Lsn first = committed(append(leader, "alone", TIMEOUT));
            long before = storeBatches(leader);
            List<CompletableFuture<AppendOutcome>> appends = appendBehindHold(
                    leader, IntStream.range(0, 30).mapToObj(i -> "entry " + i).toArray(String[]::new));
            assertThat(appends).as("nobody is answered before the store has it").noneMatch(CompletableFuture::isDone);
            opened.open();
            for (CompletableFuture<AppendOutcome> append : appends) {
                assertThat(committed(append)).isGreaterThan(first);
            }
            assertThat(storeBatches(leader) - before)
                    .as(
                            "batches of the store; one takes no more after 100 ms, which a busy machine may need for some entries")
                    .isLessThan(appends.size());
            assertThat(Replicas.assertEqualState(cluster, shard).value()).isEqualTo(first.value() + appends.size());
        }
    }

    @Test
    void anEntryThatFailsTakesNothingWithItThatWasGatheredBefore() {
        try (ApplyGate gate = new ApplyGate();
                InProcessCluster cluster = cluster(gate);
                ApplyGate opened = gate) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            committed(append(leader, "alone", TIMEOUT));
            long before = leader.status().committedIndex();
            List<CompletableFuture<AppendOutcome>> appends = appendBehindHold(leader, "a", "b");
            CompletableFuture<AppendOutcome> poison = append(leader, "poison", SHORT);
            CompletableFuture<AppendOutcome> behind = append(leader, "behind it", SHORT);
            Awaitility.await("they are committed, too")
                    .atMost(TIMEOUT)
                    .until(() -> leader.status().committedIndex() >= before + 5);
            opened.open();
            Lsn last = appends.stream().map(GatheredEntriesTest::committed).reduce(Lsn.ZERO, (a, b) -> b);
            assertThat(answer(poison)).isInstanceOf(Indeterminate.class);
            assertThat(answer(behind)).isInstanceOf(Indeterminate.class);
            for (String node : cluster.runningNodes()) {
                ManagedShard replica = cluster.shard(node, shard);
                Awaitility.await("parked")
                        .atMost(TIMEOUT)
                        .until(() -> replica.status().health().isPresent());
                assertThat(replica.status().health().orElseThrow())
                        .contains("behind lsn " + last)
                        .contains("cannot stomach it");
                assertThat(replica.status().applied()).isEqualTo(last);
            }
        }
    }
}
