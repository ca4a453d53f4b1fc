package io.quorate.tests.cluster;

import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.node.stripe.ChunkHost;
import io.quorate.statemachine.node.stripe.GrpcChunkNodes;
import io.quorate.statemachine.node.stripe.ShardObjects;
import io.quorate.statemachine.node.stripe.StripeKeeper;
import io.quorate.statemachine.raft.NodeConfig;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.chunk.ChunkRequest;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import io.quorate.wal.stripe.chunk.ChunkUse;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;

/**
 * A shard, and five further nodes that hold its chunks. Each member has a keeper, which works in the test's thread and by the test's clock.
 */
public final class StripedCluster implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(60);
    static final List<String> HOLDERS = List.of("h1", "h2", "h3", "h4", "h5");

    public final InProcessCluster nodes;
    public final ShardDescriptor shard;
    private final Map<NodeId, ChunkHost> hosts = new ConcurrentHashMap<>();
    private final GrpcChunkNodes chunks = new GrpcChunkNodes(this::cluster, () -> hosts, Optional.empty());
    private final ThreadOwner threads = new ThreadOwner();
    private final Map<ManagedShard, StripeKeeper> keepers = new IdentityHashMap<>();
    private final Map<Operation, Consumer<ChunkRequest>> before = new ConcurrentHashMap<>();
    private final AtomicLong nanos = new AtomicLong();

    public StripedCluster(Path directory, int members, Supplier<Application> application) {
        nodes = new InProcessCluster(directory, List.of(application), this::tuned);
        shard = nodes.found(members, "s1", application.get().name());
        for (String holder : HOLDERS) {
            hosts.put(new NodeId(holder), new ChunkHost(nodes.define(holder).address(), "", ChunkUse.NORMAL));
            nodes.start(holder);
        }
        commit(leader -> leader.raiseVersions(new LogVersions(VersionSupport.STRIPES, 1), PATIENCE));
    }

    private ClusterId cluster() {
        return nodes.id();
    }

    private NodeConfig tuned(NodeConfig config) {
        return config.withRaft(SmallSegments.keeping(10, 1 << 20)).withChunks(chunks);
    }

    public static ConditionFactory patiently(String what) {
        return await(what).pollInSameThread().atMost(PATIENCE);
    }

    /** Asks whoever leads until it is in the log. */
    public void commit(Function<ManagedShard, CompletableFuture<AppendOutcome>> change) {
        patiently("a commit").until(() -> change.apply(leader()).join(), Committed.class::isInstance);
    }

    public ManagedShard leader() {
        return nodes.leader(shard);
    }

    /** Those that run. */
    public List<ManagedShard> members() {
        return nodes.runningNodes().stream()
                .filter(node -> !HOLDERS.contains(node))
                .map(node -> nodes.shard(node, shard))
                .toList();
    }

    public StripedStore store() {
        return new StripedStore(new ShardObjects(leader()), chunks);
    }

    /** Starts the holders that were stopped, and waits until all answer. */
    public void startHolders() {
        HOLDERS.stream().filter(node -> !nodes.runningNodes().contains(node)).forEach(nodes::start);
        patiently("all holders answer")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> store().survey().silent().isEmpty());
    }

    public void use(String holder, ChunkUse use) {
        hosts.compute(new NodeId(holder), (node, host) -> new ChunkHost(host.address(), host.zone(), use));
    }

    /** What happens from now on whenever a keeper is about to ask that of a node. */
    public void before(Operation operation, Runnable event) {
        beforeEach(operation, request -> event.run());
    }

    /** The same for who wants to know what is asked; it may be in several threads at once. */
    public void beforeEach(Operation operation, Consumer<ChunkRequest> event) {
        before.put(operation, event);
    }

    public void pass(int minutes) {
        nanos.addAndGet(TimeUnit.MINUTES.toNanos(minutes));
    }

    /** Lets time pass, and then each keeper do what is due. */
    public void lookAfter(int minutes) {
        pass(minutes);
        for (ManagedShard member : members()) {
            StripeKeeper keeper = keepers.computeIfAbsent(
                    member,
                    own -> new StripeKeeper(
                            new Watched(),
                            () -> List.of(own),
                            () -> List.of(own),
                            () -> {},
                            loss -> {},
                            nanos::get,
                            threads));
            keeper.keep();
            keeper.check();
        }
    }

    /** The same, minute by minute. */
    public void lookUntil(String what, Callable<Boolean> done) {
        patiently(what).until(() -> {
            lookAfter(1);
            return done.call();
        });
    }

    private final class Watched implements ChunkNodes {
        @Override
        public Set<NodeId> all() {
            return chunks.all();
        }

        @Override
        public Map<NodeId, ChunkUse> setAside() {
            return chunks.setAside();
        }

        @Override
        public CompletableFuture<Bytes> call(NodeId node, ChunkRequest request) {
            before.getOrDefault(request.operation(), any -> {}).accept(request);
            return chunks.call(node, request);
        }
    }

    @Override
    public void close() {
        threads.stop();
        try (chunks) {
            nodes.close();
        }
    }
}
