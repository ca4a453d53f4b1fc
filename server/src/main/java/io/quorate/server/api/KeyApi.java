package io.quorate.server.api;

import io.quorate.server.api.ApiViews.EntriesView;
import io.quorate.server.api.ApiViews.EntryView;
import io.quorate.server.api.ApiViews.WrittenView;
import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvDecision;
import io.quorate.statemachine.kv.client.KvItem;
import io.quorate.statemachine.kv.client.KvReading;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.kv.client.SessionToken;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The routes of keys. Keys and values are bytes, and a key's version is its entity tag. */
final class KeyApi {
    static final Set<String> WRITE_PARAMETERS = Set.of("encoding", "concern");
    static final Set<String> READ_PARAMETERS = Set.of("encoding", "consistency", "maxStalenessMillis", "after");
    static final Set<String> LIST_PARAMETERS =
            Set.of("encoding", "consistency", "maxStalenessMillis", "after", "prefix", "from", "limit");

    private static final String BYTES = "application/octet-stream";
    private static final long DEFAULT_PAGE = 100;
    private static final long MAX_PAGE = 1000;
    private static final Map<String, WriteConcern> CONCERNS =
            Map.of("one", WriteConcern.ONE, "majority", WriteConcern.MAJORITY, "all", WriteConcern.ALL);

    private KeyApi() {}

    static HttpReply get(ClusterGateway cluster, HttpCall call) {
        Bytes key = key(call, "key");
        ShardDescriptor shard = shard(cluster, call);
        if (shard.consensus().isMultiMaster()) {
            KvReading reading = MultiMasterClient.of(cluster.client(shard))
                    .after(gossipToken(call))
                    .read(key);
            return newestValue(reading.item().orElseThrow(() -> absent(shard)));
        }
        KvEntry entry = reader(cluster, call, shard).get(key).orElseThrow(() -> absent(shard));
        return HttpReply.of(200, BYTES, entry.value()).with("ETag", entityTag(entry.version()));
    }

    private static HttpReply newestValue(KvItem item) {
        if (item.values().isEmpty()) {
            throw new HttpProblem(
                    409, "WRONG_TYPE", "the key holds a counter, set or map; read it with 'quorate kv get'");
        }
        return HttpReply.of(200, BYTES, item.values().get(0).value())
                .with("Quorate-Siblings", Integer.toString(item.values().size()));
    }

    private static HttpProblem absent(ShardDescriptor shard) {
        return new HttpProblem(404, "UNKNOWN_KEY", "shard " + shard.shard() + " does not have this key");
    }

    static HttpReply list(ClusterGateway cluster, HttpCall call) {
        Bytes prefix = key(call, "prefix");
        Bytes from = key(call, "from");
        KvQuery.Range range = KvQuery.prefix(prefix)
                .continueAt(from.compareTo(prefix) > 0 ? from : prefix)
                .withLimit(
                        call.number("limit", 1, MAX_PAGE).orElse(DEFAULT_PAGE).intValue());
        KvResult.Page page = reader(cluster, call, shard(cluster, call)).page(range);
        List<EntryView> entries = page.entries().stream()
                .map(entry -> new EntryView(base64(entry.key()), base64(entry.value()), entry.version()))
                .toList();
        return ApiJson.ok(
                new EntriesView(entries, page.next().map(KeyApi::base64).orElse(null)));
    }

    static HttpReply put(ClusterGateway cluster, HttpCall call) {
        return write(cluster, call, Optional.of(call.body()));
    }

    static HttpReply delete(ClusterGateway cluster, HttpCall call) {
        return write(cluster, call, Optional.empty());
    }

    private static HttpReply write(ClusterGateway cluster, HttpCall call, Optional<Bytes> value) {
        Bytes key = key(call, "key");
        ShardDescriptor shard = shard(cluster, call);
        if (shard.shard().equals(ShardId.METADATA)) {
            throw new HttpProblem(
                    409, "REFUSED", "shard " + ShardId.METADATA + " is the cluster's own; its keys cannot be written");
        }
        KvClient plain = KvClient.of(cluster.client(shard));
        KvClient client = call.text("concern")
                .map(name -> plain.withConcern(ApiInput.oneOf("concern", name, CONCERNS)))
                .orElse(plain);
        KvWritten written;
        if (call.header("If-Match").isPresent() || call.header("If-None-Match").isPresent()) {
            written = conditionally(client, transaction(call, key, value));
        } else {
            written = value.isPresent() ? client.put(key, value.get()) : client.delete(key);
        }
        Optional<Long> version = written.lsn().map(Lsn::value);
        Optional<String> token =
                written.receipt().map(receipt -> receipt.token().toString()).or(() -> version.map(Object::toString));
        HttpReply reply =
                ApiJson.ok(new WrittenView(version.orElse(null), token.orElse(null), new TreeSet<>(written.missing())));
        return version.isPresent() && value.isPresent() ? reply.with("ETag", entityTag(version.get())) : reply;
    }

    private static KvCommand.Transaction transaction(HttpCall call, Bytes key, Optional<Bytes> value) {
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
        value.ifPresentOrElse(bytes -> transaction.put(key, bytes), () -> transaction.delete(key));
        return transaction.build();
    }

    private static KvWritten conditionally(KvClient client, KvCommand.Transaction transaction) {
        KvDecision decision = client.transact(transaction);
        if (decision.failure().isPresent()) {
            String actual = decision.failure()
                    .get()
                    .actual()
                    .map(entry -> "has version " + entry.version())
                    .orElse("is absent");
            throw new HttpProblem(412, "CONDITION_FAILED", "the key " + actual);
        }
        return new KvWritten(Optional.of(decision.lsn()), decision.missing());
    }

    /** The node calls the shard with its own certificate, so the rule that gRPC has for the metadata is applied here. */
    private static ShardDescriptor shard(ClusterGateway cluster, HttpCall call) {
        ShardId id = ApiInput.shard(call);
        if (id.equals(ShardId.METADATA)) {
            call.require(AccessRole.OPERATOR);
        }
        ShardDescriptor shard = cluster.describe(id);
        if (!shard.application().equals(KvApplication.NAME)) {
            throw new HttpProblem(
                    409,
                    "WRONG_APPLICATION",
                    "shard " + id + " has the application '" + shard.application() + "', and only 'kv' has keys");
        }
        return shard;
    }

    private static KvClient reader(ClusterGateway cluster, HttpCall call, ShardDescriptor shard) {
        KvClient client = KvClient.of(cluster.client(shard));
        if (shard.consensus().isMultiMaster()) {
            return client.after(gossipToken(call));
        }
        ReadConsistency consistency = consistency(call, "linearizable");
        if (call.text("after").isPresent()) {
            consistency = new ReadConsistency.Session(
                    new Lsn(call.number("after", 0, Long.MAX_VALUE).orElseThrow()));
        }
        return client.withConsistency(consistency)
                .withPreference(
                        consistency.equals(ReadConsistency.LINEARIZABLE)
                                ? ReadPreference.PRIMARY
                                : ReadPreference.NEAREST);
    }

    private static SessionToken gossipToken(HttpCall call) {
        if (!consistency(call, "eventual").equals(ReadConsistency.EVENTUAL)) {
            throw HttpProblem.invalid(
                    "a gossip shard has only eventual reads; pass a write's token as 'after' to see that write");
        }
        return HttpProblem.validated(
                () -> call.text("after").map(SessionToken::parse).orElse(SessionToken.NONE));
    }

    private static ReadConsistency consistency(HttpCall call, String byDefault) {
        if (call.text("after").isPresent() && call.text("consistency").isPresent()) {
            throw HttpProblem.invalid("give either 'after' or 'consistency'");
        }
        String name = call.text("consistency").orElse(byDefault);
        Optional<Long> bound =
                call.number("maxStalenessMillis", 1, Duration.ofDays(1).toMillis());
        if (name.equals("bounded") != bound.isPresent()) {
            throw HttpProblem.invalid("consistency=bounded and 'maxStalenessMillis' must be given together");
        }
        return switch (name) {
            case "linearizable" -> ReadConsistency.LINEARIZABLE;
            case "bounded" -> new ReadConsistency.BoundedStaleness(Duration.ofMillis(bound.orElseThrow()));
            case "eventual" -> ReadConsistency.EVENTUAL;
            default ->
                throw HttpProblem.invalid(
                        "'consistency' must be linearizable, bounded or eventual, not '" + name + "'");
        };
    }

    /** Returns a key from the URL, or no bytes if the parameter is absent. */
    private static Bytes key(HttpCall call, String parameter) {
        Bytes given = call.bytes(parameter).orElse(Bytes.EMPTY);
        boolean base64 = ApiInput.oneOf(
                "encoding", call.text("encoding").orElse("percent"), Map.of("percent", false, "base64url", true));
        try {
            return base64 ? Bytes.wrap(Base64.getUrlDecoder().decode(given.toArray())) : given;
        } catch (IllegalArgumentException e) {
            throw HttpProblem.invalid("'" + parameter + "' is not base64url: " + e.getMessage());
        }
    }

    private static String base64(Bytes bytes) {
        return Base64.getUrlEncoder().encodeToString(bytes.toArray());
    }

    private static String entityTag(long version) {
        return "\"" + version + "\"";
    }
}
