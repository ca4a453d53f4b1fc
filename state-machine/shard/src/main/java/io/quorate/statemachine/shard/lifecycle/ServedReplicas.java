package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.store.apply.CheckpointSchedule;
import io.quorate.statemachine.store.apply.EntrySkips;
import io.quorate.statemachine.store.apply.ReplicaDriver;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The replicas that this node serves, with and without a leader. Any thread may look them up. {@link ShardLives} decides when they are
 * opened and closed, and does that for one at a time, except at the node's start.
 */
public final class ServedReplicas {

    /** A replica of a shard with a leader, and the parts that end with it. */
    record Served(
            ShardReplica shard,
            ReplicaDriver driver,
            EntrySkips skips,
            CheckpointSchedule checkpoints,
            LogKeeper keeper) {}

    private final PeerId self;
    private final AdmittedGroups groups;
    private final ActiveReplicas activity;
    private final OpeningOrder openings = new OpeningOrder();
    private final List<Consumer<ShardId>> observers = new CopyOnWriteArrayList<>();

    /** By group. A replica is added when its engine attaches it. */
    private final Map<UUID, Served> served = new ConcurrentHashMap<>();

    /** The same for shards without a leader. */
    private final Map<UUID, MultiMasterReplica> multiMaster = new ConcurrentHashMap<>();

    /** The group that was attached last for each shard. */
    private final Map<ShardId, UUID> groupOf = new ConcurrentHashMap<>();

    /** The keys of {@link #served} by engine, and those of groups that failed to open. */
    private final Map<String, Set<UUID>> byEngine = new ConcurrentHashMap<>();

    private volatile Optional<Duration> checkpointTimeout = Optional.of(ClosingGroups.CHECKPOINTS);

    ServedReplicas(PeerId self, AdmittedGroups groups, ActiveReplicas activity) {
        this.activity = activity;
        this.self = self;
        this.groups = groups;
    }

    void attach(UUID group, Served replica) {
        groupsOf(replica.shard().descriptor().consensus().engine()).add(group);
        groupOf.put(replica.shard().descriptor().shard(), group);
        replace(group, Optional.of(replica));
        observers.forEach(
                observer -> observer.accept(replica.shard().descriptor().shard()));
    }

    /** Returns the mutable list of those that hear of a replica with a leader before it applies an entry. They must not block. */
    public List<Consumer<ShardId>> observers() {
        return observers;
    }

    private void replace(UUID group, Optional<Served> next) {
        Optional.ofNullable(next.isPresent() ? served.put(group, next.get()) : served.remove(group))
                .ifPresent(activity::remove);
        next.ifPresent(activity::add);
    }

    void attach(MultiMasterReplica replica) {
        multiMaster.put(replica.descriptor().groupId(), replica);
        groupOf.put(replica.descriptor().shard(), replica.descriptor().groupId());
    }

    /** Returns the replica of a shard, of whatever kind, in constant time. */
    Optional<ManagedShard> replica(ShardId shard) {
        return Optional.ofNullable(groupOf.get(shard))
                .map(group -> find(group).<ManagedShard>map(Served::shard).orElseGet(() -> multiMaster.get(group)));
    }

    /** Returns the replica of a group with a leader. */
    Optional<Served> find(UUID group) {
        return Optional.ofNullable(served.get(group));
    }

    /** Returns the replicas of one engine, without visiting the others. */
    Stream<Served> ofEngine(String engine) {
        return groupsOf(engine).stream().map(served::get).filter(Objects::nonNull);
    }

    private Set<UUID> groupsOf(String engine) {
        return byEngine.computeIfAbsent(engine, absent -> ConcurrentHashMap.newKeySet());
    }

    Optional<ReplicaHealth> health(UUID group) {
        return find(group)
                .map(hosted -> hosted.driver().health())
                .or(() -> Optional.ofNullable(multiMaster.get(group)).map(MultiMasterReplica::health));
    }

    /** Returns the replicas of the shards with a leader. */
    Collection<Served> all() {
        return served.values();
    }

    Collection<MultiMasterReplica> multiMaster() {
        return multiMaster.values();
    }

    /** Returns the replicas of all kinds. */
    List<ManagedShard> replicas() {
        List<ManagedShard> all = new ArrayList<>(multiMaster.values());
        served.values().forEach(hosted -> all.add(hosted.shard()));
        return all;
    }

    boolean contains(UUID group) {
        return served.containsKey(group) || multiMaster.containsKey(group);
    }

    /** Returns the members of the shards with a leader, except this node. */
    Set<Peer> otherPeers() {
        Set<Peer> peers = orderedMembers(replica -> replica.group().peers());
        peers.removeIf(peer -> peer.id().equals(self));
        return peers;
    }

    /** Returns the members of the shards with a leader, and visits only the active ones. */
    Set<Peer> orderedMembers(Function<ShardReplica, List<Peer>> ofActive) {
        Set<Peer> members;
        List<Served> active;
        synchronized (activity) {
            members = activity.idleMembers();
            active = activity.active();
        }
        active.forEach(hosted -> members.addAll(ofActive.apply(hosted.shard())));
        return members;
    }

    ActiveReplicas activity() {
        return activity;
    }

    /** Makes a shard's replica active, if it is idle. */
    void wake(ShardId shard) {
        if (replica(shard).orElse(null) instanceof ShardReplica replica) {
            replica.activity().note();
        }
    }

    /** Returns how many shards the data directory held when the node started. */
    public int storedAtStart() {
        return openings.expected();
    }

    OpeningOrder openings() {
        return openings;
    }

    /** Returns true if the node is starting and has not opened a stored shard yet. It then opens that one next. */
    public boolean wantOpened(ShardId shard) {
        return replica(shard).isEmpty() && openings.want(shard);
    }

    /** Tells a shard's engine that a client waits for it. */
    public void hurry(ShardId shard) {
        if (replica(shard).orElse(null) instanceof ShardReplica replica) {
            replica.group().hurry();
        }
    }

    /** Returns the replicas that are not idle. Those with a problem, slots, timers, striped objects or a guard never are, nor are standbys. */
    public Collection<ManagedShard> active() {
        List<ManagedShard> active = new ArrayList<>(multiMaster());
        activity.active().forEach(hosted -> active.add(hosted.shard()));
        return active;
    }

    /** Returns the members of the idle replicas' shards. Each of those shards has a leader, and this node as a member. */
    public Set<Peer> idleMembers() {
        return activity.idleMembers();
    }

    /** Returns the members of all shards that are served here. */
    public Set<Peer> members() {
        return members(replica -> replica.status().peers());
    }

    /** The same with another source for the members of the active replicas. */
    public Set<Peer> members(Function<ManagedShard, List<Peer>> ofActive) {
        Set<Peer> members = orderedMembers(ofActive::apply);
        multiMaster().forEach(replica -> members.addAll(ofActive.apply(replica)));
        return members;
    }

    /**
     * Returns the replicas that may have changed since this reader's last call, including those that are no longer served. The first call
     * returns all. A reader must keep calling for as long as it is reachable.
     */
    public Set<ManagedShard> changed(Object reader) {
        Set<ManagedShard> changed = activity.changed(reader);
        changed.addAll(multiMaster());
        return changed;
    }

    public boolean serves(ManagedShard replica) {
        return replica(replica.descriptor().shard()).orElse(null) == replica;
    }

    /** Opens a group. If that fails, what was served before stays: a closed replica that says what is wrong with it, or nothing. */
    void open(ShardFile file) throws IOException {
        UUID group = file.descriptor().groupId();
        Served before = served.get(group);
        MultiMasterReplica earlier = multiMaster.get(group);
        try {
            groups.open(file);
        } catch (IOException | RuntimeException e) {
            Optional<MultiMasterReplica> failed = Optional.ofNullable(multiMaster.get(group));
            multiMaster.compute(group, (key, made) -> earlier);
            failed.ifPresent(activity::noteChange);
            Served unopened = served.get(group);
            replace(group, Optional.ofNullable(before));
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

    /** Sets how long the node's stop may take for all its checkpoints, apart from writing dirty rows. Without a time, it writes none, as if the node were killed. */
    public void setCheckpointTimeoutOnClose(Optional<Duration> timeout) {
        checkpointTimeout = timeout;
    }

    /** Refuses new appends, waits for those in consensus, and lets each replica write a checkpoint when its engine closes it. */
    void beginStop(ReplicaTable table, ThreadOwner threads) {
        replicas().forEach(ManagedShard::close);
        requestCheckpoints(all(), table, threads);
    }

    /** Does the same for one shard with a leader. */
    void beginStop(ShardId shard, ReplicaTable table, ThreadOwner threads) {
        Optional.ofNullable(groupOf.get(shard)).flatMap(this::find).ifPresent(hosted -> {
            hosted.shard().close();
            requestCheckpoints(List.of(hosted), table, threads);
        });
    }

    private void requestCheckpoints(Collection<Served> closed, ReplicaTable table, ThreadOwner threads) {
        ClosingGroups.awaitAnswers(closed.stream().map(Served::shard).toList());
        checkpointTimeout.ifPresent(timeout -> {
            long dirtyBytes = closed.stream()
                    .mapToLong(hosted -> hosted.driver().state().upkeep().dirtyBytes())
                    .sum();
            long deadline = System.nanoTime()
                    + ClosingGroups.checkpointTime(timeout, dirtyBytes).toNanos();
            ThreadFactory writers = threads.tasks(self.node() + "-final-checkpoint", Stop.INTERRUPT);
            Executor writer = task -> writers.newThread(task).start();
            for (Served hosted : closed) {
                // The checkpoint of a damaged replica could inherit the damage, and displace an intact one.
                if (table.stateOf(hosted.shard().descriptor()).damage().isEmpty()) {
                    hosted.driver().finalCheckpoint().request(writer, deadline);
                }
            }
        });
    }

    /** Forgets a replica that is closed. */
    void unlist(ShardDescriptor shard) {
        replace(shard.groupId(), Optional.empty());
        byEngine.values().forEach(ids -> ids.remove(shard.groupId()));
        Optional.ofNullable(multiMaster.remove(shard.groupId())).ifPresent(activity::noteChange);
        groupOf.remove(shard.shard(), shard.groupId());
    }
}
