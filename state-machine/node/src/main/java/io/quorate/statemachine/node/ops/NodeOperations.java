package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.cluster.controller.ClusterOperations;
import io.quorate.statemachine.cluster.controller.NodeRegistry;
import io.quorate.statemachine.cluster.controller.RosterOperations;
import io.quorate.statemachine.cluster.controller.RouteOperations;
import io.quorate.statemachine.cluster.controller.SkipOperations;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.AdminBinding;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.AdminRecipient;
import io.quorate.statemachine.cluster.rpc.AdminSender;
import io.quorate.statemachine.cluster.rpc.ExpectedMembers;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.identity.DataDirectoryException;
import io.quorate.statemachine.identity.NodeIdentity;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.AdminHandler;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.ship.StandbyShippers;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operations of one node, by name. What changes something is noted in the log with the caller's name: as it was understood, on
 * one line and cut, so that no caller can write lines of its own there. Called by threads that may block.
 */
public final class NodeOperations implements AdminHandler {
    private static final Logger log = LoggerFactory.getLogger(NodeOperations.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    /** What a control character, or one that some viewers take for a line's end, cannot leave as it is. */
    private static final ObjectWriter ON_ONE_LINE = JSON.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

    private static final int MOST_AUDITED = 4 << 10;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private final LocalNode node;
    private final AccessControl access;
    private final OperationRoles roles;
    private final AuthorityOperations authority;
    private final OpenFailures unopened = new OpenFailures(System::nanoTime);
    private final ApplicationCatalog applications;
    private final Map<String, Function<JsonNode, JsonNode>> reads = new ConcurrentHashMap<>();
    private final Map<String, Function<JsonNode, JsonNode>> changes = new ConcurrentHashMap<>();
    private final StatusOperation status;

    public NodeOperations(
            LocalNode node,
            ApplicationCatalog applications,
            PreloadOperations preloads,
            StandbyShippers shippers,
            AccessControl access) {
        this.node = node;
        this.access = access;
        this.roles = new OperationRoles(node);
        this.authority = new AuthorityOperations(node);
        this.applications = applications;
        reads.put("hello", arguments -> hello());
        this.status = new StatusOperation(node, unopened, access);
        serve(StatusRequest.STATUS, status::answer);
        reads.put("digest", this::digest);
        reads.put("query", this::query);
        reads.put("versions.survey", arguments -> VersionOperations.survey(shard(arguments)));
        changes.put(
                "versions.raise",
                arguments -> VersionOperations.raise(shard(arguments), arguments, timeout(arguments)));
        reads.put("slots.list", arguments -> SlotOperations.list(shard(arguments)));
        changes.put(
                "slots.change", arguments -> SlotOperations.change(shard(arguments), arguments, timeout(arguments)));
        reads.put("objects.list", arguments -> ObjectOperations.list(shard(arguments), arguments, timeout(arguments)));
        changes.put(
                "objects.change",
                arguments -> ObjectOperations.change(shard(arguments), arguments, timeout(arguments)));
        changes.put(
                "shard.promote",
                arguments -> StandbyOperations.promote(shard(arguments), arguments, timeout(arguments)));
        changes.put(
                "shard.demote", arguments -> StandbyOperations.demote(shard(arguments), arguments, timeout(arguments)));
        reads.put(AdminProtocol.SHARD_FORK, arguments -> ForkOperations.answer(shard(arguments), shippers));
        SnapshotOperations snapshots = new SnapshotOperations();
        reads.put("snapshot.begin", arguments -> snapshots.begin(shard(arguments), timeout(arguments)));
        reads.put("snapshot.read", snapshots::read);
        reads.put("snapshot.end", snapshots::end);
        reads.put("log.tail", arguments -> TailOperations.tail(shard(arguments), arguments));
        reads.put(AdminProtocol.LOG_OUTCOMES, arguments -> OutcomeOperations.answer(shard(arguments), arguments));
        reads.put("entry.look", arguments -> EntryOperations.look(shards(), arguments));
        reads.put("skips.list", arguments -> skips().list(arguments));
        reads.put("skips.look", arguments -> skips().look(arguments));
        changes.put("skips.propose", arguments -> skips().propose(arguments));
        changes.put("skips.conclude", arguments -> skips().conclude(arguments));
        changes.put("entry.hold", arguments -> EntryOperations.hold(shardsOfMeant(arguments), arguments));
        changes.put("entry.settle", arguments -> EntryOperations.settle(shardsOfMeant(arguments), arguments));
        reads.put(AdminProtocol.MEMBERS, arguments -> MembersOperations.answer(node));
        reads.put("nodes.list", arguments -> nodes().list());
        reads.put("nodes.standing", arguments -> nodes().standing(arguments));
        changes.put("nodes.register", arguments -> nodes().register(arguments));
        changes.put("nodes.place", arguments -> nodes().place(arguments));
        changes.put("nodes.use", arguments -> nodes().use(arguments));
        changes.put("nodes.remove", arguments -> nodes().remove(arguments));
        changes.put("node.dismiss", this::dismiss);
        reads.put("routes.list", arguments -> RouteOperations.list(new MetadataShard(metadata())));
        changes.put("routes.change", arguments -> RouteOperations.change(new MetadataShard(metadata()), arguments));
        reads.put("shards.list", arguments -> cluster().listShards(arguments));
        changes.put("cluster.join", this::joinCluster);
        changes.put("cluster.seed", arguments -> cluster().seed(arguments));
        changes.put("shards.create", arguments -> cluster().createShard(arguments));
        changes.put("shards.remove", arguments -> cluster().removeShard(arguments));
        changes.put("shards.members", arguments -> cluster().noteMembers(arguments));
        changes.put("shards.touch", arguments -> cluster().touchShard(arguments));
        changes.put("shards.choose", arguments -> PreloadOperations.choose(new MetadataShard(metadata()), arguments));
        changes.put("preload.begin", arguments -> preloads.begin(shardsOfMeant(arguments), arguments));
        changes.put(AdminProtocol.ARCHIVE_CHECK, arguments -> ArchiveChecks.probe(preloads.archives(), arguments));
        reads.put("preload.look", preloads::look);
        changes.put("preload.seal", arguments -> PreloadOperations.seal(shardsOfMeant(arguments), arguments));
        reads.put(AdminProtocol.ENGINE_CHECK, this::checkEngine);
        changes.put("shard.open", this::openShard);
        changes.put("shard.lead", this::leadShard);
        changes.put("shard.close", this::closeShard);
        changes.put("peer.put", this::putPeer);
        changes.put("peer.remove", this::removePeer);
        changes.put("leader.transfer", this::transfer);
        changes.put(
                AdminProtocol.ROSTER_CHANGE,
                arguments -> RosterOperations.change(new MetadataShard(metadata()), arguments));
        ReplicaOperations replicas = new ReplicaOperations(this::shardsOfMeant, this::closeShard);
        changes.put(AdminProtocol.ROSTER_PUT, arguments -> await("change of replicas", replicas.configure(arguments)));
        changes.put(
                AdminProtocol.HAND_OVER,
                arguments -> await("handover", replicas.handOver(arguments, timeout(arguments))));
        changes.put(AdminProtocol.ROSTER_DROP, replicas::drop);
        changes.put("checkpoint", this::checkpoint);
        reads.put("verify", arguments -> VerifyOperations.answer(shards(), replica(arguments), arguments));
    }

    private <Q, R> void serve(AdminOperation<Q, R> operation, Function<Q, R> handler) {
        add(
                operation.name(),
                json -> AdminJson.write(handler.apply(AdminJson.read(json, operation.request()))),
                operation.audited());
    }

    /** Adds a module's operation, and returns what removes it. */
    Runnable add(String operation, Function<JsonNode, JsonNode> handler, boolean audited) {
        if (reads.containsKey(operation) || changes.containsKey(operation)) {
            throw new IllegalStateException(
                    "node " + node.identity().node() + " serves the operation '" + operation + "' already");
        }
        Map<String, Function<JsonNode, JsonNode>> table = audited ? changes : reads;
        table.put(operation, handler);
        return () -> table.remove(operation);
    }

    public AuthorityOperations authority() {
        return authority;
    }

    OperationRoles roles() {
        return roles;
    }

    Set<String> names() {
        Set<String> names = new TreeSet<>(reads.keySet());
        names.addAll(changes.keySet());
        return names;
    }

    @Override
    public CompletableFuture<Bytes> call(String operation, Bytes json, Optional<String> principal) {
        Optional<AccessRole> role = access.isEnforced() ? Optional.empty() : Optional.of(AccessRole.NODE);
        return callAs(new Caller(principal.orElse("anonymous"), principal.isPresent(), role), operation, json);
    }

    @Override
    public CompletableFuture<Bytes> callAs(Caller caller, String operation, Bytes json) {
        Function<JsonNode, JsonNode> change = changes.get(operation);
        Function<JsonNode, JsonNode> run = change != null ? change : reads.get(operation);
        if (run == null) {
            return CompletableFuture.failedFuture(new AdminException(
                    "UNKNOWN_OPERATION", "no operation '" + operation + "' on this node; is it of an older version?"));
        }
        try {
            JsonNode arguments = JSON.readTree(json.utf8());
            boolean operator = caller.has(AccessRole.OPERATOR);
            if (!operator) {
                access.require(caller, roles.needed(operation, arguments), "'" + operation + "'");
            }
            if (!AdminProtocol.FOR_ANY_CLUSTER.contains(operation)) {
                AdminBinding.clusterIn(arguments).ifPresent(this::checkCluster);
            }
            AdminRecipient.check(arguments, node.identity().node(), node.address());
            node.host()
                    .ifPresent(host -> AdminSender.check(
                            arguments, host.authority().facts().lost()));
            if (change != null && operator) { // A writer only confirms slots, and could flood the log with that.
                access.audit(caller, operation + " " + audited(arguments));
            }
            return CompletableFuture.completedFuture(Bytes.utf8(
                    authority.around(operation, () -> run.apply(arguments)).toString()));
        } catch (JsonProcessingException e) {
            return CompletableFuture.failedFuture(new AdminException("INVALID", "arguments are no JSON", e));
        } catch (PermissionDeniedException e) {
            return CompletableFuture.failedFuture(
                    new AdminException(PermissionDeniedException.ERROR, e.getMessage(), e));
        } catch (AdminException e) {
            return CompletableFuture.failedFuture(e);
        } catch (UncheckedIOException | DataDirectoryException | StateStoreException | LinkageError e) {
            log.warn("[{}] '{}' failed", node.identity().node(), operation, e);
            return CompletableFuture.failedFuture(new AdminException(
                    "FAILED",
                    "'" + operation + "' failed on node " + node.identity().node() + ": " + NodeProblems.describe(e),
                    e));
        }
    }

    private static String audited(JsonNode arguments) throws JsonProcessingException {
        String text = ON_ONE_LINE.writeValueAsString(arguments);
        return text.length() <= MOST_AUDITED
                ? text
                : text.substring(0, MOST_AUDITED) + "... (" + text.length() + " characters)";
    }

    private JsonNode hello() {
        NodeIdentity self = node.identity();
        ObjectNode answer = DescriptorJson.object();
        answer.set("featureLevels", DescriptorJson.write(VersionSupport.FEATURE_LEVELS));
        node.dismissal().ifPresent(why -> answer.put("dismissed", why));
        node.startFailure().ifPresent(why -> answer.put(NodeProblems.PROBLEM, why));
        return answer.put("node", self.node().value())
                .put("peer", self.peer().toString())
                .put("address", node.address())
                .put("run", node.run())
                .put("cluster", self.cluster().map(ClusterId::toString).orElse(null));
    }

    private void checkCluster(ClusterId meant) {
        Optional<ClusterId> mine = node.identity().cluster();
        if (mine.isPresent() && !mine.get().equals(meant)) {
            throw new AdminException(
                    AdminBinding.WRONG_CLUSTER,
                    "node " + node.identity().node() + " is part of cluster " + mine.get() + ", not of " + meant);
        }
    }

    private JsonNode joinCluster(JsonNode arguments) {
        ClusterId cluster = DescriptorJson.parse(() -> ClusterId.parse(DescriptorJson.text(arguments, "cluster")));
        node.join(cluster);
        return hello();
    }

    private ShardHost shards() {
        node.dismissal().ifPresent(why -> {
            throw new AdminException(LocalNode.DISMISSED, why);
        });
        return node.host()
                .orElseThrow(
                        () -> new AdminException(
                                "NOT_INITIALIZED",
                                node.startFailure()
                                        .map(why -> "node " + node.identity().node() + " " + why)
                                        .orElse(
                                                "this node is not part of a cluster yet; run 'quorate init' or 'quorate peers add'")));
    }

    /** {@code {peer}}: the cluster removed this node, which serves nothing. */
    private JsonNode dismiss(JsonNode arguments) {
        checkMeant(arguments);
        List<String> served = shards().all().stream()
                .map(shard -> shard.descriptor().shard().value())
                .toList();
        if (!served.isEmpty()) {
            throw new AdminException("REFUSED", "node " + node.identity().node() + " serves " + served);
        }
        node.dismiss(NodeRecord.textOfRemoved(node.identity().peer()));
        return hello();
    }

    /** Of those that have the same address one after the other, only one is meant: {@code {peer?}}. */
    private void checkMeant(JsonNode arguments) {
        String self = node.identity().peer().toString();
        String meant = arguments.path("peer").asText(self);
        if (!meant.equals(self)) {
            throw new AdminException(
                    AdminProtocol.EARLIER_LIFE,
                    "the node at " + node.address() + " is " + self + " by now, not " + meant);
        }
    }

    /** A promise, or what was learned, is of one life of a disk. */
    private ShardHost shardsOfMeant(JsonNode arguments) {
        checkMeant(arguments);
        return shards();
    }

    private HostedShard metadata() {
        return shards().find(MetadataShard.ID)
                .filter(shard -> shard.status().leads())
                .orElseThrow(() -> new AdminException("NOT_LEADER", "this node does not lead the metadata shard"));
    }

    private ClusterOperations cluster() {
        return new ClusterOperations(
                new MetadataShard(metadata()),
                applications,
                shards().authority().facts());
    }

    private NodeRegistry nodes() {
        return new NodeRegistry(new MetadataShard(metadata()));
    }

    private SkipOperations skips() {
        return new SkipOperations(new MetadataShard(metadata()));
    }

    /** Returns a replica for an operation that needs a total order. */
    private HostedShard shard(JsonNode arguments) {
        HostedShard shard = replica(arguments);
        if (shard.ordering() == Ordering.PER_ORIGIN) {
            throw AdminProtocol.needsLeader(shard.descriptor().shard());
        }
        return shard;
    }

    private HostedShard replica(JsonNode arguments) {
        ShardId shard = DescriptorJson.parse(() -> new ShardId(DescriptorJson.text(arguments, "shard")));
        return shards().find(shard)
                .orElseThrow(() -> new AdminException("UNKNOWN_SHARD", "no shard '" + shard + "' on this node"));
    }

    private JsonNode digest(JsonNode arguments) {
        StateDigest digest = await("digest", replica(arguments).digest());
        return DescriptorJson.object()
                .put("lsn", digest.position().lsn().value())
                .put("index", digest.position().index())
                .put("sha256", digest.sha256())
                .put("keys", digest.keys());
    }

    /** Asks this replica itself, once it has applied an LSN: {@code {shard, query, atLeastLsn}}, query and answer in base 64. */
    private JsonNode query(JsonNode arguments) {
        Bytes query = DescriptorJson.parse(
                () -> Bytes.wrap(Base64.getDecoder().decode(DescriptorJson.text(arguments, "query"))));
        Lsn atLeast =
                DescriptorJson.parse(() -> new Lsn(arguments.path("atLeastLsn").asLong()));
        QueryResult result = await(
                "query", replica(arguments).query(query, new ReadConsistency.Session(atLeast), timeout(arguments)));
        return DescriptorJson.object()
                .put("lsn", result.applied().value())
                .put("answer", Base64.getEncoder().encodeToString(result.value().toArray()));
    }

    /** A descriptor: refused if this node lacks its engine, or that engine refuses its members or options. */
    private JsonNode checkEngine(JsonNode arguments) {
        try {
            shards().checkEngine(DescriptorJson.readDescriptor(arguments));
        } catch (IllegalArgumentException e) {
            throw new AdminException("REFUSED", e.getMessage(), e);
        }
        return DescriptorJson.object();
    }

    /**
     * A command of an earlier build drops the engine from the descriptor, and so opens a Raft replica of a shard that has another
     * engine. No Raft group of that id exists, so the replica stays empty.
     */
    private void removeStrayReplica(ShardDescriptor wanted) throws IOException {
        Optional<ShardDescriptor> stray = shards().find(wanted.shard())
                .filter(replica -> replica.status().applied().equals(Lsn.ZERO))
                .map(HostedShard::descriptor)
                .filter(found -> found.groupId().equals(wanted.groupId()))
                .filter(found -> found.consensus().equals(Consensus.RAFT));
        if (stray.isPresent() && !wanted.consensus().equals(Consensus.RAFT)) {
            shards().remove(stray.get());
        }
    }

    /** A descriptor with {@code found} and {@code firstState?}, and with {@code peer?}: whom it is meant for. */
    private JsonNode openShard(JsonNode arguments) {
        ShardDescriptor descriptor = DescriptorJson.readDescriptor(arguments);
        checkMeant(arguments);
        try {
            if (arguments.path("found").asBoolean()) {
                shards().found(descriptor, ShardRecord.firstStateIn(arguments));
            } else {
                removeStrayReplica(descriptor);
                shards().join(descriptor, ShardRecord.firstStateIn(arguments));
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException | StateStoreException | LinkageError e) {
            String why = NodeProblems.describe(e);
            unopened.failed(descriptor.shard(), "cannot be opened: " + why);
            throw new AdminException(
                    "FAILED",
                    "shard " + descriptor.shard() + " cannot be opened: " + why + " (on node "
                            + node.identity().node() + ")",
                    e);
        }
        unopened.clear(descriptor.shard());
        return DescriptorJson.object().put("opened", descriptor.shard().value());
    }

    /** A descriptor: the first election of this life is begun by this node, at once. A no-op where there has been one. */
    private JsonNode leadShard(JsonNode arguments) {
        ShardDescriptor descriptor = DescriptorJson.readDescriptor(arguments);
        shards().leadFirst(descriptor.groupId());
        return DescriptorJson.object().put("campaigns", descriptor.shard().value());
    }

    /** A descriptor: a later life of the shard stays. */
    private JsonNode closeShard(JsonNode arguments) {
        AdminRecipient.checkUnambiguous(arguments, shards().addresses().nodesAt(node.address()));
        ShardDescriptor descriptor = DescriptorJson.readDescriptor(arguments);
        ShardId shard = descriptor.shard();
        if (arguments.has(AdminProtocol.ABSENT_AT)) {
            shards().find(shard)
                    .ifPresent(replica -> checkNotReadmitted(
                            replica, arguments.path(AdminProtocol.ABSENT_AT).asLong()));
        }
        try {
            shards().remove(descriptor);
        } catch (IOException e) {
            throw new AdminException("FAILED", "shard " + shard + " cannot be removed: " + NodeProblems.describe(e), e);
        }
        unopened.clear(shard);
        return DescriptorJson.object().put("removed", shard.value());
    }

    /** A replica that is a member by a configuration after its removal has been added again, and its data is needed. */
    private static void checkNotReadmitted(HostedShard replica, long absentAt) {
        LogStatus status = replica.status();
        if (status.appliedIndex() > absentAt
                && status.peers().stream().anyMatch(peer -> peer.id().equals(status.self()))) {
            throw new AdminException(
                    AdminProtocol.MEMBERS_CHANGED,
                    "node " + status.self().node() + " has been added to shard "
                            + replica.descriptor().shard() + " again");
        }
    }

    /** {@code {shard, peer, told?, expected?, consensus?, consensusOptions?}}, with the LSNs of the skipped entries that the peer was told of. */
    private JsonNode putPeer(JsonNode arguments) {
        Peer peer = DescriptorJson.readPeer(arguments.path("peer"));
        HostedShard shard = shard(arguments);
        if (!DescriptorJson.readConsensus(arguments).equals(shard.descriptor().consensus())) {
            throw new AdminException(
                    "REFUSED",
                    "shard " + shard.descriptor().shard() + " has consensus engine "
                            + shard.descriptor().consensus()
                            + ", which the caller did not name; repeat this with a newer 'quorate' command");
        }
        EntryOperations.checkTold(shards(), shard.descriptor().groupId(), arguments.path("told"));
        Duration timeout = timeout(arguments);
        await(
                "change of members",
                ExpectedMembers.read(arguments, shard.descriptor())
                        .map(expected -> shard.membership().put(peer, expected, timeout))
                        .orElseGet(() -> shard.membership().put(peer, timeout)));
        return DescriptorJson.write(peer);
    }

    private JsonNode removePeer(JsonNode arguments) {
        PeerId peer = DescriptorJson.parse(() -> PeerId.parse(DescriptorJson.text(arguments, "peer")));
        HostedShard shard = shard(arguments);
        Duration timeout = timeout(arguments);
        await(
                "removal",
                ExpectedMembers.read(arguments, shard.descriptor())
                        .map(expected -> shard.membership().remove(peer, expected, timeout))
                        .orElseGet(() -> shard.membership().remove(peer, timeout)));
        return DescriptorJson.object().put("removed", peer.toString());
    }

    private JsonNode transfer(JsonNode arguments) {
        PeerId target = DescriptorJson.parse(() -> PeerId.parse(DescriptorJson.text(arguments, "target")));
        await("transfer", shard(arguments).membership().transferLeadership(target, timeout(arguments)));
        return DescriptorJson.object().put("leader", target.toString());
    }

    private JsonNode checkpoint(JsonNode arguments) {
        return DescriptorJson.object()
                .put(
                        "lsn",
                        await("checkpoint", replica(arguments).checkpoint(timeout(arguments)))
                                .value());
    }

    static Duration timeout(JsonNode arguments) {
        long millis = arguments.path("timeoutMillis").asLong(DEFAULT_TIMEOUT.toMillis());
        if (millis < 1 || millis > AdminProtocol.MOST_TIMEOUT.toMillis()) {
            throw new AdminException(
                    "INVALID",
                    "timeoutMillis " + millis + " is not 1 to " + AdminProtocol.MOST_TIMEOUT.toMillis()
                            + "; call again");
        }
        return Duration.ofMillis(millis);
    }

    private static String nameOf(MembershipException.Fate fate) {
        return switch (fate) {
            case REFUSED -> "REFUSED";
            case PASSING -> "NOT_LEADER";
            case BUSY -> AdminProtocol.CHANGING;
            case MEMBERS_CHANGED -> AdminProtocol.MEMBERS_CHANGED;
            case INDETERMINATE -> "INDETERMINATE";
        };
    }

    private static <T> T await(String what, CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            String name = "FAILED";
            if (e.getCause() instanceof MembershipException failure) {
                name = nameOf(failure.fate());
            }
            throw new AdminException(
                    name,
                    what + ": "
                            + (name.equals("FAILED")
                                    ? NodeProblems.describe(e.getCause())
                                    : e.getCause().getMessage()),
                    e);
        }
    }

    StatusOperation status() {
        return status;
    }
}
