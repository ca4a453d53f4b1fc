package io.quorate.statemachine.client;

import io.quorate.statemachine.client.net.library.Library;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.engine.ThreadOwner;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * A client of a cluster. Thread-safe; one is enough for a process, and more do not make it faster before one thread is busy.
 *
 * <p>A client talks to one cluster for as long as it lives: that of {@link ClientConfig#withCluster}, or else the one that its seeds
 * name when it is first used. A node of another cluster is treated as one that is down. If the seeds belong to different clusters, every
 * request is rejected with {@code WRONG_IDENTITY}.
 *
 * <p>{@link #close} completes what is outstanding: as rejected what certainly was not logged, as indeterminate everything else.
 */
@Stable
public final class QuorateClient implements AutoCloseable {
    private static final long GOODBYE_NANOS = 500_000_000;
    static final CallRouting NETWORK = address -> Optional.empty();

    private final ClientLoop loop;
    private final ClientThreads threads;
    private final ThreadOwner workers = new ThreadOwner();
    /** Whether the threads are its own. */
    private final boolean alone;

    private final ConcurrentMap<ShardId, ShardHandle> shards = new ConcurrentHashMap<>();
    private boolean closed;

    private QuorateClient(ClientConfig config, ClientThreads threads, boolean alone, CallRouting routing) {
        if (Objects.requireNonNull(config, "config").tls().isPresent()) {
            Library.RATIS_THIRDPARTY.checkForClient();
        }
        this.loop = threads.newLoop(config, routing);
        this.threads = threads;
        this.alone = alone;
    }

    /** Makes a client with defaults that asks nodes at these addresses first; {@code host:port} each. */
    public static QuorateClient of(String... seeds) {
        return create(ClientConfig.of(seeds));
    }

    /** Makes a client. It connects when it is used first. */
    public static QuorateClient create(ClientConfig config) {
        return routed(config, NETWORK);
    }

    static QuorateClient routed(ClientConfig config, CallRouting routing) {
        ClientThreads threads = ClientThreads.of(1);
        try {
            return new QuorateClient(config, threads, true, routing);
        } catch (RuntimeException refused) {
            threads.close();
            throw refused;
        }
    }

    /**
     * Makes a client with connections of its own, on a thread that it shares with others. It connects when it is used first.
     *
     * @throws IllegalStateException if the threads are closed
     */
    public static QuorateClient create(ClientConfig config, ClientThreads threads) {
        return threads.add(() -> new QuorateClient(config, threads, false, NETWORK));
    }

    /** The handle of a shard, always the same one. Whether the shard exists shows when it is used. */
    public ShardClient shard(ShardId shard) {
        return shards.computeIfAbsent(shard, id -> open(id, false));
    }

    /**
     * Makes a writer that keeps the order of its appends and leaves no gap. Each call makes another one. It has a writer session of its
     * own while it is in use, and a shard allows 10,000 of those.
     *
     * @throws IllegalStateException if the client is closed
     */
    public OrderedWriter orderedWriter(ShardId shard) {
        Objects.requireNonNull(shard, "shard");
        if (isClosed()) {
            throw new IllegalStateException("the client is closed");
        }
        return new OrderedWriter(() -> openOrdered(shard));
    }

    private synchronized Optional<ShardHandle> openOrdered(ShardId shard) {
        return closed ? Optional.empty() : Optional.of(open(shard, true));
    }

    private synchronized ShardHandle open(ShardId shard, boolean ordered) {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
        ShardHandle handle = new ShardHandle(shard, loop, ordered);
        loop.execute(() -> loop.open(handle));
        return handle;
    }

    /**
     * Refuses to wait on the client's own threads, which deliver answers and run callbacks.
     *
     * @throws IllegalStateException on those threads
     */
    public void requireMayWait() {
        loop.mayWait();
    }

    /** The cluster that this client talks to; empty until its seeds have named one. Asks no node, and works after {@link #close}. */
    public Optional<ClusterId> cluster() {
        return loop.binding().cluster();
    }

    ClientLoop loop() {
        return loop;
    }

    ThreadOwner workers() {
        return workers;
    }

    /** Whether {@link #close} was called. */
    public synchronized boolean isClosed() {
        return closed;
    }

    /** What the client did so far. */
    @Internal
    public ClientStatistics statistics() {
        ClientCounters counters = loop.counters();
        return new ClientStatistics(
                counters.requestMessages.sum(),
                counters.responseMessages.sum(),
                counters.appendsSent.sum(),
                counters.queriesSent.sum(),
                counters.connectionsOpened.sum(),
                counters.connectionsLost.sum(),
                loop.admission().count(),
                loop.roundTripNanos());
    }

    /** Ends all requests and closes the writer sessions; takes at most about a second. Idempotent. */
    @Override
    public void close() {
        if (beginClosing()) {
            endClosing(System.nanoTime() + GOODBYE_NANOS);
        }
    }

    /** False if that was done before. */
    synchronized boolean beginClosing() {
        if (closed) {
            return false;
        }
        closed = true;
        loop.beginClosing();
        return true;
    }

    /** After {@link #beginClosing}. */
    void endClosing(long deadlineNanos) {
        loop.endClosing(deadlineNanos);
        workers.stop();
        threads.remove(this);
        if (alone) {
            threads.close();
        }
    }
}
