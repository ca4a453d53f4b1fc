package io.quorate.statemachine.node;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.client.net.library.Library;
import io.quorate.statemachine.cluster.admin.ClusterFounding;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.node.ops.ArchiveChecks;
import io.quorate.statemachine.node.ops.ForkOperations;
import io.quorate.statemachine.node.ops.MembersOperations;
import io.quorate.statemachine.node.ops.OutcomeOperations;
import io.quorate.statemachine.node.ops.TailOperations;
import io.quorate.statemachine.node.ops.VerifyOperations;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.LogFork;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.membership.MembershipView;
import io.quorate.wal.slot.EntryOutcomes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What an operator does with a cluster, over the network: every method may be repeated after any failure and then goes on where it
 * was. Blocking; failures are {@link AdminException}s by name.
 *
 * <p>An instance talks to one cluster: the one given to {@link #bindTo}, or else the one that its seeds name when it is first used.
 * Seeds of different clusters are refused with {@code WRONG_CLUSTER}, and a node of another cluster is treated as one that is down.
 */
@Stable
public final class ClusterAdmin implements AutoCloseable {
    private final ClusterCalls calls;
    private final MemberChanges members;
    private final TypedAdmin typed;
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
        this(
                new ClusterCalls(checkedClient(tls, token), checked(seeds), patience, reach, progress),
                tls,
                token,
                progress);
    }

    /** Creates an admin that closes the given connections. */
    ClusterAdmin(ClusterCalls calls, Optional<TlsFiles> tls, Optional<AccessToken> token, Consumer<String> progress) {
        this.calls = calls;
        this.seeds = calls.seeds();
        this.tls = tls;
        this.token = token;
        this.patience = calls.timeout();
        this.progress = progress;
        this.members = new MemberChanges(calls, patience, progress);
        this.typed = new TypedAdmin(calls, members, patience, progress);
    }

    static List<String> checked(List<String> seeds) {
        if (seeds.isEmpty()) {
            throw new IllegalArgumentException("no address of a node");
        }
        seeds.forEach(NodeAddress::parse);
        return List.copyOf(seeds);
    }

    /** Returns the operations on nodes, shards, slots and leaders, whose results are records. */
    public TypedAdmin typed() {
        return typed;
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
        return calls.find(shard);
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

    /** The topology as a whole, which this changes step by step. */
    @Internal
    public ClusterTopology topology() {
        return new ClusterTopology(this, calls, members);
    }

    /**
     * A shard's striped objects, for as long as this is open; to be closed by itself.
     *
     * @throws AdminException if there is no such shard, or it has no leader in time
     */
    public ClusterObjects objects(ShardId shard) {
        return new ClusterObjects(calls, tls, token, shard);
    }

    /**
     * Has each voter of a shard write and delete a small object at the place of an archive.
     *
     * @return a warning for each follower that cannot, and for each node that did not check
     * @throws AdminException {@code REFUSED} if the leader cannot, if the place has another shard's archive, or if the voters do not
     *     share the directory of a new archive
     */
    public List<String> checkArchive(ShardId shard, String place) {
        return ArchiveChecks.askVoters(calls, shard, place);
    }

    /** Waits until a shard's archive can be restored. Returns a warning if it has failed, or is not that far by the timeout. */
    public Optional<String> awaitArchive(ShardId shard) {
        return ArchiveChecks.awaitFirstCopy(calls, shard);
    }

    /**
     * Compares the log of a former primary with that of the standby that took its place; changes nothing.
     *
     * @throws AdminException {@code REFUSED} if the shard knows of no such standby
     */
    @Internal
    public LogFork findFork(ShardId shard) {
        return ForkOperations.ask(calls, shard);
    }

    /**
     * Entries of a shard of any application, as they lie in its leader's log; see {@link io.quorate.wal.log.ReplicatedLog#tail}.
     * {@code TRUNCATED} if they are not kept any more: the message names the first that is.
     *
     * @param wait at most 10 seconds
     */
    public LogSlice tail(ShardId shard, Lsn from, Duration wait) {
        return TailOperations.read(calls.onLeader(
                LogOps.TAIL,
                new LogOps.Tail(
                        shard, from, Optional.empty(), wait.toMillis(), VersionSupport.FEATURE_LEVELS.newest())));
    }

    /** Which of the committed entries from {@code first} to {@code last}, both included, had no effect. */
    @Internal
    public EntryOutcomes outcomes(ShardId shard, Lsn first, Lsn last) {
        return OutcomeOperations.ask(calls, shard, Optional.empty(), first, last);
    }

    /**
     * The same for the reader of a slot. If the reader calls this after each read and before it delivers the entries, it delivers nothing
     * that was committed after the slot was paused.
     *
     * @throws AdminException {@code REFUSED} if the slot is paused, invalidated or dropped
     */
    @Internal
    public EntryOutcomes outcomes(ShardId shard, String slot, Lsn first, Lsn last) {
        return OutcomeOperations.ask(calls, shard, Optional.of(slot), first, last);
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
        return members.add(new MemberCondition(expected, MemberCondition.Scope.MEMBERS), address, role);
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
        return members.remove(new MemberCondition(expected, MemberCondition.Scope.MEMBERS), node);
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
        return new ShardMove(this, members(shard), old).finishAsFound(address);
    }

    /**
     * As {@link #replacePeer(ShardId, NodeId, String)}, but only while the members differ from the expected ones by nothing but this
     * replacement. The leader compares them atomically with each step.
     *
     * @throws AdminException {@link ShardMembers#CHANGED} if they differ; {@code UNSUPPORTED} if the leader runs a version that cannot
     *     compare
     */
    public ShardMembers replacePeer(ShardMembers expected, NodeId old, String address) {
        return new ShardMove(this, expected, old).finish(address);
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
        LogOps.Query request = new LogOps.Query(shard, query, atLeast, timeout.toMillis());
        return calls.callChecked(address, LogOps.QUERY, request, timeout.plus(ClusterCalls.STEP))
                .answer();
    }

    MemberChanges memberChanges() {
        return members;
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

    /**
     * Creates a shard of an application that keeps its own state, and starts it from existing files. A call that failed halfway may be
     * repeated with the same files. If a member refuses the files, the name is free again.
     *
     * @param directory holds what the application's save would write; it is only read, and must not change meanwhile
     * @param application gives its name and the version with which the shard begins
     * @param nodes where; empty lets the cluster choose {@code replicas} nodes
     * @throws IOException if the files cannot be read, or a member cannot open them
     * @throws AdminException {@code EXISTS} or {@code COMPLETE} if the shard exists; its data stays
     */
    public void createShardFrom(
            Path directory,
            ShardId shard,
            Application application,
            List<NodeId> nodes,
            int replicas,
            Consensus consensus)
            throws IOException {
        FileImport.run(shard, application.name(), application.version(), directory, archive -> {
            ShardRestore restore =
                    new ShardRestore(this, archive, Optional.empty(), ArchiveRestore.Until.END, (lsn, bytes) -> {});
            ShardRecord reserved = restore.reserve(
                    shard,
                    nodes,
                    replicas,
                    consensus,
                    RestoreProgress.ofFiles(directory, application.name(), application.version()));
            if (reserved.firstState().isEmpty()) {
                throw new AdminException(AdminError.EXISTS, "shard " + shard + " exists, created as a standby");
            }
            try {
                restore.load(reserved);
            } catch (IOException e) {
                restore.releaseIfRefused(reserved, e);
                throw e;
            }
            return restore.open(reserved);
        });
    }

    /** Checks the libraries first, because loading the client's class needs them. */
    private static AdminClient checkedClient(Optional<TlsFiles> tls, Optional<AccessToken> token) {
        Library.JACKSON.checkForClient();
        if (tls.isPresent()) {
            Library.RATIS_THIRDPARTY.checkForClient();
        }
        return new AdminClient(tls, token);
    }
}
