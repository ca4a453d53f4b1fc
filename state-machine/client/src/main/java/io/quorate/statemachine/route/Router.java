package io.quorate.statemachine.route;

import io.quorate.statemachine.client.ClientWorkers;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.topology.route.Route;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;

/**
 * Finds the shard of each key by a route of the cluster ({@code quorate topology}), and looks again when that has changed. Thread-safe; one
 * is enough for each route.
 *
 * <p>Looks at the route every 15 seconds, and at once where a shard refuses what it is sent. So reads that take what a single replica has
 * (EVENTUAL, SESSION) may go by a route as old as that. Where the cluster's metadata cannot be read the route that is known stays in use.
 */
@Stable
public final class Router implements ShardSet {
    private static final Duration READ_PERIOD = Duration.ofSeconds(15);
    private static final Duration CLUSTER_START = Duration.ofMinutes(2);
    private static final long SHARDS_MAX_AGE_NANOS = 500_000_000;

    private final QuorateClient client;
    private final String name;
    private final RouteCache routes;
    private final RouteOrder order;
    private final WaitingRoom room = new WaitingRoom();

    /** Requests that have waited continue on a second thread, where they may have to wait for the client's room. */
    Router(QuorateClient client, String name) {
        ThreadOwner threads = ClientWorkers.of(client).child();
        ThreadPoolExecutor resumer = threads.pool("quorate-routed", 1, Stop.FINISH);
        // Requests that wait when the client is closed still get their answers.
        resumer.setRejectedExecutionHandler((task, _) -> task.run());
        this.client = client;
        this.name = name;
        this.routes = new RouteCache(() -> reread(client, name), threads, "quorate-route", resumer, System::nanoTime);
        this.order = new RouteOrder(resumer);
    }

    private static List<KvEntry> reread(QuorateClient client, String name) {
        if (client.isClosed()) {
            throw new ReadUnavailableException(RejectReason.UNAVAILABLE, "the client is closed");
        }
        return read(client, name, RouteCache.TIMEOUT);
    }

    /** A limited caller may read its own route, and nothing else of the metadata. */
    private static List<KvEntry> read(QuorateClient client, String name, Duration timeout) {
        Bytes query = KvQuery.get(Bytes.utf8(RouteJson.PREFIX + name)).encode();
        Bytes answer = client.shard(ShardId.METADATA)
                .queryAndWait(query, ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY, timeout)
                .value();
        return ((KvResult.Found) KvResult.decode(answer)).entry().stream().toList();
    }

    /**
     * Reads a route, and waits for it up to the client's timeout. A node's own client waits up to two minutes, because its program usually
     * calls this at its start, while the cluster forms or the other nodes are starting too.
     *
     * @param client must stay open for as long as this is used
     * @throws ReadUnavailableException {@code UNKNOWN_SHARD} if the cluster has none of this name; others if its metadata cannot be read
     * @throws IllegalStateException on the client's own thread
     */
    public static Router open(QuorateClient client, String name) {
        Objects.requireNonNull(name, "name");
        long askedNanos = System.nanoTime();
        List<KvEntry> found;
        try {
            Duration usual = client.shard(ShardId.METADATA).defaultTimeout();
            found = read(client, name, ClientWorkers.isOfNode(client) ? CLUSTER_START : usual);
        } catch (ReadUnavailableException e) {
            throw new ReadUnavailableException(e.reason(), "route '" + name + "': " + e.getMessage());
        }
        if (found.stream().map(RouteJson::findIn).allMatch(Optional::isEmpty)) {
            throw unknown("the cluster has no route '" + name + "'");
        }
        Router router = new Router(client, name);
        router.routes.learn(found, askedNanos);
        router.routes.readEvery(READ_PERIOD);
        return router;
    }

    /**
     * The shard of a key, whichever that is at the time of each request. What a shard refuses since it is a standby waits for another route,
     * until its deadline: the shard may be handing its keys over.
     *
     * <p>What has waited is answered up to a second late where the metadata does not answer. The appends for one key
     * take effect in the order of their calls to this router, also through a split.
     */
    public ShardClient at(Bytes key) {
        return atAll(List.of(key));
    }

    /**
     * Returns the shard that owns all these keys at the time of each request, as {@link #at} does for one key. If the route sends them to
     * several shards, an append ends as {@code Rejected(WRONG_SHARD)} and changes nothing, and a query fails with that reason. This also
     * holds if a split divides the keys while the request is on its way, which a comparison of {@link #shardOf} cannot rule out.
     *
     * <p>The repeat of an {@linkplain ShardClient#idempotent idempotent} append that was applied before such a split gets its first result.
     *
     * @throws IllegalArgumentException if there are no keys
     */
    @Override
    public ShardClient atAll(Collection<Bytes> keys) {
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("route '" + name + "' needs at least one key to find a shard");
        }
        return new RoutedShard(this, List.copyOf(keys), Optional.empty(), Optional.empty(), CallTag.NONE, false);
    }

    /** The shard that holds a key, as far as is known here; empty if none does. */
    public Optional<ShardId> shardOf(Bytes key) {
        return known().shardOf(key);
    }

    /**
     * Returns the shards that hold keys, as far as is known here. It never waits, but has the route read again, so a caller that repeats
     * finds the halves of a split within a second. To read all shards, use {@link #queryAll(Bytes)}.
     */
    public List<ShardId> shards() {
        return routes.known(SHARDS_MAX_AGE_NANOS)
                .get(name)
                .route()
                .map(Route::shards)
                .orElse(List.of());
    }

    /** Asks the leaders of all shards, with the client's default timeout. */
    public CompletableFuture<Map<ShardId, QueryResult>> queryAll(Bytes query) {
        return queryAll(query, ReadPreference.PRIMARY, defaultTimeout());
    }

    /**
     * Sends a query to all shards of the route at once. If one of them is being split, this waits for the new route and asks all again, so
     * the answers never mix a shard with its halves. Each key is in exactly one answer if the application skips the rows that its shard
     * does not {@linkplain io.quorate.statemachine.app.StateView#owns own}, as {@code kv} does.
     *
     * <p>Each answer is linearizable, unless its shard is multi-master, but together they are no snapshot. A route whose ranges leave out
     * some keys is read again first.
     *
     * @param timeout for all attempts together; from 1 ms to 24 days
     * @return the answers in the order of the route. If any shard fails, this fails as {@link ShardClient#query} does
     */
    @Override
    public CompletableFuture<Map<ShardId, QueryResult>> queryAll(
            Bytes query, ReadPreference preference, Duration timeout) {
        return queryAll(query, preference, timeout, CallTag.NONE);
    }

    @Internal
    @Override
    public CompletableFuture<Map<ShardId, QueryResult>> queryAll(
            Bytes query, ReadPreference preference, Duration timeout, CallTag tag) {
        return querying(query, preference, timeout, tag).handOut();
    }

    /** Does what {@link #queryAll(Bytes)} does, and waits for the answers. */
    public Map<ShardId, QueryResult> queryAllAndWait(Bytes query) {
        return queryAllAndWait(query, ReadPreference.PRIMARY, defaultTimeout());
    }

    /**
     * Does what {@link #queryAll(Bytes, ReadPreference, Duration)} does, and waits for the answers. It throws what {@link
     * ShardClient#queryAndWait(Bytes)} throws.
     */
    @Override
    public Map<ShardId, QueryResult> queryAllAndWait(Bytes query, ReadPreference preference, Duration timeout) {
        return queryAllAndWait(query, preference, timeout, CallTag.NONE);
    }

    @Internal
    @Override
    public Map<ShardId, QueryResult> queryAllAndWait(
            Bytes query, ReadPreference preference, Duration timeout, CallTag tag) {
        client.requireMayWait();
        return ClientWorkers.awaitQuery(
                querying(query, preference, timeout, tag).begin());
    }

    /**
     * Does what {@link #queryAll(Bytes)} does with a read of your own, such as a scan of {@code kv} or a typed query.
     *
     * @param read is called for each shard, and again after a split, on any thread. It must neither block nor write. Its reads must be
     *     linearizable, because a split shard and a lagging replica of a half answer weaker ones with all of the old keys
     */
    @Override
    public <T> CompletableFuture<Map<ShardId, T>> readAll(Function<ShardClient, CompletableFuture<T>> read) {
        Objects.requireNonNull(read, "read");
        long deadlineNanos = System.nanoTime() + defaultTimeout().toNanos();
        return new RouteRead<T>(this, 0, deadlineNanos, (shard, left) -> read.apply(client.shard(shard))).handOut();
    }

    @Override
    public <T> Map<ShardId, T> readAllAndWait(Function<ShardClient, CompletableFuture<T>> read) {
        client.requireMayWait();
        return ShardSet.super.readAllAndWait(read);
    }

    private RouteRead<QueryResult> querying(Bytes query, ReadPreference preference, Duration timeout, CallTag tag) {
        return new RouteRead<>(
                this,
                query.length(),
                System.nanoTime() + timeout.toNanos(),
                (shard, left) -> ClientWorkers.direct(client, shard).tagged(tag).query(query, preference, left));
    }

    QuorateClient client() {
        return client;
    }

    RouteOrder order() {
        return order;
    }

    String name() {
        return name;
    }

    RouteCache routes() {
        return routes;
    }

    KnownRoute known() {
        return routes.known().get(name);
    }

    WaitingRoom room() {
        return room;
    }

    Duration defaultTimeout() {
        return client.shard(ShardId.METADATA).defaultTimeout();
    }

    /** Returns the refusal of a request whose keys belong to these shards, of which there are at least two. */
    ReadUnavailableException divided(List<ShardId> owners) {
        return new ReadUnavailableException(
                RejectReason.WRONG_SHARD,
                "one shard must own all keys of a request, but route '" + name + "' sends them to the shards " + owners
                        + "; divide the request",
                Optional.of(owners.get(1)));
    }

    /** What is said of a key that no shard holds. */
    ReadUnavailableException nowhere(Bytes key) {
        return unknown(
                known().route().isEmpty()
                        ? "the cluster has no route '" + name + "'"
                        : "route '" + name + "' sends key " + key + " to no shard");
    }

    private static ReadUnavailableException unknown(String problem) {
        return new ReadUnavailableException(RejectReason.UNKNOWN_SHARD, problem + "; see 'quorate topology show'");
    }
}
