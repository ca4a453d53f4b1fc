package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.node.ops.NodeOperations.await;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.codec.Encoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Both ends of the operation {@code verify}. The caller repeats {@code {shard, id}} at one member, which coordinates the comparison and
 * answers {@code {progress}} until it has the {@code {result}}. Blocking.
 */
public final class VerifyOperations {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /** A coordinator keeps its result for a minute, which is longer than so many calls take. */
    private static final int MAX_UNANSWERED_POLLS = 5;

    private VerifyOperations() {}

    static LogOps.Verifying answer(ShardHost host, ManagedShard replica, LogOps.Verify request) {
        ReplicaComparisons.Verifying running = host.comparisons()
                .verify(replica.descriptor().groupId(), request.id())
                .orElseThrow(() -> new AdminException(AdminError.REFUSED, "the replica is stopped, or holds no data"));
        try {
            return new LogOps.Verifying(
                    Optional.empty(), Optional.of(running.result().get(1, TimeUnit.SECONDS)));
        } catch (TimeoutException notYet) {
            return new LogOps.Verifying(Optional.ofNullable(running.progress().get()), Optional.empty());
        } catch (ExecutionException e) {
            throw new AdminException(AdminError.FAILED, "the comparison failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdminException(AdminError.FAILED, "the node is stopping", e);
        }
    }

    /** Reports the replicas that take no part in background comparisons. */
    static List<ClusterFinding> findings(LocalNode node) {
        String name = node.identity().node().value();
        return node.host().stream()
                .flatMap(host -> new TreeMap<>(host.comparisons().suspended()).entrySet().stream())
                .map(slow -> new ClusterFinding(
                        ClusterFinding.Code.COMPARISON_SUSPENDED,
                        name,
                        slow.getKey().value(),
                        slow.getKey() + " on " + name
                                + " is not compared in the background, because its digest made writes wait for "
                                + slow.getValue().toMillis() + " ms"))
                .toList();
    }

    /** Compares all shards that the metadata lists, apart from those that are being created or removed. */
    public static List<ShardVerification> askAll(ClusterCalls calls, Consumer<String> progress) {
        Map<ShardId, ShardDescriptor> shards = new TreeMap<>(Map.of(ShardId.METADATA, calls.find(ShardId.METADATA)));
        for (ShardRecord record : calls.shards(calls.deadline())) {
            if (record.state() == ShardRecord.State.ACTIVE) {
                shards.putIfAbsent(record.descriptor().shard(), record.descriptor());
            }
        }
        return shards.values().stream()
                .map(shard -> ask(calls, shard, progress))
                .toList();
    }

    /** Has the first member that is able to do so compare a shard. That needs no leader. */
    public static ShardVerification ask(ClusterCalls calls, ShardDescriptor shard, Consumer<String> progress) {
        progress.accept("comparing the replicas of " + shard.shard());
        List<ShardVerification.Replica> unable = new ArrayList<>();
        for (Peer peer : shard.peers().stream()
                .filter(member -> member.role().holdsData())
                .toList()) {
            try {
                return askAt(calls, shard.shard(), peer, progress);
            } catch (AdminException e) {
                Attempts.rethrowIfDenied(e);
                unable.add(new ShardVerification.Replica(
                        peer.id().node().value(), ShardVerification.Result.NOT_COMPARED, 0, 0, "", e.getMessage()));
            }
        }
        return new ShardVerification(shard.shard().value(), unable);
    }

    private static ShardVerification askAt(ClusterCalls calls, ShardId shard, Peer peer, Consumer<String> progress) {
        LogOps.Verify request = new LogOps.Verify(shard, UUID.randomUUID().toString());
        LogOps.Verifying answer = calls.call(peer, LogOps.VERIFY, request, CALL_TIMEOUT);
        for (String told = ""; answer.result().isEmpty(); answer = poll(calls, peer, request)) {
            if (!told.equals(answer.progress().orElse(""))) {
                told = answer.progress().orElse("");
                progress.accept(shard + ": " + told);
            }
        }
        ShardVerification found = answer.result().get();
        if (found.replicas().isEmpty()) {
            throw new AdminException(AdminError.REFUSED, "the replica is closed, or waits to be added");
        }
        return found;
    }

    /** Outwaits a stall of the coordinator, because another member would have to begin again. */
    private static LogOps.Verifying poll(ClusterCalls calls, Peer peer, LogOps.Verify request) {
        for (int attempt = 1; ; attempt++) {
            try {
                return calls.call(peer, LogOps.VERIFY, request, CALL_TIMEOUT);
            } catch (AdminException e) {
                if (e.kind() != AdminError.NO_ANSWER || attempt == MAX_UNANSWERED_POLLS) {
                    throw e;
                }
            }
        }
    }

    static Digest digest(ManagedShard replica) {
        StateDigest digest = await("digest", replica.digest());
        return new Digest(digest.position().lsn(), digest.position().index(), digest.sha256(), digest.keys());
    }

    static BackupOps.Chain chainOf(LocalNode node, ManagedShard replica) {
        return new BackupOps.Chain(node.host()
                .flatMap(host -> host.comparisons().chainOf(replica.descriptor().groupId()))
                .map(chain -> LogChain.write(new Encoder(), chain).toBytes()));
    }
}
