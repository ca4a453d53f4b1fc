package io.quorate.statemachine.client;

import io.quorate.statemachine.client.concurrent.DeferredWakeups;
import io.quorate.statemachine.client.core.Append;
import io.quorate.statemachine.client.core.KnownAddresses;
import io.quorate.statemachine.client.core.Query;
import io.quorate.statemachine.client.core.SeedPoll;
import io.quorate.statemachine.client.core.ShardEvent;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Peer;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a client, which changes in {@link ClientTurns}. At the end of a turn shards send what they can, messages are written, and then
 * callers are told. The transport's event loop takes the turns, except where that would only add a wake-up: a {@link SendingThread} and a
 * callback thread send their own requests, and a shard of this process delivers the answer to a lone one. The futures of the application
 * are left to {@link Callbacks}.
 */
final class ClientLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLoop.class);
    private static final long TICK_MILLIS = 200;

    /** How often one shard asks for its members. Replies to other requests do not tell that followers have been replaced. */
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The least bound on futures that wait for their callbacks, because clients with small limits may share the queue. */
    private static final int MIN_BACKLOG = 16_384;

    private final ClientConfig config;
    private final ClientBinding binding;
    private final Admission admission;
    private final ClientCounters counters = new ClientCounters();
    private final KnownAddresses addresses = new KnownAddresses();
    private final EventLoop loop;
    private final ClientTurns turns;
    private final AtomicBoolean tickWaits = new AtomicBoolean();
    private final CallRouting routing;
    private final Callbacks callbacks;
    private final Channels channels;
    private final Future<?> ticking;
    private final CountDownLatch drained = new CountDownLatch(1);

    // Owned by the thread that has the turn.
    private final Map<String, NodeConnection> connections = new HashMap<>();
    private final FailedDials failedDials;
    private final Set<ShardHandle> shards = new LinkedHashSet<>();
    private final Set<ShardHandle> toPump = new LinkedHashSet<>();
    private final Set<NodeConnection> toFlush = new LinkedHashSet<>();
    private List<PendingAppend> doneAppends = new ArrayList<>();
    private List<PendingQuery> doneQueries = new ArrayList<>();
    private int depth;
    private long now;
    private long refreshAtNanos = System.nanoTime() + REFRESH_NANOS;
    private int refreshes;
    private boolean closing;
    private volatile Map<String, Long> roundTripNanos = Map.of();

    /** @param loop shared with other clients, or this one's own */
    ClientLoop(ClientConfig config, EventLoop loop, Callbacks callbacks, CallRouting routing) {
        this.config = config;
        this.binding = new ClientBinding(config);
        this.admission = new Admission(config.maxOutstanding(), config.maxOutstandingBytes());
        this.failedDials = new FailedDials(config.maxBackoff().toNanos(), new SplittableRandom());
        this.loop = loop;
        this.callbacks = callbacks;
        this.turns = new ClientTurns(loop);
        this.routing = routing;
        this.channels = new Channels(config, loop, routing.interceptors());
        this.ticking = loop.scheduleWithFixedDelay(this::askForTick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    ClientConfig config() {
        return config;
    }

    KnownAddresses addresses() {
        return addresses;
    }

    ClientBinding binding() {
        return binding;
    }

    Admission admission() {
        return admission;
    }

    ClientCounters counters() {
        return counters;
    }

    /** Returns true on the event loop, in a turn, and in a callback. */
    boolean isOwnThread() {
        return loop.inEventLoop() || turns.isOwner() || callbacks.isOwnThread();
    }

    /** Returns a future for the application. */
    <T> AnswerFuture<T> newFuture() {
        return new AnswerFuture<>(callbacks);
    }

    /** Returns a future for the application that follows one of Quorate's own code. */
    <T> CompletableFuture<T> handOut(CompletableFuture<T> own) {
        if (own.isDone()) {
            return own;
        }
        AnswerFuture<T> future = newFuture();
        own.whenComplete((value, failure) -> {
            future.answer(value, failure);
            callbacks.deliver(List.of(future));
        });
        return future;
    }

    /** Bounds the futures that wait for their callbacks. Returns the refusal if there is no room for one more. */
    Optional<Rejected> admitCallback(long deadlineNanos) {
        int limit = Math.max(MIN_BACKLOG, config.maxOutstanding());
        if (callbacks.backlog() < limit
                || config.whenFull() == BackPressure.BLOCK
                        && !isOwnThread()
                        && callbacks.awaitBacklogBelow(limit, deadlineNanos)) {
            return Optional.empty();
        }
        return Optional.of(new Rejected(
                RejectReason.QUEUE_FULL, limit + " answers of the client wait for slow or blocked callbacks"));
    }

    /** Runs a task that takes callers' requests. */
    void wake(Runnable task) {
        Optional<Executor> sender = SendingThread.current();
        if (sender.isPresent() && !turns.isOwner()) {
            sender.get().execute(() -> run(task));
        } else {
            callbacks.wake(() -> runIfCallbackThread(task));
        }
    }

    /** Neither the application's threads nor the watchdog of the callbacks may wait for a lock of the engine. */
    private void runIfCallbackThread(Runnable task) {
        if (!callbacks.isOwnThread() || !turns.tryRun(task)) {
            execute(task);
        }
    }

    void requireOfNode() {
        if (!isOfNode()) {
            throw new IllegalStateException(
                    "a remote client cannot call for a user; use node.client() in the program that embeds the node,"
                            + " or pass the user's token to the HTTP API");
        }
    }

    boolean isOfNode() {
        return routing != QuorateClient.NETWORK;
    }

    /** @throws IllegalStateException on the client's own thread */
    void mayWait() {
        if (isOwnThread()) {
            throw new IllegalStateException(
                    "the client's own thread must not wait for an answer; in a callback, use the asynchronous methods");
        }
    }

    /** Leaves a task to the event loop. */
    void execute(Runnable task) {
        turns.later(task);
    }

    /** Runs a task on this thread, or leaves it to the event loop if another thread has the turn. */
    void run(Runnable task) {
        if (turns.isOwner()) {
            task.run();
        } else if (!turns.tryRun(task)) {
            turns.later(task);
        }
    }

    /** Handles a node's answers in a turn of their own. Any thread may call this. */
    void receive(Runnable answers) {
        boolean handled = loop.inEventLoop()
                ? turns.tryRun(() -> turn(answers))
                : admission.count() <= 1 && turns.tryRun(() -> receiveWithoutSending(answers));
        if (!handled) {
            later(answers);
        }
    }

    /** A shard's thread must not submit, because the engine waits for that thread under a lock when it closes the shard. */
    private void receiveWithoutSending(Runnable answers) {
        now = System.nanoTime();
        depth++;
        try {
            answers.run();
        } finally {
            depth--;
        }
        if (toFlush.isEmpty() && toPump.stream().noneMatch(ShardHandle::maySend)) {
            turn(() -> {});
        } else {
            later(() -> {});
        }
    }

    /** Does something in a turn of its own. */
    void later(Runnable body) {
        execute(() -> turn(body));
    }

    Future<?> schedule(Runnable task, long delayNanos) {
        return loop.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
    }

    Map<String, Long> roundTripNanos() {
        return roundTripNanos;
    }

    // From here on: the thread that has the turn.

    /** The time of this turn. */
    long now() {
        return now;
    }

    /** Any thread that may send can call this. The turn is left to the event loop if another thread has one. */
    void turn(Runnable body) {
        if (!turns.isOwner()) {
            run(() -> turn(body));
            return;
        }
        now = System.nanoTime();
        depth++;
        try {
            body.run();
            if (depth == 1) {
                endTurn();
            }
        } finally {
            depth--;
        }
    }

    /** At most one tick waits, however long another thread keeps the turn. */
    private void askForTick() {
        if (tickWaits.compareAndSet(false, true)) {
            turn(this::tick);
        }
    }

    private void tick() {
        tickWaits.set(false);
        List.copyOf(connections.values()).forEach(connection -> connection.tick(now));
        if (closing || now - refreshAtNanos < 0) {
            return;
        }
        refreshAtNanos = now + REFRESH_NANOS;
        List<ShardHandle> open = List.copyOf(shards);
        for (int tried = 0; tried < open.size(); tried++) {
            if (open.get(Math.floorMod(refreshes++, open.size())).tryRefreshMembers()) {
                return;
            }
        }
    }

    private void endTurn() {
        while (!toPump.isEmpty()) {
            List<ShardHandle> pumped = List.copyOf(toPump);
            toPump.clear();
            pumped.forEach(ShardHandle::pump);
        }
        boolean wrote = !toFlush.isEmpty();
        toFlush.forEach(NodeConnection::flush);
        toFlush.clear();
        if (doneAppends.isEmpty() && doneQueries.isEmpty()) {
            return;
        }
        if (wrote) {
            // The transport writes before callers, many of whom must be woken, are told.
            execute(this::tell);
        } else {
            tell();
        }
    }

    private void tell() {
        List<PendingAppend> appends = doneAppends;
        List<PendingQuery> queries = doneQueries;
        doneAppends = new ArrayList<>();
        doneQueries = new ArrayList<>();
        DeferredWakeups.during(() -> tell(appends, queries)); // HTTP then resumes its connections together.
    }

    private void tell(List<PendingAppend> appends, List<PendingQuery> queries) {
        long bytes = 0;
        for (PendingAppend append : appends) {
            bytes += append.length();
        }
        int count = appends.size();
        for (PendingQuery query : queries) {
            if (PendingQuery.needsAdmission(query.bytes())) {
                count++;
                bytes += query.bytes().length();
            }
        }
        admission.giveBack(count, bytes);
        List<AnswerFuture<?>> forCallbacks = new ArrayList<>();
        for (PendingAppend append : appends) {
            AnswerFuture.settle(append.future(), append.outcome(), null, forCallbacks);
        }
        queries.forEach(query -> query.complete(forCallbacks));
        if (!forCallbacks.isEmpty()) {
            callbacks.deliver(forCallbacks);
        }
    }

    void finishAppends(List<Append> appends) {
        for (Append append : appends) {
            doneAppends.add((PendingAppend) append);
        }
    }

    void finishQueries(List<Query> queries) {
        for (Query query : queries) {
            doneQueries.add((PendingQuery) query);
        }
    }

    void pumpLater(ShardHandle shard) {
        toPump.add(shard);
    }

    void pumpLater(Collection<ShardHandle> blocked) {
        toPump.addAll(blocked);
    }

    void mustFlush(NodeConnection connection) {
        toFlush.add(connection);
    }

    void open(ShardHandle shard) {
        shards.add(shard);
    }

    void forget(ShardHandle shard) {
        shards.remove(shard);
    }

    /** The connection to a node, which may still be on its way up. */
    NodeConnection connect(String address) {
        NodeConnection known = connections.get(address);
        if (known != null) {
            return known;
        }
        NodeConnection connection = new NodeConnection(this, address, routing.localLink(address), channels);
        failedDials.forget(address);
        connections.put(address, connection);
        connection.start();
        mustFlush(connection);
        return connection;
    }

    /** Returns true if the node at an address is connected, and is in this process. */
    boolean isLocal(String address) {
        NodeConnection known = connections.get(address);
        return known != null && known.isLocal();
    }

    /** Returns why a node could not be connected to a moment ago. A search takes that as its answer. */
    Optional<String> recentFailure(String address) {
        return failedDials.recent(address, now);
    }

    void connected(NodeConnection connection) {
        LOG.debug("connected to node {}", connection.address());
        counters.connectionsOpened.increment();
        toPump.addAll(shards);
    }

    void lost(NodeConnection connection, String cause, Collection<InFlight.Group> groups) {
        connections.remove(connection.address(), connection);
        toFlush.remove(connection);
        if (closing) {
            if (connections.isEmpty()) {
                drained.countDown();
            }
            return;
        }
        counters.connectionsLost.increment();
        if (!connection.wasWelcomed()) {
            failedDials.failed(connection.address(), cause, shards.size(), now);
        }
        unanswered(connection.address(), cause, groups);
    }

    /** Tells all shards not to wait for a node any longer, and that these requests get no answer. */
    void unanswered(String address, String cause, Collection<InFlight.Group> groups) {
        if (closing) {
            return;
        }
        LOG.debug("{}", cause);
        refreshAtNanos = now; // The node may have been replaced.
        for (ShardHandle shard : List.copyOf(shards)) {
            shard.lost(address, cause, groups);
        }
        if (binding.isOpen()) {
            binding.unreachable(address);
            bindIfDecided();
        }
    }

    /** A seed said where a shard is, before the client chose its cluster. */
    void seedAnswered(String address, ClusterId cluster, List<Peer> members) {
        if (binding.answered(address, cluster, members, now)) {
            schedule(() -> turn(this::bindIfDecided), SeedPoll.GRACE_NANOS);
        }
        bindIfDecided();
    }

    private void bindIfDecided() {
        if (!closing && binding.decide(now)) {
            List.copyOf(connections.values()).forEach(NodeConnection::bound);
        }
    }

    /** Tells all shards that the node at an address is not used because of its cluster. */
    void refused(String address, String why) {
        if (!closing) {
            List.copyOf(shards).forEach(shard -> shard.wrongCluster(address, why));
        }
    }

    /** Tells all shards that the node at an address gives this client no role. */
    void denied(String address, String why) {
        failedDials.forget(address);
        if (!closing) {
            ShardEvent refusal =
                    new ShardEvent.LocateRefused(address, new Rejected(RejectReason.PERMISSION_DENIED, why));
            List.copyOf(shards).forEach(shard -> shard.step(refusal));
        }
    }

    /** A round trip was measured. */
    void measured() {
        Map<String, Long> measured = new TreeMap<>();
        connections.forEach((address, connection) -> {
            if (connection.roundTripNanos() != Long.MAX_VALUE) {
                measured.put(address, connection.roundTripNanos());
            }
        });
        roundTripNanos = Map.copyOf(measured);
        shards.forEach(shard -> shard.step(new ShardEvent.Measured(roundTripNanos)));
    }

    /** Ends all requests and says goodbye to the nodes, in a while. */
    void beginClosing() {
        admission.close();
        later(() -> {
            List.copyOf(shards).forEach(ShardHandle::close);
            closing = true;
            endTurn();
            List.copyOf(connections.values()).forEach(NodeConnection::finish);
            if (connections.isEmpty()) {
                drained.countDown();
            }
        });
    }

    /** After {@link #beginClosing}: stops once nodes have answered the goodbye, or at the deadline. */
    void endClosing(long deadlineNanos) {
        try {
            if (!loop.inEventLoop()
                    && !turns.isOwner()
                    && !drained.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                LOG.debug("not all nodes answered the goodbye in time");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        later(() -> List.copyOf(connections.values()).forEach(connection -> connection.lose("the client is closed")));
        ticking.cancel(false);
        callbacks.awaitDelivery(deadlineNanos);
    }
}
