package io.quorate.statemachine.node.messages;

import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.route.RouteCache;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.ReplicaFeed;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Connects the courier of one leading replica to its node. One thread takes the steps, and any may ask for the obstacles. */
final class HostedCourier implements MessageSender.Network, ReplicaFeed.Sink {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** Pending messages may wait for nothing but another route. */
    private static final long ROUTE_CHECK_MILLIS = 500;

    private final ManagedShard replica;
    private final ShardId shard;
    private final Supplier<QuorateClient> client;
    private final Destinations destinations;
    private final PeerFacts peers;
    private final Runnable wake;
    private final MessageSender sender;
    private MessageSender.Courier courier;
    private boolean hasPending;
    private boolean counts;
    private volatile long publishedLsn;
    private volatile MessageFindings.Reasons reasons = new MessageFindings.Reasons(List.of(), List.of(), List.of());

    HostedCourier(
            ManagedShard replica,
            MessageSender sender,
            Supplier<QuorateClient> client,
            RouteCache routes,
            PeerFacts peers,
            Runnable wake) {
        this.replica = replica;
        this.shard = replica.descriptor().shard();
        this.client = client;
        this.peers = peers;
        this.destinations = new Destinations(replica, routes, this::hasSent, wake);
        this.wake = wake;
        this.sender = sender;
        this.courier = sender.courier(shard, this);
    }

    void restart() {
        courier = sender.courier(shard, this);
    }

    /** Returns the pause in milliseconds until the next step. */
    long step() {
        hasPending = false;
        counts = counts || replica.status().versions().featureLevel() >= VersionSupport.SERVICES;
        Lsn applied = new Lsn(Math.max(publishedLsn, replica.status().applied().value()));
        long pauseMillis = courier.step(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), applied);
        List<String> now = new ArrayList<>(courier.obstacles());
        destinations.problem(!now.isEmpty()).ifPresent(now::add);
        reasons = new MessageFindings.Reasons(now, courier.causes(), courier.refusedRequests());
        return hasPending ? Math.min(pauseMillis, ROUTE_CHECK_MILLIS) : pauseMillis;
    }

    boolean hasSent() {
        return courier.hasSent();
    }

    MessageFindings.Reasons reasons() {
        return reasons;
    }

    @Override
    public Optional<Map<ShardId, Bytes>> receivers(boolean routed) {
        hasPending = true;
        return destinations.receivers(routed);
    }

    @Override
    public void refreshReceivers() {
        destinations.refresh();
    }

    /** Any committed state will do. A message waits for the synchronous standbys, so that a promotion cannot undo its sending. */
    @Override
    public CompletableFuture<QueryResult> read(Bytes query) {
        return waking(replica.query(query, ReadConsistency.EVENTUAL, TIMEOUT)
                .thenCompose(answer -> replica.shipping()
                        .awaitStandbys(answer.applied(), TIMEOUT)
                        .thenApply(done -> answer)));
    }

    /**
     * A command to the sender itself is about this replica's history. The client may still be trying it after the shard has been restored
     * or recovered, and the state that has gone back must not get it.
     */
    @Override
    public CompletableFuture<AppendOutcome> append(ShardId receiver, Bytes command) {
        QuorateClient nodes = client.get();
        if (!receiver.equals(shard)) {
            return waking(nodes.shard(receiver).append(command, TIMEOUT));
        }
        ShardClient own = ClientWorkers.onlyIn(
                ClientWorkers.direct(nodes, shard), replica.descriptor().groupId());
        return waking(ClientWorkers.handOut(nodes, own.append(command, TIMEOUT)));
    }

    @Override
    public CompletableFuture<QueryResult> query(ShardId peer, Bytes query) {
        return waking(
                client.get().shard(peer).query(query, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY, TIMEOUT));
    }

    @Override
    public boolean counts() {
        return counts;
    }

    @Override
    public long wallClockMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public CompletableFuture<Optional<UUID>> logOf(ShardId peer) {
        return waking(peers.logOf(peer));
    }

    @Override
    public CompletableFuture<Optional<Lsn>> confirmedByStandbys(ShardId peer) {
        return waking(peers.confirmedByStandbys(peer));
    }

    @Override
    public long journalLimitBytes() {
        return peers.journalLimitBytes(replica.status().peers());
    }

    @Override
    public CompletableFuture<Void> reportLoss(UUID id, String description) {
        return waking(peers.reportLoss(shard, id, description));
    }

    private <T> CompletableFuture<T> waking(CompletableFuture<T> future) {
        CompletableFuture<T> done = new CompletableFuture<>();
        future.handle((value, failure) -> failure == null ? done.complete(value) : done.completeExceptionally(failure))
                .thenRun(wake);
        return done;
    }

    @Override
    public void applied(ReplicaFeed source, long after, List<ReplicaFeed.Applied> entries, long upTo) {
        if (!entries.isEmpty()) {
            publishedLsn = upTo;
            wake.run();
        }
    }

    @Override
    public void leads(Optional<FencingToken> token) {
        // The module checks the leadership before each step.
    }
}
