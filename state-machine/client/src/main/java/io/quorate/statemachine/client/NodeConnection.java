package io.quorate.statemachine.client;

import io.quorate.statemachine.client.core.Append;
import io.quorate.statemachine.client.core.Query;
import io.quorate.statemachine.client.net.ConnectionProblem;
import io.quorate.statemachine.client.net.silence.ConnectionObserver;
import io.quorate.statemachine.client.wire.ClientRequest;
import io.quorate.statemachine.client.wire.OldestRelease;
import io.quorate.statemachine.client.wire.ServerResponse;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.WriteConcern;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * One life of a connection to a node: a {@link NodeLink}, from the attempt to connect until it is lost. What is to be sent
 * gathers until {@link #flush}, and then goes as one message.
 *
 * <p>Owned by the thread that has the client's turn. The listeners' methods take a turn first.
 */
final class NodeConnection implements NodeLink.Listener, ConnectionObserver {
    /** Requests of one message are at most so many bytes, unless a single one is larger. */
    static final int MAX_MESSAGE_BYTES = 256 << 10;

    private static final int MAX_MESSAGE_REQUESTS = 4096;
    /** Frames around one request, at most. */
    private static final int OVERHEAD_BYTES = 512;

    private final ClientLoop loop;
    private final String address;
    private final NodeLink link;
    private final boolean local;
    private final InFlight inFlight = new InFlight();
    private final Liveness liveness;
    /** Shards that have something for this node, which it could not take. */
    private final Set<ShardHandle> blocked = new LinkedHashSet<>();

    private List<ClientRequest> gathered = new ArrayList<>();
    private int gatheredRequests;
    private long gatheredBytes;
    private Optional<ServerResponse.Welcome> welcome = Optional.empty();
    /** Answers that arrived before the client chose its cluster; one for each shard at most. */
    private final List<ServerResponse.Location> held = new ArrayList<>();

    private boolean finished;
    private boolean closed;

    NodeConnection(ClientLoop loop, String address, Optional<NodeLink> localLink, Channels channels) {
        this.loop = loop;
        this.address = address;
        this.liveness = new Liveness(
                loop.config().connectTimeout().toNanos(),
                loop.config().longestSilence().toNanos(),
                loop.now());
        this.local = localLink.isPresent();
        this.link = localLink.orElseGet(() -> new NetworkLink(channels.open(address, this)));
        gathered.add(new ClientRequest.Hello(
                ClientRequest.Hello.PROTOCOL, loop.binding().cluster()));
    }

    /** On a slow link, a ping or its answer waits behind large messages. */
    @Override
    public void progressed() {
        loop.run(() -> {
            if (isUp()) {
                liveness.heard(System.nanoTime());
            }
        });
    }

    @Override
    public void hostAccepts(boolean accepts) {
        loop.run(() -> liveness.hostAccepts(accepts));
    }

    void start() {
        link.start(this);
    }

    boolean isLocal() {
        return local;
    }

    String address() {
        return address;
    }

    /** True once the node welcomed us. */
    boolean isUp() {
        return welcome.isPresent() && !closed;
    }

    boolean wasWelcomed() {
        return welcome.isPresent();
    }

    long roundTripNanos() {
        return liveness.roundTripNanos();
    }

    /** The largest record that the node takes. */
    int maxRecordBytes() {
        return welcome.orElseThrow().maxMessageBytes() - OVERHEAD_BYTES;
    }

    /** True if requests can be given to it now. */
    boolean canTake() {
        if (!isUp() || liveness.isOverdue() || inFlight.bytes() >= welcome.get().maxBytes()) {
            return false;
        }
        if (gatheredBytes >= MAX_MESSAGE_BYTES || gatheredRequests >= MAX_MESSAGE_REQUESTS) {
            flush();
        }
        return maxRequests() > 0 && link.isReady();
    }

    int maxRequests() {
        return Math.min(
                welcome.orElseThrow().maxRequests() - inFlight.requests(), MAX_MESSAGE_REQUESTS - gatheredRequests);
    }

    long maxBytes() {
        return MAX_MESSAGE_BYTES - gatheredBytes;
    }

    /** Remembers a shard that waits until the node can take more. */
    void block(ShardHandle shard) {
        blocked.add(shard);
    }

    void send(ShardHandle shard, List<Append> appends, long now) {
        if (shard.isOrdered()) { // The leader may refuse one group and accept the next.
            sendGroup(shard, appends, Timeouts.remainingMillis(appends.get(0).deadlineNanos() - now));
            loop.counters().appendsSent.add(appends.size());
            return;
        }
        int from = 0;
        while (from < appends.size()) {
            Append first = appends.get(from);
            int timeoutMillis = Timeouts.remainingMillis(first.deadlineNanos() - now);
            int to = from + 1;
            while (to < appends.size()
                    && appends.get(to).concern().equals(first.concern())
                    && appends.get(to).life().equals(first.life())
                    && Timeouts.remainingMillis(appends.get(to).deadlineNanos() - now) == timeoutMillis) {
                to++;
            }
            sendGroup(shard, List.copyOf(appends.subList(from, to)), timeoutMillis);
            from = to;
        }
        loop.counters().appendsSent.add(appends.size());
    }

    private void sendGroup(ShardHandle shard, List<Append> appends, int timeoutMillis) {
        long before = inFlight.bytes();
        long id = inFlight.addAppends(shard, appends);
        gather(
                new ClientRequest.AppendGroup(
                        id,
                        shard.id(),
                        Optional.of(appends.get(0).life()),
                        concernOf(appends.get(0)),
                        timeoutMillis,
                        appends.stream().map(this::recordOf).toList(),
                        shard.isOrdered()),
                appends.size(),
                inFlight.bytes() - before);
    }

    /** A node of release 0.9 would take a user with its claims for the name of a token, or drop it. */
    boolean knowsUsers() {
        return welcome.orElseThrow().protocol() >= ClientRequest.Hello.USERS;
    }

    private LogRecord recordOf(Append append) {
        return welcome.orElseThrow().protocol() >= ClientRequest.Hello.PREDECESSORS
                ? append.record()
                : append.record().withoutPredecessors().tagged(CallTag.NONE);
    }

    /** A node of release 0.9 gets the default of its own release, and the write's receipt then reports concern one. */
    private WriteConcern concernOf(Append append) {
        boolean unknown = append.concern() instanceof WriteConcern.TwoIfReachable
                && welcome.orElseThrow().protocol() < ClientRequest.Hello.TWO_IF_REACHABLE;
        return unknown ? WriteConcern.ONE : append.concern();
    }

    private void gather(ClientRequest request, int requests, long bytes) {
        gathered.add(request);
        gatheredRequests += requests;
        gatheredBytes += bytes;
        loop.mustFlush(this);
    }

    void ask(ShardHandle shard, List<Query> queries, long now) {
        boolean multiMaster = shard.multiMasterLife().isPresent();
        int from = 0;
        while (from < queries.size()) {
            Query first = queries.get(from);
            int timeoutMillis = Timeouts.remainingMillis(first.deadlineNanos() - now);
            int to = from + 1;
            while (to < queries.size()
                    && queries.get(to).consistency(multiMaster).equals(first.consistency(multiMaster))
                    && Timeouts.remainingMillis(queries.get(to).deadlineNanos() - now) == timeoutMillis) {
                to++;
            }
            askGroup(shard, List.copyOf(queries.subList(from, to)), timeoutMillis);
            from = to;
        }
        loop.counters().queriesSent.add(queries.size());
    }

    private void askGroup(ShardHandle shard, List<Query> queries, int timeoutMillis) {
        Optional<UUID> life = shard.multiMasterLife();
        long before = inFlight.bytes();
        long id = inFlight.addQueries(shard, queries);
        gather(
                new ClientRequest.QueryGroup(
                        id,
                        shard.id(),
                        queries.get(0).consistency(life.isPresent()),
                        timeoutMillis,
                        queries.stream().map(Query::bytes).toList(),
                        life,
                        tagsOf(queries)),
                queries.size(),
                inFlight.bytes() - before);
    }

    private List<CallTag> tagsOf(List<Query> queries) {
        if (welcome.orElseThrow().protocol() >= ClientRequest.Hello.TAGS) {
            for (Query query : queries) {
                if (query.tag() != CallTag.NONE) {
                    return queries.stream().map(Query::tag).toList();
                }
            }
        }
        return List.of();
    }

    /** Asks where a shard is, unless that question is still open. The questions of all shards that are due now share a message. */
    void locate(ShardHandle shard) {
        if (inFlight.isLocating(shard)) {
            return;
        }
        if (gathered.isEmpty()) {
            loop.later(() -> loop.mustFlush(this));
        }
        gathered.add(new ClientRequest.Locate(inFlight.addQuestion(Optional.of(shard)), shard.id()));
        gatheredRequests++;
    }

    /** Sends what was gathered. Before the node's welcome that is the greeting and questions only. */
    void flush() {
        if (gathered.isEmpty() || finished || closed) {
            return;
        }
        List<ClientRequest> message = gathered;
        gathered = new ArrayList<>();
        gatheredRequests = 0;
        gatheredBytes = 0;
        loop.counters().requestMessages.increment();
        link.send(message);
    }

    @Override
    public void ready() {
        loop.turn(this::unblock);
    }

    private void unblock() {
        loop.pumpLater(blocked);
        blocked.clear();
    }

    @Override
    public void answered(Supplier<List<ServerResponse>> answers) {
        loop.receive(() -> {
            if (closed) {
                return;
            }
            loop.counters().responseMessages.increment();
            liveness.heard(loop.now());
            try {
                for (ServerResponse response : answers.get()) {
                    handle(response);
                    if (closed) {
                        return;
                    }
                }
                unblock();
            } catch (CorruptFormatException violation) {
                lose("node " + address + " broke the protocol: " + violation.getMessage());
            }
        });
    }

    private void handle(ServerResponse response) {
        if (response instanceof ServerResponse.Welcome newWelcome) {
            welcome = Optional.of(newWelcome);
            liveness.up(loop.now());
            if (isAccepted()) {
                loop.connected(this);
            }
        } else if (response instanceof ServerResponse.Location location
                && loop.binding().isOpen()) {
            held.add(location);
            ServerResponse.Welcome greeting =
                    welcome.orElseThrow(() -> new CorruptFormatException("an answer came before the welcome"));
            loop.seedAnswered(address, greeting.cluster(), location.peers());
        } else if (response instanceof ServerResponse.Pong pong) {
            inFlight.answer(pong.id(), 1, (answered, at) -> {});
            inFlight.allowQuestions();
            liveness.pong(loop.now());
            loop.measured();
        } else {
            Answers.deliver(response, address, inFlight);
        }
    }

    /** Drops the connection if the node is too old, or belongs to another cluster than the client; returns whether it stays. */
    private boolean isAccepted() {
        Optional<String> objection = welcome.flatMap(its -> OldestRelease.refusalOfProtocol(
                                "node " + address, its.protocol())
                        .or(() -> loop.binding().objection(address, its.cluster())))
                .or(loop.binding()::mix);
        objection.ifPresent(why -> {
            lose(why);
            loop.refused(address, why);
        });
        return objection.isEmpty();
    }

    /** The client has chosen its cluster: delivers the answers that were held, or drops the connection. */
    void bound() {
        List<ServerResponse.Location> answers = List.copyOf(held);
        held.clear();
        try {
            if (!closed && isAccepted()) {
                answers.forEach(this::handle);
            }
        } catch (CorruptFormatException violation) {
            lose("node " + address + " broke the protocol: " + violation.getMessage());
        }
    }

    /** Looks after the connection; called now and then. */
    void tick(long now) {
        Liveness.Verdict verdict = liveness.check(now);
        if (verdict == Liveness.Verdict.DEAD) {
            lose("node " + address + (isUp() ? " has stopped answering" : " cannot be reached in time"));
            return;
        }
        boolean overdue = verdict == Liveness.Verdict.OVERDUE;
        if (overdue) {
            loop.unanswered(
                    address,
                    "node " + address + " accepts connections but does not answer, so it may be overloaded or paused",
                    inFlight.abandon());
        }
        // The transport checks a client's connection only after a write, so an overdue one gets further pings.
        if (isUp() && !finished && (overdue || liveness.mustPing(now, inFlight.requests() > 0))) {
            gather(new ClientRequest.Ping(inFlight.addQuestion(Optional.empty())), 1, 0);
        }
    }

    @Override
    public void closed(Status status) {
        // Later: the transport may say so in the middle of a call to it.
        loop.later(() -> {
            String why = "connection to node " + address + ": "
                    + ConnectionProblem.of(status, welcome.isPresent()).text();
            lose(why);
            if (ConnectionProblem.isRefusal(status)) {
                loop.denied(address, why);
            }
        });
    }

    /** Ends this life; tells everybody who waits for it. */
    void lose(String cause) {
        if (closed) {
            return;
        }
        close(cause);
        loop.lost(this, cause, inFlight.takeAll());
    }

    /** Ends the stream in order, after what was gathered; at once if the node has not been reached. */
    void finish() {
        if (!isUp() || liveness.isOverdue()) {
            lose("the client is closed");
        } else if (!finished) {
            flush();
            finished = true;
            link.finish();
        }
    }

    void close(String cause) {
        if (!closed) {
            closed = true;
            link.close(cause);
        }
    }
}
