package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.admin.EachReplica;
import io.quorate.statemachine.cluster.admin.EntrySkipping;
import io.quorate.statemachine.cluster.admin.LifetimeCalls;
import io.quorate.statemachine.cluster.admin.NodeRemoval;
import io.quorate.statemachine.cluster.admin.Reconciliation;
import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.statemachine.cluster.admin.RouteUpgrade;
import io.quorate.statemachine.cluster.admin.ShardCreation;
import io.quorate.statemachine.cluster.admin.ShardPurge;
import io.quorate.statemachine.cluster.admin.ShardRemoval;
import io.quorate.statemachine.cluster.admin.VersionRaise;
import io.quorate.statemachine.cluster.metadata.NodeInfo;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.metadata.Reconciled;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.SkipInfo;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.cluster.protocol.AdminReplies.LeaderMove;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.ReplicaResult;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Switchover;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Versions;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.protocol.VersionNeed;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ops.ArchiveEndings;
import io.quorate.statemachine.node.ops.MigrationFindings;
import io.quorate.statemachine.node.ops.SlotOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The operations of a {@link ClusterAdmin} that return records. It uses that admin's connections, timeout and errors. */
@Stable
public final class TypedAdmin {
    private final ClusterCalls calls;
    private final MemberChanges members;
    private final Duration timeout;
    private final Consumer<String> progress;

    /** The statuses of the nodes, the errors of silent nodes by address, and the metadata's lists if they can be read. */
    public record Look(
            List<NodeStatus> nodes,
            Map<String, String> silent,
            Optional<List<NodeInfo>> registered,
            Optional<List<ShardInfo>> shards) {}

    TypedAdmin(ClusterCalls calls, MemberChanges members, Duration timeout, Consumer<String> progress) {
        this.calls = calls;
        this.members = members;
        this.timeout = timeout;
        this.progress = progress;
    }

    /** Returns the status of each node that answers; {@link #look} also names the others. */
    public List<NodeStatus> status() {
        return calls.everybody().nodes();
    }

    /** Asks all nodes that the seeds, their shards and the metadata name. */
    public Look look() {
        Census all = calls.everybody();
        Map<String, String> silent = new TreeMap<>();
        all.silent().forEach(node -> silent.put(node.address(), node.error()));
        return new Look(
                all.nodes(),
                silent,
                all.registered().map(List::copyOf),
                all.shards().map(List::copyOf));
    }

    /** Nodes registered in the cluster: {@code peer}, {@code address}; {@code zone} and {@code chunks} where they are set. */
    public List<NodeInfo> nodes() {
        return List.copyOf(calls.nodes(calls.deadline()));
    }

    /**
     * Says what zone a node is in, such as a rack: what is placed from now on is spread over zones.
     *
     * @param zone named as nodes are; empty for none
     * @return the node's record
     */
    public NodeInfo placeNode(NodeId node, String zone) {
        return calls.onMetadata(NodeOps.PLACE, new NodeOps.Place(node, zone));
    }

    /** Says which chunks of striped objects a node is given, in all shards. Answers with its record. */
    @Internal
    public NodeInfo useNode(NodeId node, ChunkUse chunks) {
        return calls.onMetadata(NodeOps.USE, new NodeOps.Use(node, chunks));
    }

    /**
     * A node that could be removed as far as the metadata knows; changes nothing.
     *
     * @return its record, which is not registered if it was removed already
     * @throws AdminException {@code UNKNOWN_NODE} if the cluster never had it, {@code STILL_MEMBER} if a shard has it
     */
    public NodeInfo removableNode(NodeId node) {
        return new NodeRemoval(calls, progress).look(node, calls.deadline());
    }

    /**
     * Removes a node from the cluster permanently: this incarnation cannot rejoin. A removed node is not asked for anything any
     * more, and where it had its part in the removal of a shard, that counts as done.
     *
     * @throws AdminException {@code UNKNOWN_NODE}; {@code STILL_MEMBER}, also by the word of a shard's leader; {@code ALIVE} if it
     *     answers and serves what no shard needs; {@code NO_LEADER} if a shard has none, so that its members cannot be seen
     */
    public NodeInfo removeNode(NodeId node) {
        return new NodeRemoval(calls, progress).remove(node, calls.deadline());
    }

    /** Shards of the cluster, with their states. */
    public List<ShardInfo> shards() {
        return List.copyOf(calls.shards(calls.deadline()));
    }

    /**
     * Creates a shard and waits until it has a leader.
     *
     * @param nodes where; empty lets the cluster choose {@code replicas} nodes
     * @return the shard's record; its {@code state} is {@code ACTIVE} if it existed before, and then nothing was changed
     */
    public ShardInfo createShard(ShardId shard, String application, List<NodeId> nodes, int replicas) {
        return createShard(shard, application, nodes, replicas, Consensus.RAFT);
    }

    /**
     * The same with a choice of the consensus engine. For another engine than Raft, every member must answer.
     *
     * @throws AdminException before anything is created: {@code REFUSED} if a member lacks the engine, or the engine refuses the members
     *     or options; {@code INVALID} for Raft with options; {@code FEATURE_LEVEL} if the cluster has not been {@linkplain #upgradeShard
     *     upgraded}; {@code EXISTS} if the shard exists with another engine or other options
     */
    public ShardInfo createShard(
            ShardId shard, String application, List<NodeId> nodes, int replicas, Consensus consensus) {
        return create(ShardOps.Create.of(shard, application, false, nodes, replicas, consensus));
    }

    /** The same for one that begins as a standby: it takes nothing but what its primary sends. */
    public ShardInfo createStandby(ShardId shard, String application, List<NodeId> nodes, int replicas) {
        return createStandby(shard, application, nodes, replicas, Consensus.RAFT);
    }

    /** The same with a choice of the consensus engine, which need not be that of the primary. */
    public ShardInfo createStandby(
            ShardId shard, String application, List<NodeId> nodes, int replicas, Consensus consensus) {
        return create(ShardOps.Create.of(shard, application, true, nodes, replicas, consensus));
    }

    /** What the members of a shard can apply, what its log is at and the newest that all of them have; asked by its leader. */
    public Versions surveyVersions(ShardId shard) {
        return new VersionRaise(calls).survey(shard);
    }

    /**
     * Raises the version of the apply function by which a shard's entries are applied, and its feature level; refused while a
     * member does not have it. A member that does not answer is waited for until the timeout.
     * The feature level of {@code meta} is the cluster's: every node has to have it.
     * Other shards go above level 10 only as far as {@code meta} has.
     *
     * <p>It then waits until the members have checkpoints that no longer need older apply versions. {@link Upgrade#stillNeeded} names those that
     * could not write them, and standbys and archives. A repeated call continues.
     *
     * @param applyVersion empty: the newest that all members have
     * @param dryRun true only to learn which members prevent the upgrade
     */
    public Upgrade upgradeShard(ShardId shard, OptionalInt applyVersion, boolean dryRun) {
        Upgrade upgrade = new VersionRaise(calls, progress).run(shard, applyVersion, dryRun);
        if (!dryRun && upgrade.wanted().applyVersion() > 1) {
            MigrationFindings.report(calls, shard, progress);
        }
        return upgrade;
    }

    /**
     * Raises all shards of a route to one apply version, as {@link #upgradeShard} does for one. It checks all before it changes one. If it
     * fails between two shards, a repeated call continues.
     *
     * @param applyVersion empty: the newest that all members of all shards have
     * @throws AdminException {@code UNKNOWN_SHARD} if there is no such route; {@code REFUSED}, naming each shard and member that prevents it
     */
    public Map<ShardId, Upgrade> upgradeRoute(String route, OptionalInt applyVersion, boolean dryRun) {
        List<ShardId> shards = RouteShards.ofRoute(calls, route)
                .orElseThrow(
                        () -> new AdminException(AdminError.UNKNOWN_SHARD, "no route '" + route + "' in the cluster"));
        Map<ShardId, Upgrade> upgrades = new RouteUpgrade(calls, progress).run(shards, applyVersion, dryRun);
        shards.stream()
                .filter(shard -> !dryRun && upgrades.get(shard).wanted().applyVersion() > 1)
                .forEach(shard -> MigrationFindings.report(calls, shard, progress));
        return upgrades;
    }

    /** Returns what still needs an older apply version than its shard is at, in all shards of this cluster of which a replica answers. */
    public List<VersionNeed> versionNeeds() {
        return ClusterStatus.of(calls.everybody()).versionNeeds();
    }

    /** A shard's replication slots, by its leader. */
    public List<SlotInfo> slots(ShardId shard) {
        return SlotOperations.ask(calls, shard);
    }

    /**
     * Changes a replication slot. Dropping or pausing that of an archive first completes the archive, or warns of what it lacks. So does
     * dropping that of a standby, which waits up to ten seconds. Dropping that of a reader warns of unconfirmed writes.
     *
     * @return its {@code lsn}, from which on the change counts
     * @throws AdminException {@code REFUSED} if it makes no sense, such as a second slot of one name, or a slot that does not exist. A
     *     repeated drop is therefore refused, because it cannot be told from a misspelled name
     */
    public Logged changeSlot(ShardId shard, SlotCommand command) {
        LogOps.SlotChange change = LogOps.SlotChange.of(shard, command);
        List<String> lacking = command.operation() == SlotCommand.Operation.DROP
                ? new EndingCopies(calls, shard).beforeDrop(command.slot())
                : List.of();
        Logged logged = calls.onLeader(
                LogOps.CHANGE_SLOT,
                SlotOperations.stopsReader(command)
                        ? change.waitingForArchive(ArchiveEndings.waitMillis(calls))
                        : change);
        return new Logged(
                logged.lsn(),
                Stream.concat(lacking.stream(), logged.warnings().stream()).toList());
    }

    /**
     * Completes a shard's standbys and archives, removes it with its data, and waits until it is gone. The warnings say what those and its
     * readers lack, and name its striped files.
     *
     * @throws AdminException {@code REFUSED} if its archive cannot be completed, or messages from or to it may be undelivered; nothing is removed then
     */
    public AdminReplies.Removed removeShard(ShardId shard) {
        return removeShard(shard, false);
    }

    /** @param force whether to remove it even if its archive lacks writes or messages may be undelivered */
    public AdminReplies.Removed removeShard(ShardId shard, boolean force) {
        List<String> warnings = new EndingCopies(calls, shard).beforeRemoval(force);
        try {
            new ShardRemoval(calls, progress).remove(shard);
        } catch (AdminException e) {
            warnings.forEach(progress); // The removal may have begun, and a repeated call would find no archive.
            throw e;
        }
        return new AdminReplies.Removed(warnings);
    }

    /**
     * Makes a standby go on by itself: what its primary has and it has not is no part of its log.
     *
     * @return {@code lsn}, the first entry of its own; {@code primary}, how far the primary was when last heard of, if it was
     */
    public Switchover promoteStandby(ShardId shard) {
        return calls.onLeader(LogOps.PROMOTE, new LogOps.Promote(shard, false));
    }

    /** The same for one that was filled from an archive, and replaces no primary. */
    public Switchover promoteRestored(ShardId shard) {
        return calls.onLeader(LogOps.PROMOTE, new LogOps.Promote(shard, true));
    }

    /** Makes a standby of a shard: it takes no more appends, and its standbys and archives get the rest. Answers with its last {@code lsn}. */
    public Switchover demoteShard(ShardId shard) {
        Switchover it = calls.onLeader(LogOps.DEMOTE, new LogOps.Demote(shard, Optional.empty(), Optional.empty()));
        return new Switchover(
                it.guarded(),
                it.fenced(),
                it.standby(),
                it.copying(),
                it.life(),
                it.history(),
                it.fork(),
                it.lsn(),
                it.diverged(),
                it.primary(),
                it.heardMillis(),
                Stream.concat(it.notCarriedOver().stream(), ArchiveEndings.afterDemotion(calls, shard).stream())
                        .toList());
    }

    /**
     * Makes all replicas of a shard skip an entry that their application cannot apply: it keeps its LSN, its answer is {@link
     * io.quorate.wal.log.ApplyResult#SKIPPED}, the state does not change. Refused on a standby, and if a member
     * applied it or cannot be asked; no
     * answer or a passed deadline leaves the entry held, and the call is to be repeated.
     */
    @Internal
    public SkipInfo skipEntry(ShardId shard, Lsn lsn) {
        return skipEntry(shard, lsn, Set.of());
    }

    /**
     * Does the same if members are permanently lost. If one of them applied the entry and acknowledged that, it is lost all the same.
     *
     * @param givenUp those of these nodes that do not answer need not agree, if the others are a majority of the voters; they are
     *     taken out of the shard
     */
    @Internal
    public SkipInfo skipEntry(ShardId shard, Lsn lsn, Set<NodeId> givenUp) {
        return new EntrySkipping(calls, progress).skip(shard, lsn, givenUp, members::remove, calls.deadline());
    }

    /** Does the same on a standby whose primary is permanently lost. The primary had applied the entry, so this records a possible loss. */
    @Internal
    public SkipInfo skipEntryOfLostPrimary(ShardId shard, Lsn lsn, Set<NodeId> givenUp) {
        return new EntrySkipping(calls, progress, true).skip(shard, lsn, givenUp, members::remove, calls.deadline());
    }

    /**
     * Gives the leader's checkpoint to each replica that has halted at another outcome than the acknowledged one. This loses nothing.
     *
     * @throws AdminException {@code REFUSED} if only {@link #acceptOutcomes} or the build that answered leads on
     */
    @Internal
    public Reconciled reconcile(ShardId shard) {
        return new Reconciliation(calls, progress, shard, false).run();
    }

    /** Does the same, and gives up acknowledged outcomes where that is the only way on. It records a possible loss before it does. */
    @Internal
    public Reconciled acceptOutcomes(ShardId shard) {
        return new Reconciliation(calls, progress, shard, true).run();
    }

    /** A shard's leader as seen by itself, with its members: the status of the shard on the leader's node.
     * For a gossip shard, which has no leader, it is the status of any member, and {@code leads} is false.
     * A new leader is awaited until it has applied the entries of earlier ones. */
    public ReplicaStatus leader(ShardId shard) {
        return calls.awaitReadyLeader(shard, calls.deadline());
    }

    /**
     * Hands leadership to the voter on a node.
     *
     * @throws AdminException INDETERMINATE if it may still come about: see {@link #leader}
     */
    public PeerId transferLeadership(ShardId shard, NodeId node) {
        return members.transferLeadership(shard, node);
    }

    /** Spreads the leaders of all shards over the nodes. A move that fails does not stop the others. */
    public List<LeaderMove> balanceLeaders(boolean dryRun) {
        return members.balanceLeaders(dryRun);
    }

    /** Makes a checkpoint on every member that can be reached; LSN by node. */
    public Map<String, ReplicaResult<Logged>> checkpoint(ShardId shard) {
        return new EachReplica(calls, shard, timeout).ask(LogOps.CHECKPOINT, role -> true);
    }

    /** Removes what was deleted from the files of every member, as {@link ShardPurge#run} does. */
    @Internal
    public Map<String, ReplicaResult<Logged>> purge(ShardId shard, boolean discardJournals) {
        return new ShardPurge(calls, shard, timeout).run(discardJournals);
    }

    /** Returns how long a Raft or Paxos shard keeps idempotency keys: 24 hours, unless another lifetime was set. */
    public Duration idempotencyLifetime(ShardId shard) {
        return new LifetimeCalls(calls, shard).get();
    }

    /**
     * Sets how long a shard keeps idempotency keys, including the stored ones, through an entry of its log. A repeated call is safe.
     *
     * @param lifetime from 1 minute to 90 days
     * @return the lifetime in force, which has whole milliseconds
     * @throws IllegalArgumentException if the lifetime is outside of that range
     * @throws AdminException {@code REFUSED} for a gossip shard, for a standby, and below feature level 14
     */
    public Duration setIdempotencyLifetime(ShardId shard, Duration lifetime) {
        return new LifetimeCalls(calls, shard).set(new IdempotencyLifetime(lifetime));
    }

    /** State digests of every member with data that can be reached, by node. */
    public Map<String, ReplicaResult<Digest>> digests(ShardId shard) {
        return new EachReplica(calls, shard, timeout).ask(LogOps.DIGEST, Role::holdsData);
    }

    /** Returns the events that may have lost acknowledged data, and that no operator has acknowledged, oldest first. */
    @Internal
    public List<PossibleLoss> possibleLosses() {
        return calls.onMetadata(LossOps.LIST, AdminOperation.EMPTY).losses().stream()
                .sorted(Comparator.comparingLong(PossibleLoss::timeMillis))
                .toList();
    }

    /**
     * Deletes the record of a possible loss, so that it no longer degrades the cluster. It changes no data.
     *
     * @throws io.quorate.statemachine.service.AdminException {@code UNKNOWN_LOSS} if {@link #possibleLosses} has none with this id
     */
    @Internal
    public PossibleLoss acknowledgeLoss(String id) {
        PossibleLoss loss = possibleLosses().stream()
                .filter(stored -> stored.id().equals(id))
                .findFirst()
                .orElseThrow(() -> LossOps.unknown(id));
        calls.onMetadata(LossOps.CLEAR, new LossOps.Id(id));
        return loss;
    }

    private ShardInfo create(ShardOps.Create request) {
        return new ShardCreation(calls, progress).create(request);
    }
}
