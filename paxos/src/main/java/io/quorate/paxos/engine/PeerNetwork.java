package io.quorate.paxos.engine;

import io.quorate.paxos.core.Loads;
import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.PeerEvent;
import io.quorate.paxos.core.PeerLiveness;
import io.quorate.paxos.core.Ping;
import io.quorate.paxos.wire.Packet;
import io.quorate.paxos.wire.PacketCodec;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;

/**
 * Knows the other nodes for all groups: their addresses, and whether they are reachable. One exchange of pings per pair of nodes stands
 * for the heartbeats of all their groups. Thread-safe; the timer thread owns the {@link PeerLiveness} and the subscriptions.
 */
final class PeerNetwork {
    private static final long FORGET_MILLIS = 60_000;

    private static final class Link {
        private final PeerOutbox outbox;
        private volatile String address;
        /** A message has arrived since the last tick. */
        private volatile boolean spoke;
        /** When the last packet arrived, by {@link System#nanoTime}; 0 if none has. */
        private volatile long heardNanos;

        /** How often the groups name each address. There are several while only some groups know that the peer has moved. */
        private final NavigableMap<String, Integer> named = new TreeMap<>();

        private Ping lastPing;
        /** When the address was chosen, or last seen to work. */
        private long trustedAt;

        private long usedAt;

        private Link(String address, long now, PeerOutbox outbox) {
            this.outbox = outbox;
            this.address = address;
            this.usedAt = now;
        }

        private void name(String added, long now) {
            if (named.merge(added, 1, Integer::sum) == 1) {
                address = added;
                trustedAt = now;
            }
        }

        private void unname(String removed, long now) {
            usedAt = now;
            named.computeIfPresent(removed, (key, count) -> count == 1 ? null : count - 1);
            if (!named.isEmpty() && !named.containsKey(address)) {
                rotate(now);
            }
        }

        private void rotate(long now) {
            address = Objects.requireNonNullElse(named.higherKey(address), named.firstKey());
            trustedAt = now;
        }
    }

    private final PeerId self;
    private final PeerTransport transport;
    private final EngineThreads threads;
    private final PeerLiveness liveness;
    /** How long an unreachable peer is tried at one of several addresses. */
    private final long addressTimeoutMillis;

    private final Map<PeerId, Link> links = new ConcurrentHashMap<>();
    private final Map<Subscription, List<Peer>> subscriptions = new HashMap<>();
    /** A node knows only where it listens. It learns where others reach it from a configuration or a packet; null until then. */
    private volatile String ownAddress;

    private volatile Loads loads = Loads.NONE;

    PeerNetwork(EngineContext node, EngineThreads threads) {
        this.self = node.self();
        this.transport = node.transport();
        this.threads = threads;
        this.addressTimeoutMillis = 2 * node.pace().toMillis();
        long start = ThreadLocalRandom.current().nextLong();
        this.liveness =
                new PeerLiveness(threads.now(), start, node.electionTimeout().toMillis(), new PeerLiveness.Output() {
                    @Override
                    public void ping(PeerId to, Ping ping) {
                        send(to, Optional.of(ping), List.of());
                    }

                    @Override
                    public void changed(PeerId peer, PeerEvent event) {
                        subscriptions.keySet().forEach(group -> group.events.accept(peer, event));
                    }
                });
    }

    /** One group's interest in other nodes. */
    final class Subscription {
        private final BiConsumer<PeerId, PeerEvent> events;

        private Subscription(BiConsumer<PeerId, PeerEvent> events) {
            this.events = events;
        }

        /** Replaces the peers that the group needs. An address of each is known when this call returns. */
        void watch(List<Peer> peers) {
            peers.stream().filter(peer -> peer.id().equals(self)).forEach(peer -> ownAddress = peer.address());
            List<Peer> others =
                    peers.stream().filter(peer -> !peer.id().equals(self)).toList();
            others.forEach(peer -> link(peer.id(), peer.address()));
            threads.onTimer(() -> replaceWatched(this, others));
        }

        /** @param led true if other nodes may still take this replica for their leader */
        void cancel(boolean led) {
            threads.onTimer(() -> {
                replaceWatched(this, List.of());
                subscriptions.remove(this);
                if (led) {
                    // A message that arrived after the news would make the followers trust their leader again.
                    links.values().forEach(link -> link.outbox.flush());
                    liveness.groupClosed();
                }
            });
        }
    }

    /** Reports the peers that are reachable now, and then every change. The consumer must not block. */
    Subscription subscribe(BiConsumer<PeerId, PeerEvent> events) {
        Subscription subscription = new Subscription(events);
        threads.onTimer(() -> {
            subscriptions.put(subscription, List.of());
            liveness.reachable().forEach(peer -> events.accept(peer, PeerEvent.REACHABLE));
        });
        return subscription;
    }

    private void replaceWatched(Subscription subscription, List<Peer> peers) {
        List<Peer> before = subscriptions.get(subscription);
        if (before == null) {
            return;
        }
        long now = threads.now();
        for (Peer peer : peers) {
            link(peer.id(), peer.address()).name(peer.address(), now);
            liveness.watch(peer.id());
        }
        for (Peer peer : before) {
            Link link = links.get(peer.id());
            link.unname(peer.address(), now);
            if (link.named.isEmpty()) {
                liveness.unwatch(peer.id());
            }
        }
        subscriptions.put(subscription, peers);
    }

    private Link link(PeerId peer, String address) {
        Link link = links.get(peer);
        return link != null ? link : links.computeIfAbsent(peer, id -> new Link(address, threads.now(), outboxTo(id)));
    }

    private PeerOutbox outboxTo(PeerId peer) {
        return new PeerOutbox(threads.loops(), items -> send(peer, Optional.empty(), items));
    }

    Optional<String> addressOf(PeerId peer) {
        return Optional.ofNullable(links.get(peer)).map(link -> transport.addressOf(peer, link.address));
    }

    /** Returns the time since a peer's last packet; zero for this node. */
    Optional<Duration> silenceOf(PeerId peer) {
        return peer.equals(self)
                ? Optional.of(Duration.ZERO)
                : Optional.ofNullable(links.get(peer))
                        .map(link -> link.heardNanos)
                        .filter(at -> at != 0)
                        .map(at -> Duration.ofNanos(System.nanoTime() - at));
    }

    /** Returns the loads of this node and its peers at the last tick. */
    Loads loads() {
        return loads;
    }

    /** Sends a message, or loses it; the core repeats what matters. */
    void send(PeerId to, UUID group, Message message, boolean mayWait) {
        Link link = links.get(to);
        if (link != null) {
            link.outbox.send(new Packet.Item(group, message), mayWait);
        }
    }

    private void send(PeerId to, Optional<Ping> ping, List<Packet.Item> items) {
        Link link = links.get(to);
        if (link != null && ownAddress != null) {
            String address = transport.addressOf(to, link.address);
            transport.send(address, PacketCodec.encode(new Packet(self, ownAddress, to, address, ping, items)));
        }
    }

    CompletableFuture<Bytes> call(PeerId to, Bytes request, Duration timeout) {
        return addressOf(to)
                .map(address -> transport.call(address, request, timeout))
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException("no address of " + to + " is known")));
    }

    /** Notes that a packet has arrived. Returns false if it is meant for another incarnation of this node. */
    boolean admit(Packet packet) {
        if (!packet.to().equals(self)) {
            return false;
        }
        if (ownAddress == null) {
            ownAddress = packet.toAddress();
        }
        Link link = link(packet.from(), packet.fromAddress());
        link.heardNanos = System.nanoTime();
        if (!packet.items().isEmpty() && !link.spoke) {
            link.spoke = true;
        }
        packet.ping()
                .ifPresent(ping -> threads.onTimer(() -> {
                    link.lastPing = ping;
                    link.usedAt = threads.now();
                    liveness.receive(link.usedAt, packet.from(), ping);
                }));
        return true;
    }

    void disconnected(String address) {
        threads.onTimer(() -> links.forEach((peer, link) -> {
            if (transport.addressOf(peer, link.address).equals(address)) {
                liveness.streamBroke(peer);
                if (!liveness.reachable().contains(peer)) {
                    link.lastPing = null;
                }
            }
        }));
    }

    /** Runs on the timer thread. */
    void tick(long now) {
        liveness.setLoad(threads.load());
        links.forEach((peer, link) -> {
            // Pings wait in line behind large entries, so any message counts as a repetition of the last ping.
            if (link.spoke && link.lastPing != null) {
                liveness.receive(now, peer, link.lastPing);
            }
            link.spoke = false;
            if (link.named.size() > 1) {
                chooseAddress(peer, link, now);
            }
        });
        liveness.tick(now);
        loads = liveness.loads();
        links.values().removeIf(link -> link.named.isEmpty() && now - link.usedAt > FORGET_MILLIS);
    }

    private void chooseAddress(PeerId peer, Link link, long now) {
        if (liveness.reachable().contains(peer)) {
            link.trustedAt = now;
        } else if (now - link.trustedAt >= addressTimeoutMillis) {
            link.rotate(now);
        }
    }
}
