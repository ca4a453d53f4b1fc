package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies.ReplicaResult;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Asks the members of a shard one after the other, as its leader knows them. Blocking. */
public record EachReplica(ClusterCalls calls, ShardId shard, Duration patience) {
    /** Returns the results by node. */
    public <R> Map<String, ReplicaResult<R>> ask(AdminOperation<LogOps.Of, R> operation, Predicate<Role> asked) {
        Map<String, ReplicaResult<R>> answers = new TreeMap<>();
        for (Peer peer : calls.awaitLeaderOrMaster(shard, calls.deadline()).peers()) {
            if (asked.test(peer.role())) {
                answers.put(peer.id().node().value(), ask(operation, peer));
            }
        }
        return answers;
    }

    private <R> ReplicaResult<R> ask(AdminOperation<LogOps.Of, R> operation, Peer peer) {
        try {
            R reply = calls.callLong(peer, operation, new LogOps.Of(shard), System.nanoTime() + patience.toNanos());
            return new ReplicaResult<>(Optional.of(reply), Optional.empty());
        } catch (AdminException e) {
            Attempts.rethrowIfDenied(e);
            return new ReplicaResult<>(Optional.empty(), Optional.of(e.getMessage()));
        }
    }

    /** Returns each reply's JSON, or {@code {error}} in its place. */
    public static <R> Map<String, JsonNode> json(Map<String, ReplicaResult<R>> results) {
        Map<String, JsonNode> json = new TreeMap<>();
        results.forEach(
                (node, it) -> json.put(node, AdminJson.asReceived(it.reply().isPresent() ? it.reply() : it)));
        return json;
    }
}
