package io.quorate.statemachine.cluster.status;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrEmpty;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrNull;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.VersionRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a node reports about itself and its replicas.
 *
 * @param dismissed why the cluster has stopped it from serving
 * @param problem why it cannot begin to serve
 * @param run identifies this start of its process
 * @param unopened why shards could not be opened, by their names
 * @param damaged why replicas need a repair, by the names of their shards
 * @param others further addresses at which to look for a shard
 * @param metadataGeneration of the metadata from which {@code lowestGenerations} come
 * @param lowestGenerations that may serve, by shard
 * @param stale describes its stale replicas and rival nodes
 * @param accessProblem why its access file is not in force
 * @param usage only in the brief form, and only from a node that a server runs
 * @param release of its build, such as {@code 0.9.0}
 * @param commit the hash of its sources, with {@code -dirty} if they were changed, or {@code unknown}
 * @param findings those that only this node can know
 */
@Stable
public record NodeStatus(
        @Internal Optional<VersionRange> featureLevels,
        Optional<String> dismissed,
        Optional<String> problem,
        NodeId node,
        PeerId peer,
        String address,
        @OrEmpty String run,
        @OrNull Optional<ClusterId> cluster,
        List<ReplicaStatus> shards,
        @IfSet Map<String, String> unopened,
        @IfSet Map<String, String> damaged,
        @IfSet List<String> others,
        Optional<Generation> metadataGeneration,
        @IfSet Map<String, Generation> lowestGenerations,
        @IfSet List<String> stale,
        @IfSet List<Lapse> lapses,
        @Internal @IfSet List<SetAsideReplica> setAside,
        Optional<String> accessProblem,
        Optional<Monitor> health,
        @Internal Optional<MetadataCopy> metadata,
        @Internal Optional<NodeUsage> usage,
        Optional<String> release,
        Optional<String> commit,
        @Internal @IfSet List<ReportedFinding> findings) {
    /**
     * An archive, standby or arbiter that does not protect its shard; {@code kind} is one of those three words.
     *
     * @param actions empty if the usual next steps apply
     */
    public record Lapse(
            ShardId shard,
            @OrEmpty String kind,
            String text,
            @Internal @IfSet List<NextAction> actions) {
        public Lapse(ShardId shard, String kind, String text) {
            this(shard, kind, text, List.of());
        }
    }

    /** The view of a node's health monitor. It lists only the replicas that have a problem of their own. */
    public record Monitor(
            NodeId observer,
            boolean trustsTimers,
            boolean reachesMajority,
            List<Observation> nodes,
            List<Observation> replicas) {}

    /** A monitor's assessment of a node, or with {@code shard} of a replica. It names a {@code Health} and a {@code HealthCause}. */
    public record Observation(
            NodeId node,
            PeerId peer,
            String state,
            String cause,
            String reason,
            long forMillis,
            Optional<String> address,
            Optional<Boolean> answers,
            Optional<ShardId> shard) {}

    /** Returns its replica of a shard. */
    public Optional<ReplicaStatus> replica(ShardId shard) {
        return shards.stream().filter(replica -> replica.shard().equals(shard)).findFirst();
    }

    /** Returns why it serves no shard, if that is so. */
    public Optional<String> outOfService() {
        return dismissed.or(() -> problem);
    }
}
