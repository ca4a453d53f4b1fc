package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.statemachine.access.ShardRoles;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.admin.CallReport;
import io.quorate.statemachine.cluster.admin.RequestReport;
import io.quorate.statemachine.cluster.controller.ClusterOperations;
import io.quorate.statemachine.cluster.controller.NodeRegistry;
import io.quorate.statemachine.cluster.controller.RosterOperations;
import io.quorate.statemachine.cluster.controller.RouteOperations;
import io.quorate.statemachine.cluster.controller.ShardCensus;
import io.quorate.statemachine.cluster.controller.SkipOperations;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.Credential;
import io.quorate.statemachine.cluster.protocol.ExportOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.PendingOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.protocol.ShardRequest;
import io.quorate.statemachine.cluster.protocol.SkipOps;
import io.quorate.statemachine.cluster.rpc.AdminBinding;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.AdminRecipient;
import io.quorate.statemachine.cluster.rpc.AdminSender;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.service.AdminHandler;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.Ordering;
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
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;

/**
 * The operations of one node, by name. What changes something is noted in the log with the caller's name: as it was understood, on
 * one line and cut, so that no caller can write lines of its own there. Called by threads that may block.
 */
public final class NodeOperations implements AdminHandler {
    private static final Logger log = LoggerFactory.getLogger(NodeOperations.class);
    private static final ObjectWriter ON_ONE_LINE = Json.MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

    private static final int MOST_AUDITED = 4 << 10;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private record Served(AdminOperation<?, ?> operation, BiFunction<JsonNode, Caller, JsonNode> handler) {}

    private interface ShardHandler<Q, R> {
        R apply(ManagedShard shard, Q request, Duration timeout);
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
        serve(NodeOps.HELLO, request -> MembersOperations.hello(node));
        serve(NodeOps.MEMBERS, request -> MembersOperations.answer(node));
        serve(NodeOps.JOIN, request -> MembersOperations.join(node, request));
        serve(NodeOps.DISMISS, request -> MembersOperations.dismiss(node, shardsOfMeant(request.peer())));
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
        serveExports();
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
            shards().addressExchange()
                    .ifPresent(
                            exchange -> exchange.introduce(registered.address()).join());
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
        HostingOperations hosting = new HostingOperations(node, this::shardsOfMeant, unopened);
        serve(NodeOps.SPACE, room::space);
        serve(ShardOps.CHECK_ENGINE, hosting::checkEngine);
        serve(ShardOps.OPEN, hosting::openShard);
        serve(ShardOps.LEAD, hosting::leadShard);
        add(ShardOps.CLOSE, hosting::closeShard);
        serve(ShardOps.PRELOAD, request -> preloads.begin(shardsOfMeant(request.peer()), request));
        serve(ShardOps.POLL_PRELOAD, preloads::look);
        serve(
                ShardOps.SEAL_PRELOAD,
                load -> PreloadOperations.seal(shardsOfMeant(load.peer()), load.descriptor(), node.levelCeiling()));
        serve(SkipOps.HALTED, request -> EntryOperations.look(shards(), request.group()));
        serve(SkipOps.HOLD, skip -> EntryOperations.hold(shardsOfMeant(skip.peer()), skip.group(), skip.mark()));
        serve(SkipOps.SETTLE, skip -> EntryOperations.settle(shardsOfMeant(skip.peer()), skip.group(), skip.mark()));
        onShard(MemberOps.PUT, (shard, put, timeout) -> ReplicaOperations.putPeer(shards(), shard, put, timeout));
        onShard(MemberOps.REMOVE, ReplicaOperations::removePeer);
        onShard(MemberOps.TRANSFER, ReplicaOperations::transfer);
        ReplicaOperations replicas = new ReplicaOperations(this::shardsOfMeant);
        serve(MemberOps.PUT_ROSTER, request -> await("change of replicas", replicas.configure(request)));
        add(MemberOps.HAND_OVER, (request, call) -> await("handover", replicas.handOver(request, timeout(call))));
        add(
                MemberOps.DROP,
                (drop, call) -> replicas.drop(
                        drop,
                        warrant -> hosting.remove(
                                drop.descriptor(), call, () -> shards().remove(drop.descriptor(), warrant))));
    }

    private void serveLogs(StandbyShippers shippers) {
        register(LogOps.QUERY, (call, caller) -> {
            LogOps.Query request = AdminJson.read(call, LogOps.QUERY.request());
            return TailOperations.query(replica(request.shard()), request, caller, timeout(call));
        });
        add(
                LogOps.CHECKPOINT,
                (request, call) ->
                        new Logged(await("checkpoint", replica(request.shard()).checkpoint(timeout(call)))));
        onShard(LogOps.PURGE_STATE, PurgeOperations::eraseState);
        serve(LogOps.BEGIN_PURGE, request -> PurgeOperations.begin(shard(request)));
        serve(
                LogOps.PURGE_SLOTS,
                request -> new LogOps.LateSlots(shard(request).purge().lateSlots()));
        serve(LogOps.CHECK_PURGE, request -> PurgeOperations.finish(shards(), shard(request)));
        onShard(LogOps.LIFETIME, (shard, request, timeout) -> IdempotencyOperations.lifetime(shard, timeout));
        onShard(LogOps.SET_LIFETIME, IdempotencyOperations::setLifetime);
        serve(LogOps.DIGEST, request -> VerifyOperations.digest(replica(request.shard())));
        serve(
                RequestReport.OPERATION,
                request -> new RequestReport.OfReplica(
                        replica(request.shard()).hostedApplication().requestTotals()));
        serve(CallReport.OPERATION, filter -> filter.apply(shards().calls()));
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
        serve(BackupOps.CHAIN, request -> VerifyOperations.chainOf(node, replica(request.shard())));
        serve(BackupOps.MARKS, request -> RestoreMarks.list(metadata()));
        serve(BackupOps.MARK, mark -> RestoreMarks.put(metadata(), mark));
        serve(BackupOps.ADVANCE, mark -> RestoreMarks.advance(metadata(), mark));
        serve(BackupOps.DISCARD, mark -> RestoreMarks.discard(metadata(), mark));
        serve(BackupOps.ABANDON, request -> RestoreMarks.abandon(metadata(), request.shard()));
        status().report(new RestoreMarks(node)::findings);
    }

    private void serveExports() {
        ExportOperations exports = new ExportOperations(this::shards);
        onShard(ExportOps.HOLD, exports::hold);
        register(
                ExportOps.BEGIN,
                (call, caller) ->
                        exports.begin(shard(AdminJson.read(call, ExportOps.Begin.class)), caller, timeout(call)));
        register(ExportOps.QUERY, (call, caller) -> exports.query(AdminJson.read(call, ExportOps.Query.class), caller));
        register(ExportOps.RENEW, (call, caller) -> exports.renew(AdminJson.read(call, ExportOps.Lease.class), caller));
        register(ExportOps.END, (call, caller) -> exports.end(AdminJson.read(call, ExportOps.Lease.class), caller));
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
            JsonNode arguments = Json.parse(json.utf8());
            boolean operator = caller.has(AccessRole.OPERATOR);
            if (!operator) {
                AccessRole needed = roleFor(run.operation(), arguments);
                OperationAccess.require(access, caller, needed, run.operation(), arguments);
                operator = !AccessRole.WRITER.includes(needed);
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
        } catch (IOException e) {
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
            return operation.role(arguments.path("shard").asString(""));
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

    private static String audited(JsonNode arguments) {
        String text = ON_ONE_LINE.writeValueAsString(arguments);
        return text.length() <= MOST_AUDITED
                ? text
                : text.substring(0, MOST_AUDITED) + "... (" + text.length() + " characters)";
    }

    private void checkCluster(ClusterId meant) {
        Optional<ClusterId> mine = node.identity().cluster();
        if (mine.isPresent() && !mine.get().equals(meant)) {
            throw new AdminException(
                    AdminBinding.WRONG_CLUSTER,
                    "node " + node.identity().node() + " is part of cluster " + mine.get() + ", not of " + meant);
        }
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

    /** Of those that have the same address one after the other, only one is meant: {@code {peer?}}. */
    private ShardHost shardsOfMeant(Optional<PeerId> peer) {
        PeerId self = node.identity().peer();
        PeerId meant = peer.orElse(self);
        if (!meant.equals(self)) {
            throw new AdminException(
                    AdminProtocol.EARLIER_LIFE,
                    "the node at " + node.address() + " is " + self + " by now, not " + meant);
        }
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
    private ManagedShard shard(ShardRequest request) {
        ManagedShard shard = replica(request.shard());
        if (shard.ordering() == Ordering.PER_ORIGIN) {
            throw AdminProtocol.needsLeader(shard.descriptor().shard());
        }
        return shard;
    }

    private ManagedShard replica(ShardId shard) {
        return shards().find(shard)
                .orElseThrow(() -> new AdminException("UNKNOWN_SHARD", "no shard '" + shard + "' on this node"));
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

    static <T> T await(String what, CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof MembershipException failure) {
                throw new AdminException(nameOf(failure.fate()), what + ": " + failure.getMessage(), e);
            }
            throw new AdminException("FAILED", what + ": " + NodeProblems.describe(e.getCause()), e);
        }
    }

    StatusOperation status() {
        return status;
    }
}
