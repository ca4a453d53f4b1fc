package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.server.http.HttpRoute;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvCondition;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The route that writes several keys of one shard atomically, if conditions hold. */
final class TransactionApi {
    record Transaction(List<Condition> conditions, List<Write> writes) {
        Transaction {
            conditions = Objects.requireNonNullElse(conditions, List.of());
            writes = Objects.requireNonNullElse(writes, List.of());
        }
    }

    record Condition(String key, Long version, String value, Boolean exists) {
        KvCondition decode(ByteEncoding encoding) {
            if (Stream.of(version, value, exists).filter(Objects::nonNull).count() != 1) {
                throw HttpProblem.invalid("a condition needs exactly one of 'version', 'value' and 'exists'");
            }
            Bytes decoded = encoding.decode("key", key);
            if (exists != null) {
                return exists ? new KvCondition.Present(decoded) : new KvCondition.Absent(decoded);
            }
            return version != null
                    ? new KvCondition.VersionIs(decoded, version)
                    : new KvCondition.ValueIs(decoded, encoding.decode("value", value));
        }
    }

    record Write(String key, String value, Long ttlMillis, boolean delete) {
        KvCommand.Write decode(ByteEncoding encoding) {
            if (delete && (value != null || ttlMillis != null)) {
                throw HttpProblem.invalid("a write with 'delete' takes neither 'value' nor 'ttlMillis'");
            }
            Bytes decoded = encoding.decode("key", key);
            return delete
                    ? KvCommand.delete(decoded)
                    : new KvCommand.Put(
                            decoded,
                            encoding.decode("value", value),
                            Optional.ofNullable(ttlMillis).map(Duration::ofMillis));
        }
    }

    private TransactionApi() {}

    static CompletableFuture<HttpReply> run(ShardTarget shard, HttpCall call) {
        return send(shard, call, decode(call));
    }

    static RoutedCall.Attempt ofRoute(HttpCall call) {
        KvCommand.Transaction transaction = decode(call);
        return routed -> {
            Map<ShardId, Bytes> shards = new LinkedHashMap<>();
            keys(transaction).forEach(key -> shards.putIfAbsent(routed.shardOf(key), key));
            shards.keySet().forEach(routed::authorize);
            return routed.reach(shards.keySet().iterator().next())
                    .thenCompose(first -> shards.size() == 1
                            ? send(first.withKeyOf(call), call, transaction)
                            : repeatOrRefuse(first, routed, transaction, shards));
        };
    }

    /**
     * A transaction may have committed before a split divided its keys, and its repeat must then get that answer. A half has the answer,
     * and refuses the transaction if it is new. Any other shard would apply it, so the shard must first refuse to read a foreign key.
     *
     * @param shards each with one of its keys
     */
    private static CompletableFuture<HttpReply> repeatOrRefuse(
            ShardTarget first, RoutedCall routed, KvCommand.Transaction transaction, Map<ShardId, Bytes> shards) {
        HttpCall call = routed.call();
        HttpProblem refusal = new HttpProblem(
                409,
                RoutedCall.CROSS_SHARD,
                "a transaction must stay in one shard, but route " + routed.name() + " sends its keys to the shards "
                        + new TreeSet<>(shards.keySet()));
        if (first.isGossip() || call.header(HttpRoute.IDEMPOTENCY_KEY).isEmpty()) {
            throw refusal;
        }
        return KvClient.of(first.requireKv().client())
                .getAsync(List.copyOf(shards.values()).get(1))
                .handle((found, failure) -> {
                    if (failure == null) {
                        throw refusal;
                    }
                    requireWrongShard(failure);
                    return first.withKeyOf(call);
                })
                .thenComposeAsync(
                        half -> send(half, call, transaction).exceptionally(failure -> {
                            requireWrongShard(failure);
                            throw refusal;
                        }),
                        call.executor());
    }

    private static void requireWrongShard(Throwable failure) {
        RuntimeException cause = ApiErrors.translate(failure);
        if (!(cause instanceof HttpProblem problem && problem.code().equals(RejectReason.WRONG_SHARD.name()))) {
            throw cause;
        }
    }

    private static Stream<Bytes> keys(KvCommand.Transaction transaction) {
        return Stream.concat(
                transaction.writes().stream().map(KvCommand.Write::key),
                transaction.conditions().stream().map(KvCondition::key));
    }

    private static KvCommand.Transaction decode(HttpCall call) {
        DataOptions.requireUnconditional(call);
        Transaction request = ApiJson.readData(call, Transaction.class);
        if (request.conditions().isEmpty() && request.writes().isEmpty()) {
            throw HttpProblem.invalid("a transaction needs 'conditions' or 'writes'");
        }
        ByteEncoding encoding = ByteEncoding.of(call);
        return HttpProblem.validated(() -> new KvCommand.Transaction(
                request.conditions().stream()
                        .map(condition -> condition.decode(encoding))
                        .toList(),
                request.writes().stream().map(write -> write.decode(encoding)).toList()));
    }

    private static CompletableFuture<HttpReply> send(
            ShardTarget shard, HttpCall call, KvCommand.Transaction transaction) {
        Bytes key = keys(transaction).findFirst().orElseThrow();
        return KeyApi.writer(shard, call)
                .transactAsync(transaction)
                .thenApply(decision -> KeyApi.reply(shard, key, KeyApi.decided(decision, TransactionApi::problem)));
    }

    private static HttpProblem problem(KvResult.Failed failed) {
        return KeyApi.conditionFailed("condition " + failed.condition() + " does not hold; its key", failed)
                .with("condition", failed.condition());
    }
}
