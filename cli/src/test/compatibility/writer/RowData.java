package fixture;

import static fixture.LevelFourteenData.A;
import static fixture.LevelFourteenData.FIRST_NODE;
import static fixture.LevelFourteenData.SHARDS;
import static fixture.LevelFourteenData.command;
import static fixture.LevelFourteenData.succeed;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The part of {@link LevelFourteenData} with the keys for cursors, commands that leave out an added field, rows that were overwritten in the row
 * cache, and the file of hot keys. The {@code kv} shard ordered has records with predecessors in its log.
 */
final class RowData {
    /** A store saves its hot keys only if it has cached 4,096 rows. */
    private static final int COUNTERS = 4200;

    private static final int PIPELINED_WRITES = 20;
    private static final ShardId ORDERED = new ShardId("ordered");

    private final Checks checks;
    private final Map<String, String> cursors = new HashMap<>();

    RowData(Checks checks) {
        this.checks = checks;
    }

    void fill() {
        for (String shard : SHARDS) {
            IntStream.rangeClosed(1, 2).forEach(number -> succeed(command(shard, "Take", "{'name':'desk','number':" + number + ",'text':''}")));
            String cursor = run(Checks.json(page(shard, "Tickets", ""))).at("/result/next").asString();
            // A command's cursor is plain until the leader has logged the key.
            await(Checks.json(page(shard, "Browse", "")), answer -> answer.at("/result/next").asString().equals(cursor));
            cursors.put(shard, cursor);

            succeed(command(shard, "Stick", "{'name':'red','colour':'red','size':1}"));
            Checks.demand(command(shard, "Stick", "{'name':'red','size':2}"), "{'body':{'code':'schema-mismatch'}}");
            succeed(command(shard, "Stick", "{'name':'plain','size':3}"));
            IntStream.range(0, 3).forEach(_ -> succeed(command(shard, "Count", "{'name':'hot','rows':" + COUNTERS + "}")));
        }
        fillOrdered();
    }

    private static void fillOrdered() {
        run("shards create " + ORDERED + " --nodes n1" + A);
        try (QuorateClient client = QuorateClient.of(FIRST_NODE);
                ClusterAdmin admin = ClusterAdmin.of(FIRST_NODE)) {
            KvClient kv = KvClient.of(client.shard(ORDERED));
            IntStream.rangeClosed(1, PIPELINED_WRITES)
                    .mapToObj(number -> kv.putAsync(Bytes.utf8("key"), Bytes.utf8("value-" + number)))
                    .toList()
                    .forEach(CompletableFuture::join);
            if (admin.tail(ORDERED, new Lsn(1), Duration.ZERO).entries().stream().noneMatch(entry -> entry.record().hasPredecessors())) {
                throw new IllegalStateException("no record of " + ORDERED + " has a predecessor");
            }
        }
    }

    static void requireHotKeys() throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve("n1/live"))) {
            if (files.noneMatch(store -> Files.exists(store.resolve("HOT-KEYS")))) {
                throw new IllegalStateException("no store of n1 has saved its hot keys");
            }
        }
    }

    void record() {
        for (String shard : SHARDS) {
            checks.section("The queries and commands of " + shard + " seal and open the same cursor as before");
            for (String request : new String[] {"Tickets", "Browse"}) {
                checks.once(page(shard, request, ",'after':'" + cursors.get(shard) + "'"), "{'result':{'numbers':[2]}}");
                checks.once(page(shard, request, ""), "{'result':{'numbers':[1],'next':'" + cursors.get(shard) + "'}}");
            }
            checks.section("A command that left out a field has erased nothing, and the overwritten rows have their last values");
            checks.once("tables get " + shard + " labels red" + A, "{'row':{'colour':'red','size':1}}");
            checks.once("tables get " + shard + " labels plain" + A, "{'row':{'colour':'','size':3}}");
            checks.once("tables call " + shard + " Sum {'name':'hot'}" + A, "{'result':" + 3 * COUNTERS + "}");
        }
        checks.section("Each record with predecessors is applied, in its order");
        checks.eventually("kv get " + ORDERED + " key" + A, "{'value':'value-" + PIPELINED_WRITES + "'}");
        checks.asAnswered("log tail " + ORDERED + A, "lsn", "outcome", "entry", "entryBase64");
    }

    private static String page(String shard, String request, String more) {
        return "tables call " + shard + " " + request + " {'name':'desk'" + more + "}" + A;
    }
}
