package io.quorate.statemachine.raft;

import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.raft.compat.RatisDialer;
import io.quorate.statemachine.raft.group.RatisConnections;
import io.quorate.statemachine.raft.heartbeat.SharedHeartbeats;
import io.quorate.statemachine.raft.replication.PromptAppenders;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.lifecycle.HostContext;
import io.quorate.statemachine.shard.peer.GrpcPeerCalls;
import io.quorate.statemachine.shard.peer.NodeWatch;
import io.quorate.statemachine.shard.peer.PeerLinks;
import io.quorate.statemachine.shard.transport.PeerEvents;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.resource.Slowdown;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.ratis.conf.Parameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other nodes of this node's shards: whether their processes run, whether they can be reached, and that those who can be reached
 * again are talked to at once. Thread-safe.
 */
final class OtherNodes implements NodeWatch {
    private static final Logger log = LoggerFactory.getLogger(OtherNodes.class);
    /** Between two signs of life. */
    private static final long LOOK_MILLIS = 1_000;
    /** Between two looks for connections that no shard needs any more. */
    private static final long RETAIN_SECONDS = 60;

    private final String self;
    private final GrpcPeerCalls calls;
    private final RatisConnections ratis;
    private final RatisDialer dialer;
    private final Shards shards;
    private final SharedHeartbeats heartbeats;
    private final NodeExecutors executors;
    private final PeerLinks links;

    /** The shards of this node, for whose sake others are looked at. */
    interface Shards {
        /** Members of all of them but this node. */
        Set<Peer> otherPeers();

        /** The process at an address has ended; does not block. */
        void nodeGone(String address);

        /** A node answers again, and Ratis' next message to it does not wait for a connection's backoff. Does not block. */
        void nodeBack();
    }

    /** Looks at nobody, and tells nobody of the leaders here, until {@link #start}. */
    OtherNodes(RatisSettings raft, HostContext host, RatisConnections ratis, RatisDialer dialer, Shards shards) {
        this.dialer = dialer;
        this.self = host.self().toString();
        this.calls = host.peers();
        this.ratis = ratis;
        this.shards = shards;
        this.executors = host.executors();
        this.heartbeats = new SharedHeartbeats(
                host.cluster(),
                raft.pace(),
                raft.hasDefaultTimeouts(),
                calls::heartbeat,
                executors.threads().cpu());
        this.links = new PeerLinks(
                this::addresses,
                calls::stays,
                calls::renew,
                this::lost,
                address -> executors.scheduler().execute(() -> safely(() -> reachedAgain(address))));
    }

    /** As {@link PromptAppenders#share}. */
    void share(Parameters parameters) {
        PromptAppenders.share(parameters, heartbeats);
    }

    /** As {@link SharedHeartbeats#slowdown}. */
    Slowdown slowdown() {
        return heartbeats.slowdown();
    }

    void start() {
        PeriodicWork.onSharedInstants(
                executors.heartbeats(),
                "[" + self + "] the heartbeat for all shards",
                heartbeats::look,
                heartbeats::periodMillis);
        ScheduledExecutorService scheduler = executors.scheduler();
        String look = "[" + self + "] the look through connections to other nodes";
        PeriodicWork.onSharedInstants(scheduler, look, links::look, () -> LOOK_MILLIS);
        PeriodicWork.start(scheduler, look, () -> calls.retain(addresses()), RETAIN_SECONDS, TimeUnit.SECONDS);
    }

    private void safely(Runnable look) {
        try {
            look.run();
        } catch (RuntimeException e) {
            log.warn("[{}] connections to other nodes cannot be looked through; tried again", self, e);
        }
    }

    private Set<String> addresses() {
        return shards.otherPeers().stream().map(Peer::address).collect(Collectors.toSet());
    }

    @Override
    public void watch(String address) {
        calls.watch(address, () -> shards.nodeGone(address));
    }

    @Override
    public boolean isGone(String address) {
        return calls.isGone(address);
    }

    private List<PeerId> peersAt(String address) {
        return shards.otherPeers().stream()
                .filter(peer -> peer.address().equals(address))
                .map(Peer::id)
                .distinct()
                .toList();
    }

    private void lost(String address, Throwable failure) {
        Throwable cause = Completions.cause(failure);
        String detail = cause.getCause() == null
                ? cause.getMessage()
                : cause.getMessage() + ": " + cause.getCause().getMessage();
        log.warn(PeerEvents.DOWN, "[{}] {} at {} cannot be reached: {}", self, peersAt(address), address, detail);
    }

    private void reachedAgain(String address) {
        List<PeerId> there = peersAt(address);
        log.info(PeerEvents.UP, "[{}] {} can be reached again", self, there);
        // An established connection may carry a checkpoint over a slow link, and notices its own silence.
        List<PeerId> unconnected =
                there.stream().filter(peer -> !dialer.isEstablished(peer)).toList();
        try {
            executors
                    .workers()
                    .execute(() -> safely(() -> {
                        unconnected.forEach(ratis::renew);
                        shards.nodeBack();
                    }));
        } catch (RejectedExecutionException closed) {
            log.debug("[{}] the host is closed", self, closed);
        }
    }
}
