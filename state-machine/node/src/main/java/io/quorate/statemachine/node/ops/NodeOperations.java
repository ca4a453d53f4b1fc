package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.access.ShardRoles;
import io.quorate.statemachine.cluster.controller.ClusterOperations;
import io.quorate.statemachine.cluster.controller.NodeRegistry;
import io.quorate.statemachine.cluster.controller.RosterOperations;
import io.quorate.statemachine.cluster.controller.RouteOperations;
import io.quorate.statemachine.cluster.controller.ShardCensus;
import io.quorate.statemachine.cluster.controller.SkipOperations;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.AdminJson;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Digest;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.Credential;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.PendingOps;
import io.quorate.statemachine.cluster.protocol.RepairOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.protocol.ShardRequest;
import io.quorate.statemachine.cluster.protocol.SkipOps;
import io.quorate.statemachine.cluster.rpc.AdminBinding;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.AdminRecipient;
import io.quorate.statemachine.cluster.rpc.AdminSender;
import io.quorate.statemachine.cluster.rpc.ExpectedMembers;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.host.SlotStatus;
import io.quorate.statemachine.identity.DataDirectoryException;
import io.quorate.statemachine.identity.NodeIdentity;
import io.quorate.statemachine.lineage.HostedView;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.replica.LogChain;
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
import io.quorate.wal.codec.Encoder;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operations of one node, by name. What changes something is noted in the log with the caller's name: as it was understood, on
 * one line and cut, so that no caller can write lines of its own there. Called by threads that may block.
 */
public final class NodeOperations implements AdminHandler {
    private static final Logger log = LoggerFactory.getLogger(NodeOperations.class);
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            // A table of field names would keep those of every request.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build());
    /** What a control character, or one that some viewers take for a line's end, cannot leave as it is. */
    private static final ObjectWriter ON_ONE_LINE = JSON.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

    private static final int MOST_AUDITED = 4 << 10;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private record Served(AdminOperation<?, ?> operation, BiFunction<JsonNode, Caller, JsonNode> handler) {}

    private interface ShardHandler<Q, R> {
        R apply(HostedShard shard, Q request, Duration timeout);
    }

    private final LocalNode node;
    private final AccessControl access;

    private final AuthorityOperations authority;
    private volatile ExpectedModules expected = ExpectedModules.NONE;
    private final OpenFailures unopened = new OpenFailures(System::nanoTime);
    private final ApplicationCatalog applications;
    private final ShardCensus census = new ShardCensus();
    private final Map<String, Served> served = new ConcurrentHashMap<>();
    private final StatusOperation status;
    private final RoomOperations room;
    private final UnreadSlots unread = new UnreadSlots();

    public NodeOperations(
            LocalNode node,
            ApplicationCatalog applications,
            PreloadOperations preloads,
            StandbyShippers shippers,
            AccessControl access,
            AdminClient nodes) {
        this.node = node;
        this.room = new RoomOperations(node, this::shards, nodes);
        this.access = access;

        this.authority = new AuthorityOperations(node);
        this.applications = applications;
        this.status = new StatusOperation(node, unopened, access);
        serve(StatusRequest.STATUS, status::answer);
        serve(NodeOps.HELLO, request -> hello());
        serve(NodeOps.MEMBERS, request -> MembersOperations.answer(node));
        serve(NodeOps.JOIN, this::joinCluster);
        serve(NodeOps.DISMISS, this::dismiss);
        register(NodeOps.CHECK_OPERATOR, (call, asker) -> {
            AdminJson.read(call, Credential.class).requireOperator(access, asker);
            return EMPTY;
        });
        serve(
                LogOps.CHECK_ARCHIVE,
                request -> ArchiveChecks.probe(preloads.archives(), request, node, shippers.archives()));
        serve(LogOps.COMPLETE_ARCHIVES, request -> ArchiveEndings.complete(shard(request), request, shippers));
        status().report(() ->
                shippers.archives().damaged().stream().map(ArchiveFindings::of).toList());
        serveMetadata();
        serveReplicas(preloads);
        serveLogs(shippers);
        LineageOperations.addTo(this, node);
        new DifferenceOperations(node, this::shards).addTo(this);
        status().report(() -> VerifyOperations.findings(node));
        status().report(() ->
                unread.findings(node.host().map(ShardHost::all).orElse(List.of()), System.currentTimeMillis()));
        status().report(() -> TimeFindings.of(node));
        status().report(() -> MigrationFindings.of(node));
        status().report(() -> TableFindings.of(node));
        status().report(new RouteFindings(node, nodes, status::metadataAfter)::findings);
    }

    private void serveMetadata() {
        serve(NodeOps.LIST, request -> nodes().list());
        serve(NodeOps.STANDING, request -> nodes().standing(request.peer()));
        serve(NodeOps.REGISTER, request -> {
            NodeRecord registered = nodes().register(request);
            shards().addressExchange().ifPresent(exchange -> exchange.introduce(registered.address())
                    .join());
            return registered;
        });
        serve(NodeOps.PLACE, request -> nodes().place(request));
        serve(NodeOps.USE, request -> nodes().use(request));
        serve(NodeOps.REMOVE, request -> nodes().remove(request));
        serve(NodeOps.FORMED, request -> cluster().formed());
        serve(NodeOps.MARK_FORMED, request -> cluster().markFormed());
        serve(ShardOps.SEED, request -> cluster().seed(request));
        serve(ShardOps.LIST, request -> cluster().listShards(request));
        serve(ShardOps.CREATE, request -> cluster().createShard(request));
        serve(ShardOps.REMOVE, request -> cluster().removeShard(request.shard(), request.group()));
        serve(ShardOps.TOUCH, request -> cluster().touchShard(request.shard()));
        serve(ShardOps.NOTE_MEMBERS, request -> cluster().noteMembers(request));
        serve(ShardOps.VACATE, request -> cluster().vacate(request));
        serve(
                ShardOps.CHOOSE,
                choice -> PreloadOperations.choose(metadata(), choice.descriptor(), choice.firstState()));
        serve(ShardOps.ROUTES, request -> RouteOperations.list(metadata()));
        serve(ShardOps.CHANGE_ROUTE, request -> RouteOperations.change(metadata(), request));
        serve(MemberOps.CHANGE_ROSTER, request -> RosterOperations.change(metadata(), request));
        serve(SkipOps.LIST, request -> skips().list(request));
        serve(SkipOps.LOOK, request -> skips().look(request));
        serve(SkipOps.PROPOSE, request -> skips().propose(request));
        serve(SkipOps.CONCLUDE, request -> skips().conclude(request));
    }

    private void serveReplicas(PreloadOperations preloads) {
        serve(NodeOps.SPACE, room::space);
        serve(ShardOps.CHECK_ENGINE, this::checkEngine);
        serve(ShardOps.OPEN, this::openShard);
        serve(ShardOps.LEAD, this::leadShard);
        add(ShardOps.CLOSE, (request, call) -> closeShard(request, call));
        serve(ShardOps.PRELOAD, request -> preloads.begin(shardsOfMeant(request.peer()), request));
        serve(ShardOps.POLL_PRELOAD, preloads::look);
        serve(
                ShardOps.SEAL_PRELOAD,
                load -> PreloadOperations.seal(shardsOfMeant(load.peer()), load.descriptor(), node.levelCeiling()));
        serve(SkipOps.HALTED, request -> EntryOperations.look(shards(), request.group()));
        serve(SkipOps.HOLD, skip -> EntryOperations.hold(shardsOfMeant(skip.peer()), skip.group(), skip.mark()));
        serve(SkipOps.SETTLE, skip -> EntryOperations.settle(shardsOfMeant(skip.peer()), skip.group(), skip.mark()));
        onShard(MemberOps.PUT, this::putPeer);
        onShard(MemberOps.REMOVE, this::removePeer);
        onShard(MemberOps.TRANSFER, this::transfer);
        ReplicaOperations replicas = new ReplicaOperations(this::shardsOfMeant);
        serve(MemberOps.PUT_ROSTER, request -> await("change of replicas", replicas.configure(request)));
        add(MemberOps.HAND_OVER, (request, call) -> await("handover", replicas.handOver(request, timeout(call))));
        add(
                MemberOps.DROP,
                (drop, call) -> replicas.drop(
                        drop,
                        warrant -> remove(drop.descriptor(), call, () -> shards().remove(drop.descriptor(), warrant))));
    }

    private void serveLogs(StandbyShippers shippers) {
        add(LogOps.QUERY, (request, call) -> query(request, timeout(call)));
        add(
                LogOps.CHECKPOINT,
                (request, call) ->
                        new Logged(await("checkpoint", replica(request.shard()).checkpoint(timeout(call)))));
        serve(LogOps.DIGEST, this::digest);
        onShard(PendingOps.COUNT, PendingOperations::count);
        onShard(
                PendingOps.SAVE,
                (shard, request, timeout) -> PendingOperations.save(
                        shard,
                        request,
                        timeout,
                        node.identity().node(),
                        shards().space().undelivered()));
        serve(LogOps.VERIFY, request -> VerifyOperations.answer(shards(), replica(request.shard()), request));
        serve(LogOps.TAIL, request -> TailOperations.tail(shard(request), request));
        serve(LogOps.OUTCOMES, request -> OutcomeOperations.answer(shard(request), request, unread));
        serve(LogOps.CHANGES, request -> ChangeOperations.answer(shard(request), request));
        serve(LogOps.NUMBERING, request -> ChangeOperations.numbering(shard(request)));
        serve(LogOps.VERSIONS, request -> VersionOperations.survey(shard(request)));
        onShard(
                LogOps.RAISE,
                (shard, request, timeout) -> VersionOperations.raise(shard, request, timeout, node.levelCeiling()));
        serve(LogOps.SLOTS, request -> new LogOps.Slots(SlotOperations.list(shard(request))));
        serve(LogOps.SLOT_USE, request -> SlotOperations.use(shard(request), request.slot()));
        onShard(
                LogOps.CHANGE_SLOT,
                (shard, request, timeout) ->
                        SlotOperations.change(shard, request, timeout, node.lineage(), shippers, room));
        onShard(LogOps.OBJECTS, ObjectOperations::list);
        onShard(
                LogOps.CHANGE_OBJECT,
                (shard, request, timeout) -> ObjectOperations.change(shard, request, timeout, node.lineage()));
        onShard(LogOps.BAN, (shard, request, timeout) -> StandbyOperations.banPromotion(shard, timeout));
        onShard(LogOps.PROMOTE, (shard, request, timeout) -> {
            if (!request.besides()) {
                RestoreMarks.separateUnopenedCopy(node, shard);
            }
            return StandbyOperations.promote(shard, request, timeout, node.lineage());
        });
        onShard(
                LogOps.DEMOTE,
                (shard, request, timeout) -> StandbyOperations.demote(shard, request, timeout, node.lineage()));
        onShard(HandOverOps.STATE, (shard, request, timeout) -> HandOverOperations.state(shard, timeout));
        onShard(HandOverOps.DEMOTE, HandOverOperations::demote);
        onShard(HandOverOps.INHERIT, HandOverOperations::inherit);
        onShard(HandOverOps.CHANGE_KEYS, HandOverOperations::changeKeys);
        serve(HandOverOps.TRIMS, request -> HandOverOperations.trims(shard(request)));
        serve(LogOps.FORK, request -> ForkOperations.answer(shard(request), shippers, node.lineage()));
        serve(LogOps.HELD, request -> ForkOperations.held(shard(request), request.last(), shippers, node.lineage()));
        SnapshotOperations snapshots =
                new SnapshotOperations(() -> shards().executors().threads());
        onShard(LogOps.BEGIN_SNAPSHOT, (shard, request, timeout) -> snapshots.begin(shard, node.lineage(), timeout));
        serve(LogOps.READ_SNAPSHOT, snapshots::read);
        serve(LogOps.END_SNAPSHOT, snapshots::end);
        add(
                BackupOps.BEGIN,
                (request, call) -> snapshots.beginBackup(
                        replica(request.shard()), request.smallPages().orElse(false), timeout(call)));
        onShard(BackupOps.HOLD, CutOperations::hold);
        onShard(BackupOps.FIX, (shard, request, timeout) -> CutOperations.fix(snapshots, shard, request, timeout));
        serve(BackupOps.RENEW, snapshots::renew);
        serve(BackupOps.READ, request -> snapshots.read(request).bytes().orElse(Bytes.EMPTY));
        serve(BackupOps.CHAIN, request -> chainOf(replica(request.shard())));
        serve(BackupOps.MARKS, request -> RestoreMarks.list(metadata()));
        serve(BackupOps.MARK, mark -> RestoreMarks.put(metadata(), mark));
        serve(BackupOps.ADVANCE, mark -> RestoreMarks.advance(metadata(), mark));
        serve(BackupOps.DISCARD, mark -> RestoreMarks.discard(metadata(), mark));
        serve(BackupOps.ABANDON, request -> RestoreMarks.abandon(metadata(), request.shard()));
        status().report(new RestoreMarks(node)::findings);
    }

    /** Serves an operation, and returns what withdraws it. */
    <Q, R> Runnable serve(AdminOperation<Q, R> operation, Function<Q, R> handler) {
        return add(operation, (request, call) -> handler.apply(request));
    }

    /** As {@link #serve}, for a handler that needs to know its caller. */
    <Q, R> Runnable serveWithCaller(AdminOperation<Q, R> operation, BiFunction<Q, Credential, R> handler) {
        return register(
                operation,
                (call, caller) ->
                        handler.apply(AdminJson.read(call, operation.request()), Credential.of(caller, access)));
    }

    private <Q extends ShardRequest, R> void onShard(AdminOperation<Q, R> operation, ShardHandler<Q, R> handler) {
        add(operation, (request, call) -> handler.apply(shard(request), request, timeout(call)));
    }

    /** The handler also gets the whole call, for the fields that any call may have: its timeout and its recipient. */
    private <Q, R> Runnable add(AdminOperation<Q, R> operation, BiFunction<Q, JsonNode, R> handler) {
        return register(operation, (call, caller) -> handler.apply(AdminJson.read(call, operation.request()), call));
    }

    private <R> Runnable register(AdminOperation<?, R> operation, BiFunction<JsonNode, Caller, R> handler) {
        BiFunction<JsonNode, Caller, JsonNode> bound = handler.andThen(AdminJson::reply);
        if (served.putIfAbsent(operation.name(), new Served(operation, bound)) != null) {
            throw new IllegalStateException(
                    "node " + node.identity().node() + " serves the operation '" + operation + "' already");
        }
        return () -> served.remove(operation.name());
    }

    /** Must be called before the node's port opens. */
    public void expect(ExpectedModules modules) {
        expected = modules;
    }

    public AuthorityOperations authority() {
        return authority;
    }

    Set<String> names() {
        return new TreeSet<>(served.keySet());
    }

    @Override
    public CompletableFuture<Bytes> call(String operation, Bytes json, Optional<String> principal) {
        return call(operation, json, principal, Optional.empty());
    }

    @Override
    public CompletableFuture<Bytes> call(
            String operation, Bytes json, Optional<String> principal, Optional<String> address) {
        Optional<AccessRole> role = access.isEnforced() ? Optional.empty() : Optional.of(AccessRole.NODE);
        return callAs(
                new Caller(principal.orElse("anonymous"), principal.isPresent(), role, ShardRoles.NONE, address),
                operation,
                json);
    }

    @Override
    public CompletableFuture<Bytes> callAs(Caller caller, String operation, Bytes json) {
        if (!served.containsKey(operation)) {
            expected.await();
        }
        Served run = served.get(operation);
        if (run == null) {
            return CompletableFuture.failedFuture(new AdminException(
                    "UNKNOWN_OPERATION", "no operation '" + operation + "' on this node; is it of an older version?"));
        }
        try {
            JsonNode arguments = JSON.readTree(json.utf8());
            boolean operator = caller.has(AccessRole.OPERATOR);
            if (!operator) {
                AccessRole needed = roleFor(run.operation(), arguments);
                OperationAccess.require(access, caller, needed, run.operation(), arguments);
                operator = needed == AccessRole.OPERATOR;
            }
            if (!AdminProtocol.FOR_ANY_CLUSTER.contains(operation)) {
                AdminBinding.clusterIn(arguments).ifPresent(this::checkCluster);
            }
            AdminRecipient.check(arguments, node.identity().node(), node.address());
            // A starting host may begin to serve before the handler runs.
            node.startingHost()
                    .or(node::host)
                    .ifPresent(host -> AdminSender.check(
                            arguments, host.authority().facts().lost()));
            if (run.operation().audited()
                    && operator) { // A writer only confirms slots, and could flood the log with that.
                access.audit(caller, operation + " " + audited(arguments));
            }
            return CompletableFuture.completedFuture(AdminJson.encode(
                    authority.around(operation, () -> run.handler().apply(arguments, caller))));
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

    private AccessRole roleFor(AdminOperation<?, ?> operation, JsonNode arguments) {
        if (operation != LogOps.CHANGE_SLOT) {
            return operation.role(arguments.path("shard").asText());
        }
        LogOps.SlotChange change = AdminJson.read(arguments, LogOps.SlotChange.class);
        return change.role(name -> node
                .host()
                .flatMap(host -> host.find(change.shard()))
                .filter(replica -> replica.ordering() == Ordering.TOTAL)
                .stream()
                .flatMap(replica -> replica.slots().stream().map(SlotStatus::slot))
                .anyMatch(slot -> slot.name().equals(name) && !slot.target().isEmpty()));
    }

    private static String audited(JsonNode arguments) throws JsonProcessingException {
        String text = ON_ONE_LINE.writeValueAsString(arguments);
        return text.length() <= MOST_AUDITED
                ? text
                : text.substring(0, MOST_AUDITED) + "... (" + text.length() + " characters)";
    }

    NodeOps.Hello hello() {
        NodeIdentity self = node.identity();
        return new NodeOps.Hello(
                VersionSupport.FEATURE_LEVELS,
                node.dismissal(),
                node.startFailure(),
                self.node(),
                self.peer(),
                node.address(),
                Optional.of(node.run()),
                self.cluster(),
                node.bootstrap());
    }

    private void checkCluster(ClusterId meant) {
        Optional<ClusterId> mine = node.identity().cluster();
        if (mine.isPresent() && !mine.get().equals(meant)) {
            throw new AdminException(
                    AdminBinding.WRONG_CLUSTER,
                    "node " + node.identity().node() + " is part of cluster " + mine.get() + ", not of " + meant);
        }
    }

    private NodeOps.Hello joinCluster(NodeOps.Join request) {
        node.join(request.cluster());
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
    private NodeOps.Hello dismiss(NodeOps.Dismiss request) {
        checkMeant(request.peer());
        List<String> hosted = shards().all().stream()
                .map(shard -> shard.descriptor().shard().value())
                .toList();
        if (!hosted.isEmpty()) {
            throw new AdminException("REFUSED", "node " + node.identity().node() + " serves " + hosted);
        }
        node.dismiss(NodeRecord.textOfRemoved(node.identity().peer()));
        return hello();
    }

    /** Of those that have the same address one after the other, only one is meant: {@code {peer?}}. */
    private void checkMeant(Optional<PeerId> peer) {
        PeerId self = node.identity().peer();
        PeerId meant = peer.orElse(self);
        if (!meant.equals(self)) {
            throw new AdminException(
                    AdminProtocol.EARLIER_LIFE,
                    "the node at " + node.address() + " is " + self + " by now, not " + meant);
        }
    }

    /** A promise, or what was learned, is of one life of a disk. */
    private ShardHost shardsOfMeant(Optional<PeerId> peer) {
        checkMeant(peer);
        return shards();
    }

    private MetadataShard metadata() {
        return shards().find(MetadataShard.ID)
                .filter(shard -> shard.status().leads())
                .map(MetadataShard::new)
                .orElseThrow(() -> new AdminException("NOT_LEADER", "this node does not lead the metadata shard"));
    }

    private ClusterOperations cluster() {
        return new ClusterOperations(
                metadata(), applications, shards().authority().facts(), census, room.spaces());
    }

    private NodeRegistry nodes() {
        return new NodeRegistry(metadata());
    }

    private SkipOperations skips() {
        return new SkipOperations(metadata());
    }

    /** Returns a replica for an operation that needs a total order. */
    private HostedShard shard(ShardRequest request) {
        HostedShard shard = replica(request.shard());
        if (shard.ordering() == Ordering.PER_ORIGIN) {
            throw AdminProtocol.needsLeader(shard.descriptor().shard());
        }
        return shard;
    }

    private BackupOps.Chain chainOf(HostedShard replica) {
        return new BackupOps.Chain(node.host()
                .flatMap(host -> host.comparisons().chainOf(replica.descriptor().groupId()))
                .map(chain -> LogChain.write(new Encoder(), chain).toBytes()));
    }

    private HostedShard replica(ShardId shard) {
        return shards().find(shard)
                .orElseThrow(() -> new AdminException("UNKNOWN_SHARD", "no shard '" + shard + "' on this node"));
    }

    private Digest digest(LogOps.Of request) {
        StateDigest digest = await("digest", replica(request.shard()).digest());
        return new Digest(digest.position().lsn(), digest.position().index(), digest.sha256(), digest.keys());
    }

    /** Asks this replica itself, once it has applied an LSN. */
    private LogOps.Answer query(LogOps.Query request, Duration timeout) {
        ReadConsistency atLeast = new ReadConsistency.Session(request.atLeastLsn());
        QueryResult result = await("query", replica(request.shard()).query(request.query(), atLeast, timeout));
        return new LogOps.Answer(result.applied(), result.value());
    }

    /** A descriptor: refused if this node lacks its engine, or that engine refuses its members or options. */
    private Empty checkEngine(ShardDescriptor descriptor) {
        try {
            shards().checkEngine(descriptor);
        } catch (IllegalArgumentException e) {
            throw new AdminException("REFUSED", e.getMessage(), e);
        }
        return EMPTY;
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
            shards().remove(stray.get(), Optional.empty());
        }
    }

    private ShardOps.Opened openShard(ShardOps.Open request) {
        ShardDescriptor descriptor = request.descriptor();
        checkMeant(request.peer());
        if (shards().damaged().hasLostVotes(descriptor)) {
            throw new AdminException(
                    RepairOps.VOTES_LOST,
                    "node " + node.identity().node() + " has lost its votes in shard " + descriptor.shard()
                            + "; run 'quorate repair'");
        }
        try {
            if (request.found()) {
                shards().found(descriptor, request.firstState());
            } else {
                removeStrayReplica(descriptor);
                shards().join(descriptor, request.firstState());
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
        return new ShardOps.Opened(descriptor.shard());
    }

    /** A descriptor: the first election of this life is begun by this node, at once. A no-op where there has been one. */
    private ShardOps.Campaign leadShard(ShardDescriptor descriptor) {
        shards().leadFirst(descriptor.groupId());
        return new ShardOps.Campaign(descriptor.shard());
    }

    /** A later generation of the shard stays. Only the removal of the whole shard, and the command of release 0.1, send no index. */
    private ShardOps.Closed closeShard(ShardOps.Close request, JsonNode call) {
        ShardDescriptor shard = request.descriptor();
        return remove(shard, call, () -> {
            if (request.absentAt().isEmpty()) {
                shards().remove(shard);
                return;
            }
            long absentAt = request.absentAt().get();
            if (shards().find(shard.shard())
                            .filter(replica -> isReadmitted(replica, absentAt))
                            .isPresent()
                    || !shards().proofs().release(shard, absentAt)) {
                throw new AdminException(
                        AdminProtocol.MEMBERS_CHANGED,
                        "node " + node.identity().node() + " has been added to shard " + shard.shard() + " again");
            }
        });
    }

    private interface Removal {
        void run() throws IOException;
    }

    private ShardOps.Closed remove(ShardDescriptor descriptor, JsonNode call, Removal removal) {
        AdminRecipient.checkUnambiguous(call, shards().addresses().nodesAt(node.address()));
        ShardId shard = descriptor.shard();
        node.lineage()
                .ifPresent(lineage ->
                        shards().find(shard).flatMap(HostedView::ofAny).ifPresent(lineage::record));
        try {
            removal.run();
        } catch (IOException e) {
            throw new AdminException("FAILED", "shard " + shard + " cannot be removed: " + NodeProblems.describe(e), e);
        }
        unopened.clear(shard);
        return new ShardOps.Closed(shard);
    }

    /** A replica that is a member by a configuration after its removal has been added again, and its data is needed. */
    private static boolean isReadmitted(HostedShard replica, long absentAt) {
        LogStatus status = replica.status();
        return status.appliedIndex() > absentAt
                && status.peers().stream().anyMatch(peer -> peer.id().equals(status.self()));
    }

    private Peer putPeer(HostedShard shard, MemberOps.Put request, Duration timeout) {
        Peer peer = request.peer();
        if (!request.engine().equals(shard.descriptor().consensus())) {
            throw new AdminException(
                    "REFUSED",
                    "shard " + shard.descriptor().shard() + " has consensus engine "
                            + shard.descriptor().consensus()
                            + ", which the caller did not name; repeat this with a newer 'quorate' command");
        }
        EntryOperations.checkTold(shards(), shard.descriptor().groupId(), request.told());
        await(
                "change of members",
                ExpectedMembers.check(request.expected(), shard.descriptor())
                        .map(expected -> shard.membership().put(peer, expected, timeout))
                        .orElseGet(() -> shard.membership().put(peer, timeout)));
        return peer;
    }

    private MemberOps.Removed removePeer(HostedShard shard, MemberOps.Remove request, Duration timeout) {
        PeerId peer = request.peer();
        await(
                "removal",
                ExpectedMembers.check(request.expected(), shard.descriptor())
                        .map(expected -> shard.membership().remove(peer, expected, timeout))
                        .orElseGet(() -> shard.membership().remove(peer, timeout)));
        return new MemberOps.Removed(peer);
    }

    private MemberOps.Leader transfer(HostedShard shard, MemberOps.Transfer request, Duration timeout) {
        await("transfer", shard.membership().transferLeadership(request.target(), timeout));
        return new MemberOps.Leader(request.target());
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
