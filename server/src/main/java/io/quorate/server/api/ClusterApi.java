package io.quorate.server.api;

import io.quorate.failover.backup.PlaceOps;
import io.quorate.failover.backup.ScheduleOps;
import io.quorate.failover.execute.FailoverModule;
import io.quorate.failover.procedure.OperationOps;
import io.quorate.failover.procedure.calls.PolicyCalls;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.server.http.HttpRoute;
import io.quorate.server.http.Lane;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The route table of the cluster API. It is a module of the node: while the node does not serve, its routes answer 503. Thread-safe. */
public final class ClusterApi implements NodeModule {
    private static final String PREFIX = "/api/v1/";
    private static final String KEY = "shards/{shard}/keys/{key...}";
    private static final String ITEM = "shards/{shard}/items/{key...}";
    private static final String OUTBOX = "shards/{shard}/outboxes/{outbox}/";
    private static final String SLOT = "shards/{shard}/slots/{slot}";

    private Optional<ModuleContext> node = Optional.empty();
    /** Opened by the first request, so that a node whose API is unused pays nothing for it. */
    private volatile Optional<ClusterGateway> gateway = Optional.empty();

    private final BodyDecoders decoders;
    private final OutboxApi outboxes = new OutboxApi();

    public ClusterApi(HeapShares heap) {
        this.decoders = new BodyDecoders(heap);
    }

    private interface Operation {
        HttpReply answer(ClusterGateway cluster, HttpCall call);
    }

    /** An operation on a shard's data. It must not block. */
    private interface DataOperation {
        CompletableFuture<HttpReply> answer(ShardTarget shard, HttpCall call);
    }

    /** The same operation through a route of keys. It reads the request once, however often that is tried. */
    private interface RouteOperation {
        RoutedCall.Attempt prepare(HttpCall call);
    }

    public List<HttpRoute> routes() {
        return Stream.concat(dataRoutes().stream(), Stream.concat(clusterRoutes().stream(), operationRoutes().stream()))
                .toList();
    }

    private List<HttpRoute> operationRoutes() {
        return List.of(
                status("operations", OperationOps.LIST, OperationApi::list, ApiInput.TIMEOUT),
                status("operations/{operation}", OperationOps.SHOW, OperationApi::get, ApiInput.TIMEOUT),
                admin("POST", "operations/{operation}/abort", OperationOps.ABORT, OperationApi::abort),
                admin("GET", "backups", PlaceOps.LIST, BackupApi::list, BackupApi.PLACE),
                admin("POST", "backups", OperationOps.SUBMIT, BackupApi::create),
                admin("POST", "backups/restore", OperationOps.SUBMIT, BackupApi::restore),
                status("backups/schedule", ScheduleOps.GET, BackupApi::schedule, ApiInput.TIMEOUT),
                admin("PUT", "backups/schedule", ScheduleOps.SET, BackupApi::setSchedule),
                admin("DELETE", "backups/schedule", ScheduleOps.REMOVE, BackupApi::removeSchedule),
                admin(
                        "DELETE",
                        "backups",
                        PlaceOps.DELETE,
                        BackupApi::delete,
                        BackupApi.PLACE,
                        BackupApi.NUMBER,
                        BackupApi.FORCE,
                        ApiInput.CONFIRM),
                admin("GET", "shards/{shard}/rejoin", OperationOps.SUBMIT, OperationApi::previewRejoin),
                admin("POST", "shards/{shard}/rejoin", OperationOps.SUBMIT, OperationApi::rejoin),
                admin("POST", "nodes/{node}/replace", OperationOps.SUBMIT, OperationApi::replace),
                admin("POST", "nodes/{node}/drain", OperationOps.SUBMIT, OperationApi::drain),
                admin("POST", "repair", OperationOps.SUBMIT, OperationApi::repair),
                admin("POST", "rebalance", OperationOps.SUBMIT, OperationApi::rebalance),
                admin("POST", "shards/{shard}/split", OperationOps.SUBMIT, OperationApi::split),
                admin("POST", "shards/{shard}/switchover", OperationOps.SUBMIT, OperationApi::switchover));
    }

    private List<HttpRoute> dataRoutes() {
        return List.of(
                routable(read("GET", KEY, KeyApi.READ_PARAMETERS, KeyApi::get), byKey(KeyApi::get)),
                routable(write("PUT", KEY, KeyApi.PUT_PARAMETERS, KeyApi::put), byKey(keyed(KeyApi::put))),
                routable(write("DELETE", KEY, KeyApi.DELETE_PARAMETERS, KeyApi::delete), byKey(keyed(KeyApi::delete))),
                routable(read("GET", "shards/{shard}/keys", KeyApi.LIST_PARAMETERS, KeyApi::list), KeyApi::listRoute),
                routable(
                        write(
                                "POST",
                                "shards/{shard}/entries",
                                ApplicationApi.APPEND_PARAMETERS,
                                ApplicationApi::append),
                        byKey(keyed(ApplicationApi::append))),
                routable(
                        read("POST", "shards/{shard}/query", ApplicationApi.QUERY_PARAMETERS, ApplicationApi::query),
                        byKey(ApplicationApi::query)),
                routable(
                        write(
                                "POST",
                                "shards/{shard}/commands/{request}",
                                CallApi.COMMAND_PARAMETERS,
                                CallApi::command),
                        CallApi::commandOfRoute),
                routable(
                        read("POST", "shards/{shard}/queries/{request}", CallApi.QUERY_PARAMETERS, CallApi::query),
                        CallApi::queryOfRoute),
                watch("GET", Set.of(WatchApi.REQUEST, WatchApi.DIFF)),
                watch("POST", Set.of(WatchApi.DIFF)),
                routable(
                        read("GET", "shards/{shard}/openapi.json", Set.of(), CallApi::describe),
                        CallApi::describeRoute),
                outbox("receive", OutboxApi.RECEIVE_PARAMETERS, outboxes::receive),
                outbox("acknowledge", Set.of(), outboxes::acknowledge),
                outbox("fail", Set.of(), outboxes::fail),
                outbox("release", Set.of(), outboxes::release),
                outbox("extend", OutboxApi.EXTEND_PARAMETERS, outboxes::extend),
                outbox("resend-rows", Set.of(), outboxes::resendRows),
                routable(
                        write("POST", "shards/{shard}/transactions", KeyApi.WRITE_PARAMETERS, TransactionApi::run),
                        TransactionApi::ofRoute),
                routable(
                        data(
                                "GET",
                                "shards/{shard}/changes",
                                AccessRole.READER,
                                Lane.STREAMS,
                                ChangeRequest.PARAMETERS,
                                ChangeRequest::ofShard),
                        ChangeRequest::ofRoute),
                routable(
                        read("GET", "shards/{shard}/items", ItemApi.LIST_PARAMETERS, ItemApi::list),
                        ItemApi::listRoute),
                routable(read("GET", ITEM, ItemApi.READ_PARAMETERS, ItemApi::get), byKey(ItemApi::get)),
                // Only gossip shards have items, and they store no idempotency keys.
                routable(
                        data("POST", ITEM, AccessRole.WRITER, Lane.KEYS, KeyApi.WRITE_PARAMETERS, ItemApi::update),
                        byKey(ItemApi::update)));
    }

    private List<HttpRoute> clusterRoutes() {
        return List.of(
                HttpRoute.open(PREFIX + "openapi.json", call -> document()),
                status("replication/topology", StatusRequest.STATUS, ReplicationApi::topology),
                status("replication/health", StatusRequest.STATUS, ReplicationApi::health),
                admin("POST", "replication/failover", MemberOps.TRANSFER, ReplicationApi::transfer),
                admin("POST", "replication/promote", LogOps.PROMOTE, ReplicationApi::promote),
                admin("POST", "replication/demote", LogOps.DEMOTE, ReplicationApi::demote),
                admin("POST", "replication/replicas", MemberOps.PUT, ReplicationApi::addReplica),
                admin(
                        "DELETE",
                        "replication/replicas",
                        MemberOps.REMOVE,
                        ReplicationApi::removeReplica,
                        "shard",
                        "node"),
                status("shards", ShardOps.LIST, ShardApi::list),
                admin("POST", "shards", ShardOps.CREATE, ShardApi::create),
                status("shards/{shard}", ShardOps.LIST, ShardApi::get),
                admin("DELETE", "shards/{shard}", ShardOps.REMOVE, ShardApi::remove, ApiInput.CONFIRM, "force"),
                admin("POST", "shards/{shard}/upgrade", LogOps.RAISE, UpgradeApi::upgrade),
                status("shards/{shard}/slots", LogOps.SLOTS, ShardApi::listSlots, ApiInput.TIMEOUT),
                admin("POST", "shards/{shard}/slots", LogOps.CHANGE_SLOT, ShardApi::createSlot),
                route(
                        "PATCH",
                        SLOT,
                        ShardApi.LEAST_SLOT_ROLE,
                        Lane.ADMIN,
                        Set.of(ApiInput.TIMEOUT),
                        ShardApi::changeSlot),
                admin("DELETE", SLOT, LogOps.CHANGE_SLOT, ShardApi::dropSlot, ApiInput.CONFIRM),
                status("losses", LossOps.LIST, LossApi::list, ApiInput.TIMEOUT),
                admin("DELETE", "losses/{loss}", LossOps.CLEAR, LossApi::acknowledge, ApiInput.CONFIRM),
                status("planner", FailoverModule.STATUS, PlannerApi::status, ApiInput.TIMEOUT),
                admin("PATCH", "planner", PolicyCalls.SET_POLICY, PlannerApi::changePolicy),
                status("planner/plan", FailoverModule.PLAN, PlannerApi::plan, ApiInput.TIMEOUT),
                status("planner/history", FailoverModule.HISTORY, PlannerApi::history, ApiInput.TIMEOUT, "limit"),
                admin(
                        "PUT",
                        "planner/maintenance/{node}",
                        PolicyCalls.SET_POLICY,
                        (cluster, call) -> PlannerApi.maintenance(cluster, call, true)),
                admin(
                        "DELETE",
                        "planner/maintenance/{node}",
                        PolicyCalls.SET_POLICY,
                        (cluster, call) -> PlannerApi.maintenance(cluster, call, false)),
                admin(
                        "PUT",
                        "planner/spares/{node}",
                        PolicyCalls.SET_POLICY,
                        (cluster, call) -> PlannerApi.spare(cluster, call, true)),
                admin(
                        "DELETE",
                        "planner/spares/{node}",
                        PolicyCalls.SET_POLICY,
                        (cluster, call) -> PlannerApi.spare(cluster, call, false)));
    }

    private HttpRoute status(String path, AdminOperation<?, ?> declared, Operation operation, String... parameters) {
        return route("GET", path, declared.role(), Lane.STATUS, Set.of(parameters), operation);
    }

    private HttpRoute admin(
            String method, String path, AdminOperation<?, ?> declared, Operation operation, String... parameters) {
        Set<String> all = new HashSet<>(List.of(parameters));
        all.add(ApiInput.TIMEOUT);
        return route(method, path, declared.role(), Lane.ADMIN, all, operation);
    }

    /** The server's threads write the audit log and compress the answer, but do not wait for the cluster. */
    private HttpRoute route(
            String method, String path, AccessRole role, Lane lane, Set<String> parameters, Operation operation) {
        return new HttpRoute(method, PREFIX + path, Optional.of(role), lane, parameters, true, false, call -> {
            ClusterGateway cluster = gateway();
            return cluster.answer(() -> answer(operation, cluster, call))
                    .whenCompleteAsync((_, _) -> {}, call.executor());
        });
    }

    private static HttpReply answer(Operation operation, ClusterGateway cluster, HttpCall call) {
        try {
            return operation.answer(cluster, call);
        } catch (KvWriteException | ReadUnavailableException e) {
            throw ApiErrors.translate(e);
        }
    }

    private HttpRoute read(String method, String path, Set<String> parameters, DataOperation operation) {
        return data(method, path, AccessRole.READER, Lane.KEYS, parameters, operation);
    }

    /** The operation gets a client that carries the request's idempotency key, so it cannot write without it. */
    private HttpRoute write(String method, String path, Set<String> parameters, DataOperation operation) {
        return data(method, path, AccessRole.WRITER, Lane.KEYS, parameters, keyed(operation))
                .honouringIdempotencyKey();
    }

    /** A watch finds its route for each read, and checks the shards that it reaches. */
    private HttpRoute watch(String method, Set<String> parameters) {
        return HttpRoute.async(
                method,
                PREFIX + "shards/{shard}/watches/{query}",
                Optional.of(AccessRole.READER),
                Lane.STREAMS,
                parameters,
                call -> gatewayAsync(call).thenCompose(cluster -> WatchApi.watch(cluster, call)));
    }

    private HttpRoute outbox(String action, Set<String> parameters, OutboxApi.Operation operation) {
        DataOperation onShard = (shard, call) -> OutboxApi.onShard(operation, shard, call);
        return routable(
                data("POST", OUTBOX + action, AccessRole.WRITER, Lane.KEYS, parameters, onShard),
                call -> OutboxApi.onRoute(operation, call));
    }

    private static DataOperation keyed(DataOperation operation) {
        return (shard, call) -> operation.answer(shard.withKeyOf(call), call);
    }

    private RouteOperation byKey(DataOperation operation) {
        return call -> {
            if (call.bytes("key").isEmpty()) {
                throw HttpProblem.invalid(ApiInput.shard(call)
                        + " is a route, which finds the shard by a key; give that as the parameter 'key'");
            }
            List<Bytes> keys = ByteEncoding.keys(call);
            return routed -> routed.atAll(keys, shard -> decoding(call, () -> operation.answer(shard, call)));
        };
    }

    /** Lets the path name a route of keys. The guard has admitted a role on any shard, so each branch checks the shards that it reaches. */
    private HttpRoute routable(HttpRoute direct, RouteOperation operation) {
        AccessRole role = direct.role().orElseThrow();
        return direct.withAction(call -> gatewayAsync(call).thenCompose(cluster -> {
            ShardId name = ApiInput.shard(call);
            return cluster.route(name)
                    .handle((route, failure) -> {
                        if (failure == null && route.isPresent()) {
                            RoutedCall routed = new RoutedCall(cluster, call, role, name, route.get());
                            return decoding(call, () -> routed.run(operation.prepare(call)));
                        }
                        if (failure == null
                                || ApiErrors.translate(failure) instanceof HttpProblem unknown
                                        && unknown.status() == 404) {
                            call.require(role);
                        }
                        return failure == null
                                ? answer(direct, call)
                                : CompletableFuture.<HttpReply>failedFuture(ApiErrors.translate(failure));
                    })
                    .thenCompose(Function.identity());
        }));
    }

    private static CompletableFuture<HttpReply> answer(HttpRoute route, HttpCall call) {
        try {
            return route.action().answer(call);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Runs an operation that decodes the body, which has to wait for a permit if that is large. */
    private CompletableFuture<HttpReply> decoding(HttpCall call, Supplier<CompletableFuture<HttpReply>> operation) {
        return call.body().length() <= BodyDecoders.LARGE_BYTES
                ? operation.get()
                : CompletableFuture.completedFuture(call)
                        .thenComposeAsync(large -> operation.get(), decoders.on(call.executor()));
    }

    private HttpRoute data(
            String method, String path, AccessRole role, Lane lane, Set<String> parameters, DataOperation operation) {
        return HttpRoute.async(
                method,
                PREFIX + path,
                Optional.of(role),
                lane,
                parameters,
                call -> gatewayAsync(call)
                        .thenCompose(cluster -> cluster.target(call))
                        .thenCompose(shard -> decoding(call, () -> operation.answer(shard, call)))
                        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(ApiErrors.translate(failure))));
    }

    private CompletableFuture<ClusterGateway> gatewayAsync(HttpCall call) {
        return gateway.map(CompletableFuture::completedFuture)
                .orElseGet(() -> CompletableFuture.supplyAsync(this::gateway, call.executor()));
    }

    /** Returns true while the change stream of a further shard or slot would be refused. */
    public boolean refusesFeeds() {
        return gateway.filter(open -> open.changes().isFull()).isPresent();
    }

    /** Returns the cluster's findings, if this node is one that exports them as metrics. */
    public Optional<List<ClusterFinding>> findings() {
        try {
            return gateway().findings();
        } catch (HttpProblem | RejectedExecutionException notServing) {
            return Optional.empty();
        }
    }

    /** Asks all nodes for their status without blocking. The result is empty while this node does not serve. */
    public CompletableFuture<Optional<ClusterStatus>> recentStatus() {
        try {
            return gateway().recentStatus();
        } catch (HttpProblem | RejectedExecutionException notServing) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private static HttpReply document() throws IOException {
        try (InputStream in = ClusterApi.class.getResourceAsStream("openapi.json")) {
            return HttpReply.of(200, HttpReply.JSON, Bytes.wrap(in.readAllBytes()));
        }
    }

    private synchronized ClusterGateway gateway() {
        gateway = gateway.or(() -> node.map(ClusterGateway::new));
        return gateway.orElseThrow(ClusterGateway::notServing);
    }

    @Override
    public synchronized void start(ModuleContext context) {
        node = Optional.of(context);
    }

    @Override
    public synchronized void stop() {
        node = Optional.empty();
        gateway.ifPresent(ClusterGateway::close);
        gateway = Optional.empty();
    }
}
