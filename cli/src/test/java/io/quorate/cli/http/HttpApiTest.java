package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.NodeStarter;
import io.quorate.cli.http.ApiCaller.Exchange;
import io.quorate.failover.backup.BackupSettings;
import io.quorate.server.QuorateServer;
import io.quorate.server.api.ClusterApi;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The API on four real nodes. Requests go to n4, which has no metadata and, most of the time, no replica. */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HttpApiTest {
    private static final String KEYS = "shards/orders/keys/";
    private static final String ON_THREE = "'nodes':['n1','n2','n3']";
    private static final OpenApiDocument DOCUMENT = new OpenApiDocument();
    private static LocalCluster nodes;

    private static final List<ApiCaller> NODES = new ArrayList<>();

    private static final CompletableFuture<Void> RELEASED = new CompletableFuture<>();

    private static ClusterAdmin admin;
    private static String backupPlace;
    private static ApiCaller api;

    /** The key-value application, which applies the value "held" only once the test releases it. */
    private static final class HeldKv implements Application {
        private final KvApplication kv = new KvApplication();

        @Override
        public String name() {
            return kv.name();
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction transaction) {
            if (entry.payload().utf8().endsWith("held")) {
                RELEASED.join();
            }
            return kv.apply(entry, transaction);
        }

        @Override
        public Bytes query(Bytes query, StateView view) {
            return kv.query(query, view);
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        var applications = ApplicationCatalog.of(
                List.of(HeldKv::new, LogApplication::new, Wallets::new, OutboxRouteChecks::capturing));
        NodeStarter starter = NodeStarter.servers(node -> QuorateServer.builder(node.applications(applications))
                .failover()
                .backups(BackupSettings.directories(List.of(directory.resolve("backups")))));
        nodes = new LocalCluster(directory, starter).withHttp().askingFirstNode();
        nodes.startAll(4);
        HttpClient client = HttpClient.newHttpClient();
        for (String name : nodes.running().keySet()) {
            NODES.add(new ApiCaller(client, "http://" + nodes.httpAddress(name), DOCUMENT, Map.of()));
        }
        backupPlace = directory.resolve("backups").toString();
        api = NODES.get(3);
        api.get("replication/topology").expect(503, "NOT_SERVING");
        admin = nodes.admin();
        admin.init(3);
        admin.typed().placeNode(new NodeId("n1"), "east");
        eventually(() -> api.get("replication/health").expect(200, "\"nodesUp\":4"));
        api.post("shards", "{'name':'orders'," + ON_THREE + "}").expect(201);
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
        admin.close();
    }

    private static void eventually(Runnable assertion) {
        Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(assertion::run);
    }

    @Test
    void everyNodeDescribesTheWholeCluster() {
        for (ApiCaller node : NODES) {
            eventually(() -> {
                Exchange topology = node.get("replication/topology").expect(200);
                assertThat(topology.json().path("nodes").findValuesAsString("name"))
                        .containsExactly("n1", "n2", "n3", "n4");
                assertThat(topology.at("/nodes/0/zone")).isEqualTo("east");
                assertThat(topology.at("/health/state")).as(topology.text()).isEqualTo("healthy");
                assertThat(topology.at("/planner/node")).isNotEmpty().isEqualTo(topology.at("/metadataLeader"));
                assertThat(topology.at("/caller/mayOperate")).isEqualTo("true");
            });
        }
        api.get("shards").expect(200, "orders");
        api.get("shards/orders/changes?limit=0").expect(200, "event: position");
        api.get("openapi.json").expect(200, "Quorate HTTP API");
    }

    @Test
    void keysAndValuesAreBytes() {
        Map<String, String> keys = new HashMap<>(Map.of(
                "a%2Fc",
                "a/c",
                "100%25",
                "100%",
                "%252F",
                "%2F",
                "%ff%0a%5c",
                "\u00ff\n\\",
                "%2E%2E",
                "..",
                "AC4u?encoding=base64url",
                "\0.."));
        Stream.of("a/b", "a//b/", "/a", "a/../b", "a.b;c=d", "a+b", ".").forEach(key -> keys.put(key, key));
        try (QuorateClient client = QuorateClient.of(nodes.address(1))) {
            KvClient direct = KvClient.of(client.shard(new ShardId("orders")));
            keys.forEach((url, key) -> {
                byte[] bytes = key.getBytes(StandardCharsets.ISO_8859_1);
                api.send("PUT", KEYS + url, bytes).expect(200);
                assertThat(direct.get(Bytes.wrap(bytes)).map(KvEntry::value))
                        .as(url)
                        .hasValue(Bytes.wrap(bytes));
                assertThat(NODES.get(1).get(KEYS + url).expect(200).response().body())
                        .isEqualTo(bytes);
                api.delete(KEYS + url).expect(200);
                api.get(KEYS + url).expect(404, "UNKNOWN_KEY");
            });
        }
        for (String value : List.of("", "x".repeat(1 << 20))) {
            api.put(KEYS + "sized", value).expect(200);
            assertThat(api.get(KEYS + "sized").expect(200).text()).isEqualTo(value);
        }
        api.send("PUT", KEYS + "sized", new byte[2 << 20]).expect(413, "rejected");
        api.get(KEYS + "a%00").expect(400, "base64url");
    }

    @Test
    void writesCanBeConditionalAndReadsChooseTheirConsistency() {
        String tag = api.with("If-None-Match", "*")
                .put(KEYS + "lock", "a")
                .expect(200)
                .header("ETag");
        api.with("If-None-Match", "*").put(KEYS + "lock", "b").expect(412, "rejected");
        assertThat(api.get(KEYS + "lock").header("ETag")).isEqualTo(tag);
        String token = api.with("If-Match", tag)
                .put(KEYS + "lock?concern=all", "c")
                .expect(200)
                .at("/token");
        api.with("If-Match", tag).delete(KEYS + "lock").expect(412);
        api.with("If-Match", "7").delete(KEYS + "lock").expect(400, "quotes");

        api.get(KEYS + "lock?after=" + token).expect(200, "c");
        eventually(() -> api.get(KEYS + "lock?consistency=eventual").expect(200, "c"));
        eventually(() -> api.get(KEYS + "lock?consistency=bounded&maxStalenessMillis=100")
                .expect(200, "c"));
    }

    @Test
    void aWriteThatIsAppliedAfterItsTimeoutIsIndeterminate() {
        api.post("shards", "{'name':'slow','nodes':['n1']}").expect(201);
        try {
            api.put("shards/slow/keys/k", "held").expect(504, "\"outcome\":\"indeterminate\"");
        } finally {
            RELEASED.complete(null);
        }
        eventually(() -> api.get("shards/slow/keys/k").expect(200, "held"));
    }

    @Test
    void everyEngineServesItsKindsOfData() {
        new DataRouteChecks(api).run();
    }

    @Test
    void aTableApplicationIsCalledAndDescribed() throws IOException {
        api.post("shards", "{'name':'bank','application':'wallets'," + ON_THREE + "}")
                .expect(201);
        api.post("shards/bank/commands/Deposit?concern=all", "{'owner':'ann','cents':5}")
                .expect(200, "\"missing\":[]");
        api.post("shards/bank/queries/Total", "{}").expect(200, "\"5\"");
        new OutboxRouteChecks(api).run();
        for (String method : List.of("GET", "POST")) {
            try (ApiCaller.Events total =
                    api.events(method, "shards/bank/watches/Total", method.equals("GET") ? "" : "{}")) {
                assertThat(total.next()).isEqualTo("data: {\"result\":\"5\"}");
            }
        }
        api.get("shards/bank/openapi.json").expect(200, "DepositRequest");
        api.post("shards/bank/upgrade", "{'dryRun':true}").expect(200, "\"raised\":false");
        api.delete("shards/bank?confirm=true").expect(204);
    }

    @Test
    void keysAreListedInPages() {
        Stream.of("p/1", "p/2", "p/3", "q")
                .forEach(key -> api.put(KEYS + key, "v").expect(200));
        Exchange first = api.get("shards/orders/keys?prefix=p/&limit=2").expect(200);
        Exchange rest = api.get("shards/orders/keys?encoding=base64url&prefix=cC8&from=" + first.at("/next"))
                .expect(200);

        assertThat(first.json().findValuesAsString("key")).containsExactly("cC8x", "cC8y");
        assertThat(rest.json().findValuesAsString("key")).containsExactly("cC8z");
        assertThat(rest.at("/next")).isEmpty();
        api.get("shards/orders/keys?prefix=p/&from=z").expect(200, "[]");
    }

    @Test
    void aNameCanBeUsedAgainForAnotherEngineOrApplication() {
        for (String engine : List.of("paxos", "gossip")) {
            api.post("shards", "{'name':'carts','engine':'" + engine + "'," + ON_THREE + "}")
                    .expect(201);
            api.get("shards/carts/keys/ann").expect(404, "UNKNOWN_KEY");
            String token = api.put("shards/carts/keys/ann", engine).expect(200).at("/token");
            NODES.get(2).get("shards/carts/keys/ann?after=" + token).expect(200, engine);
            api.get("shards/carts").expect(200, engine);
            api.delete("shards/carts?confirm=true").expect(204);
        }
        api.post("shards", "{'name':'carts','application':'log','nodes':['n1']}")
                .expect(201);
        api.put("shards/carts/keys/ann", "x").expect(409, "WRONG_APPLICATION");
    }

    @Test
    void aGossipShardRefusesWhatNeedsATotalOrder() {
        api.post("shards", "{'name':'likes','engine':'gossip','options':{'conflicts':'siblings'}," + ON_THREE + "}")
                .expect(201);
        String token = api.put("shards/likes/keys/a", "1").expect(200).at("/token");
        assertThat(api.get("shards/likes/keys/a?after=" + token).header("Quorate-Siblings"))
                .isEqualTo("1");
        api.get("shards/likes/keys?after=" + token).expect(200, "YQ==");
        api.get("shards/likes/keys/a?consistency=linearizable").expect(400, "gossip");
        api.with("If-None-Match", "*").put("shards/likes/keys/a", "2").expect(400, "total order");
        api.post("replication/failover", "{'shard':'likes','node':'n2'}").expect(409, "gossip");
        api.get("shards/likes/keys/a?after=" + api.delete("shards/likes/keys/a").at("/token"))
                .expect(404);
    }

    @Test
    void leadershipAndReplicasChange() {
        api.post("replication/failover", "{'shard':'orders','node':'n2'}").expect(200);
        eventually(
                () -> api.get("shards/orders").expect(200, "\"leader\":\"n2\"").expect(200, "\"state\":\"healthy\""));
        api.put("planner/maintenance/n1", "").expect(200);
        eventually(() -> assertThat(api.get("replication/topology").at("/nodes/0/maintenance"))
                .isEqualTo("true"));
        api.post("replication/failover", "{'shard':'orders'}").expect(200, "n3");
        api.delete("planner/maintenance/n1").expect(200, "\"maintenance\":[]");

        assertThat(api.post("replication/replicas", "{'shard':'orders','node':'n4','role':'observer'}")
                        .expect(200)
                        .at("/members/3/role"))
                .isEqualTo("observer");
        assertThat(api.post("replication/replicas", "{'shard':'orders','address':'" + nodes.address(4) + "'}")
                        .expect(200)
                        .at("/members/3/role"))
                .isEqualTo("voter");
        assertThat(api.delete("replication/replicas?shard=orders&node=n4")
                        .expect(200)
                        .json()
                        .path("members"))
                .hasSize(3);
    }

    @Test
    void aStandbyTakesThePlaceOfItsPrimary() {
        api.post("shards", "{'name':'live','nodes':['n1']}").expect(201);
        api.post("shards", "{'name':'copy','nodes':['n2'],'standby':true}").expect(201);
        admin.typed()
                .changeSlot(
                        new ShardId("live"),
                        new SlotCommand(
                                SlotCommand.Operation.CREATE,
                                "standby",
                                Lsn.ZERO,
                                0,
                                nodes.address(2) + " as=copy",
                                false));
        api.put("shards/live/keys/k", "shipped").expect(200);
        eventually(() -> api.get("shards/copy/keys/k?consistency=eventual").expect(200, "shipped"));
        eventually(() -> assertThat(api.get("replication/topology").at("/standbys/0/shard"))
                .isEqualTo("live"));

        api.post("replication/demote", "{'shard':'live','confirm':true}").expect(200);
        api.put("shards/live/keys/k", "late").expect(409, "STANDBY");
        api.post("replication/promote", "{'shard':'copy','confirm':true}").expect(200);
        api.put("shards/copy/keys/k", "new").expect(200);
    }

    @Test
    void slotsAreCreatedChangedAndDropped() {
        api.post("shards/orders/slots", "{'name':'billing','maxBytes':1000000000}")
                .expect(201);
        String lsn = api.put(KEYS + "billed", "1").at("/version");
        api.json("PATCH", "shards/orders/slots/billing", "{'confirmedLsn':" + lsn + "}")
                .expect(200);
        api.json("PATCH", "shards/orders/slots/billing", "{'paused':true}").expect(200);
        api.delete("shards/orders/slots/billing").expect(400, "NOT_CONFIRMED");
        api.get("shards/orders/slots").expect(200, "\"state\":\"paused\",\"confirmedLsn\":" + lsn);
        api.delete("shards/orders/slots/billing?confirm=true").expect(200);
        api.get("shards/orders/slots").expect(200, "[]");
    }

    @Test
    void badInputIsRefusedByNameAndChangesNothing() {
        Map.of(
                        "{",
                        "not valid JSON",
                        "null",
                        "JSON object",
                        "{}",
                        "'name' is missing",
                        "{'name':'A!'}",
                        "A!",
                        "{'name':'a','replica':1}",
                        "unknown field 'replica'",
                        "{'name':'a','replicas':1.5}",
                        "'replicas'",
                        "{'name':'a','nodes':[null]}",
                        "'nodes'",
                        "{'name':'a','name':'b'}",
                        "Duplicate",
                        "{'name':'a'} {}",
                        "one JSON object",
                        "",
                        "JSON object")
                .forEach((body, message) ->
                        api.post("shards", body).expect(400, message).expect(400, "rejected"));
        api.send("POST", "shards", new byte[1]).expect(415);
        api.post("shards", "{'name':'orders'," + ON_THREE + "}").expect(200);
        api.post("shards", "{'name':'orders','application':'log'}").expect(409, "EXISTS");
        api.delete("shards/orders").expect(400, "NOT_CONFIRMED");
        api.post("replication/demote", "{'shard':'orders'}").expect(400, "NOT_CONFIRMED");
        api.post("replication/failover", "{'shard':'orders','node':'n9'}").expect(404, "UNKNOWN_PEER");
        api.post("replication/replicas", "{'shard':'orders','address':'no port'}")
                .expect(400);
        api.json("PATCH", "planner", "{'replaceAfterMillis':5}").expect(400, "1 second");
        api.put("planner/maintenance/n9", "").expect(404, "UNKNOWN_NODE");
        api.put("shards/none/keys/k", "").expect(404, "UNKNOWN_SHARD");
        api.get(KEYS + "k?consistancy=eventual").expect(400, "consistancy");
        eventually(() -> api.get("shards/a").expect(404));
        api.put("shards/meta/keys/cluster", "").expect(409, "rejected");
        api.delete("shards/meta?confirm=true").expect(409, "rejected");
        api.post("replication/demote", "{'shard':'meta','confirm':true}").expect(409, "rejected");
    }

    @Test
    void backupsUseOnlyAllowedPlaces() {
        BackupRouteChecks checks = new BackupRouteChecks(api, admin, backupPlace);
        checks.backUpAndRestore();
        checks.setAndRemoveTheSchedule();
    }

    @Test
    void aPossibleLossIsListedUntilItIsAcknowledged() {
        PossibleLoss loss =
                new PossibleLoss("orders-1", new ShardId("orders"), Optional.empty(), Optional.of("f"), "damaged", 0);
        NodeModules.calls(admin).onMetadata(LossOps.RECORD, loss);

        api.get("losses").expect(200, "\"id\":\"orders-1\"");
        api.delete("losses/orders-1").expect(400, "NOT_CONFIRMED");
        api.delete("losses/orders-1?confirm=true").expect(200);
        api.delete("losses/orders-1?confirm=true").expect(404, "UNKNOWN_LOSS");
    }

    @Test
    void theClusterRepairsMovesNodesAndRejoins(@TempDir Path directory) throws IOException {
        NodeOperationChecks.run(api, nodes.address(2));
        SpareClusterChecks.run(directory, DOCUMENT);
    }

    @Test
    void theClusterRunsASplitAndASwitchoverCanBeAborted() {
        api.post("shards", "{'name':'whole','nodes':['n1']}").expect(201);
        api.post("shards/whole/split", "{}").expect(400, "NOT_CONFIRMED");
        api.post("shards/whole/split", "{'into':['x'],'confirm':true}").expect(400, "two different names");
        api.post("shards/whole/split", "{'confirm':true}")
                .expect(409, "no route")
                .expect(409, "rejected");
        nodes.apply("routes: {r: {hash: [whole]}}");

        // A switchover waits for the standby 'late', whose shard does not exist.
        api.post("shards", "{'name':'spare','nodes':['n2'],'standby':true}").expect(201);
        nodes.run("standby attach whole " + nodes.address(2) + " --as spare");
        nodes.run("standby attach whole " + nodes.address(2) + " --as late --name late");
        String waiting = api.post("shards/whole/switchover", "{'standby':['" + nodes.address(2) + "'],'confirm':true}")
                .expect(202, "running")
                .at("/id");
        api.post("shards/whole/split", "{'confirm':true}").expect(409, waiting);
        api.post("operations/" + waiting + "/abort", "").expect(200, "aborted");
        nodes.run("standby detach whole --yes");
        nodes.run("standby detach whole --name late --yes");

        String split =
                api.post("shards/whole/split", "{'confirm':true}").expect(202).at("/id");
        eventually(() -> api.get("operations/" + split).expect(200, "is split into whole-a and whole-b"));
        api.post("operations/" + split + "/abort", "").expect(409, "has finished");
        api.get("operations").expect(200, waiting);
        api.get("operations/split-0").expect(404, "UNKNOWN_OPERATION_ID");
        eventually(() -> api.get("replication/topology").expect(200, split));
        List.of("whole", "whole-a", "whole-b", "spare")
                .forEach(
                        shard -> api.delete("shards/" + shard + "?confirm=true").expect(204));
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void thePlannerActsOnItsPolicyAndKeepsAHistory() {
        api.put("planner/spares/n4", "").expect(200, "\"spares\":[\"n4\"]");
        api.delete("planner/spares/n4").expect(200, "\"spares\":[]");
        api.post("replication/failover", "{'shard':'orders','node':'n3'}").expect(200);
        api.put("planner/maintenance/n3", "").expect(200);
        eventually(() -> api.get("planner/plan").expect(200, "move_leader"));
        api.json("PATCH", "planner", "{'enabled':true,'balanceLeaders':false}").expect(200);
        eventually(() -> api.get("planner/history?limit=5").expect(200, "move the leader from n3"));
        eventually(() -> assertThat(api.get("replication/topology").json().path("history"))
                .isNotEmpty());
        api.json("PATCH", "planner", "{'enabled':false}").expect(200, "\"balanceLeaders\":false");
        api.get("planner").expect(200, "\"enabled\":false");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void withoutAMajorityTheTopologyIsServedAndChangesAreRejected() throws IOException {
        nodes.stop(3);
        eventually(() -> api.get("replication/health").expect(200, "degraded").expect(200, "node n3"));
        nodes.stop(2);

        eventually(() -> {
            Exchange topology = api.get("replication/topology").expect(200);
            assertThat(topology.at("/metadataLeader")).isEmpty();
            assertThat(topology.json().path("nodes").findValuesAsString("reachable"))
                    .containsExactly("true", "false", "false", "true");
            assertThat(topology.at("/nodes/0/zone")).isEqualTo("east");
        });
        api.get("replication/health").expect(503, "down");
        api.get("shards/a").expect(503, "METADATA_UNAVAILABLE");
        api.post("shards?timeoutMillis=300", "{'name':'late'}").expect(503, "rejected");
        api.get(KEYS + "absent?consistency=eventual").expect(404, "UNKNOWN_KEY");
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void theTestsAboveHaveCheckedAnAnswerOfEveryRoute() {
        assertThat(DOCUMENT.succeeded())
                .containsAll(new ClusterApi(HeapShares.ofJvm())
                        .routes().stream()
                                .map(route ->
                                        route.method() + " " + route.path().replace("...", ""))
                                .toList());
    }
}
