package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private VerifyOperations() {}

    static JsonNode answer(ShardHost host, HostedShard replica, JsonNode arguments) {
        ReplicaComparisons.Verifying running = host.comparisons()
                .verify(replica.descriptor().groupId(), DescriptorJson.text(arguments, "id"))
                .orElseThrow(() -> new AdminException("REFUSED", "the replica is stopped, or holds no data"));
        try {
            return DescriptorJson.object()
                    .set("result", JSON.valueToTree(running.result().get(1, TimeUnit.SECONDS)));
        } catch (TimeoutException notYet) {
            return DescriptorJson.object().put("progress", running.progress().get());
        } catch (ExecutionException e) {
            throw new AdminException("FAILED", "the comparison failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdminException("FAILED", "the node is stopping", e);
        }
    }

    /** Compares all shards that the metadata lists, apart from those that are being created or removed. */
    public static List<ShardVerification> askAll(ClusterCalls calls, Consumer<String> progress) {
        Map<ShardId, ShardDescriptor> shards = new TreeMap<>(Map.of(ShardId.METADATA, find(calls, ShardId.METADATA)));
        for (JsonNode record : calls.onLeader(ShardId.METADATA, "shards.list", ClusterCalls.none(), calls.deadline())
                .path("shards")) {
            if (record.path("state").asText().equals("ACTIVE")) {
                ShardDescriptor shard = DescriptorJson.readDescriptor(record.path("descriptor"));
                shards.putIfAbsent(shard.shard(), shard);
            }
        }
        return shards.values().stream()
                .map(shard -> ask(calls, shard, progress))
                .toList();
    }

    private static ShardDescriptor find(ClusterCalls calls, ShardId shard) {
        return DescriptorJson.readDescriptor(
                calls.eventually(calls.deadline(), "shard " + shard, () -> calls.descriptor(shard)));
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
        ObjectNode arguments = ClusterCalls.none()
                .put("shard", shard.value())
                .put("id", UUID.randomUUID().toString());
        JsonNode answer = calls.call(peer, "verify", arguments, CALL_TIMEOUT);
        for (String told = ""; !answer.has("result"); answer = calls.call(peer, "verify", arguments, CALL_TIMEOUT)) {
            if (!told.equals(answer.path("progress").asText())) {
                told = answer.path("progress").asText();
                progress.accept(shard + ": " + told);
            }
        }
        ShardVerification found = JSON.convertValue(answer.get("result"), ShardVerification.class);
        if (found.replicas().isEmpty()) {
            throw new AdminException("REFUSED", "the replica is closed, or waits to be added");
        }
        return found;
    }
}
