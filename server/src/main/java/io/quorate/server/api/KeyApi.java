package io.quorate.server.api;

import io.quorate.server.api.ApiViews.EntriesView;
import io.quorate.server.api.ApiViews.EntryView;
import io.quorate.server.api.ApiViews.WrittenView;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvCondition;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvDecision;
import io.quorate.statemachine.kv.client.KvItem;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The routes of keys. Keys and values are bytes, and a key's version is its entity tag. */
final class KeyApi {
    static final Set<String> WRITE_PARAMETERS = Set.of("encoding", "concern");
    static final Set<String> PUT_PARAMETERS = Set.of("encoding", "concern", "context", "ttlMillis");
    static final Set<String> DELETE_PARAMETERS = Set.of("encoding", "concern", "context");
    static final Set<String> READ_PARAMETERS = Set.of("encoding", "consistency", "maxStalenessMillis", "after");
    static final Set<String> LIST_PARAMETERS =
            Set.of("encoding", "consistency", "maxStalenessMillis", "after", "prefix", "from", "cursor", "limit");

    static final String BYTES = "application/octet-stream";
    private static final long MAX_TTL_MILLIS = Duration.ofDays(36_500).toMillis();

    private KeyApi() {}

    static CompletableFuture<HttpReply> get(ShardTarget shard, HttpCall call) {
        if (shard.isGossip()) {
            return ItemApi.read(shard, call).thenApply(KeyApi::newestValue);
        }
        return reader(shard, call).getAsync(ByteEncoding.key(call, "key")).thenApply(found -> {
            KvEntry entry = found.orElseThrow(() -> absent(shard));
            return new HttpReply(200, Map.of("Content-Type", BYTES, "ETag", entityTag(entry.version())), entry.value());
        });
    }

    private static HttpReply newestValue(KvItem item) {
        if (item.values().isEmpty()) {
            throw new HttpProblem(
                    409, "WRONG_TYPE", "the key holds a counter, set or map; read it under /items instead of /keys");
        }
        return HttpReply.of(200, BYTES, item.values().get(0).value())
                .with("Quorate-Siblings", Integer.toString(item.values().size()));
    }

    static HttpProblem absent(ShardTarget shard) {
        return new HttpProblem(404, "UNKNOWN_KEY", "shard " + shard.id() + " does not have this key");
    }

    static CompletableFuture<HttpReply> list(ShardTarget shard, HttpCall call) {
        return scan(shard, call, DataOptions.range(call)).thenApplyAsync(KeyApi::page, call.executor());
    }

    static RoutedCall.Attempt listRoute(HttpCall call) {
        KvQuery.Range range = DataOptions.range(call);
        boolean eventual = call.text("consistency").equals(Optional.of("eventual"));
        return routed -> routed.page(RouteScan.ENTRIES, range, eventual, (shard, part) -> scan(shard, call, part))
                .thenApply(KeyApi::page);
    }

    private static CompletableFuture<RouteScan.Page<KvEntry>> scan(
            ShardTarget shard, HttpCall call, KvQuery.Range range) {
        return reader(shard, call)
                .pageAsync(range)
                .thenApply(page -> new RouteScan.Page<>(page.entries(), page.next()));
    }

    private static HttpReply page(RouteScan.Page<KvEntry> page) {
        ByteEncoding base64 = ByteEncoding.BASE64URL;
        List<EntryView> entries = page.rows().stream()
                .map(entry -> new EntryView(
                        base64.encode(entry.key()),
                        base64.encode(entry.value()),
                        entry.version(),
                        Long.toString(entry.version())))
                .toList();
        return ApiJson.ok(
                new EntriesView(entries, page.next().map(base64::encode).orElse(null)));
    }

    static CompletableFuture<HttpReply> put(ShardTarget shard, HttpCall call) {
        Optional<Duration> ttl = call.number("ttlMillis", 1, MAX_TTL_MILLIS).map(Duration::ofMillis);
        if (ttl.isPresent() && shard.isGossip()) {
            throw HttpProblem.invalid(
                    "'ttlMillis' needs a Raft or Paxos shard, and " + shard.id() + " is a gossip shard");
        }
        Bytes key = ByteEncoding.key(call, "key");
        return write(shard, call, new KvCommand.Put(key, call.body(), ttl)).thenApply(written -> {
            HttpReply reply = reply(shard, key, written);
            return written.version()
                    .map(version -> reply.with("ETag", entityTag(version)))
                    .orElse(reply);
        });
    }

    static CompletableFuture<HttpReply> delete(ShardTarget shard, HttpCall call) {
        Bytes key = ByteEncoding.key(call, "key");
        return write(shard, call, KvCommand.delete(key)).thenApply(written -> reply(shard, key, written));
    }

    private static CompletableFuture<KvWritten> write(ShardTarget shard, HttpCall call, KvCommand.Write write) {
        if (call.text("context").isPresent()) {
            return ItemApi.replace(shard, call, write);
        }
        KvClient client = writer(shard, call);
        if (DataOptions.isConditional(call)) {
            KvCommand.Transaction transaction =
                    new KvCommand.Transaction(conditions(call, write.key()), List.of(write));
            return client.transactAsync(transaction)
                    .thenApply(decision -> decided(decision, failed -> conditionFailed("the key", failed)));
        }
        if (write instanceof KvCommand.Put put) {
            return put.ttl()
                    .map(ttl -> client.putAsync(put.key(), put.value(), ttl))
                    .orElseGet(() -> client.putAsync(put.key(), put.value()));
        }
        return client.deleteAsync(write.key());
    }

    static KvClient writer(ShardTarget shard, HttpCall call) {
        return KvClient.of(shard.requireKv().writer()).withConcern(DataOptions.concern(shard, call));
    }

    static HttpReply reply(ShardTarget shard, Bytes key, KvWritten written) {
        Optional<Long> version = written.version();
        Optional<String> token = written.receipt()
                .map(receipt -> receipt.token().toString())
                .or(() -> version.map(Object::toString))
                .map(own -> shard.route().isPresent()
                        ? RouteToken.of(own, key, shard.id()).text()
                        : own);
        Optional<String> concern = written.receipt().map(receipt -> DataOptions.nameOf(receipt.concern()));
        return ApiJson.ok(new WrittenView(
                version.orElse(null), token.orElse(null), concern.orElse(null), new TreeSet<>(written.missing())));
    }

    private static List<KvCondition> conditions(HttpCall call, Bytes key) {
        KvCommand.TransactionBuilder transaction = KvCommand.transaction();
        call.header("If-Match").ifPresent(tag -> {
            if (tag.equals("*")) {
                transaction.ifPresent(key);
            } else if (tag.matches("\"[1-9][0-9]{0,17}\"")) {
                transaction.ifVersionIs(key, Long.parseLong(tag.substring(1, tag.length() - 1)));
            } else {
                throw HttpProblem.invalid("If-Match takes * or one version in double quotes, not " + tag);
            }
        });
        call.header("If-None-Match").ifPresent(tag -> {
            if (!tag.equals("*")) {
                throw HttpProblem.invalid("If-None-Match takes only *, not " + tag);
            }
            transaction.ifAbsent(key);
        });
        return transaction.build().conditions();
    }

    static KvWritten decided(KvDecision decision, Function<KvResult.Failed, HttpProblem> problem) {
        return decision.written()
                .orElseThrow(() -> problem.apply(decision.failure().orElseThrow()));
    }

    static HttpProblem conditionFailed(String subject, KvResult.Failed failed) {
        return new HttpProblem(
                412,
                "CONDITION_FAILED",
                subject
                        + failed.actual()
                                .map(entry -> " has version " + entry.version())
                                .orElse(" is absent"));
    }

    private static KvClient reader(ShardTarget shard, HttpCall call) {
        KvClient client = KvClient.of(shard.requireKv().client());
        if (shard.isGossip()) {
            return client.after(DataOptions.gossipToken(shard, call));
        }
        ReadConsistency consistency = DataOptions.consistency(shard, call);
        return client.withConsistency(consistency).withPreference(DataOptions.preference(consistency));
    }

    private static String entityTag(long version) {
        return "\"" + version + "\"";
    }
}
