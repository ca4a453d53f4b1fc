package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpProblem;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvItem;
import io.quorate.statemachine.kv.client.KvReading;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.kv.client.SessionToken;
import io.quorate.wal.log.Bytes;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The routes of a gossip shard's siblings, counters, sets and maps. Numbers that may exceed 53 bits are answered as strings. */
final class ItemApi {
    static final Set<String> READ_PARAMETERS = Set.of("encoding", "after");
    static final Set<String> LIST_PARAMETERS = Set.of("encoding", "after", "prefix", "cursor", "limit", "conflicts");

    private static final Map<String, KvItem.Type> TYPES = Map.of(
            "value", KvItem.Type.VALUE, "counter", KvItem.Type.COUNTER, "set", KvItem.Type.SET, "map", KvItem.Type.MAP);

    private static final RouteScan<KvItem> ITEMS = new RouteScan<>(KvItem::key, ItemApi::bytesOf);

    record ItemsView(List<ItemView> items, String next) {}

    record ItemView(
            String key,
            List<SiblingView> values,
            String counter,
            List<String> set,
            Map<String, String> map,
            String context,
            boolean conflict) {}

    record SiblingView(String value, String replica, String time, String version) {}

    record Update(Long increment, SetUpdate set, MapUpdate map, Keep keep) {}

    record SetUpdate(List<String> add, List<String> remove) {}

    record MapUpdate(Map<String, String> put, List<String> remove) {}

    record Keep(String type, String context) {}

    private ItemApi() {}

    static CompletableFuture<KvItem> read(ShardTarget shard, HttpCall call) {
        return reader(shard, call)
                .readAsync(ByteEncoding.key(call, "key"))
                .thenApply(reading -> reading.item().orElseThrow(() -> KeyApi.absent(shard)));
    }

    static CompletableFuture<HttpReply> get(ShardTarget shard, HttpCall call) {
        return read(shard, call).thenApplyAsync(item -> ApiJson.ok(view(item, ByteEncoding.of(call))), call.executor());
    }

    static CompletableFuture<HttpReply> list(ShardTarget shard, HttpCall call) {
        return scan(shard, call, DataOptions.range(call))
                .thenApplyAsync(page -> ApiJson.ok(view(page, ByteEncoding.of(call))), call.executor());
    }

    static RoutedCall.Attempt listRoute(HttpCall call) {
        KvQuery.Range range = DataOptions.range(call);
        boolean eventual = call.text("after").isEmpty();
        return routed -> routed.page(ITEMS, range, eventual, (shard, part) -> scan(shard, call, part))
                .thenApply(page -> ApiJson.ok(view(page, ByteEncoding.of(call))));
    }

    private static CompletableFuture<RouteScan.Page<KvItem>> scan(
            ShardTarget shard, HttpCall call, KvQuery.Range range) {
        boolean conflicts = ApiInput.oneOf(
                "conflicts", call.text("conflicts").orElse("false"), Map.of("true", true, "false", false));
        MultiMasterClient client = reader(shard, call);
        CompletableFuture<KvReading> page = conflicts ? client.conflictsAsync(range) : client.pageAsync(range);
        return page.thenApply(reading -> new RouteScan.Page<>(reading.items(), reading.next()));
    }

    private static long bytesOf(KvItem item) {
        return Stream.of(
                        List.of(item.key()),
                        item.values().stream().map(KvItem.Version::value).toList(),
                        item.set(),
                        item.map().keySet(),
                        item.map().values())
                .flatMap(Collection::stream)
                .mapToLong(Bytes::length)
                .sum();
    }

    private static ItemsView view(RouteScan.Page<KvItem> page, ByteEncoding encoding) {
        return new ItemsView(
                page.rows().stream().map(item -> view(item, encoding)).toList(),
                page.next().map(ByteEncoding.BASE64URL::encode).orElse(null));
    }

    private static ItemView view(KvItem item, ByteEncoding encoding) {
        List<SiblingView> values = item.values().stream()
                .map(sibling -> new SiblingView(
                        encoding.encode(sibling.value()),
                        sibling.replica().value(),
                        sibling.time().toString(),
                        Long.toString(sibling.version())))
                .toList();
        Map<String, String> map = new LinkedHashMap<>();
        item.map().forEach((field, value) -> map.put(encoding.encode(field), encoding.encode(value)));
        return new ItemView(
                encoding.encode(item.key()),
                values,
                item.counter().isPresent() ? Long.toString(item.counter().getAsLong()) : null,
                item.set().stream().map(encoding::encode).toList(),
                map,
                item.context().toString(),
                item.inConflict());
    }

    static CompletableFuture<HttpReply> update(ShardTarget shard, HttpCall call) {
        Update update = ApiJson.readData(call, Update.class);
        if (Stream.of(update.increment(), update.set(), update.map(), update.keep())
                        .filter(Objects::nonNull)
                        .count()
                != 1) {
            throw HttpProblem.invalid("give exactly one of 'increment', 'set', 'map' and 'keep'");
        }
        MultiMasterClient client = writer(shard, call);
        Bytes key = ByteEncoding.key(call, "key");
        return apply(client, key, update, ByteEncoding.of(call))
                .thenApply(written -> KeyApi.reply(shard, key, written));
    }

    private static CompletableFuture<KvWritten> apply(
            MultiMasterClient client, Bytes key, Update update, ByteEncoding encoding) {
        if (update.increment() != null) {
            return client.incrementAsync(key, update.increment());
        }
        if (update.set() != null) {
            return client.updateSetAsync(
                    key,
                    decode("add", update.set().add(), encoding),
                    decode("remove", update.set().remove(), encoding));
        }
        if (update.map() != null) {
            Map<Bytes, Bytes> put = new HashMap<>();
            if (update.map().put() != null) {
                update.map()
                        .put()
                        .forEach((field, value) ->
                                put.put(encoding.decode("put", field), encoding.decode("put", value)));
            }
            return client.updateMapAsync(key, put, decode("remove", update.map().remove(), encoding));
        }
        return client.keepAsync(
                key,
                ApiInput.required("type", update.keep().type(), name -> ApiInput.oneOf("type", name, TYPES)),
                ApiInput.required("context", update.keep().context(), SessionToken::parse));
    }

    private static List<Bytes> decode(String field, List<String> values, ByteEncoding encoding) {
        return values == null
                ? List.of()
                : values.stream().map(value -> encoding.decode(field, value)).toList();
    }

    /** Replaces or deletes only what the read that gave the request's context saw. */
    static CompletableFuture<KvWritten> replace(ShardTarget shard, HttpCall call, KvCommand.Write write) {
        MultiMasterClient client = writer(shard, call);
        SessionToken context = ApiInput.required("context", call.text("context").orElseThrow(), SessionToken::parse);
        return write instanceof KvCommand.Put put
                ? client.putAsync(put.key(), put.value(), context)
                : client.deleteAsync(write.key(), context);
    }

    private static MultiMasterClient reader(ShardTarget shard, HttpCall call) {
        return MultiMasterClient.of(shard.requireGossip().client()).after(DataOptions.gossipToken(shard, call));
    }

    private static MultiMasterClient writer(ShardTarget shard, HttpCall call) {
        DataOptions.requireUnconditional(call);
        return MultiMasterClient.of(shard.requireGossip().writer()).withConcern(DataOptions.concern(shard, call));
    }
}
