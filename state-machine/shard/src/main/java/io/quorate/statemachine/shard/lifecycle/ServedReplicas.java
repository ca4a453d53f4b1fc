package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.shard.apply.CheckpointSchedule;
import io.quorate.statemachine.shard.apply.EntrySkips;
import io.quorate.statemachine.shard.apply.ReplicaDriver;
import io.quorate.statemachine.shard.health.ReplicaHealth;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that this node serves, with and without a leader. Any thread may look them up. {@link ShardLives} decides when they are
 * opened and closed, and does that for one at a time, except at the node's start.
 */
final class ServedReplicas {
    private static final Logger log = LoggerFactory.getLogger(ServedReplicas.class);

    /** A replica of a shard with a leader, and the parts that end with it. */
    record Served(ShardReplica shard, ReplicaDriver driver, EntrySkips skips, CheckpointSchedule checkpoints) {}

    private final PeerId self;
    private final AdmittedGroups groups;

    /** By group. A replica is added when its engine attaches it. */
    private final Map<UUID, Served> served = new ConcurrentHashMap<>();

    /** The same for shards without a leader. */
    private final Map<UUID, MultiMasterReplica> multiMaster = new ConcurrentHashMap<>();

    /** The group that was attached last for each shard. */
    private final Map<ShardId, UUID> groupOf = new ConcurrentHashMap<>();

    /** The keys of {@link #served} by engine, and those of groups that failed to open. */
    private final Map<String, Set<UUID>> byEngine = new ConcurrentHashMap<>();

    ServedReplicas(PeerId self, AdmittedGroups groups) {
        this.self = self;
        this.groups = groups;
    }

    void attach(UUID group, Served replica) {
        groupsOf(replica.shard().descriptor().consensus().engine()).add(group);
        served.put(group, replica);
        groupOf.put(replica.shard().descriptor().shard(), group);
    }

    void attach(MultiMasterReplica replica) {
        multiMaster.put(replica.descriptor().groupId(), replica);
        groupOf.put(replica.descriptor().shard(), replica.descriptor().groupId());
    }

    /** Returns the replica of a shard, of whatever kind, in constant time. */
    Optional<HostedShard> replica(ShardId shard) {
        return Optional.ofNullable(groupOf.get(shard))
                .map(group -> find(group).<HostedShard>map(Served::shard).orElseGet(() -> multiMaster.get(group)));
    }

    /** Returns the replica of a group with a leader. */
    Optional<Served> find(UUID group) {
        return Optional.ofNullable(served.get(group));
    }

    /** The same by descriptor. It mostly avoids the group id, which takes an MD5 hash to compute. */
    Optional<Served> find(ShardDescriptor shard) {
        return Optional.ofNullable(groupOf.get(shard.shard()))
                .flatMap(this::find)
                .filter(hosted -> hosted.shard().descriptor().equals(shard))
                .or(() -> find(shard.groupId()));
    }

    /** Returns the replicas of one engine, without visiting the others. */
    Stream<Served> ofEngine(String engine) {
        return groupsOf(engine).stream().map(served::get).filter(Objects::nonNull);
    }

    private Set<UUID> groupsOf(String engine) {
        return byEngine.computeIfAbsent(engine, absent -> ConcurrentHashMap.newKeySet());
    }

    Optional<ReplicaHealth> health(UUID group) {
        return find(group).map(hosted -> hosted.driver().health()).or(() -> Optional.ofNullable(multiMaster.get(group))
                .map(MultiMasterReplica::health));
    }

    /** Returns the replicas of the shards with a leader. */
    Collection<Served> all() {
        return served.values();
    }

    Collection<MultiMasterReplica> multiMaster() {
        return multiMaster.values();
    }

    /** Returns the replicas of all kinds. */
    List<HostedShard> replicas() {
        List<HostedShard> all = new ArrayList<>(multiMaster.values());
        served.values().forEach(hosted -> all.add(hosted.shard()));
        return all;
    }

    boolean contains(UUID group) {
        return served.containsKey(group) || multiMaster.containsKey(group);
    }

    /** Returns the members of the shards with a leader, except this node. */
    Set<Peer> otherPeers() {
        return all().stream()
                .flatMap(hosted -> hosted.shard().group().peers().stream())
                .filter(peer -> !peer.id().equals(self))
                .collect(Collectors.toSet());
    }

    /** Checks whether logs and applications make progress. One thread calls this about once a second. */
    void watchProgress() {
        long now = System.nanoTime();
        for (Served hosted : served.values()) {
            try {
                hosted.shard().watch(now);
            } catch (RuntimeException e) {
                log.debug("[{}] a shard that is being closed cannot be looked at", self, e);
            }
        }
    }

    /** Opens a group. If that fails, what was served before stays: a closed replica that says what is wrong with it, or nothing. */
    void open(ShardFile file) throws IOException {
        UUID group = file.descriptor().groupId();
        Served before = served.get(group);
        MultiMasterReplica earlier = multiMaster.get(group);
        try {
            groups.open(file);
        } catch (IOException | RuntimeException e) {
            multiMaster.compute(group, (key, made) -> earlier);
            Served unopened = served.get(group);
            served.compute(group, (key, made) -> before);
            if (unopened != null && unopened != before) {
                unopened.shard().close();
                unopened.shard().abandon();
            }
            throw e;
        }
    }

    /** Closes a shard's group, if it is served, and answers the callers that wait for it. The closed replica can still be found. */
    void close(ShardDescriptor shard) throws IOException {
        UUID group = shard.groupId();
        Served hosted = served.get(group);
        if (hosted != null) {
            hosted.shard().close();
            groups.engines().of(shard).close(group);
            hosted.shard().abandon();
        }
        MultiMasterReplica replica = multiMaster.get(group);
        if (replica != null) {
            replica.close();
            groups.engines().of(shard).close(group);
        }
    }

    /** Closes a shard's group and forgets its replica. */
    void remove(ShardDescriptor shard) throws IOException {
        close(shard);
        served.remove(shard.groupId());
        byEngine.values().forEach(ids -> ids.remove(shard.groupId()));
        multiMaster.remove(shard.groupId());
        groupOf.remove(shard.shard(), shard.groupId());
    }
}
