package io.quorate.server.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorate.failover.detector.Health;
import io.quorate.failover.execute.FailoverJson;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.statemachine.cluster.admin.ShardCondition;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.rpc.NewestGenerations;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the nodes answered in one survey, indexed by node and by shard. Pure. */
final class NodeReports {
    private final NodeId self;
    private final JsonNode metadata;
    private final Map<String, JsonNode> statuses = new TreeMap<>();
    private final Map<String, String> failures = new HashMap<>();
    private final Map<String, JsonNode> nodeRecords = new HashMap<>();
    private final Map<String, JsonNode> shardRecords = new HashMap<>();
    private final Map<String, List<JsonNode>> replicas = new HashMap<>();
    /** The health monitors' findings, by node, or by shard and node. */
    private final Map<List<String>, JsonNode> findings = new HashMap<>();

    /**
     * @param replies by address
     * @param metadata the newest copy seen so far, as in {@link io.quorate.statemachine.node.ops.BriefStatus}; it may be missing
     */
    NodeReports(NodeId self, Map<String, RepeatedCall.Reply<JsonNode>> replies, JsonNode metadata) {
        this.self = self;
        this.metadata = metadata;
        replies.forEach((address, reply) -> reply.value()
                .ifPresentOrElse(status -> add(address, status), () -> failures.put(address, reply.failure())));
        for (JsonNode record : metadata.path("nodes")) {
            if (!isRemoved(record)) {
                nodeRecords.put(ShardCondition.nodeOf(record.path("peer").asText()), record);
            }
        }
        metadata.path("shards")
                .forEach(record ->
                        shardRecords.put(record.path("descriptor").path("shard").asText(), record));
        // The planner's node observes all others, so its findings replace those of this node.
        Optional.ofNullable(statuses.get(self.value())).ifPresent(this::addFindings);
        metadataLeader().ifPresent(this::addFindings);
    }

    List<String> stale() {
        return NewestGenerations.problemsIn(statuses.values());
    }

    List<SetAsideReplica> setAside() {
        return SetAsideReplica.in(statuses.values());
    }

    List<String> lapses() {
        return ProtectionLapses.in(statuses.values());
    }

    private static boolean isRemoved(JsonNode record) {
        return record.path("state").asText().equals("REMOVED");
    }

    private void add(String address, JsonNode status) {
        String name = status.path("node").asText();
        if (!status.path("cluster").isTextual()) {
            failures.put(address, "the node at " + address + " is in no cluster; it may have lost its disk");
        } else if (status.has("dismissed") || status.has("problem")) {
            failures.put(
                    address,
                    status.path("dismissed").asText(status.path("problem").asText()));
        } else if (statuses.putIfAbsent(name, status) == null) {
            for (JsonNode replica : status.path("shards")) {
                if (!replica.path(NewestGenerations.SUPERSEDED).asBoolean()) {
                    replicas.computeIfAbsent(replica.path("shard").asText(), shard -> new ArrayList<>())
                            .add(replica);
                }
            }
        }
    }

    private void addFindings(JsonNode status) {
        for (JsonNode finding : status.path("health").path("nodes")) {
            if (isOfServingNode(finding)) {
                findings.put(List.of(finding.path("node").asText()), finding);
            }
        }
        for (JsonNode finding : status.path("health").path("replicas")) {
            if (isOfServingNode(finding)) {
                findings.put(
                        List.of(
                                finding.path("shard").asText(),
                                finding.path("node").asText()),
                        finding);
            }
        }
    }

    /** A monitor may also list an earlier incarnation of a node. */
    private boolean isOfServingNode(JsonNode finding) {
        JsonNode status = statuses.get(finding.path("node").asText());
        return status != null && status.path("peer").equals(finding.path("peer"));
    }

    /** A state with its reason, which is null for a healthy one. */
    record Verdict(Health health, String reason) {
        static final Verdict HEALTHY = new Verdict(Health.HEALTHY, null);
    }

    /** Returns what a monitor holds against a node, or against a shard's replica on a node. */
    Optional<Verdict> finding(String... subject) {
        return Optional.ofNullable(findings.get(List.of(subject)))
                .map(finding -> new Verdict(
                        Health.valueOf(finding.path("state").asText()),
                        finding.path("reason").asText()))
                .filter(verdict -> verdict.health() == Health.DEGRADED || verdict.health() == Health.FAILED);
    }

    NodeId self() {
        return self;
    }

    /** Returns the names of the nodes that answered and serve. */
    Set<String> serving() {
        return statuses.keySet();
    }

    String failureAt(String address) {
        return failures.getOrDefault(address, "it was not found at " + address);
    }

    /** Returns the cluster's nodes by name: those in the metadata, or without it those that replicas name. */
    Map<String, String> addresses() {
        Map<String, String> addresses = new TreeMap<>();
        nodeRecords.forEach(
                (name, record) -> addresses.put(name, record.path("address").asText()));
        if (nodeRecords.isEmpty()) {
            replicas.values().stream()
                    .flatMap(List::stream)
                    .flatMap(replica -> ClusterCalls.members(replica).stream())
                    .forEach(peer -> addresses.put(peer.id().node().value(), peer.address()));
        }
        statuses.forEach(
                (name, status) -> addresses.put(name, status.path("address").asText()));
        return addresses;
    }

    Optional<String> zone(String node) {
        return Optional.ofNullable(nodeRecords.get(node))
                .map(record -> record.path("zone").textValue());
    }

    Optional<FailoverPolicy> policy() {
        if (metadata.isMissingNode()) {
            return Optional.empty();
        }
        return Optional.of(
                metadata.has("policy") ? FailoverJson.readPolicy(metadata.get("policy")) : FailoverPolicy.DEFAULT);
    }

    Set<String> shards() {
        Set<String> names = new TreeSet<>(shardRecords.keySet());
        names.addAll(replicas.keySet());
        names.removeIf(name -> isRemoved(shardRecord(name)));
        return names;
    }

    JsonNode shardRecord(String shard) {
        return shardRecords.getOrDefault(shard, MissingNode.getInstance());
    }

    /** Returns the statuses of the replicas of a shard's newest generation. */
    List<JsonNode> replicas(String shard) {
        List<JsonNode> all = replicas.getOrDefault(shard, List.of());
        long newest = all.stream()
                .mapToLong(replica -> replica.path("generation").asLong())
                .reduce(shardRecord(shard).path("descriptor").path("generation").asLong(), Math::max);
        return all.stream()
                .filter(replica -> replica.path("generation").asLong() == newest)
                .toList();
    }

    /** Returns the status of the replica that leads in the newest epoch. */
    Optional<JsonNode> leader(String shard) {
        return replicas(shard).stream()
                .filter(replica -> replica.path("leads").asBoolean())
                .max(Comparator.comparingLong(replica -> replica.path("epoch").asLong()));
    }

    /** Returns the status of the node that leads the metadata shard. */
    Optional<JsonNode> metadataLeader() {
        return leader(ShardId.METADATA.value()).map(NodeReports::nodeOf).map(statuses::get);
    }

    static String nodeOf(JsonNode replica) {
        return ShardCondition.nodeOf(replica.path("self").asText());
    }
}
