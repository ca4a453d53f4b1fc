package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.shard.lifecycle.ReplicaLogs;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** What must hold of all replicas of a {@link Ledger} shard once nobody writes any more. */
public final class Replicas {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

    private Replicas() {}

    /** Returns the leader's replica. Unlike {@link InProcessCluster#leader}, it does not pause if there is one, so it suits loops. */
    public static ManagedShard leader(InProcessCluster cluster, ShardDescriptor shard) {
        return cluster.shard(cluster.leaderNow(shard).orElseGet(() -> cluster.awaitLeader(shard)), shard);
    }

    /** Waits until all running nodes have applied what the leader has. */
    public static Lsn awaitSameLsn(InProcessCluster cluster, ShardDescriptor shard) {
        return Awaitility.await("equal lsn and index everywhere")
                .atMost(PATIENCE)
                .until(() -> positions(cluster, shard), positions -> positions.size() == 1)
                .iterator()
                .next()
                .lsn();
    }

    private record Reached(Lsn lsn, long index) {}

    private static Set<Reached> positions(InProcessCluster cluster, ShardDescriptor shard) {
        return cluster.runningNodes().stream()
                .map(node -> cluster.shard(node, shard).status())
                .map(status -> new Reached(status.applied(), status.appliedIndex()))
                .collect(Collectors.toSet());
    }

    /** Equal LSN means equal state: on every running node. Returns the LSN. */
    public static Lsn assertEqualState(InProcessCluster cluster, ShardDescriptor shard) {
        Lsn lsn = awaitSameLsn(cluster, shard);
        // An election adds a consensus entry, which may come between two digests.
        Map<String, StateDigest> digests = Awaitility.await("digests at the same index")
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> digests(cluster, shard),
                        all -> all.values().stream()
                                        .map(digest -> digest.position().index())
                                        .distinct()
                                        .count()
                                == 1);
        assertThat(digests.values().stream().distinct())
                .as("digests at lsn " + lsn + ": " + digests)
                .hasSize(1);
        return lsn;
    }

    private static Map<String, StateDigest> digests(InProcessCluster cluster, ShardDescriptor shard) {
        Map<String, StateDigest> digests = new TreeMap<>();
        for (String node : cluster.runningNodes()) {
            digests.put(node, cluster.shard(node, shard).digest().join());
        }
        return digests;
    }

    /** All that was acknowledged lies under its LSN, and nothing lies there twice. */
    public static void assertExactlyOnce(ManagedShard replica, Map<Lsn, String> acknowledged) {
        Lsn last = replica.status().applied();
        Map<String, Lsn> found = new HashMap<>();
        for (Lsn lsn = new Lsn(1); lsn.compareTo(last) <= 0; lsn = lsn.next()) {
            String payload = replica.query(Ledger.key(lsn), ReadConsistency.EVENTUAL, PATIENCE)
                    .join()
                    .value()
                    .utf8();
            if (!payload.isEmpty()) {
                assertThat(found.put(payload, lsn))
                        .as("earlier lsn of " + payload)
                        .isNull();
            }
        }
        acknowledged.forEach(
                (lsn, payload) -> assertThat(found.get(payload)).as(payload).isEqualTo(lsn));
    }

    /** Index of the first entry that the consensus log of a node still holds. For Raft, the segment files tell. */
    public static long firstLoggedIndex(InProcessCluster cluster, String node, ShardDescriptor shard) {
        if (!isRaft(shard)) {
            return ReplicaLogs.progress(cluster.shard(node, shard)).first();
        }
        Path log = cluster.directory(node)
                .resolve("raft")
                .resolve(shard.groupId().toString())
                .resolve("current");
        try (Stream<Path> files = Files.list(log)) {
            Collection<Long> starts = files.map(
                            file -> SEGMENT.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(matcher -> Long.parseLong(matcher.group(1)))
                    .toList();
            return starts.stream().min(Long::compare).orElse(Long.MAX_VALUE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the directory that holds a replica's checkpoints, and for Raft also its log. It exists as long as the replica does. */
    public static Path directory(Path data, ShardDescriptor shard) {
        return data.resolve(isRaft(shard) ? "raft" : "checkpoints")
                .resolve(shard.groupId().toString());
    }

    /** Returns the parent directory of a replica's checkpoints. */
    public static Path checkpoints(Path data, ShardDescriptor shard) {
        return isRaft(shard) ? directory(data, shard).resolve("sm") : directory(data, shard);
    }

    private static boolean isRaft(ShardDescriptor shard) {
        return shard.consensus().equals(Consensus.RAFT);
    }

    /** Nodes whose replica is not in order, with what is wrong. */
    public static List<String> problems(InProcessCluster cluster, ShardDescriptor shard) {
        return cluster.runningNodes().stream()
                .flatMap(node ->
                        cluster.shard(node, shard).status().health().stream().map(why -> node + ": " + why))
                .toList();
    }
}
