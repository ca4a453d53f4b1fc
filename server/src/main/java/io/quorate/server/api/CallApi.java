package io.quorate.server.api;

import com.fasterxml.jackson.annotation.JsonRawValue;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.wire.CallQuery.Kind;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The routes that call the commands and queries of a table application as JSON. This node needs neither its jar nor a replica. */
final class CallApi {
    static final Set<String> COMMAND_PARAMETERS = Set.of("concern");
    static final Set<String> QUERY_PARAMETERS = Set.of("consistency", "maxStalenessMillis", "after");

    /** A field that is null is left out, as the result of the type {@code Void} is. */
    record Answer(@JsonRawValue String result, String token, Set<String> missing) {}

    private CallApi() {}

    static CompletableFuture<HttpReply> command(ShardTarget shard, HttpCall call) {
        return prepare(service(shard), call, true).thenCompose(request -> append(request, shard, call));
    }

    static RoutedCall.Attempt commandOfRoute(HttpCall call) {
        return routed -> prepare(service(routed), call, true)
                .thenCompose(request ->
                        routed.atAll(request.routingKeys(), shard -> append(request, shard.withKeyOf(call), call)));
    }

    static CompletableFuture<HttpReply> query(ShardTarget shard, HttpCall call) {
        return prepare(service(shard), call, false).thenCompose(request -> ask(request, shard, call));
    }

    static RoutedCall.Attempt queryOfRoute(HttpCall call) {
        return routed -> prepare(service(routed), call, false)
                .thenCompose(request -> request.kind() == Kind.QUERY
                        ? routed.atAll(request.routingKeys(), shard -> ask(request, shard, call))
                        : askAll(request, routed, call));
    }

    static CompletableFuture<HttpReply> describe(ShardTarget shard, HttpCall call) {
        return describe(service(shard), call);
    }

    static RoutedCall.Attempt describeRoute(HttpCall call) {
        return routed -> describe(service(routed), call);
    }

    private static CompletableFuture<HttpReply> describe(TableService service, HttpCall call) {
        return service.describe()
                .thenApplyAsync(
                        described -> ApiJson.ok(ServiceDocument.of(ApiInput.shard(call), described)), call.executor());
    }

    static TableService service(ShardTarget shard) {
        return TableService.of(List.of(shard.client()));
    }

    static TableService service(RoutedCall routed) {
        return new TableService(routed.anyShard().stream()
                .<Supplier<CompletableFuture<ShardClient>>>map(
                        id -> () -> routed.reach(id).thenApply(ShardTarget::client))
                .toList());
    }

    /** The path decides on the role, so it must agree with the kind of the request. */
    private static CompletableFuture<JsonCall> prepare(TableService service, HttpCall call, boolean command) {
        if (command) {
            DataOptions.requireUnconditional(call);
        }
        if (!call.body().isEmpty()) {
            ApiJson.requireJson(call);
        }
        String name = call.text("request").orElseThrow();
        boolean needsLeader = call.text("after").isEmpty()
                && call.text("consistency").orElse("linearizable").equals("linearizable");
        return service.prepare(name, call.body(), needsLeader ? ReadPreference.PRIMARY : ReadPreference.NEAREST)
                .thenApply(request -> {
                    if (command != (request.kind() == Kind.COMMAND)) {
                        throw new HttpProblem(
                                404,
                                ApiErrors.UNKNOWN_REQUEST,
                                name
                                        + (command
                                                ? " is a query; send it to /queries/"
                                                : " is a command; send it to /commands/")
                                        + name);
                    }
                    return request;
                });
    }

    private static CompletableFuture<HttpReply> append(JsonCall request, ShardTarget shard, HttpCall call) {
        return request.append(shard.writer(), DataOptions.concern(shard, call))
                .thenApplyAsync(
                        outcome -> ApplicationApi.reply(outcome, committed -> reply(request, shard, committed)),
                        call.executor());
    }

    private static HttpReply reply(JsonCall request, ShardTarget shard, AppendOutcome.Committed committed) {
        String revision = Long.toString(committed.revision());
        String token = shard.route().isPresent()
                ? RouteToken.of(revision, request.routingKeys().get(0), shard.id())
                        .text()
                : revision;
        return ApiJson.ok(
                new Answer(request.result(committed).orElse(null), token, new TreeSet<>(committed.missing())));
    }

    private static CompletableFuture<HttpReply> ask(JsonCall request, ShardTarget shard, HttpCall call) {
        ReadConsistency consistency = DataOptions.consistency(shard, call);
        return reply(request, request.query(shard.client(), consistency, DataOptions.preference(consistency)), call);
    }

    /** Only linearizable reads see each row once during a split, so the parameters are checked and then exceeded. */
    private static CompletableFuture<HttpReply> askAll(JsonCall request, RoutedCall routed, HttpCall call) {
        CompletableFuture<List<Bytes>> results = routed.readAll(shard -> {
            DataOptions.consistency(shard, call);
            return request.query(shard.client(), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY);
        });
        return reply(request, results.thenComposeAsync(request::merge, call.executor()), call);
    }

    private static CompletableFuture<HttpReply> reply(
            JsonCall request, CompletableFuture<Bytes> result, HttpCall call) {
        return result.thenApplyAsync(
                bytes -> {
                    Optional<String> json = request.json(bytes);
                    return ApiJson.ok(new Answer(json.orElse(null), null, null));
                },
                call.executor());
    }
}
