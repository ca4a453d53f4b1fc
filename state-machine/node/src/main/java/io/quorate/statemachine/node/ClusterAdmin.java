package io.quorate.statemachine.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.cluster.admin.ClusterFounding;
import io.quorate.statemachine.cluster.admin.EachReplica;
import io.quorate.statemachine.cluster.admin.EntrySkipping;
import io.quorate.statemachine.cluster.admin.NodeRemoval;
import io.quorate.statemachine.cluster.admin.ShardCreation;
import io.quorate.statemachine.cluster.admin.ShardRemoval;
import io.quorate.statemachine.cluster.admin.VersionRaise;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.host.LogFork;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.net.NodeAddress;
import io.quorate.statemachine.node.ops.ArchiveChecks;
import io.quorate.statemachine.node.ops.ForkOperations;
import io.quorate.statemachine.node.ops.MembersOperations;
import io.quorate.statemachine.node.ops.OutcomeOperations;
import io.quorate.statemachine.node.ops.SlotOperations;
import io.quorate.statemachine.node.ops.TailOperations;
import io.quorate.statemachine.node.ops.VerifyOperations;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.membership.MembershipView;
import io.quorate.wal.slot.EntryOutcomes;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What an operator does with a cluster, over the network: every method may be repeated after any failure and then goes on where it
 * was. Blocking; failures are {@link AdminException}s by name. API: stable.
 *
 * <p>An instance talks to one cluster: the one given to {@link #bindTo}, or else the one that its seeds name when it is first used.
 * Seeds of different clusters are refused with {@code WRONG_CLUSTER}, and a node of another cluster is treated as one that is down.
 */
public final class ClusterAdmin implements AutoCloseable {
    private final ClusterCalls calls;
    private final MemberChanges members;
    private final List<String> seeds;
    private final Optional<TlsFiles> tls;
    private final Optional<AccessToken> token;
    private final Duration patience;
    private final Consumer<String> progress;

    /** For the nodes at these addresses, with half a minute for each call, without TLS and saying nothing. */
    public static ClusterAdmin of(String... seeds) {
        return new ClusterAdmin(List.of(seeds), Optional.empty(), Duration.ofSeconds(30), line -> {});
    }

    /** For the nodes at these addresses, over TLS, with half a minute for each call. */
    public static ClusterAdmin of(TlsFiles tls, String... seeds) {
        return new ClusterAdmin(List.of(seeds), Optional.of(tls), Duration.ofSeconds(30), line -> {});
    }

    /** For the nodes at these addresses, over TLS and with a token, with half a minute for each call. */
    public static ClusterAdmin of(TlsFiles tls, AccessToken token, String... seeds) {
        Duration timeout = Duration.ofSeconds(30);
        return new ClusterAdmin(List.of(seeds), Optional.of(tls), Optional.of(token), timeout, timeout, line -> {});
    }

    /**
     * @param seeds addresses of nodes, at least one
     * @param patience how long a method may take in all
     * @param progress hears what is being done, a line at a time
     */
    public ClusterAdmin(List<String> seeds, Optional<TlsFiles> tls, Duration patience, Consumer<String> progress) {
        this(seeds, tls, patience, patience, progress);
    }

    /**
     * @param reach how long a method may try, at most, where no node at all answers: it ends with {@code NO_NODE} then. {@link #init}
     *     waits for its nodes all the same
     */
    public ClusterAdmin(
            List<String> seeds, Optional<TlsFiles> tls, Duration patience, Duration reach, Consumer<String> progress) {
        this(seeds, tls, Optional.empty(), patience, reach, progress);
    }

    /** @param token identifies the caller in place of a certificate; it needs TLS */
    public ClusterAdmin(
            List<String> seeds,
            Optional<TlsFiles> tls,
            Optional<AccessToken> token,
            Duration patience,
            Duration reach,
            Consumer<String> progress) {
        if (seeds.isEmpty()) {
            throw new IllegalArgumentException("no address of a node");
        }
        seeds.forEach(NodeAddress::parse);
        this.seeds = List.copyOf(seeds);
        this.tls = tls;
        this.token = token;
        this.calls = new ClusterCalls(new AdminClient(tls, token), this.seeds, patience, reach, progress);
        this.members = new MemberChanges(calls, patience, progress);
        this.patience = patience;
        this.progress = progress;
    }

    /**
     * Talks only to this cluster from now on, whatever else the seeds belong to. Asks no node.
     *
     * @return this instance
     * @throws AdminException {@code WRONG_CLUSTER} if it is bound to another cluster already
     */
    public ClusterAdmin bindTo(ClusterId cluster) {
        calls.binding().bind(cluster);
        return this;
    }

    /** The cluster that this instance talks to; empty until a node has named one. Asks no node, and works after {@link #close}. */
    public Optional<ClusterId> cluster() {
        return calls.binding().cluster();
    }

    /**
     * Makes one cluster of all the nodes at the seed addresses and founds the metadata shard on the first {@code voters}. A new cluster
     * starts at the newest feature level that all these nodes have. If the seeds already form a cluster with that many voters, the call
     * returns its id, even if some of them are down or were replaced.
     *
     * @throws AdminException {@code FOUNDED} if one of them is part of a cluster that others have founded
     */
    public ClusterId init(int voters) {
        return new ClusterFounding(calls, seeds, progress).found(voters);
    }

    /**
     * What each node says of itself and of its shards: of all that the seeds, their shards and the cluster's metadata name. Nodes that
     * do not answer are there with an {@code error}.
     */
    public List<JsonNode> status() {
        return look().nodes();
    }

    /** The same, with what the cluster's metadata lists. */
    public ClusterLook look() {
        Census all = calls.everybody();
        return new ClusterLook(
                all.all().stream().<JsonNode>map(AdminJson::write).toList(),
                all.registered().map(AdminJson::write),
                all.shards().map(AdminJson::write));
    }

    /** Returns the status of each node that answers. */
    public List<NodeStatus> nodeStatuses() {
        return calls.everybody().nodes();
    }

    /** Returns a shard's status on its leader, or on any member of a gossip shard, with that node's address. */
    public ReplicaStatus leaderStatus(ShardId shard) {
        return calls.awaitLeaderOrMaster(shard, calls.deadline());
    }

    /**
     * What nodes report that may keep a shard from serving, such as a full disk, one line for each. Needs no leader; nodes that do not
     * answer are left out.
     */
    public List<String> problems(ShardId shard) {
        return calls.problems(shard);
    }

    /** Whether calls changed something so far, or may have: false where nothing that changes was sent, or all of it was refused. */
    public boolean mayHaveChanged() {
        return calls.mayHaveChanged();
    }

    /**
     * A shard with its members, by the first that knows it.
     *
     * @throws AdminException {@code UNKNOWN_SHARD} if the cluster has none of this name; the message says which there are
     */
    public ShardDescriptor find(ShardId shard) {
        return DescriptorJson.readDescriptor(
                calls.eventually(calls.deadline(), "shard " + shard, () -> calls.descriptor(shard)));
    }

    /** Nodes registered in the cluster: {@code peer}, {@code address}; {@code zone} and {@code chunks} where they are set. */
    public JsonNode nodes() {
        return calls.onLeader(MetadataShard.ID, "nodes.list", ClusterCalls.none(), calls.deadline());
    }

    /** Which nodes seem alive to the first seed that answers. Needs no leader and no majority. */
    public MembershipView membership() {
        return MembersOperations.ask(calls, seeds);
    }

    /** Makes the node at an address part of the cluster, and a member of no shard; again is a no-op. */
    public Peer addNode(String address) {
        return new CompletedChanges(calls, progress)
                .addNode(address, () -> members.introduce(address, calls.deadline()));
    }

    /**
     * Says what zone a node is in, such as a rack: what is placed from now on is spread over zones.
     *
     * @param zone named as nodes are; empty for none
     * @return the node's record
     */
    public JsonNode placeNode(NodeId node, String zone) {
        ObjectNode arguments = ClusterCalls.none().put("node", node.value()).put("zone", zone);
        return calls.onLeader(MetadataShard.ID, "nodes.place", arguments, calls.deadline());
    }

    /** Says which chunks of striped objects a node is given, in all shards. Answers with its record. */
    public JsonNode useNode(NodeId node, ChunkUse chunks) {
        ObjectNode arguments = ClusterCalls.none().put("node", node.value()).put("chunks", chunks.toString());
        return calls.onLeader(MetadataShard.ID, "nodes.use", arguments, calls.deadline());
    }

    /**
     * A node that could be removed as far as the metadata knows; changes nothing.
     *
     * @return its {@code peer} and {@code address}; {@code state} is {@code REMOVED} if it was removed already
     * @throws AdminException {@code UNKNOWN_NODE} if the cluster never had it, {@code STILL_MEMBER} if a shard has it
     */
    public JsonNode removableNode(NodeId node) {
        return new NodeRemoval(calls, progress).look(node, calls.deadline());
    }

    /**
     * Removes a node from the cluster, for good: this life of its disk never comes back. A removed node is not asked for anything any
     * more, and where it had its part in the removal of a shard, that counts as done.
     *
     * @throws AdminException {@code UNKNOWN_NODE}; {@code STILL_MEMBER}, also by the word of a shard's leader; {@code ALIVE} if it
     *     answers and serves what no shard needs; {@code NO_LEADER} if a shard has none, so that its members cannot be seen
     */
    public JsonNode removeNode(NodeId node) {
        return new NodeRemoval(calls, progress).remove(node, calls.deadline());
    }

    /** The topology as a whole, which this changes step by step. */
    public ClusterTopology topology() {
        return new ClusterTopology(this, calls, members);
    }

    /** Shards of the cluster, with their states. */
    public JsonNode shards() {
        return calls.onLeader(MetadataShard.ID, "shards.list", ClusterCalls.none(), calls.deadline());
    }

    /**
     * Creates a shard and waits until it has a leader.
     *
     * @param nodes where; empty lets the cluster choose {@code replicas} nodes
     * @return the shard's record; its {@code state} is {@code ACTIVE} if it existed before, and then nothing was changed
     */
    public JsonNode createShard(ShardId shard, String application, List<NodeId> nodes, int replicas) {
        return createShard(shard, application, nodes, replicas, Consensus.RAFT);
    }

    /**
     * The same with a choice of the consensus engine. For another engine than Raft, every member must answer.
     *
     * @throws AdminException before anything is created: {@code REFUSED} if a member lacks the engine, or the engine refuses the members
     *     or options; {@code INVALID} for Raft with options; {@code FEATURE_LEVEL} if the cluster has not been {@linkplain #upgradeShard
     *     upgraded}; {@code EXISTS} if the shard exists with another engine or other options
     */
    public JsonNode createShard(
            ShardId shard, String application, List<NodeId> nodes, int replicas, Consensus consensus) {
        return create(shard, ShardCreation.arguments(shard, application, false, nodes, replicas), consensus);
    }

    /** The same for one that begins as a standby: it takes nothing but what its primary sends. */
    public JsonNode createStandby(ShardId shard, String application, List<NodeId> nodes, int replicas) {
        return createStandby(shard, application, nodes, replicas, Consensus.RAFT);
    }

    /** The same with a choice of the consensus engine, which need not be that of the primary. */
    public JsonNode createStandby(
            ShardId shard, String application, List<NodeId> nodes, int replicas, Consensus consensus) {
        return create(shard, ShardCreation.arguments(shard, application, true, nodes, replicas), consensus);
    }

    private JsonNode create(ShardId shard, ObjectNode arguments, Consensus consensus) {
        return new ShardCreation(calls, progress).create(shard, DescriptorJson.putConsensus(arguments, consensus));
    }

    /** What the members of a shard can apply, what its log is at and the newest that all of them have; asked by its leader. */
    public JsonNode surveyVersions(ShardId shard) {
        return new VersionRaise(calls).survey(shard);
    }

    /**
     * Raises the version of the apply function by which a shard's entries are applied, and its feature level; refused while a
     * member does not have it or does not answer. The feature level of {@code meta} is the cluster's: every node has to have it.
     *
     * @param applyVersion empty: the newest that all members have
     * @param dryRun true only to hear who stands against it
     */
    public JsonNode upgradeShard(ShardId shard, OptionalInt applyVersion, boolean dryRun) {
        return new VersionRaise(calls).run(shard, applyVersion, dryRun);
    }

    /**
     * A shard's striped objects, for as long as this is open; to be closed by itself.
     *
     * @throws AdminException if there is no such shard, or it has no leader in time
     */
    public ClusterObjects objects(ShardId shard) {
        return new ClusterObjects(calls, tls, token, shard);
    }

    /** A shard's replication slots, by its leader. */
    public JsonNode slots(ShardId shard) {
        return SlotOperations.ask(calls, shard);
    }

    /**
     * Changes a replication slot.
     *
     * @return its {@code lsn}, from which on the change counts
     * @throws AdminException {@code REFUSED} if it makes no sense, such as a second slot of one name, or a slot that does not exist. A
     *     repeated drop is therefore refused, because it cannot be told from a misspelled name
     */
    public JsonNode changeSlot(ShardId shard, SlotCommand command) {
        ObjectNode arguments = ClusterCalls.none()
                .put("shard", shard.value())
                .put("slot", command.slot())
                .put("operation", command.operation().name())
                .put("lsn", command.lsn().value())
                .put("maxBytes", command.maxBytes())
                .put("target", command.target())
                .put("awaited", command.awaited());
        return calls.onLeader(shard, "slots.change", arguments, calls.deadline());
    }

    /**
     * Has each voter of a shard write and delete a small object at the place of an archive.
     *
     * @return a warning for each follower that cannot, and for each node that did not check
     * @throws AdminException {@code REFUSED} if the leader cannot
     */
    public List<String> checkArchive(ShardId shard, String place) {
        return ArchiveChecks.askVoters(calls, shard, place);
    }

    /**
     * Makes a standby go on by itself: what its primary has and it has not is no part of its log.
     *
     * @return {@code lsn}, the first entry of its own; {@code primary}, how far the primary was when last heard of, if it was
     */
    public JsonNode promoteStandby(ShardId shard) {
        return promote(shard, false);
    }

    /** The same for one that was filled from an archive, and takes nobody's place. */
    public JsonNode promoteRestored(ShardId shard) {
        return promote(shard, true);
    }

    private JsonNode promote(ShardId shard, boolean besides) {
        ObjectNode arguments = ClusterCalls.none().put("shard", shard.value()).put("besides", besides);
        return calls.onLeader(shard, "shard.promote", arguments, calls.deadline());
    }

    /** Makes a standby of a shard: it takes no more appends, and its own standby gets the rest. Answers with its last {@code lsn}. */
    public JsonNode demoteShard(ShardId shard) {
        return calls.onLeader(shard, "shard.demote", ClusterCalls.none().put("shard", shard.value()), calls.deadline());
    }

    /**
     * Compares the log of a former primary with that of the standby that took its place; changes nothing.
     *
     * @throws AdminException {@code REFUSED} if the shard knows of no such standby
     */
    public LogFork findFork(ShardId shard) {
        return ForkOperations.ask(calls, shard);
    }

    /**
     * Makes all replicas of a shard skip an entry that their application cannot apply: it keeps its LSN, its answer is {@link
     * io.quorate.wal.log.ApplyResult#SKIPPED}, the state does not change. Refused if a member applied it, or cannot be asked; no
     * answer or a passed deadline leaves the entry held, and the call is to be repeated.
     */
    public JsonNode skipEntry(ShardId shard, Lsn lsn) {
        return skipEntry(shard, lsn, Set.of());
    }

    /**
     * The same where members are lost for good. If one of them applied the entry and acknowledged that, it is lost all the same.
     *
     * @param givenUp those of these nodes that do not answer need not agree, if the others are a majority of the voters; they are
     *     taken out of the shard
     */
    public JsonNode skipEntry(ShardId shard, Lsn lsn, Set<NodeId> givenUp) {
        return new EntrySkipping(calls, progress).skip(shard, lsn, givenUp, members::remove, calls.deadline());
    }

    /**
     * Entries of a shard of any application, as they lie in its leader's log; see {@link io.quorate.wal.log.ReplicatedLog#tail}.
     * {@code TRUNCATED} if they are not kept any more: the message names the first that is.
     *
     * @param wait at most 10 seconds
     */
    public LogSlice tail(ShardId shard, Lsn from, Duration wait) {
        ObjectNode arguments = ClusterCalls.none()
                .put("shard", shard.value())
                .put("from", from.value())
                .put("waitMillis", wait.toMillis());
        return TailOperations.read(calls.onLeader(shard, "log.tail", arguments, calls.deadline()));
    }

    /** Which of the committed entries from {@code first} to {@code last}, both included, had no effect. */
    public EntryOutcomes outcomes(ShardId shard, Lsn first, Lsn last) {
        return OutcomeOperations.ask(calls, shard, Optional.empty(), first, last);
    }

    /**
     * The same for the reader of a slot. If the reader calls this after each read and before it delivers the entries, it delivers nothing
     * that was committed after the slot was paused.
     *
     * @throws AdminException {@code REFUSED} if the slot is paused, invalidated or dropped
     */
    public EntryOutcomes outcomes(ShardId shard, String slot, Lsn first, Lsn last) {
        return OutcomeOperations.ask(calls, shard, Optional.of(slot), first, last);
    }

    /** Removes a shard with its data and waits until it is gone. */
    public void removeShard(ShardId shard) {
        new ShardRemoval(calls, progress).remove(shard);
    }

    /** A shard's leader as seen by itself, with its members: the status of the shard on the leader's node.
     * For a gossip shard, which has no leader, it is the status of any member, and {@code leads} is false. */
    public JsonNode leader(ShardId shard) {
        return calls.leaderOrMaster(shard, calls.deadline());
    }

    /**
     * Hands leadership to the voter on a node.
     *
     * @throws AdminException INDETERMINATE if it may still come about: see {@link #leader}
     */
    public JsonNode transferLeadership(ShardId shard, NodeId node) {
        return members.transferLeadership(shard, node);
    }

    /**
     * Spreads the leaders of all shards over the nodes: {@code moves}, each with {@code shard}, {@code from}, {@code to}, whether it has
     * {@code moved}, and the {@code error} if it failed.
     */
    public JsonNode balanceLeaders(boolean dryRun) {
        return members.balanceLeaders(dryRun);
    }

    /**
     * Adds the node at an address to a shard: the node joins the cluster if it has not, is brought up to date without being counted
     * anywhere, and votes once it has caught up.
     *
     * @param vote false to leave it an observer
     */
    public void addPeer(ShardId shard, String address, boolean vote) {
        addPeer(shard, address, vote ? Role.VOTER : Role.OBSERVER);
    }

    /** The same in any role. A shard has one witness at most, and the metadata shard none. */
    public void addPeer(ShardId shard, String address, Role role) {
        members.add(shard, address, role);
    }

    /** The members of a shard as its leader has them now, for a conditional change. */
    public ShardMembers members(ShardId shard) {
        return members.members(shard);
    }

    /**
     * Adds or promotes the node at an address, but only while the shard's other members are the expected ones. The leader compares them
     * atomically with each step. The call may be repeated with the same arguments. If it fails half-way, the node may stay an observer.
     *
     * @return the expected members with this change, on which the next change can be made conditional
     * @throws AdminException {@link ShardMembers#CHANGED} if the other members differ, or the node is removed meanwhile; {@code
     *     UNSUPPORTED} if the leader runs a version that cannot compare
     */
    public ShardMembers addPeer(ShardMembers expected, String address, Role role) {
        return members.add(new MemberCondition(expected, MemberCondition.Scope.MEMBERS_AT_LEADER), address, role);
    }

    /**
     * As {@link #removePeer(ShardId, NodeId)}, but only if the shard's members are the expected ones, or those without the node. The
     * leader compares them atomically with the removal.
     *
     * @return the expected members with this change, on which the next change can be made conditional
     * @throws AdminException {@link ShardMembers#CHANGED} if the members differ; {@code UNSUPPORTED} if the leader runs a version that
     *     cannot compare
     */
    public ShardMembers removePeer(ShardMembers expected, NodeId node) {
        return members.remove(new MemberCondition(expected, MemberCondition.Scope.MEMBERS_AT_LEADER), node);
    }

    /**
     * Gives the node at an address the place and role of a shard's member, which may be dead, alive or the leader. The newcomer catches up
     * before it votes, and the timeout counts from its last progress. If the call fails, the shard may have both members or neither until
     * it is repeated.
     *
     * @return the members afterwards
     * @throws AdminException {@code UNKNOWN_PEER} if neither node is a member; {@code REFUSED} if the newcomer has a place of its own in
     *     the shard; {@link ShardMembers#CHANGED} if another caller changes the members meanwhile
     */
    public ShardMembers replacePeer(ShardId shard, NodeId old, String address) {
        MemberCondition asFound = new MemberCondition(members(shard), MemberCondition.Scope.GENERATION);
        return new CompletedChanges(calls, progress)
                .replacePeer(shard, old, address, () -> new PeerReplacement(calls, members, progress, asFound, old)
                        .by(address));
    }

    /**
     * As {@link #replacePeer(ShardId, NodeId, String)}, but only while the members differ from the expected ones by nothing but this
     * replacement. The leader compares them atomically with each step.
     *
     * @throws AdminException {@link ShardMembers#CHANGED} if they differ; {@code UNSUPPORTED} if the leader runs a version that cannot
     *     compare
     */
    public ShardMembers replacePeer(ShardMembers expected, NodeId old, String address) {
        MemberCondition condition = new MemberCondition(expected, MemberCondition.Scope.MEMBERS_AT_LEADER);
        return new PeerReplacement(calls, members, progress, condition, old).by(address);
    }

    /** Makes an observer of a shard a voter, once it has caught up. */
    public void promotePeer(ShardId shard, NodeId node) {
        members.promote(shard, node);
    }

    /**
     * Removes a node from a shard. Leadership leaves it first; refused if the voters that remain, are well and have caught up are no
     * majority.
     */
    public void removePeer(ShardId shard, NodeId node) {
        members.remove(shard, node);
    }

    /** Makes a checkpoint on every member that can be reached; LSN by node. */
    public Map<String, JsonNode> checkpoint(ShardId shard) {
        return new EachReplica(calls, shard, patience).ask("checkpoint", role -> true);
    }

    /** State digests of every member with data that can be reached, by node. */
    public Map<String, JsonNode> digests(ShardId shard) {
        return new EachReplica(calls, shard, patience).ask("digest", Role::holdsData);
    }

    /**
     * Compares the states of a shard's replicas at one position, while the shard serves. A replica that differs from the majority is stopped
     * and set aside. The call lasts as long as the replicas need to read their states, whatever the timeout.
     *
     * @throws AdminException {@code UNKNOWN_SHARD} if the cluster has no such shard; a replica that fails is reported in the result
     */
    public ShardVerification verify(ShardId shard) {
        return VerifyOperations.ask(calls, find(shard), progress);
    }

    /** Does the same for all shards, including the metadata shard, one after the other. */
    public List<ShardVerification> verify() {
        return VerifyOperations.askAll(calls, progress);
    }

    /** Asks the replica on one node, whoever leads, once it has applied an LSN. */
    public Bytes queryNode(String address, ShardId shard, Bytes query, Lsn atLeast) {
        Duration timeout = ClusterCalls.ofOneCall(patience);
        ObjectNode arguments = ClusterCalls.none()
                .put("shard", shard.value())
                .put("query", Base64.getEncoder().encodeToString(query.toArray()))
                .put("atLeastLsn", atLeast.value())
                .put("timeoutMillis", timeout.toMillis());
        JsonNode answer = calls.callChecked(address, "query", arguments, timeout.plus(ClusterCalls.STEP));
        return Bytes.wrap(Base64.getDecoder().decode(answer.path("answer").asText()));
    }

    ClusterCalls calls() {
        return calls;
    }

    Consumer<String> progress() {
        return progress;
    }

    Optional<TlsFiles> tls() {
        return tls;
    }

    Optional<AccessToken> token() {
        return token;
    }

    @Override
    public void close() {
        calls.close();
    }
}
