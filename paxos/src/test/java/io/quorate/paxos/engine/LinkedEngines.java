package io.quorate.paxos.engine;

import io.quorate.paxos.storage.AcceptorLog;
import io.quorate.paxos.wire.Packet;
import io.quorate.paxos.wire.PacketCodec;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.ConsensusGroup;
import io.quorate.wal.engine.ConsensusGroup.Status;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/** Real engines on real files, which a thread connects in place of a network. */
final class LinkedEngines implements AutoCloseable {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(7, 7));
    private static final AcceptorLog.Limits SMALL_SEGMENTS =
            new AcceptorLog.Limits(4096, 1 << 20, Duration.ofSeconds(30));

    /** Sees every packet, and drops those for which it returns false. */
    volatile Predicate<Packet> passes = packet -> true;

    volatile Duration sendDelay = Duration.ZERO;

    /** Long, so that a busy machine rarely causes an election. Set it before the first node starts. */
    volatile Duration electionTimeout = Duration.ofMillis(1500);

    /** Empty if it is the election timeout. Set it before the first node starts. */
    volatile Optional<Duration> pace = Optional.empty();

    private final Path root;
    private final Map<String, Node> running = new ConcurrentHashMap<>();
    private final ExecutorService network = Executors.newSingleThreadExecutor();

    LinkedEngines(Path root) {
        this.root = root;
    }

    static Peer peer(int number) {
        return new Peer(new PeerId(new NodeId("n" + number), new Incarnation(1)), "n" + number + ":1", Role.VOTER);
    }

    static ShardDescriptor shard(String name, List<Peer> members) {
        return new ShardDescriptor(CLUSTER, new ShardId(name), Generation.FIRST, "texts", members)
                .withConsensus(Consensus.of("paxos"));
    }

    Node start(Peer peer) throws IOException {
        Node node = new Node(peer);
        Files.createDirectories(node.directory());
        node.engine = new PaxosProvider().start(node);
        running.put(peer.address(), node);
        return node;
    }

    /** Starts a node whose acceptor log is on a disk of the test's choice. */
    Node start(Peer peer, Directory disk) throws IOException {
        return start(peer, disk, Long.MAX_VALUE);
    }

    Node start(Peer peer, Directory disk, long memoryBytes) throws IOException {
        Node node = new Node(peer);
        node.engine = PaxosEngine.start(
                node, () -> AcceptorLog.open(disk, CLUSTER, peer.id(), SMALL_SEGMENTS, node.threads()), memoryBytes);
        running.put(peer.address(), node);
        return node;
    }

    Node node(Peer peer) {
        return running.get(peer.address());
    }

    List<Node> all() {
        return List.copyOf(running.values());
    }

    /** Waits for a leader that a majority confirms, and that has applied everything that was chosen. */
    Node leader(ShardDescriptor shard) {
        return Awaitility.await("a leader of " + shard.shard())
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(5))
                .until(
                        () -> all().stream()
                                .filter(node -> leads(node.replica(shard)))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leads(RecordingReplica replica) {
        if (replica == null || replica.group.status() != Status.LEADER) {
            return false;
        }
        try {
            return replica.group.readIndex().join() <= replica.appliedIndex();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof ReadUnavailableException) {
                return false;
            }
            throw failure;
        }
    }

    ShardWriter writer(ShardDescriptor shard) {
        return new ShardWriter(() -> leader(shard).replica(shard));
    }

    void stop(Node node) throws IOException {
        running.remove(node.peer.address());
        node.engine.close();
        running.values().forEach(other -> other.receiver.disconnected(node.peer.address()));
    }

    @Override
    public void close() throws IOException {
        for (Node node : all()) {
            stop(node);
        }
        network.shutdownNow();
    }

    /** One node, as its engine sees it. */
    final class Node implements EngineContext, PeerTransport {
        final Peer peer;
        ConsensusEngine engine;
        volatile Consumer<RecordingReplica> attached = replica -> {};
        final Set<UUID> toReopen = ConcurrentHashMap.newKeySet();
        private final Map<ShardId, RecordingReplica> replicas = new ConcurrentHashMap<>();
        private volatile Receiver receiver;

        private Node(Peer peer) {
            this.peer = peer;
        }

        RecordingReplica replica(ShardDescriptor shard) {
            return replicas.get(shard.shard());
        }

        @Override
        public ClusterId cluster() {
            return CLUSTER;
        }

        @Override
        public PeerId self() {
            return peer.id();
        }

        @Override
        public Path directory() {
            return root.resolve(peer.id().toString());
        }

        @Override
        public Duration electionTimeout() {
            return electionTimeout;
        }

        @Override
        public Duration pace() {
            return pace.orElse(electionTimeout);
        }

        @Override
        public Duration sendDelay() {
            return sendDelay;
        }

        @Override
        public int maxPayloadBytes() {
            return 1 << 20;
        }

        @Override
        public PeerTransport transport() {
            return this;
        }

        @Override
        public GroupListener attach(ShardDescriptor shard, ConsensusGroup group) {
            RecordingReplica replica = new RecordingReplica(group, root.resolve(peer.id() + "-" + shard.shard()));
            attached.accept(replica);
            replicas.put(shard.shard(), replica);
            return replica;
        }

        @Override
        public void reopen(UUID group) {
            toReopen.add(group);
        }

        @Override
        public void serve(Receiver next) {
            receiver = next;
        }

        @Override
        public boolean send(String address, Bytes message) {
            Node to = running.get(address);
            if (to != null && passes.test(PacketCodec.decode(message))) {
                network.execute(() -> to.receiver.receive(message));
            }
            return to != null;
        }

        @Override
        public CompletableFuture<Bytes> call(String address, Bytes request, Duration timeout) {
            Node to = running.get(address);
            return to == null
                    ? CompletableFuture.failedFuture(new IOException(address + " is down"))
                    : to.receiver.answer(request);
        }
    }
}
