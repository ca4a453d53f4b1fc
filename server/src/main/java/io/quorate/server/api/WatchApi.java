package io.quorate.server.api;

import io.quorate.server.http.EventText;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.tables.calls.CallException;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.wire.CallQuery.Kind;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Opens a watch, and reads its query under the name of its caller. Each read finds the route and prepares the request again, so it answers
 * as a new query would. A {@link WatchGroup} decides when to read, and a {@link WatchStream} sends the events.
 */
final class WatchApi {
    /** The parameter that holds the JSON of a GET, because an {@code EventSource} sends no body. */
    static final String REQUEST = "request";

    /** The parameter that asks for patches. */
    static final String DIFF = "diff";

    /** Two requests are equal only if their JSON has the same bytes, because what a text means can change with the application's build. */
    record Query(ShardId target, String name, Bytes json) {}

    private final ClusterGateway cluster;
    private final HttpCall call;
    private final Query query;

    private WatchApi(ClusterGateway cluster, HttpCall call) {
        if (!call.body().isEmpty()) {
            ApiJson.requireJson(call);
        }
        this.cluster = cluster;
        this.call = call;
        this.query = new Query(
                ApiInput.shard(call),
                call.text("query").orElseThrow(),
                call.bytes(REQUEST).orElse(call.body()));
    }

    /** The response begins with the first result, so a request that cannot be watched gets a status of its own. */
    static CompletableFuture<HttpReply> watch(ClusterGateway cluster, HttpCall call) {
        boolean patches = ApiInput.oneOf(DIFF, call.text(DIFF).orElse("false"), Map.of("true", true, "false", false));
        WatchStream stream = new WatchStream(cluster.watches(), call, new WatchApi(cluster, call), patches);
        return stream.start().thenApply(_ -> HttpReply.stream(EventText.CONTENT_TYPE, stream::open));
    }

    Query query() {
        return query;
    }

    /** Reads linearizably. This still works after the request's own stream has ended. */
    CompletableFuture<WatchReading> read(UnaryOperator<ShardClient> watched) {
        CompletableFuture<WatchReading> reading = new CompletableFuture<>();
        return cluster.route(query.target)
                .exceptionally(
                        failure -> { // A caller without the role must not learn which names exist.
                            if (ApiErrors.translate(failure) instanceof HttpProblem unknown
                                    && unknown.status() == 404) {
                                call.require(AccessRole.READER);
                            }
                            throw ApiErrors.translate(failure);
                        })
                .thenCompose(route -> route.isPresent()
                        ? new RoutedCall(cluster, call, AccessRole.READER, query.target, route.get())
                                .run(routed -> new Attempt(watched, reading).readRoute(routed))
                        : new Attempt(watched, reading).readShard())
                .handle((_, failure) -> {
                    if (failure != null) {
                        throw ApiErrors.translate(failure);
                    }
                    return reading.resultNow();
                });
    }

    /** A read by one version of the route. {@link RoutedCall} passes only replies on, so the one that succeeds completes {@link #reading}. */
    private final class Attempt {
        private final UnaryOperator<ShardClient> watched;
        private final CompletableFuture<WatchReading> reading;
        private final Set<ShardId> reached = ConcurrentHashMap.newKeySet();

        /** The shards whose handlers have answered without a look at the caller. */
        private final Set<ShardId> impersonal = ConcurrentHashMap.newKeySet();

        Attempt(UnaryOperator<ShardClient> watched, CompletableFuture<WatchReading> reading) {
            this.watched = watched;
            this.reading = reading;
        }

        CompletableFuture<HttpReply> readShard() {
            call.require(AccessRole.READER);
            return cluster.target(call)
                    .thenCompose(shard -> prepare(CallApi.service(shard))
                            .thenCompose(request -> finish(request, ask(request, shard))));
        }

        CompletableFuture<HttpReply> readRoute(RoutedCall routed) {
            return prepare(CallApi.service(routed))
                    .thenCompose(request -> request.kind() == Kind.QUERY
                            ? routed.atAll(request.routingKeys(), shard -> finish(request, ask(request, shard)))
                            : finish(
                                    request,
                                    routed.readAll(shard -> ask(request, shard))
                                            .thenComposeAsync(request::merge, call.executor())));
        }

        private CompletableFuture<Bytes> ask(JsonCall request, ShardTarget shard) {
            reached.add(shard.id());
            return request.trace(watched.apply(shard.client())).thenApply(traced -> {
                if (!traced.personal()) {
                    impersonal.add(shard.id());
                }
                return JsonCall.resultIn(traced.answer());
            });
        }

        /** A refusal is an event too, since a later write may end it. */
        private CompletableFuture<HttpReply> finish(JsonCall request, CompletableFuture<Bytes> result) {
            return result.handleAsync(
                    (bytes, failure) -> {
                        Optional<HttpProblem> refusal =
                                Optional.ofNullable(failure).map(WatchApi::refusal);
                        String event = refusal.map(WatchReading::eventOf)
                                .orElseGet(() -> EventText.message(request.json(bytes)
                                        .map(text -> "{\"result\":" + text + "}")
                                        .orElse("{}")));
                        boolean personal = !impersonal.containsAll(reached);
                        reading.complete(new WatchReading(Bytes.utf8(event), refusal, personal, reached));
                        return HttpReply.of(200, EventText.CONTENT_TYPE, Bytes.EMPTY);
                    },
                    call.executor());
        }
    }

    private CompletableFuture<JsonCall> prepare(TableService service) {
        return service.prepare(query.name, query.json, ReadPreference.PRIMARY).thenApply(request -> {
            if (request.kind() == Kind.COMMAND) {
                throw new HttpProblem(
                        404, ApiErrors.UNKNOWN_REQUEST, query.name + " is a command; only a query can be watched");
            }
            return request;
        });
    }

    /** Throws any failure that is not a handler's refusal. */
    private static HttpProblem refusal(Throwable failure) {
        if (Completions.cause(failure) instanceof CallException refusal
                && refusal.reason() == CallException.Reason.REFUSED) {
            return (HttpProblem) ApiErrors.translate(refusal);
        }
        throw ApiErrors.translate(failure);
    }
}
