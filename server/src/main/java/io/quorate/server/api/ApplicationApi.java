package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.kv.client.SessionToken;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.route.NodeCommands;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The routes that pass raw commands and queries to a shard's application, whichever it is. */
final class ApplicationApi {
    static final Set<String> APPEND_PARAMETERS = Set.of("concern", "key", "encoding");
    static final Set<String> QUERY_PARAMETERS = Set.of("consistency", "maxStalenessMillis", "after", "key", "encoding");

    private ApplicationApi() {}

    static CompletableFuture<HttpReply> append(ShardTarget shard, HttpCall call) {
        DataOptions.requireUnconditional(call);
        if (NodeCommands.includes(call.body())) {
            call.require(AccessRole.OPERATOR, shard.id());
            NodeCommands.audited(call.body(), shard.id()).ifPresent(call::audit);
        }
        ShardClient client = shard.writer();
        return client.append(call.body(), DataOptions.concern(shard, call), client.defaultTimeout())
                .thenApply(outcome -> {
                    if (outcome instanceof AppendOutcome.Rejected rejected
                            && rejected.reason() == RejectReason.INVALID) {
                        throw malformed(shard, call, rejected.message(), "commands");
                    }
                    return reply(outcome, committed -> reply(shard, committed));
                });
    }

    /** A table application takes no JSON here, and says only that it needs a Java client. */
    private static HttpProblem malformed(ShardTarget shard, HttpCall call, String message, String path) {
        boolean json = call.body().startsWith(Bytes.utf8("{"))
                && !ApplicationCatalog.builtIn()
                        .names()
                        .contains(shard.descriptor().application());
        return HttpProblem.invalid(
                json
                        ? message + "; a table application takes JSON at /api/v1/shards/" + ApiInput.shard(call) + "/"
                                + path + "/NAME"
                        : message);
    }

    private static HttpReply reply(ShardTarget shard, AppendOutcome.Committed committed) {
        Bytes result = committed.result().value();
        if (committed.result().refused()) {
            throw new HttpProblem(
                            409, "REFUSED", ByteEncoding.strictUtf8(result).orElse("the application refused the entry"))
                    .with("result", ByteEncoding.BASE64URL.encode(result));
        }
        HttpReply reply = result(shard, result, committed.revision());
        return committed.missing().isEmpty()
                ? reply
                : reply.with("Quorate-Missing", String.join(",", committed.missing()));
    }

    static HttpReply reply(AppendOutcome outcome, Function<AppendOutcome.Committed, HttpReply> ifCommitted) {
        return switch (outcome) {
            case AppendOutcome.Committed committed -> ifCommitted.apply(committed);
            case AppendOutcome.LeaderDurable _ -> HttpReply.empty(202);
            case AppendOutcome.Rejected rejected -> throw ApiErrors.of(rejected);
            case AppendOutcome.Indeterminate unknown ->
                throw HttpProblem.indeterminate(504, "INDETERMINATE", unknown.explanation());
        };
    }

    static CompletableFuture<HttpReply> query(ShardTarget shard, HttpCall call) {
        if (shard.isGossip() && !DataOptions.gossipToken(shard, call).equals(SessionToken.NONE)) {
            throw HttpProblem.invalid("a gossip shard takes 'after' only under /keys and /items");
        }
        ReadConsistency consistency =
                shard.isGossip() ? ReadConsistency.EVENTUAL : DataOptions.consistency(shard, call);
        ReadPreference preference = shard.isGossip() ? ReadPreference.PRIMARY : DataOptions.preference(consistency);
        return shard.client()
                .query(CallerQuery.anonymous(call.body()), consistency, preference)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Completions.cause(failure) instanceof IllegalArgumentException malformed
                                ? malformed(shard, call, malformed.getMessage(), "queries")
                                : failure))
                .thenApply(answer -> result(shard, answer.value(), answer.revision()));
    }

    /** The positions of a gossip shard mean nothing at another replica, so they are left out. */
    private static HttpReply result(ShardTarget shard, Bytes value, long revision) {
        HttpReply reply = HttpReply.of(200, KeyApi.BYTES, value);
        return shard.isGossip() ? reply : reply.with("Quorate-Lsn", Long.toString(revision));
    }
}
