import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.server.QuorateServer;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvItem;
import io.quorate.statemachine.kv.client.KvReceipt;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.kv.client.SessionToken;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Uses gossip shards. The arguments are the file for the results, a directory, and two free addresses. */
public final class Program {
    private static final Bytes KEY = utf8("key");

    public static void main(String[] args) throws Exception {
        NodeBuilder node = QuorateNode.builder("n1", args[2], Path.of(args[1]))
                .bootstrap(List.of(args[2]))
                .initialShard("lww", "kv", Consensus.GOSSIP.with("conflicts", "lww"))
                .initialShard("siblings", "kv", Consensus.GOSSIP.with("conflicts", "siblings"));
        try (QuorateServer server = QuorateServer.builder(node).start();
                QuorateClient client = QuorateClient.of(args[2])) {
            server.node().awaitFormed(Duration.ofMinutes(2));
            for (String policy : List.of("lww", "siblings")) {
                conflicts(client.shard(new ShardId(policy)));
            }
            dataTypes(MultiMasterClient.of(client.shard(new ShardId("siblings"))));
        }
        Results.save(args[0]);
    }

    private static void conflicts(ShardClient shard) {
        KvClient kv = KvClient.of(shard);
        MultiMasterClient masters = MultiMasterClient.of(shard);
        KvWritten written = kv.put(KEY, utf8("first"));
        Results.show(
                shard.id() + " put",
                written.lsn(),
                written.receipt().map(KvReceipt::replica),
                kv.after(written.token()).get(KEY).map(KvEntry::value));
        SessionToken context = item(masters, KEY).context();
        masters.put(KEY, utf8("left"), context);
        masters.put(KEY, utf8("right"), context);
        KvItem item = item(masters, KEY);
        Results.show(
                shard.id() + " concurrent puts",
                item.inConflict(),
                item.values().stream().map(KvItem.Version::value));
        Results.show(
                shard.id() + " conflicts",
                masters.conflicts(KvQuery.prefix(KEY)).items().stream().map(KvItem::key));
        masters.delete(KEY, item.context());
        Results.show(shard.id() + " deleted", kv.get(KEY));
        Results.fails(shard.id() + " compare", () -> kv.compareAndSet(KEY, Optional.empty(), Optional.of(KEY)));
    }

    private static void dataTypes(MultiMasterClient source) {
        source.increment(utf8("counter"), 5);
        source.increment(utf8("counter"), -7);
        source.updateSet(utf8("set"), List.of(utf8("a"), utf8("b")), List.of());
        source.updateSet(utf8("set"), List.of(utf8("c")), List.of(utf8("a")));
        source.updateMap(utf8("map"), Map.of(utf8("a"), utf8("1"), utf8("b"), utf8("2")), List.of());
        source.updateMap(utf8("map"), Map.of(utf8("a"), utf8("3")), List.of(utf8("b")));
        Results.show(
                "data types",
                item(source, utf8("counter")).counter(),
                item(source, utf8("set")).set(),
                item(source, utf8("map")).map());
    }

    private static KvItem item(MultiMasterClient client, Bytes key) {
        return client.read(key).item().orElseThrow();
    }
}
