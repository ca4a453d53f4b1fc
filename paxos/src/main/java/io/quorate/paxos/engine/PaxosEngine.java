package io.quorate.paxos.engine;

import io.quorate.paxos.core.Message;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.paxos.storage.AcceptorLog;
import io.quorate.paxos.wire.Packet;
import io.quorate.paxos.wire.PacketCodec;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.engine.EngineContext;
import io.quorate.wal.engine.GroupListener;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.segment.LogCheck;
import io.quorate.wal.transfer.CheckpointReceiver;
import io.quorate.wal.transfer.CheckpointRequest;
import io.quorate.wal.transfer.CheckpointSender;
import io.quorate.wal.transfer.CheckpointSender.Described;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Paxos groups of one node, with their shared log, threads and pings. Thread-safe. The engine's directory holds:
 *
 * <pre>
 * log/       the acceptor log
 * incoming/  checkpoints that are being received
 * outgoing/  hard links to checkpoints that are being sent; deleted at start
 * </pre>
 */
final class PaxosEngine implements ConsensusEngine {
    /** The checkpoint requests of other nodes that may wait for the disk. A transfer has one at a time. */
    static final int MAX_CALLS = 128;

    static final String LOG_DIRECTORY = "log";

    private static final Logger log = LoggerFactory.getLogger(PaxosEngine.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
    private static final long MAX_UNREAD_BYTES = 64 << 20;
    private static final int ENTRIES_PER_WINDOW = 4;
    private static final long HOUSEKEEPING_MILLIS = 10_000;

    /** Opens the acceptor log. */
    interface LogOpener {
        AcceptorLog open() throws IOException;
    }

    private final EngineContext node;
    private final EngineParts parts;
    private final DamagedVotes damaged = new DamagedVotes();
    /** A group stays here until its listener is closed. */
    private final Map<UUID, PaxosGroup> groups = new ConcurrentHashMap<>();
    /** The bytes of received messages that wait for an event loop. */
    private final AtomicLong unreadBytes = new AtomicLong();

    private final Semaphore calls = new Semaphore(MAX_CALLS);

    private volatile boolean closed;

    private PaxosEngine(EngineContext node, LogOpener opener, long memoryBytes) throws IOException {
        this.node = node;
        TransferBudget budget = node.transfers();
        CheckpointSender checkpoints =
                new CheckpointSender(node.directory().resolve("outgoing"), new Checkpoints(), budget);
        EngineThreads threads = new EngineThreads(
                node.self(), tickMillis(node), node.electionTimeout().toMillis(), node.threads());
        CheckpointReceiver incoming;
        AcceptorLog acceptorLog;
        try {
            incoming = new CheckpointReceiver(
                    node.directory().resolve("incoming"), node.self(), budget, threads.downloads());
            acceptorLog = opener.open();
        } catch (IOException | RuntimeException e) {
            threads.shutdown();
            throw e;
        }
        acceptorLog.mended().forEach(what -> log.info("[{}] Paxos log: {}", node.self(), what));
        PeerNetwork network = new PeerNetwork(node, threads);
        parts = new EngineParts(
                node,
                threads,
                network,
                acceptorLog,
                checkpoints,
                ConcurrentHashMap.newKeySet(),
                incoming,
                new HeldMemory(memoryBytes));
    }

    static PaxosEngine start(EngineContext node) throws IOException {
        return start(
                node,
                () -> AcceptorLog.open(
                        node.directory().resolve(LOG_DIRECTORY), node.cluster(), node.self(), node.threads()),
                node.heap().bytesOf(HeapShares.Share.PAXOS_ENTRIES));
    }

    /** Starts an engine whose replicas shrink their windows while they together hold more than {@code memoryBytes}. */
    static PaxosEngine start(EngineContext node, LogOpener opener, long memoryBytes) throws IOException {
        PaxosEngine engine = new PaxosEngine(node, opener, memoryBytes);
        EngineThreads threads = engine.parts.threads();
        threads.startTicks(engine::tick);
        threads.every(HOUSEKEEPING_MILLIS, () -> threads.workers().execute(engine::expireTransfers));
        node.transport().serve(engine.new Inbox());
        return engine;
    }

    private static long tickMillis(EngineContext node) {
        return PaxosSettings.of(node.pace().toMillis()).tickMillis();
    }

    private boolean tick() {
        parts.network().tick(parts.threads().now());
        if (!parts.ticking().isEmpty()) {
            parts.threads().tickReplicas(() -> parts.ticking().forEach(Runnable::run), parts.hasManyActiveGroups());
        }
        return !parts.ticking().isEmpty();
    }

    private void expireTransfers() {
        try {
            parts.incoming().expire(System.nanoTime(), node.room().isShort());
            parts.checkpoints().expire(System.nanoTime(), node.room().isShort());
            parts.checkpoints().limitReplaced(node.room().pinnableBytes());
        } catch (IOException e) {
            log.warn("[{}] cannot delete the files of an abandoned checkpoint transfer", node.self(), e);
        }
    }

    /** Gives the open groups' checkpoints to the sender. */
    private final class Checkpoints implements CheckpointSender.Source {
        @Override
        public Described newest(UUID id) throws IOException {
            return running(id)
                    .orElseThrow(() -> new IOException("the shard is not open on " + node.self()))
                    .newestCheckpoint();
        }

        @Override
        public Optional<Described> retain(UUID id, long index) throws IOException {
            Optional<PaxosGroup> group = running(id);
            return group.isEmpty() ? Optional.empty() : group.get().retainCheckpoint(index);
        }

        @Override
        public Map<String, Integer> checksumsOf(Path checkpoint) throws IOException {
            return node.checksumsOf(checkpoint);
        }

        @Override
        public void sending(UUID id, long index, long sizeBytes) {
            running(id).ifPresent(group -> group.sending(index, sizeBytes));
        }

        @Override
        public void abandoned(UUID id, long index) {
            running(id).ifPresent(group -> group.abandoned(index));
        }

        private Optional<PaxosGroup> running(UUID id) {
            return Optional.ofNullable(groups.get(id))
                    .filter(group -> group.running().isPresent());
        }
    }

    @Override
    public boolean holds(UUID group) {
        return parts.log().holds(group);
    }

    @Override
    public boolean opensInParallel() {
        return true;
    }

    @Override
    public void open(ShardDescriptor shard, Start start) throws IOException {
        PaxosSettings settings = fittedToNode(PaxosProvider.settings(shard, node.electionTimeout(), node.pace()));
        UUID id = shard.groupId();
        if (closed || groups.containsKey(id)) {
            throw new IOException("cannot open shard " + shard.shard() + ": "
                    + (closed ? "the Paxos engine is closed" : "it is open, or has not finished closing"));
        }
        PaxosGroup group = new PaxosGroup(shard, parts);
        GroupListener listener = node.attach(shard, group);
        if (!register(id, group)) {
            listener.close();
            throw new IOException("cannot open shard " + shard.shard() + ": the Paxos engine is closed");
        }
        try {
            group.open(listener, settings, start);
        } catch (IOException | RuntimeException | Error e) {
            try {
                close(id);
            } catch (IOException suppressed) {
                e.addSuppressed(suppressed);
            }
            throw e;
        }
    }

    /** Returns false if the engine has begun to close. Otherwise its close will find the group. */
    private synchronized boolean register(UUID id, PaxosGroup group) {
        if (!closed) {
            groups.put(id, group);
        }
        return !closed;
    }

    /** Each busy group may fill its window, so a node that is set up for many shards, with small entries, gets small windows. */
    private PaxosSettings fittedToNode(PaxosSettings settings) {
        return new PaxosSettings(
                settings.electionTimeoutMillis(),
                settings.paceMillis(),
                settings.stallTimeoutMillis(),
                settings.maxOpenSlots(),
                (int) Math.min(settings.windowBytes(), (long) ENTRIES_PER_WINDOW * node.maxPayloadBytes()),
                settings.messageBytes(),
                settings.dataShares(),
                settings.codingThresholdBytes(),
                sendDelayMillis(settings));
    }

    /** Delayed entries may wait for the next tick, so nothing is delayed if ticks are much rarer than the node allows. */
    private long sendDelayMillis(PaxosSettings settings) {
        long delay = node.sendDelay().toMillis();
        return settings.tickMillis() <= 2 * delay ? delay : 0;
    }

    @Override
    public void close(UUID id) throws IOException {
        Waits.await(beginClose(id), CLOSE_TIMEOUT, "closing the Paxos group " + id);
    }

    private CompletableFuture<Void> beginClose(UUID id) {
        PaxosGroup group = groups.get(id);
        return group == null
                ? CompletableFuture.completedFuture(null)
                : group.close().whenComplete((done, failure) -> groups.remove(id, group));
    }

    @Override
    public ClosedGroup closed(ShardDescriptor shard) {
        return new ClosedVotes(parts.log(), shard.groupId());
    }

    @Override
    public Optional<ClosedGroup.Ordered> storedIn(ShardDescriptor shard, Path files) {
        return Optional.of(Files.isRegularFile(files) ? new CopiedVotes(files) : damaged.of(shard.groupId(), files));
    }

    @Override
    public void delete(UUID id) throws IOException {
        if (groups.containsKey(id)) {
            throw new IOException("cannot delete the Paxos group " + id + ": it is open, or has not finished closing");
        }
        parts.incoming().discard(id);
        parts.log().delete(id);
    }

    @Override
    public void abstain(UUID id, long configuration) throws IOException {
        parts.log().abstain(id, configuration);
    }

    @Override
    public void scrubShared(LongConsumer bytesRead) throws IOException {
        LogCheck.scrub(Directory.onDisk(node.directory().resolve(LOG_DIRECTORY)), bytesRead);
    }

    @Override
    public void close() throws IOException {
        synchronized (this) {
            closed = true;
        }
        CompletableFuture<?>[] closing =
                groups.keySet().stream().map(this::beginClose).toArray(CompletableFuture<?>[]::new);
        try {
            Waits.await(CompletableFuture.allOf(closing), CLOSE_TIMEOUT, "closing the Paxos groups");
        } finally {
            parts.threads().shutdown();
            parts.log().close();
        }
    }

    /** Takes what other nodes send, on the network's threads. */
    private final class Inbox implements PeerTransport.Receiver {
        @Override
        public void receive(Bytes message) {
            Packet packet = PacketCodec.decode(message);
            if (closed || !parts.network().admit(packet)) {
                return;
            }
            for (Packet.Item item : packet.items()) {
                PaxosGroup group = groups.get(item.group());
                ReplicaRunner runner = group == null ? null : group.running().orElse(null);
                if (runner != null && hasRoomFor(item.message())) {
                    group.screen(packet.from(), item.message()).ifPresent(allowed -> {
                        int weight = PacketCodec.weight(allowed);
                        unreadBytes.addAndGet(weight);
                        runner.receive(packet.from(), allowed, () -> unreadBytes.addAndGet(-weight));
                    });
                }
            }
        }

        /** A node that cannot keep up drops messages, and catches up later. Those without entries keep its groups alive. */
        private boolean hasRoomFor(Message message) {
            boolean writes = message instanceof Message.Accept accept
                            && !accept.entries().isEmpty()
                    || message instanceof Message.Fetched
                    || message instanceof Message.Gathered;
            long unread = unreadBytes.get();
            return writes ? unread < MAX_UNREAD_BYTES && !parts.log().isCongested() : unread < 2 * MAX_UNREAD_BYTES;
        }

        @Override
        public CompletableFuture<Bytes> answer(Bytes bytes) {
            CheckpointRequest request = CheckpointRequest.decode(bytes);
            if (!calls.tryAcquire()) {
                return CompletableFuture.failedFuture(new IOException(
                        MAX_CALLS + " checkpoint requests are already waiting for the disk of " + node.self()));
            }
            return parts.checkpoints()
                    .answer(request, parts.threads().workers())
                    .whenComplete((answer, failure) -> calls.release());
        }

        @Override
        public void disconnected(String address) {
            parts.network().disconnected(address);
        }
    }
}
