package io.quorate.server.api;

import com.fasterxml.jackson.annotation.JsonRawValue;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.tables.calls.CallForm;
import io.quorate.tables.calls.JsonCall;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.wire.CallQuery.Kind;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The routes that call the commands and queries of a table application as JSON. This node needs neither its jar nor a replica. */
final class CallApi {
    static final Set<String> COMMAND_PARAMETERS = Set.of("concern");
    static final Set<String> QUERY_PARAMETERS = Set.of("consistency", "maxStalenessMillis", "after");

    private static final int SMALL_RESULT_BYTES = 2048;

    /** A field that is null is left out, as the result of the type {@code Void} is. */
    record Answer(@JsonRawValue String result, String token, Set<String> missing) {}

    private CallApi() {}

    static CompletableFuture<HttpReply> command(ShardTarget shard, HttpCall call) {
        return atShard(shard, call, Kind.COMMAND);
    }

    static RoutedCall.Attempt commandOfRoute(HttpCall call) {
        return routed -> atRoute(routed, call, Kind.COMMAND);
    }

    static CompletableFuture<HttpReply> query(ShardTarget shard, HttpCall call) {
        return atShard(shard, call, Kind.QUERY);
    }

    static RoutedCall.Attempt queryOfRoute(HttpCall call) {
        return routed -> atRoute(routed, call, Kind.QUERY);
    }

    private static CompletableFuture<HttpReply> atShard(ShardTarget shard, HttpCall call, Kind kind) {
        checkHeaders(call, kind);
        Optional<CompletableFuture<HttpReply>> sent = shard.cluster()
                .forms()
                .find(call, false, kind)
                .filter(known -> known.isOf(shard))
                .flatMap(known -> known.form().encode(call.body()))
                .map(request -> send(request, shard, call));
        return unlessDeclined(
                sent,
                () -> prepare(service(shard), call, kind).thenCompose(request -> learnAndSend(request, shard, call)));
    }

    private static CompletableFuture<HttpReply> atRoute(RoutedCall routed, HttpCall call, Kind kind) {
        checkHeaders(call, kind);
        Optional<CompletableFuture<HttpReply>> sent =
                routed.cluster().forms().find(call, true, kind).flatMap(known -> sendByForm(known, routed, call));
        return unlessDeclined(
                sent,
                () -> prepare(service(routed), call, kind)
                        .thenCompose(request -> request.kind() == Kind.QUERY_ALL
                                ? askAll(request, routed, call)
                                : routed.atAll(
                                        request.routingKeys(),
                                        shard -> learnAndSend(request, withKey(request, shard, call), call))));
    }

    /** A constructor may still change the key, so the shard of the key as it was sent is no reason to refuse the call. */
    private static Optional<CompletableFuture<HttpReply>> sendByForm(
            CallForms.Known known, RoutedCall routed, HttpCall call) {
        return known.form()
                .encode(call.body())
                .flatMap(request -> routed.route()
                        .shardOf(request.routingKeys().get(0).toArray())
                        .filter(routed::mayReach)
                        .map(id -> routed.reach(id)
                                .handle((shard, failure) -> failure == null && known.isOf(shard)
                                        ? send(request, withKey(request, shard, call), call)
                                        : CompletableFuture.<HttpReply>failedFuture(new CallForm.Declined()))
                                .thenCompose(Function.identity())
                                .whenComplete((reply, failure) -> {
                                    if (failure != null && isUnavailable(Completions.cause(failure))) {
                                        routed.cluster().forms().pause(call);
                                    }
                                })));
    }

    private static boolean isUnavailable(Throwable failure) {
        return failure instanceof ReadUnavailableException
                || failure instanceof HttpProblem problem && problem.status() == 503;
    }

    private static ShardTarget withKey(JsonCall request, ShardTarget shard, HttpCall call) {
        return request.kind() == Kind.COMMAND ? shard.withKeyOf(call) : shard;
    }

    /** Returns the reply to a call that a kept form has encoded, or else has a replica prepare the call. */
    private static CompletableFuture<HttpReply> unlessDeclined(
            Optional<CompletableFuture<HttpReply>> sent, Supplier<CompletableFuture<HttpReply>> prepared) {
        return sent.map(reply ->
                        reply.exceptionallyCompose(failure -> Completions.cause(failure) instanceof CallForm.Declined
                                ? prepared.get()
                                : CompletableFuture.failedFuture(failure)))
                .orElseGet(prepared);
    }

    private static CompletableFuture<HttpReply> learnAndSend(JsonCall request, ShardTarget shard, HttpCall call) {
        shard.cluster().forms().learn(call, request, shard);
        return send(request, shard, call);
    }

    private static CompletableFuture<HttpReply> send(JsonCall request, ShardTarget shard, HttpCall call) {
        return request.kind() == Kind.COMMAND ? append(request, shard, call) : ask(request, shard, call);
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

    private static void checkHeaders(HttpCall call, Kind kind) {
        if (kind == Kind.COMMAND) {
            DataOptions.requireUnconditional(call);
        }
        if (!call.body().isEmpty()) {
            ApiJson.requireJson(call);
        }
    }

    /** The path decides on the role, so it must agree with the kind of the request. */
    private static CompletableFuture<JsonCall> prepare(TableService service, HttpCall call, Kind kind) {
        boolean command = kind == Kind.COMMAND;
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
        return request.append(shard.onlyThisGroup().writer().tagged(call.tag()), DataOptions.concern(shard, call))
                .thenCompose(outcome -> convert(
                        outcome instanceof AppendOutcome.Committed done
                                ? done.result().value()
                                : Bytes.EMPTY,
                        call,
                        () -> ApplicationApi.reply(outcome, committed -> reply(request, shard, committed))));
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
        return reply(
                request,
                request.query(shard.client().tagged(call.tag()), consistency, DataOptions.preference(consistency)),
                call);
    }

    /** Only linearizable reads see each row once during a split, so the parameters are checked and then exceeded. */
    private static CompletableFuture<HttpReply> askAll(JsonCall request, RoutedCall routed, HttpCall call) {
        CompletableFuture<List<Bytes>> results = routed.readAll(shard -> {
            DataOptions.consistency(shard, call);
            return request.query(
                    shard.client().tagged(call.tag()), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY);
        });
        return reply(request, results.thenComposeAsync(request::merge, call.executor()), call);
    }

    private static CompletableFuture<HttpReply> reply(
            JsonCall request, CompletableFuture<Bytes> result, HttpCall call) {
        return result.thenCompose(bytes -> convert(
                bytes, call, () -> ApiJson.ok(new Answer(request.json(bytes).orElse(null), null, null))));
    }

    /** A small result is converted on the client's thread, which takes less time than to wake another. */
    private static CompletableFuture<HttpReply> convert(Bytes result, HttpCall call, Supplier<HttpReply> reply) {
        return result.length() <= SMALL_RESULT_BYTES
                ? CompletableFuture.completedFuture(reply.get())
                : CompletableFuture.supplyAsync(reply, call.executor());
    }
}
