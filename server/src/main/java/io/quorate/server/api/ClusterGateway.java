package io.quorate.server.api;

import io.quorate.server.api.ApiViews.TopologyView;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The connections through which the routes reach the cluster. Thread-safe; its methods block. */
final class ClusterGateway implements AutoCloseable {
    private static final Duration KEY_TIMEOUT = Duration.ofSeconds(10);
    private static final long DESCRIPTOR_MILLIS = 1000;

    private final ModuleContext node;
    private final TopologySurvey survey;
    /** The shards without a replica here that were looked up a moment ago. */
    private final Map<ShardId, ShardDescriptor> remote = new ConcurrentHashMap<>();

    // Guarded by this.
    private final List<QuorateClient> clients = new ArrayList<>();
    private final Set<String> clientSeeds = new LinkedHashSet<>();
    private final Map<ShardId, UUID> clientGroups = new HashMap<>();
    private boolean closed;

    ClusterGateway(ModuleContext node) {
        this.node = node;
        this.survey = new TopologySurvey(node);
    }

    static HttpProblem notServing() {
        return new HttpProblem(
                503, "NOT_SERVING", "this node is starting, is stopping or is not in a cluster; /ready tells which");
    }

    TopologyView topology() {
        return survey.current();
    }

    /** Only the metadata's leader surveys the cluster for its metrics, or while there is none each replica of the metadata. */
    Optional<List<ClusterFinding>> findings() {
        return node.shards()
                .find(ShardId.METADATA)
                .map(HostedShard::status)
                .filter(metadata -> metadata.leads() || metadata.leader().isEmpty())
                .flatMap(metadata -> survey.findings());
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

    /** Each workflow has its own admin, which tracks whether that workflow may have changed something. */
    private <T> T run(Duration timeout, boolean changes, Function<ClusterAdmin, T> workflow) {
        ClusterAdmin admin = new ClusterAdmin(
                List.copyOf(survey.addresses()), node.settings().tls(), timeout, progress -> {});
        try (admin) {
            return workflow.apply(admin.bindTo(node.cluster()));
        } catch (AdminException e) {
            throw ApiErrors.of(e, changes && admin.mayHaveChanged());
        }
    }

    ShardDescriptor describe(ShardId shard) {
        return node.shards()
                .find(shard)
                .map(HostedShard::descriptor)
                .or(() -> Optional.ofNullable(remote.get(shard)))
                .orElseGet(() -> lookUp(shard));
    }

    private ShardDescriptor lookUp(ShardId shard) {
        ShardDescriptor found = run(KEY_TIMEOUT, false, admin -> admin.find(shard));
        remote.put(shard, found);
        CompletableFuture.delayedExecutor(DESCRIPTOR_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> remote.remove(shard));
        return found;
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
            clientSeeds.addAll(survey.addresses());
            clientSeeds.addAll(members);
            ClientConfig config = ClientConfig.of(clientSeeds.toArray(String[]::new))
                    .withCluster(node.cluster())
                    .withTimeout(KEY_TIMEOUT);
            QuorateClient next = QuorateClient.create(
                    node.settings().tls().map(config::withTls).orElse(config));

            clients.removeIf(QuorateClient::isClosed);
            Executor later = CompletableFuture.delayedExecutor(2 * KEY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            clients.forEach(old -> later.execute(old::close));
            clients.add(0, next);
        }
        clientGroups.put(shard.shard(), group);
        return clients.get(0).shard(shard.shard());
    }

    @Override
    public synchronized void close() {
        closed = true;
        survey.close();
        clients.forEach(QuorateClient::close);
    }
}
