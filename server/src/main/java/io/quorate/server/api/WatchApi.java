package io.quorate.server.api;

import io.quorate.server.http.EventText;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.server.http.HttpStream;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.watch.QueryWatch;
import io.quorate.tables.calls.CallException;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.wire.CallQuery.Kind;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/**
 * Sends the results of one query as server-sent events. Each read finds the route and prepares the request again, so it answers as a new
 * query would. The next result is asked for only when the socket has taken the last, and no thread is held in between.
 */
final class WatchApi {
    /** The parameter that holds the JSON of a GET, because an {@code EventSource} sends no body. */
    static final String REQUEST = "request";

    private static final long HEARTBEAT_MILLIS = 4000;
    private static final Bytes HEARTBEAT = Bytes.utf8(":\n\n");

    private final ClusterGateway cluster;
    private final HttpCall call;
    private final Bytes json;
    private final WatchedResults results;

    /** Follows the digests of {@link #results}. */
    private final QueryWatch<Bytes> digests;

    /** The shards that the last read has reached. */
    private volatile Set<ShardId> shards = Set.of();

    private WatchApi(ClusterGateway cluster, HttpCall call) {
        if (!call.body().isEmpty()) {
            ApiJson.requireJson(call);
        }
        this.cluster = cluster;
        this.call = call;
        this.json = call.bytes(REQUEST).orElse(call.body());
        this.results = new WatchedResults(call::reserve, call.executor());
        this.digests = new QueryWatch<>(watched -> results.read(() -> read(watched)));
    }

    /** The response begins with the first result, so a request that cannot be watched gets a status of its own. */
    static CompletableFuture<HttpReply> watch(ClusterGateway cluster, HttpCall call) {
        WatchApi watch = new WatchApi(cluster, call);
        return watch.digests
                .next()
                .thenApply(_ -> HttpReply.stream(EventText.CONTENT_TYPE, out -> {
                    out.closed().thenRun(watch::close);
                    watch.send(out);
                }));
    }

    private void close() {
        digests.close();
        results.close();
    }

    private CompletableFuture<Bytes> read(UnaryOperator<ShardClient> watched) {
        Set<ShardId> reached = ConcurrentHashMap.newKeySet();
        UnaryOperator<ShardClient> noted = shard -> {
            reached.add(shard.id());
            return watched.apply(shard);
        };
        ShardId name = ApiInput.shard(call);
        return cluster.route(name)
                .exceptionally(
                        failure -> { // A caller without the role must not learn which names exist.
                            if (ApiErrors.translate(failure) instanceof HttpProblem unknown
                                    && unknown.status() == 404) {
                                call.require(AccessRole.READER);
                            }
                            throw ApiErrors.translate(failure);
                        })
                .thenCompose(route -> route.isPresent()
                        ? new RoutedCall(cluster, call, AccessRole.READER, name, route.get())
                                .run(routed -> readRoute(routed, noted))
                        : readShard(noted))
                .handle((reply, failure) -> {
                    if (failure != null) {
                        throw ApiErrors.translate(failure);
                    }
                    shards = reached;
                    return reply.body();
                });
    }

    private CompletableFuture<HttpReply> readShard(UnaryOperator<ShardClient> watched) {
        call.require(AccessRole.READER);
        return cluster.target(call)
                .thenCompose(shard -> prepare(CallApi.service(shard))
                        .thenCompose(request -> event(request, ask(request, shard, watched))));
    }

    private CompletableFuture<HttpReply> readRoute(RoutedCall routed, UnaryOperator<ShardClient> watched) {
        return prepare(CallApi.service(routed))
                .thenCompose(request -> request.kind() == Kind.QUERY
                        ? routed.atAll(request.routingKeys(), shard -> event(request, ask(request, shard, watched)))
                        : event(
                                request,
                                routed.readAll(shard -> ask(request, shard, watched))
                                        .thenComposeAsync(request::merge, call.executor())));
    }

    private CompletableFuture<JsonCall> prepare(TableService service) {
        String name = call.text("query").orElseThrow();
        return service.prepare(name, json, ReadPreference.PRIMARY).thenApply(request -> {
            if (request.kind() == Kind.COMMAND) {
                throw new HttpProblem(
                        404, ApiErrors.UNKNOWN_REQUEST, name + " is a command; only a query can be watched");
            }
            return request;
        });
    }

    private static CompletableFuture<Bytes> ask(
            JsonCall request, ShardTarget shard, UnaryOperator<ShardClient> watched) {
        return request.query(watched.apply(shard.client()), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY);
    }

    /** Returns a reply whose body is the event. A refusal is an event too, since a later write may end it. */
    private CompletableFuture<HttpReply> event(JsonCall request, CompletableFuture<Bytes> result) {
        return result.handleAsync(
                (bytes, failure) -> {
                    String event;
                    if (failure == null) {
                        event = EventText.message(request.json(bytes)
                                .map(text -> "{\"result\":" + text + "}")
                                .orElse("{}"));
                    } else if (Completions.cause(failure) instanceof CallException refusal
                            && refusal.reason() == CallException.Reason.REFUSED) {
                        event = EventText.problem("refusal", call.shown((HttpProblem) ApiErrors.translate(refusal)));
                    } else {
                        throw ApiErrors.translate(failure);
                    }
                    return HttpReply.of(200, EventText.CONTENT_TYPE, Bytes.utf8(event));
                },
                call.executor());
    }

    private void send(HttpStream out) {
        out.write(results.take()).thenRun(() -> {
            results.sent();
            awaitChange(out);
        });
    }

    private void awaitChange(HttpStream out) {
        digests.next()
                .orTimeout(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS)
                .handleAsync(
                        (_, failure) -> hasChanged(failure), cluster.changes().senders())
                .whenComplete((changed, failure) -> {
                    if (failure == null && changed) {
                        send(out);
                    } else if (failure == null) {
                        out.write(HEARTBEAT).thenRun(() -> awaitChange(out));
                    } else if (!out.closed().isDone()) {
                        out.write(Bytes.utf8(EventText.end(call.shown(ChangeStream.problem(failure)))));
                        out.close();
                    }
                });
    }

    /** Nothing is sent to a caller that has lost its permission. */
    private boolean hasChanged(Throwable failure) {
        if (failure != null && !(failure instanceof TimeoutException)) {
            throw ApiErrors.translate(failure);
        }
        shards.forEach(shard -> call.reauthorize(AccessRole.READER, shard));
        return failure == null;
    }
}
