package io.quorate.failover.monitor;

import io.quorate.failover.detector.Health;
import io.quorate.failover.detector.HealthReport;
import io.quorate.failover.detector.LocalSample;
import io.quorate.failover.detector.ReplicaAssessment;
import io.quorate.failover.detector.ReplicaVitals;
import io.quorate.failover.detector.ShardAssessment;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.ReplicaProblem;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the node's own replicas, and finds the nodes to observe at their current addresses. Used by one thread, which it may block. */
final class NodeSampler {
    private static final Logger log = LoggerFactory.getLogger(NodeSampler.class);

    private final ModuleContext node;
    private List<NodeRecord> registry = List.of();
    private long registryLsn = -1;
    private Map<ShardId, ShardAssessment> assessed = Map.of();
    private final Map<PeerId, String> assessedMembers = new HashMap<>();

    private final Set<ShardId> unread = new HashSet<>();
    private final Map<ShardId, ReplicaVitals> vitals = new LinkedHashMap<>();
    private List<ReplicaVitals> replicas = List.of();

    NodeSampler(ModuleContext node) {
        this.node = node;
    }

    LocalSample sample(HealthReport last) {
        readChanges();
        Optional<ManagedShard> metadata = node.shards().find(MetadataShard.ID);
        Map<PeerId, String> addresses = new HashMap<>();
        if (metadata.isPresent()) {
            addresses.putAll(membersOf(last.shards()));
        }
        for (NodeRecord record : metadata.map(this::registry).orElse(List.of())) {
            if (record.isRegistered()) {
                addresses.put(record.peer(), record.address());
            }
        }
        node.shards().served().members().forEach(member -> addresses.put(member.id(), member.address()));
        addresses.replaceAll(node.shards().addresses()::addressOf);
        addresses.put(node.self(), node.address());
        return new LocalSample(addresses, replicas, suspected());
    }

    /** Keeps the same list of replicas until one of them changes. */
    private void readChanges() {
        node.shards()
                .served()
                .changed(this)
                .forEach(replica -> unread.add(replica.descriptor().shard()));
        Map<ShardId, Optional<ReplicaVitals>> read = new HashMap<>();
        unread.forEach(shard -> read.put(shard, node.shards().find(shard).map(this::vitals)));
        unread.clear();
        read.entrySet().removeIf(now -> now.getValue().equals(Optional.ofNullable(vitals.get(now.getKey()))));
        if (!read.isEmpty()) {
            read.forEach((shard, now) -> vitals.compute(shard, (key, before) -> now.orElse(null)));
            replicas = List.copyOf(vitals.values());
        }
    }

    /** The detector publishes the same map until a shard changes, so idle shards are not visited again. */
    private Map<PeerId, String> membersOf(Map<ShardId, ShardAssessment> shards) {
        if (shards != assessed) {
            assessed = shards;
            assessedMembers.clear();
            shards.values().forEach(shard -> addMembers(shard, assessedMembers));
        }
        return assessedMembers;
    }

    /**
     * A shard elsewhere may have a member that the registry no longer names, such as the former incarnation of a wiped node. A shard
     * without a running replica is skipped, or a removed node's last answer would keep that node under observation forever.
     */
    private static void addMembers(ShardAssessment shard, Map<PeerId, String> addresses) {
        for (ReplicaAssessment replica : shard.replicas()) {
            Health state = replica.health().state();
            if (state == Health.HEALTHY || state == Health.DEGRADED) {
                shard.replicas()
                        .forEach(each ->
                                addresses.put(each.member().id(), each.member().address()));
                return;
            }
        }
    }

    private ReplicaVitals vitals(ManagedShard replica) {
        ShardDescriptor shard = replica.descriptor();
        LogStatus status = replica.status();
        Optional<String> problem =
                status.problem().filter(its -> !its.kind().serves()).map(ReplicaProblem::text);
        return new ReplicaVitals(
                shard.shard(),
                shard.generation(),
                status.epoch(),
                status.leader(),
                status.peers(),
                status.committedIndex() - status.appliedIndex(),
                receivesCheckpoint(shard, status),
                problem.isPresent() && node.shards().isHalted(shard.groupId()),
                problem.orElse(""));
    }

    /** A transfer may wait for hours for a permit, so it counts before its first byte, unless it has stalled or failed. */
    private boolean receivesCheckpoint(ShardDescriptor shard, LogStatus status) {
        return status.receivedBytes() > 0
                || node.shards()
                        .transfers()
                        .progressOf(shard.groupId())
                        .filter(transfer -> !transfer.stalled() && transfer.retries() == 0)
                        .isPresent();
    }

    /** Reads the local replica, which needs no leader, and only after it has changed. */
    private List<NodeRecord> registry(ManagedShard replica) {
        MetadataShard metadata = MetadataShard.local(replica);
        long applied = metadata.appliedLsn();
        if (applied != registryLsn) {
            try {
                registry = metadata.list(NodeRecord.PREFIX, NodeRecord.class);
                registryLsn = applied;
            } catch (AdminException e) {
                log.debug(
                        "[{}] cannot read the cluster's nodes now: {}",
                        node.self().node(),
                        e.getMessage());
            }
        }
        return registry;
    }

    private Set<PeerId> suspected() {
        return node.membership().stream()
                .flatMap(service -> service.view().members().stream())
                .map(MemberStatus::member)
                .filter(member -> member.state() == MemberState.SUSPECT || member.state() == MemberState.DEAD)
                .map(Member::id)
                .collect(Collectors.toSet());
    }
}
