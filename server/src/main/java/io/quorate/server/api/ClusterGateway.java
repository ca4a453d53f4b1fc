package io.quorate.server.api;

import io.quorate.failover.operations.SwitchoverOptions;
import io.quorate.failover.operations.kinds.SwitchoverKind;
import io.quorate.failover.procedure.OperationFailure;
import io.quorate.server.api.ApiViews.TopologyView;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.BackPressure;
import io.quorate.statemachine.client.CallRouting;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.route.KnownRoute;
import io.quorate.statemachine.route.RouteCache;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.resource.TaskThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** The connections through which the routes reach the cluster. Thread-safe; its methods block, except those that return a future. */
final class ClusterGateway implements AutoCloseable {
    private static final Duration KEY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_LOOKUPS = 128;
    // These exceed what the HTTP server admits, so that one shard cannot fill the client.
    private static final int CLIENT_REQUESTS = 16_384;
    private static final long CLIENT_BYTES = 256 << 20;

    private final ModuleContext node;
    private final TopologySurvey survey;
    private final ChangeFeeds changes;
    private final WatchGroups watches;
    private final RouteCache routes;
    private final RemoteShards remote = new RemoteShards(this::lookUp, System::nanoTime);
    private final CallForms forms = new CallForms();
    private final ExecutorService lookups;
    /** The lanes of the HTTP server bound their number. */
    private final Executor requests;
    /** The handles of the newest client. Changed only under this object's lock. */
    private final Map<ShardId, ShardTarget> targets = new ConcurrentHashMap<>();

    // Guarded by this.
    private final List<QuorateClient> clients = new ArrayList<>();
    private final Set<String> clientSeeds = new LinkedHashSet<>();
    private final Map<ShardId, UUID> clientGroups = new HashMap<>();
    private boolean closed;

    ClusterGateway(ModuleContext node) {
        this.node = node;
        this.routes = node.offered(RouteCache.class).orElseThrow();
        this.survey = new TopologySurvey(node);
        this.changes = new ChangeFeeds(() -> openAdmin(KEY_TIMEOUT), node.threads());
        this.watches = new WatchGroups(changes.senders());
        this.lookups = node.threads().pool("http-lookup", MAX_LOOKUPS, 0, Stop.INTERRUPT);
        this.requests = node.threads().virtualThreads("http-admin");
    }

    private ClusterAdmin openAdmin(Duration timeout) {
        return NodeModules.admin(node, List.copyOf(survey.addresses()), timeout, progress -> {})
                .bindTo(node.cluster());
    }

    static HttpProblem notServing() {
        return new HttpProblem(
                503, "NOT_SERVING", "this node is starting, is stopping or is not in a cluster; /ready tells which");
    }

    /** Answers a request that waits for other nodes, on a virtual thread. */
    CompletableFuture<HttpReply> answer(Supplier<HttpReply> request) {
        try {
            return CompletableFuture.supplyAsync(request, requests);
        } catch (RejectedExecutionException stopped) {
            throw notServing();
        }
    }

    ChangeFeeds changes() {
        return changes;
    }

    WatchGroups watches() {
        return watches;
    }

    TopologyView topology() {
        return survey.current();
    }

    /** Only the metadata's leader surveys the cluster for its metrics, or while there is none each replica of the metadata. */
    Optional<List<ClusterFinding>> findings() {
        return node.shards()
                .find(ShardId.METADATA)
                .map(ManagedShard::status)
                .filter(metadata -> metadata.leads() || metadata.leader().isEmpty())
                .flatMap(metadata -> survey.recent().join())
                .map(ClusterStatus::findings);
    }

    CompletableFuture<Optional<ClusterStatus>> recentStatus() {
        return survey.recent();
    }

    /** Returns a topology that is not shared with earlier requests, as the basis of a change. */
    TopologyView freshTopology() {
        survey.invalidate();
        return survey.current();
    }

    <T> T read(HttpCall call, Function<ClusterAdmin, T> workflow) {
        return run(ApiInput.timeout(call), false, workflow);
    }

    /** Runs a change. The next topology from this node shows it. */
    <T> T change(HttpCall call, Function<ClusterAdmin, T> workflow) {
        try {
            return run(ApiInput.timeout(call), true, workflow);
        } finally {
            survey.invalidate();
            remote.clear();
        }
    }

    /** The metadata leader sees only this node's certificate, so the request's own caller is checked here. */
    SwitchoverOptions authorize(SwitchoverOptions options, HttpCall call) {
        if (node.settings().tls().isEmpty()) {
            return options;
        }
        try (ClusterAdmin there = NodeModules.admin(node, options.standby(), CHECK_TIMEOUT, progress -> {})) {
            return SwitchoverKind.authorize(options, call.credential(), there);
        } catch (AdminException e) {
            throw ApiErrors.of(e, false);
        }
    }

    /** Each workflow has its own admin, which tracks whether that workflow may have changed something. */
    private <T> T run(Duration timeout, boolean changes, Function<ClusterAdmin, T> workflow) {
        ClusterAdmin admin = openAdmin(timeout);
        try (admin) {
            return workflow.apply(admin);
        } catch (AdminException e) {
            throw ApiErrors.of(e, changes && OperationFailure.mayHaveChanged(e, admin.mayHaveChanged()));
        }
    }

    /** Finds the shard in a request's path. The node calls it with its own role, so gRPC's rule for the metadata is applied here. */
    CompletableFuture<ShardTarget> target(HttpCall call) {
        ShardId id = ApiInput.shard(call);
        if (id.equals(ShardId.METADATA)) {
            call.require(AccessRole.OPERATOR);
        }
        return target(id, call);
    }

    /** Finds a shard on which the caller's role was checked. */
    CompletableFuture<ShardTarget> target(ShardId id, HttpCall call) {
        return target(id, call.executor()).thenApply(shard -> shard.withCallerOf(call));
    }

    private CompletableFuture<ShardTarget> target(ShardId id, Executor executor) {
        return describe(id).thenCompose(shard -> {
            ShardTarget known = targets.get(id);
            return known != null && known.descriptor().equals(shard)
                    ? CompletableFuture.completedFuture(known)
                    : CompletableFuture.supplyAsync(() -> connect(shard), executor);
        });
    }

    boolean hosts(ShardId shard) {
        return node.shards().find(shard).isPresent();
    }

    CallForms forms() {
        return forms;
    }

    RouteCache routes() {
        return routes;
    }

    /** Returns the route of a name, or nothing if a shard has that name. It fails with status 404 if neither has. */
    CompletableFuture<Optional<KnownRoute>> route(ShardId name) {
        if (node.shards().find(name).isPresent()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return routes.recent(name.value())
                .thenCompose(known -> known.route().isPresent()
                        ? CompletableFuture.completedFuture(Optional.of(known))
                        : remote.find(name)
                                .thenApply(shard -> Optional.<KnownRoute>empty())
                                .exceptionallyCompose(failure -> routeInstead(name, failure)));
    }

    private CompletableFuture<Optional<KnownRoute>> routeInstead(ShardId name, Throwable failure) {
        if (!(Completions.cause(failure) instanceof HttpProblem unknown && unknown.status() == 404)) {
            return CompletableFuture.failedFuture(failure);
        }
        return routes.fresh().thenApply(reading -> {
            KnownRoute found = reading.get(name.value());
            if (found.route().isEmpty()) {
                throw reading.failure().map(ApiErrors::translate).orElse(unknown);
            }
            return Optional.of(found);
        });
    }

    private void runLookup(Runnable task) {
        try {
            lookups.execute(task);
        } catch (RejectedExecutionException e) {
            throw lookups.isShutdown()
                    ? notServing()
                    : new HttpProblem(503, "BUSY", "the node is already looking for " + MAX_LOOKUPS + " shards");
        }
    }

    CompletableFuture<ShardDescriptor> describe(ShardId shard) {
        return node.shards()
                .find(shard)
                .map(hosted -> CompletableFuture.completedFuture(hosted.descriptor()))
                .orElseGet(() -> remote.find(shard));
    }

    private CompletableFuture<ShardDescriptor> lookUp(ShardId shard) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> run(KEY_TIMEOUT, false, admin -> admin.find(shard)), this::runLookup);
        } catch (HttpProblem refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private synchronized ShardTarget connect(ShardDescriptor shard) {
        ShardTarget target = new ShardTarget(this, shard, shard.groupId(), client(shard), Optional.empty());
        targets.put(shard.shard(), target);
        return target;
    }

    /**
     * A client's seeds are fixed, and it remembers each shard's session and members. So a shard on a new node, or one that was created
     * again, takes a new client. The old one closes after its requests have ended.
     */
    synchronized ShardClient client(ShardDescriptor shard) {
        if (closed) {
            throw notServing();
        }
        List<String> members = shard.peers().stream().map(Peer::address).toList();
        UUID group = shard.groupId();
        boolean recreated = !clientGroups.getOrDefault(shard.shard(), group).equals(group);
        if (clients.isEmpty() || recreated || !clientSeeds.containsAll(members)) {
            clientGroups.clear();
            targets.clear();
            clientSeeds.addAll(survey.addresses());
            clientSeeds.addAll(members);
            ClientConfig config = ClientConfig.of(clientSeeds.toArray(String[]::new))
                    .withCluster(node.cluster())
                    .withOutstanding(CLIENT_REQUESTS, CLIENT_BYTES, BackPressure.REJECT)
                    .withTimeout(KEY_TIMEOUT);
            QuorateClient next = CallRouting.client(
                    node.settings().tls().map(config::withTls).orElse(config), node.clientRouting());

            clients.removeIf(QuorateClient::isClosed);
            Executor later = TaskThreads.after(KEY_TIMEOUT.multipliedBy(2));
            clients.forEach(old -> later.execute(old::close));
            clients.add(0, next);
        }
        clientGroups.put(shard.shard(), group);
        return ClientWorkers.direct(clients.get(0), shard.shard());
    }

    @Override
    public synchronized void close() {
        closed = true;
        targets.clear();

        changes.close();
        survey.close();
        clients.forEach(QuorateClient::close);
    }
}
