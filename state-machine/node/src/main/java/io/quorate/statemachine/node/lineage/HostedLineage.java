package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.client.authority.Ruling;
import io.quorate.statemachine.client.authority.ShardFact;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.ship.NoteLink;
import io.quorate.statemachine.node.lineage.core.Moment;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ShardFencing;
import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link LineageKeeper} on a serving node, with its replicas, its disk, its connections and its threads. Thread-safe. */
public final class HostedLineage implements LineagePort, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HostedLineage.class);
    private static final long TICK_MILLIS = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterId cluster;
    private final Peer self;
    private final ShardHost host;
    private final Function<String, NoteLink> connect;
    private final LineageFile file;
    private final LineageKeeper keeper;
    private final LineageSpread spread;

    /** Each call has a thread, which ends when it is idle. */
    private final ExecutorService threads;

    private final Map<String, CompletableFuture<Void>> calls = new ConcurrentHashMap<>();
    private volatile Optional<Consumer<PossibleLoss>> losses = Optional.empty();

    /** Reads the stored lineage, and fences the host's replicas by it. Call it before the host listens. */
    public HostedLineage(
            ClusterId cluster, Peer self, Path directory, ShardHost host, Function<String, NoteLink> connect)
            throws IOException {
        this.cluster = cluster;
        this.self = self;
        this.host = host;
        this.connect = connect;
        LineageStore store = new LineageStore();
        this.file = new LineageFile(directory, store);
        file.load();
        this.keeper = new LineageKeeper(store, this);
        this.threads = host.executors().threads().cachedPool(self.id().node() + "-lineage", Stop.INTERRUPT);
        PeerTransport transport = host.transportOf(LineageSpread.PROTOCOL);
        this.spread = new LineageSpread(
                store,
                transport,
                () -> host.addresses().peers().stream()
                        .filter(peer -> !peer.id().equals(self.id()))
                        .toList(),
                host.executors().workers(),
                keeper::refresh);
        transport.serve(spread);
        host.authority()
                .restrict(replica -> store.isEmpty()
                        ? Optional.empty()
                        : HostedView.ofAny(replica).flatMap(keeper::refusal));
    }

    /**
     * Begins the periodic work, which ends with the host.
     *
     * @param recorder makes a loss durable, or throws an {@link AdminException}
     */
    public void start(Consumer<PossibleLoss> recorder) {
        losses = Optional.of(recorder);
        tick();
        NodeExecutors executors = host.executors();
        PeriodicWork.handOff(
                executors.scheduler(), executors.workers(), "the check of lineage", this::tick, TICK_MILLIS);
    }

    private synchronized void tick() {
        if (!threads.isShutdown()) {
            keeper.tick();
        }
    }

    public LineageKeeper keeper() {
        return keeper;
    }

    public ShippedNotes notes(HalfRefills refills) {
        return new ShippedNotes(keeper.notes(), refills);
    }

    @Override
    public ClusterId cluster() {
        return cluster;
    }

    @Override
    public List<String> addresses() {
        return Stream.concat(
                        Stream.of(self.address()),
                        host.addresses().peers().stream().map(Peer::address))
                .toList();
    }

    @Override
    public boolean leadsMetadata() {
        return host.find(ShardId.METADATA)
                .filter(replica -> replica.status().leads())
                .isPresent();
    }

    @Override
    public OptionalLong generationOf(ShardId shard) {
        return host.find(shard).stream()
                .mapToLong(
                        replica -> replica.descriptor().generation().created().value())
                .findAny();
    }

    @Override
    public Optional<ShardView> replica(ShardId shard) {
        return host.find(shard)
                .filter(replica -> host.authority().rule(replica) == Ruling.SERVE)
                .flatMap(HostedView::ofAny);
    }

    @Override
    public List<ShardView> replicas() {
        return host.all().stream()
                .flatMap(any -> replica(any.descriptor().shard()).stream())
                .toList();
    }

    @Override
    public List<ShardView> guardedReplicas() {
        return host.served().active().stream()
                .flatMap(replica -> HostedView.ofAny(replica).stream())
                .filter(view -> view.member().guard().needsLease())
                .toList();
    }

    @Override
    public long removedUpTo(ShardId shard) {
        return host.authority()
                .facts()
                .of(shard)
                .map(fact -> fact.generation().created().value() - (fact.stage() == ShardFact.Stage.REMOVED ? 0 : 1))
                .orElse(0L);
    }

    @Override
    public Moment now() {
        return new Moment(System.currentTimeMillis(), System.nanoTime());
    }

    @Override
    public long awakenings() {
        return host.authority().awakenings();
    }

    @Override
    public Optional<List<PossibleLoss>> openLosses() {
        try {
            return host.find(ShardId.METADATA)
                    .filter(replica -> replica.shipping().fencing().readyEpoch().isPresent())
                    .map(metadata -> MetadataShard.local(metadata).list(LossOps.PREFIX, PossibleLoss.class));
        } catch (AdminException unreadable) {
            return Optional.empty(); // The status reports that, and the next check tries again.
        }
    }

    @Override
    public boolean record(PossibleLoss loss) {
        Optional<Consumer<PossibleLoss>> recorder = losses;
        try {
            recorder.ifPresent(it -> it.accept(loss));
            return recorder.isPresent();
        } catch (AdminException e) {
            log.warn("[{}] cannot record a possible loss now: {}", loss.shard(), e.getMessage());
            return false;
        }
    }

    /** @throws AdminException if the replica that a step has seen was closed since */
    private ShardShipping shippingOf(ShardDescriptor shard) {
        return host.find(shard.shard())
                .filter(replica -> replica.descriptor().groupId().equals(shard.groupId()))
                .orElseThrow(() ->
                        new AdminException(AdminError.NOT_LEADER, "this node no longer has shard " + shard.shard()))
                .shipping();
    }

    @Override
    public CompletableFuture<Boolean> demote(ShardDescriptor shard, LogHistory continuation) {
        return shippingOf(shard)
                .demote(Optional.of(continuation), TIMEOUT)
                .thenApply(AppendOutcome.Committed.class::isInstance);
    }

    @Override
    public CompletableFuture<Void> catchUp(ShardDescriptor shard) {
        return shippingOf(shard).fencing().catchUp(TIMEOUT);
    }

    @Override
    public CompletableFuture<Boolean> standDown(ShardDescriptor shard, Optional<ShardGuard> guard) {
        ShardFencing fencing = shippingOf(shard).fencing();
        fencing.stopWaitingForPrimary();
        return guard.map(present -> fencing.change(new ShardGuard.Swap(present, ShardGuard.ABSENT), TIMEOUT)
                        .thenApply(AppendOutcome.Committed.class::isInstance))
                .orElseGet(() -> CompletableFuture.completedFuture(true));
    }

    @Override
    public CompletableFuture<Void> call(String address, Consumer<Connection> conversation) {
        CompletableFuture<Void> call = CompletableFuture.runAsync(
                        () -> {
                            try (NoteLink link = connect.apply(address)) {
                                conversation.accept((shard, note) ->
                                        ShippedNotes.replyOf(link.ask(shard, LineageFile.print(note))));
                            }
                        },
                        threads)
                .exceptionally(bug -> {
                    log.error("telling {} of a shard's lineage met a bug; it is tried again", address, bug);
                    return null;
                });
        calls.put(address, call);
        return call.whenComplete((done, never) -> calls.remove(address, call));
    }

    @Override
    public boolean isCalling(String address) {
        return calls.containsKey(address);
    }

    @Override
    public boolean flush() {
        return file.flush();
    }

    @Override
    public void spread() {
        spread.spread();
    }

    @Override
    public CompletableFuture<Void> exchange(boolean all) {
        return spread.exchange(all);
    }

    @Override
    public synchronized void close() {
        threads.shutdownNow();
        file.close();
    }
}
