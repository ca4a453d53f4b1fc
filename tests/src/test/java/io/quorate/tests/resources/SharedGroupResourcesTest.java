package io.quorate.tests.resources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.raft.RatisSettings;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.LeaderEpoch;
import io.quorate.tests.cluster.RaftOnly;
import io.quorate.tests.cluster.Replicas;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node with many Raft groups gives them mapped write buffers and one server pool. */
@Tag("integration")
@RaftOnly("replaces parts of Ratis")
class SharedGroupResourcesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SHARDS = 20;
    private static final int ROUNDS = 3;

    @TempDir
    Path directory;

    /** The values fill the log's segments, so that later segments use the same buffer. */
    private static Bytes value(int shard, int round) {
        byte[] bytes = new byte[400_000 + shard];
        new Random(shard * ROUNDS + round).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static Bytes key(int round) {
        return Bytes.utf8("key" + round);
    }

    private long mappedBuffers() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.contains(directory.toString()) && line.contains("zeros"))
                .count();
    }

    private static void writeToAll(InProcessCluster cluster, List<ShardDescriptor> shards, int round) {
        List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < SHARDS; i++) {
            Bytes put = KvCommand.put(key(round), value(i, round)).encode();
            outcomes.add(Replicas.leader(cluster, shards.get(i))
                    .append(LogRecord.sessionless(EntryKind.USER, put), WriteConcern.MAJORITY, PATIENCE));
        }
        outcomes.forEach(outcome -> assertThat(outcome.join()).isInstanceOf(AppendOutcome.Committed.class));
    }

    private static void assertStored(InProcessCluster cluster, ShardDescriptor shard, int number, int round) {
        Bytes get = KvQuery.get(key(round)).encode();
        Bytes answer = LeaderEpoch.repeatAndGet(() -> {
                    ManagedShard leader = Replicas.leader(cluster, shard);
                    return new LeaderEpoch(leader).join(leader.query(get, ReadConsistency.LINEARIZABLE, PATIENCE));
                })
                .value();
        assertThat(((KvResult.Found) KvResult.decode(answer))
                        .entry()
                        .orElseThrow()
                        .value())
                .isEqualTo(value(number, round));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void largeEntriesOfManyGroupsSurviveRestartsAndTheBuffersAreReleased() throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(
                directory, List.of(KvApplication::new), config -> config.withRaft(RatisSettings.manyShards()))) {
            List<ShardDescriptor> shards = new ArrayList<>(List.of(cluster.found(1, "s0", "kv")));
            for (int i = 1; i < SHARDS; i++) {
                shards.add(cluster.openEverywhere("s" + i, "kv", shards.get(0).peers()));
            }
            for (int round = 0; round < ROUNDS; round++) {
                writeToAll(cluster, shards, round);
                cluster.stop("n1");
                assertThat(mappedBuffers()).isZero();
                cluster.start("n1");
                assertThat(mappedBuffers()).isEqualTo(SHARDS);
            }
            for (int i = 0; i < SHARDS; i++) {
                for (int round = 0; round < ROUNDS; round++) {
                    assertStored(cluster, shards.get(i), i, round);
                }
            }
        }
    }
}
