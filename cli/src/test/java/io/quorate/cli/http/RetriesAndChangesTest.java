package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.logapp.LogCommand;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.route.Router;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.slot.Slots;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Idempotency keys and watchers, together with the operations that move or replace a shard. Requests go to n2. */
@Tag("integration")
class RetriesAndChangesTest {
    private static LocalCluster nodes;

    @TempDir
    private static Path directory;

    private static ApiCaller api;

    @BeforeAll
    static void startAll() throws IOException {
        nodes = LocalCluster.servers(directory, node -> {});
        nodes.startAll(2);
        nodes.run("init --voters 1");
        api = ApiCaller.of(nodes, "n2");
    }

    private static void checkpointAndRestart(String node, String shard) throws IOException {
        nodes.replica(node, shard)
                .orElseThrow()
                .checkpoint(Duration.ofMinutes(1))
                .join();
        nodes.stop(node);
        nodes.start(node);
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> api.get("shards/" + shard + "/keys").status() == 200);
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static ApiCaller keyed(String key) {
        return api.with("Idempotency-Key", key);
    }

    private static String position(String shard) {
        try (EventReader events = new EventReader(api, "shards/" + shard + "/changes?limit=0")) {
            return events.next().id();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void onlyWritesThatTakeEffectAreEventsUntilTheShardIsRemoved(String engine) {
        String shard = "shards/" + engine;
        nodes.run("shards create " + engine + " --nodes n1 --consensus " + engine);
        String start = position(engine);
        try (EventReader events = new EventReader(api, shard + "/changes?prefix=a")) {
            String failed = keyed("1")
                    .with("If-Match", "*")
                    .put(shard + "/keys/a", "no")
                    .expect(412)
                    .text();
            String first = keyed("2")
                    .put(shard + "/keys/a?concern=one", "1")
                    .expect(200, "version")
                    .text();
            keyed("1").with("If-Match", "*").put(shard + "/keys/a", "no").expect(412, failed);
            keyed("\"2\"").put(shard + "/keys/a", "1").expect(200, first);
            keyed("2").put(shard + "/keys/a", "other").expect(422, "IDEMPOTENCY_KEY_REUSED");
            keyed("2").delete(shard + "/keys/a").expect(422);
            api.send("POST", shard + "/entries", new byte[] {9}).expect(409);
            api.post(
                            shard + "/transactions",
                            "{'writes':[{'key':'a','delete':true},{'key':'b','value':'2'},{'key':'a2','value':'3','ttlMillis':1}]}")
                    .expect(200);

            assertThat(Stream.generate(events::nextChanges).limit(3))
                    .containsExactly("put a 1", "delete a, put a2 3", "expire a2");
            assertThat(nodes.printed(0, "kv watch " + engine + " --prefix a2 --limit 2 --after " + start))
                    .containsSubsequence("\tput\ta2\t3\n", "\texpire\ta2\n")
                    .doesNotContain("delete");

            nodes.run("shards remove " + engine + " --yes");
            assertThat(events.nextNamed("end").data().path("code").asString()).isEqualTo("UNKNOWN_SHARD");
        }
        nodes.run("shards create " + engine + " --nodes n1");
        api.with("Last-Event-ID", start)
                .get(shard + "/changes?limit=0&after=" + position(engine))
                .expect(410, "SHARD_REPLACED");
        assertThat(nodes.printed(6, "kv watch " + engine + " --after " + start)).contains("created again");
    }

    @Test
    void theLimitsOfSlotsAndOfStreamedSlotsAreFindingsOnlyWhileTheyAreReached() {
        List<String> shards = List.of("full1", "full2", "full3", "full4");
        List<EventReader> streams = new ArrayList<>();
        try {
            for (String shard : shards) {
                nodes.run("shards create " + shard + " --nodes n1");
                for (int slot = 1; slot <= Slots.MOST; slot++) {
                    if (slot == Slots.MOST) {
                        assertThat(findings()).doesNotContain("connections_full ", "slots_full " + shard);
                    }
                    api.post("shards/" + shard + "/slots", "{'name':'s" + slot + "'}")
                            .expect(201);
                    streams.add(new EventReader(api, "shards/" + shard + "/changes?slot=s" + slot));
                }
            }
            assertThat(findings()).contains("connections_full ", "slots_full full1");
        } finally {
            shards.forEach(shard -> nodes.run("shards remove " + shard + " --yes"));
            streams.forEach(EventReader::close);
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> !findings().contains("connections_full "));
    }

    private static List<String> findings() {
        try (ClusterAdmin admin = nodes.admin()) {
            return ClusterStatus.of(NodeModules.calls(admin).everybody()).findings().stream()
                    .map(finding -> finding.name() + " " + finding.shard())
                    .toList();
        }
    }

    @Test
    void aPositionLastsWhileAnyReplicaOrASlotHasItAndKeysOutlastIt() throws IOException {
        nodes.run("shards create kept --nodes n1,n2");
        String start = position("kept");
        String first = keyed("1")
                .put("shards/kept/keys/a?concern=all", "1")
                .expect(200)
                .text();
        nodes.run("slots create kept feed");
        api.with("If-Match", "*").put("shards/kept/keys/b", "no").expect(412);
        api.put("shards/kept/keys/b", "2").expect(200);
        api.put("shards/kept/keys/c", "3").expect(200);

        checkpointAndRestart("n1", "kept");
        api.post("replication/failover", "{'shard':'kept','node':'n1'}").expect(200);
        api.get("shards/kept/changes?limit=1&after=" + start).expect(200, "\"key\":\"a\"");

        checkpointAndRestart("n2", "kept");
        api.get("shards/kept/changes?limit=1&after=" + start).expect(410, "POSITION_GONE");
        keyed("1").put("shards/kept/keys/a", "1").expect(200, first);
        assertThat(nodes.printed(0, "kv watch kept --slot feed --limit 1 --json"))
                .contains("\"value\":\"2\"");
        try (EventReader events = new EventReader(api, "shards/kept/changes?slot=feed")) {
            assertThat(events.nextChanges()).isEqualTo("put c 3");
            nodes.run("slots pause kept feed");
            api.put("shards/kept/keys/d", "4").expect(200);
            assertThat(events.nextNamed("end").data().toString()).contains("paused");
        }
    }

    @Test
    void otherApplicationsStreamTheirCommandsAndBadRequestsAreRefused() {
        nodes.run("shards create audit --nodes n1 --application log");
        String start = position("audit");
        byte[] command = LogCommand.append(Bytes.utf8("line")).encode().toArray();
        String lsn = keyed("1")
                .send("POST", "shards/audit/entries", command)
                .expect(200)
                .header("Quorate-Lsn");
        assertThat(keyed("1").send("POST", "shards/audit/entries", command).header("Quorate-Lsn"))
                .isEqualTo(lsn);
        api.get("shards/audit/changes?limit=1&after=" + start).expect(200, lsn + ",\"changes\":[{\"type\":\"entry\"");

        api.get("shards/audit/changes?prefix=a").expect(409, "WRONG_APPLICATION");
        api.get("shards/audit/changes?after=7").expect(400, "not the id");
        api.get("shards/audit/changes?after=999" + start).expect(410, "ends at");
        api.get("shards/audit/changes?slot=none").expect(409, "no slot");
        keyed("k".repeat(256)).send("POST", "shards/audit/entries", command).expect(400, "1 to 255");
        keyed("").send("POST", "shards/audit/entries", command).expect(400, "1 to 255");

        nodes.run("shards create carts --nodes n1 --consensus gossip");
        keyed("1").put("shards/carts/keys/a", "1").expect(400, "no idempotency keys");
        api.get("shards/carts/changes").expect(409, "gossip");
        assertThat(nodes.printed(3, "kv watch carts")).contains("gossip");
    }

    @Test
    void aClientOfARouteLosesAndDoublesNoWriteInASplit() {
        nodes.apply("shards: {all: {voters: [n1]}}\nroutes: {people: {ranges: [{to: zz, shard: all}]}}\n");
        String route = "shards/people/";
        String both = "{'writes':[{'key':'b','value':'1'},{'key':'y','value':'1'}]}";
        ApiCaller.Exchange first =
                keyed("both").post(route + "transactions", both).expect(200);
        String tag = api.get(route + "keys/y").expect(200, "1").header("ETag");
        List<KvWritten> keyedPuts = keyedPuts();
        String start = position("people");
        String startOfShard = position("all");
        List<String> written = new ArrayList<>();
        try (EventReader events = new EventReader(api, route + "changes");
                EventReader ofShard = new EventReader(api, "shards/all/changes?prefix=unused")) {
            CompletableFuture<String> split = CompletableFuture.supplyAsync(
                    () -> nodes.printed(0, "shards split all --at m --into a-l,m-z --yes"),
                    task -> new Thread(task).start());
            while (!split.isDone()) {
                String key = (written.size() % 2 == 0 ? "a" : "z") + written.size();
                // A write that was applied twice would fail its condition.
                String token = api.with("If-None-Match", "*")
                        .put(route + "keys/" + key, "v")
                        .expect(200)
                        .at("/token");
                api.get(route + "keys/" + key + "?after=" + token).expect(200);
                written.add(key);
            }
            split.join();
            List<String> seen = new ArrayList<>();
            EventReader.Event event = events.next();
            for (; !event.name().equals("end"); event = events.next()) {
                event.data()
                        .path("changes")
                        .forEach(change -> seen.add(change.path("key").asString()));
            }
            assertThat(event.data().path("status").asInt()).as("%s", event).isEqualTo(410);
            assertThat(seen).isNotEmpty().isEqualTo(written.subList(0, seen.size()));
            assertThat(endOf(ofShard).data().path("code").asString()).isIn("STANDBY", "SHARD_REPLACED");
        }
        assertThat(api.get("shards/all/changes?after=" + startOfShard)
                        .expect(200)
                        .text())
                .containsSubsequence("\"a0\"", "event: end", "SHARD_REPLACED");
        api.get("shards/a-l/changes?after=" + startOfShard).expect(410);
        api.get(route + "changes?after=" + start).expect(410, "SHARD_REPLACED");
        written.addAll(List.of("b", "y", "k", "w"));
        assertThat(keysOf(route)).isEqualTo(written.stream().sorted().toList());
        keyed("both").post(route + "transactions", both).expect(200, first.text());
        assertThat(keyedPuts()).as("each half knows the keys").isEqualTo(keyedPuts);
        keyed("new").post(route + "transactions", both).expect(409, "CROSS_SHARD");
        api.post(route + "transactions", both).expect(409, "[a-l, m-z]");
        api.get(route + "keys/y?after=" + first.at("/token")).expect(200);
        api.with("If-Match", tag).put(route + "keys/y", "2").expect(200);
        api.put(route + "keys/zzz", "").expect(409, "UNROUTED_KEY");
        checkBothHalves(route);
    }

    /** Writes one key of each half, always with the same idempotency keys. */
    private static List<KvWritten> keyedPuts() {
        try (QuorateClient client = nodes.client()) {
            Router router = Router.open(client, "people");
            return Stream.of("k", "w")
                    .map(Bytes::utf8)
                    .map(key -> KvClient.of(router.at(key).idempotent(new IdempotencyKey(key.utf8())))
                            .put(key, key))
                    .toList();
        }
    }

    private static EventReader.Event endOf(EventReader events) {
        return Stream.generate(events::next)
                .filter(event -> event.name().equals("end"))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> keysOf(String route) {
        List<String> keys = new ArrayList<>();
        String cursor = "";
        do {
            ApiCaller.Exchange page =
                    api.get(route + "keys?limit=50&cursor=" + cursor).expect(200);
            page.json()
                    .path("entries")
                    .forEach(entry -> keys.add(Bytes.wrap(Base64.getUrlDecoder()
                                    .decode(entry.path("key").asString()))
                            .utf8()));
            cursor = page.at("/next");
        } while (!cursor.isEmpty());
        return keys;
    }

    private static void checkBothHalves(String route) {
        String id = position("people");
        api.put(route + "keys/c", "1").expect(200);
        api.delete(route + "keys/y").expect(200);
        List<String> seen = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            try (EventReader events = new EventReader(api.with("Last-Event-ID", id), route + "changes?limit=1")) {
                EventReader.Event event = events.nextNamed("message");
                seen.add(event.changes());
                id = event.id();
            }
        }
        assertThat(seen).containsExactlyInAnyOrder("put c 1", "delete y");
        try (EventReader events = new EventReader(api.with("Last-Event-ID", id), route + "changes")) {
            for (String key : List.of("d", "x", "e")) {
                api.put(route + "keys/" + key, "1").expect(200);
                assertThat(events.nextChanges()).isEqualTo("put " + key + " 1");
            }
        }
        // The key in these tokens is "c". Only its own shard can tell that it never had that revision.
        api.get(route + "keys/c?after=99999999~Yw").expect(410, "OTHER_HISTORY");
        api.get(route + "keys/x?after=99999999~Yw").expect(200);
        api.get(route + "changes?slot=feed").expect(400, "one shard");
    }
}
