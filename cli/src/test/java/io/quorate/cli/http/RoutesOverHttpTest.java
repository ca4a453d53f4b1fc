package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.http.ApiCaller.Exchange;
import io.quorate.failover.operations.handover.ShardSplit;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.node.ops.NodeModule;
import io.quorate.statemachine.route.RouteCache;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Routes on each engine, through an aborted split, and at a node that has missed their changes. Only n1 has the metadata, and n2 the data. */
@Tag("integration")
class RoutesOverHttpTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> KEYS =
            IntStream.range(10, 22).mapToObj(number -> "k" + number).toList();

    private LocalCluster nodes;

    @TempDir
    private Path directory;

    private ApiCaller first;
    private ApiCaller second;

    private static final class KilledException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @BeforeEach
    void startBoth() throws IOException {
        nodes = LocalCluster.servers(directory, node -> {});
        nodes.startAll(2);
        nodes.run("init --voters 1");
        first = ApiCaller.of(nodes, "n1");
        second = ApiCaller.of(nodes, "n2");
    }

    @AfterEach
    void stopBoth() throws IOException {
        nodes.close();
    }

    @Test
    void routesServeEveryEngineAndOutlastSplitsAndOutages() throws IOException {
        gossipShardsServeKeysAndItems();
        aTransactionOfTwoShardsIsNeverApplied();
        anAbortedSplitLosesNoWriteOrEvent();
        aNodeThatMissedASplitFindsTheHalves();
    }

    private void gossipShardsServeKeysAndItems() throws IOException {
        nodes.apply("shards: {g1: {voters: [n2], consensus: gossip}, g2: {voters: [n2], consensus: gossip}}\n"
                + "routes: {carts: {hash: [g1, g2]}}");
        for (String key : KEYS) {
            String token =
                    first.put("shards/carts/keys/" + key, "v").expect(200).at("/token");
            second.get("shards/carts/keys/" + key + "?after=" + token).expect(200, "v");
            second.get("shards/carts/keys?after=" + token).expect(200);
        }
        assertThat(keysOf(second, "carts")).isEqualTo(KEYS);
        assertThat(keysOf(second, "g1")).isNotEmpty().hasSizeLessThan(KEYS.size());
        String context = first.get("shards/carts/items/k10").expect(200).at("/context");
        first.put("shards/carts/keys/k10?context=" + context, "w").expect(200);
        String ofLongKey = first.post("shards/carts/items/" + "z".repeat(600), "{'increment':3}")
                .expect(200)
                .at("/token");
        Exchange page =
                second.get("shards/carts/items?limit=5&after=" + ofLongKey).expect(200);
        assertThat(page.json().findValuesAsString("key")).isEqualTo(KEYS.subList(0, 5));
        assertThat(page.at("/items/0/values/0/value")).isEqualTo("w");
        Exchange rest = second.get("shards/carts/items?cursor=" + page.at("/next"));
        assertThat(rest.expect(200).json().findValuesAsString("counter")).containsExactly("3");
        second.get("shards/carts/changes").expect(409, "WRONG_ENGINE");
    }

    /** These shards never came from a split, so each would apply any key. */
    private void aTransactionOfTwoShardsIsNeverApplied() throws IOException {
        nodes.apply("shards: {low: {voters: [n2]}, high: {voters: [n2], consensus: paxos}}\n"
                + "routes: {mixed: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}");
        String both = "{'writes':[{'key':'a','value':'1'},{'key':'z','value':'1'}]}";
        first.with("Idempotency-Key", "both")
                .post("shards/mixed/transactions", both)
                .expect(409, "CROSS_SHARD");
        assertThat(keysOf(first, "low")).isEmpty();

        byte[] put = KvCommand.put(Bytes.utf8("z"), Bytes.utf8("raw")).encode().toArray();
        first.send("POST", "shards/mixed/entries", put).expect(400, "parameter 'key'");
        String lsn = first.send("POST", "shards/mixed/entries?key=z", put)
                .expect(200)
                .header("Quorate-Lsn");
        assertThat(keysOf(first, "high")).containsExactly("z");
        byte[] get = KvQuery.get(Bytes.utf8("z")).encode().toArray();
        second.send("POST", "shards/mixed/query?key=z&after=" + lsn, get).expect(200, "raw");
    }

    private void anAbortedSplitLosesNoWriteOrEvent() throws IOException {
        nodes.apply("shards: {kept: {voters: [n2], consensus: paxos}}\nroutes: {jobs: {hash: [kept]}}");
        String id;
        try (EventReader events = new EventReader(first, "shards/jobs/changes");
                ClusterAdmin admin = ClusterAdmin.of(nodes.address(1))) {
            first.put("shards/jobs/keys/before", "1").expect(200);
            id = events.nextNamed("message").id();
            ShardSplit split = new ShardSplit(admin, new ShardId("kept"), step -> {
                if (step.startsWith("sending")) {
                    throw new KilledException();
                }
            });
            assertThatThrownBy(() ->
                            split.run(new ShardSplit.Request(List.of(), Optional.empty(), Optional.empty(), TIMEOUT)))
                    .isInstanceOf(KilledException.class);
            CompletableFuture<Exchange> waiting = inBackground(() -> putWhenAccepted("shards/jobs/keys/during"));
            first.put("shards/kept/keys/direct", "1").expect(409, "STANDBY");
            nodes.run("shards split kept --abort");
            waiting.join().expect(200);
        }
        first.put("shards/jobs/keys/later", "1").expect(200);
        try (EventReader events = new EventReader(second.with("Last-Event-ID", id), "shards/jobs/changes")) {
            assertThat(List.of(events.nextChanges(), events.nextChanges()))
                    .containsExactly("put during 1", "put later 1");
        }
    }

    /** Status 503 promises that nothing was written, so a repeat that fails its condition shows a doubled write. */
    private Exchange putWhenAccepted(String path) {
        return await().atMost(TIMEOUT)
                .until(() -> second.with("If-None-Match", "*").put(path, "1"), answer -> answer.status() != 503);
    }

    /** The first request for a route brings it up to date, so each kind of request has a route of its own. */
    private void aNodeThatMissedASplitFindsTheHalves() throws IOException {
        List<String> routes = List.of("write", "repeat", "read", "list", "resume", "watch");
        nodes.apply("shards: {old: {voters: [n2], consensus: paxos}, part: {voters: [n2]}}\nroutes: {"
                + String.join(": {hash: [old]}, ", routes)
                + ": {hash: [old]}, gaps: {ranges: [{to: m, shard: part}]}}");
        KEYS.forEach(key -> second.put("shards/write/keys/" + key, "1").expect(200));
        ApiCaller keyed = second.with("Idempotency-Key", "once").with("If-Match", "*");
        Exchange once = keyed.put("shards/repeat/keys/k10", "2").expect(200);
        routes.forEach(route -> second.get("shards/" + route + "/keys").expect(200));
        String beforeSplit = position(second, "resume");
        String withGap = position(second, "gaps");

        loseTheMetadata(routes);
        nodes.run("shards split old --yes");
        nodes.apply("routes: {gaps: {ranges: [{shard: part}]}}");
        first.put("shards/gaps/keys/x", "1").expect(200);
        String inHalves = position(first, "resume");
        String token = first.put("shards/write/keys/new", "1").expect(200).at("/token");

        assertThat(keysOf(second, "gaps")).containsExactly("x");
        second.get("shards/gaps/changes?limit=0&after=" + withGap).expect(410, "SHARD_REPLACED");
        second.get("shards/read/keys/new?after=" + token).expect(200, "1");
        assertThat(keysOf(second, "list"))
                .startsWith(KEYS.toArray(String[]::new))
                .endsWith("new")
                .doesNotHaveDuplicates();
        keyed.put("shards/repeat/keys/k10", "2").expect(200, once.text());
        assertThat(position(second, "watch")).isNotEqualTo(beforeSplit);
        try (EventReader events = new EventReader(second.with("Last-Event-ID", inHalves), "shards/resume/changes")) {
            assertThat(events.nextChanges()).isEqualTo("put new 1");
            second.with("If-Match", once.header("ETag"))
                    .put("shards/write/keys/k10", "3")
                    .expect(200);
            assertThat(events.nextChanges()).isEqualTo("put k10 3");
        }
        second.get("shards/resume/changes?after=" + beforeSplit).expect(410, "SHARD_REPLACED");
    }

    /** Afterwards n2 has failed to read each route, and so uses the one that it knows without waiting for the metadata. */
    private void loseTheMetadata(List<String> routes) throws IOException {
        nodes.stop(1);
        // The routes that n2 has just read must first become due.
        second.put("shards/gaps/keys/x", "1").expect(503, "METADATA_UNAVAILABLE");
        routes.stream()
                .map(route -> inBackground(() -> second.get("shards/" + route + "/keys/k11")))
                .toList()
                .forEach(read -> read.join().expect(200, "1"));
        second.get("shards/gaps/keys?consistency=eventual").expect(200);
        second.get("shards/gaps/keys").expect(503, "METADATA_UNAVAILABLE");
        awaitTheEndOfRouteReads();
        nodes.start(1);
        first = ApiCaller.of(nodes, "n1");
        await().atMost(TIMEOUT).until(() -> first.get("shards/list/keys").status() == 200);
    }

    /** A read of n2 that outlasted the outage would succeed, and n2 would then read the routes again before its next request. */
    private void awaitTheEndOfRouteReads() {
        CompletableFuture<RouteCache> routes = new CompletableFuture<>();
        NodeModules.attach(nodes.node("n2"), new NodeModule() {
            @Override
            public void start(ModuleContext node) {
                routes.complete(node.offered(RouteCache.class).orElseThrow());
            }

            @Override
            public void stop() {}
        });
        for (String read : List.of("the running read", "the queued read")) {
            assertThat(routes.thenCompose(cache -> cache.notOlderThan(0)))
                    .as(read)
                    .succeedsWithin(TIMEOUT)
                    .matches(reading -> reading.failure().isPresent());
        }
    }

    private static List<String> keysOf(ApiCaller node, String name) {
        List<String> keys = new ArrayList<>();
        String cursor = "";
        do {
            Exchange page = node.get("shards/" + name + "/keys?limit=5&cursor=" + cursor)
                    .expect(200);
            page.json()
                    .findValuesAsString("key")
                    .forEach(key -> keys.add(
                            Bytes.wrap(Base64.getUrlDecoder().decode(key)).utf8()));
            cursor = page.at("/next");
        } while (!cursor.isEmpty());
        return keys;
    }

    private static String position(ApiCaller node, String route) {
        try (EventReader events = new EventReader(node, "shards/" + route + "/changes?limit=0")) {
            return events.next().id();
        }
    }

    private static CompletableFuture<Exchange> inBackground(Supplier<Exchange> request) {
        return CompletableFuture.supplyAsync(request, task -> new Thread(task).start());
    }
}
