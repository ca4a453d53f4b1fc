package io.quorate.cli.http;

import static io.quorate.wal.log.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Codec;
import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.FileImport;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.route.Router;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Routes from a bootstrap, with requests of several keys and listeners through a split, on one node. */
@Tag("integration")
class RoutedApplicationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static LocalCluster nodes;
    private static QuorateClient client;

    @TempDir
    private static Path directory;

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.servers(
                directory,
                node -> node.application(Renames::new)
                        .application(Renames.Own::new)
                        .bootstrap(List.of(nodes.address(1)))
                        .initialShard("rows", "rows")
                        .initialShard("own", "own", Consensus.of("paxos"))
                        .initialShard("low", "kv")
                        .initialShard("high", "kv")
                        .initialRoute("rrows", new KeyRanges(List.of(range("", "", "rows"))))
                        .initialRoute("rown", new KeyRanges(List.of(range("", "", "own"))))
                        .initialRoute("two", new KeyRanges(List.of(range("", "m", "low"), range("m", "", "high"))))
                        .initialRoute("ring", new HashRing(Collections.nCopies(3, new ShardId("low")))));
        nodes.startAll(1);
        nodes.node("n1").awaitFormed(TIMEOUT);
        client = nodes.client();
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        nodes.close();
    }

    private static KeyRanges.Range range(String from, String to, String shard) {
        return new KeyRanges.Range(from, to, new ShardId(shard));
    }

    /** Returns what the listeners of a route hear from now on, each after its shard's name. */
    private static List<String> listenTo(String route) {
        List<String> heard = new CopyOnWriteArrayList<>();
        nodes.node("n1").listenToRoute(route, shard -> new ShardListener.OfEntries() {
            @Override
            public void applied(LogEntry entry, ApplyResult result) {
                heard.add(shard + " " + entry.payload().utf8());
            }

            @Override
            public void gap(Lsn resumesAfter) {
                heard.add(shard + " gap");
            }
        });
        return heard;
    }

    /** Splits a shard while a writer counts through its route, and checks that the listeners hear each number once and in order. */
    private static void splitUnderLoad(String shard, Router router, List<String> heard) {
        Router reader = Router.open(client, "r" + shard);
        CompletableFuture<Void> split =
                CompletableFuture.runAsync(() -> nodes.run("shards split " + shard + " --at m --yes"));
        CompletableFuture<Void> reads = CompletableFuture.runAsync(
                () -> {
                    while (!split.isDone()) {
                        assertThat(names(reader.queryAllAndWait(Bytes.EMPTY)))
                                .contains("draft", "y")
                                .doesNotHaveDuplicates();
                    }
                },
                task -> new Thread(task).start());
        List<String> written = new ArrayList<>();
        for (int afterSplit = 0; afterSplit < 3; afterSplit += split.isDone() ? 1 : 0) {
            String name = "x" + written.size();
            assertThat(send(router.at(utf8(name)), "add " + name)).isInstanceOf(Committed.class);
            written.add(name);
        }
        split.join();
        reads.join();
        await().atMost(TIMEOUT).until(() -> heard.contains(shard + "-b add x" + (written.size() - 1)));
        assertThat(heard).containsSequence(shard + " add draft", shard + " rename b y");
        assertThat(heard.subList(heard.indexOf(shard + " rename b y") + 1, heard.size()))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .isEqualTo(written);
    }

    private static List<String> names(Map<ShardId, QueryResult> answers) {
        return answers.values().stream()
                .flatMap(answer -> Stream.of(answer.value().utf8().split(" ")))
                .toList();
    }

    /** The trim drops nothing, so both halves keep all rows. Each of the routers still has the route from before the split. */
    private static void checkAllShards(String name, List<Router> outdated) {
        List<ShardId> halves = List.of(new ShardId(name + "-a"), new ShardId(name + "-b"));
        for (Map<ShardId, QueryResult> answers : List.of(
                outdated.get(0).queryAll(Bytes.EMPTY).join(),
                outdated.get(1)
                        .readAll(shard -> shard.query(Bytes.EMPTY, ReadPreference.PRIMARY, TIMEOUT))
                        .join())) {
            assertThat(answers.keySet()).containsExactlyElementsOf(halves);
            assertThat(names(answers)).startsWith("draft", "x0").endsWith("y").doesNotHaveDuplicates();
        }
        await().atMost(TIMEOUT).until(() -> outdated.get(2).shards().equals(halves));
        assertThatExceptionOfType(ReadUnavailableException.class)
                .isThrownBy(() -> outdated.get(0).queryAllAndWait(utf8("draft")))
                .matches(refusal -> refusal.reason() == RejectReason.WRONG_SHARD);
        assertThatExceptionOfType(ReadUnavailableException.class)
                .isThrownBy(() -> read(client.shard(new ShardId(name)), "draft"))
                .withMessageContaining("its keys went to others; use the route");
    }

    private static List<Bytes> keys(String... keys) {
        return Stream.of(keys).map(Bytes::utf8).toList();
    }

    private static AppendOutcome send(ShardClient shard, String command) {
        return shard.appendAndWait(utf8(command));
    }

    private static String read(ShardClient shard, String query) {
        return shard.queryAndWait(utf8(query)).value().utf8();
    }

    private static void assertDivided(AppendOutcome outcome, String owner) {
        assertThat(outcome).isInstanceOfSatisfying(Rejected.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(RejectReason.WRONG_SHARD);
            assertThat(rejected.owner()).contains(new ShardId(owner));
            assertThat(rejected.message()).contains("one shard must own all keys");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"rows", "own"})
    void aRequestWhoseKeysASplitHasDividedIsRefusedUnapplied(String name) throws IOException {
        String route = "r" + name;
        List<String> heard = listenTo(route);
        Router router = Router.open(client, route);
        Router outdated = Router.open(client, route);
        ShardClient once = router.atAll(keys("b", "y")).idempotent(new IdempotencyKey("once"));
        assertThat(send(router.at(utf8("draft")), "add draft")).isInstanceOf(Committed.class);
        Committed first = (Committed) send(once, "rename b y");
        List<Router> idle =
                Stream.generate(() -> Router.open(client, route)).limit(3).toList();

        splitUnderLoad(name, router, heard);

        checkAllShards(name, idle);
        ShardClient low = client.shard(new ShardId(name + "-a"));
        assertDivided(send(outdated.at(utf8("draft")), "rename draft report"), name + "-b");
        assertDivided(send(router.atAll(keys("draft", "report")), "rename draft report"), name + "-b");
        assertThatExceptionOfType(TypedShard.NoResultException.class)
                .isThrownBy(() -> TypedShard.of(router.atAll(keys("draft", "report")), Codec.UTF8, Codec.UTF8)
                        .appendAndWait("rename draft report"))
                .satisfies(rejected -> assertDivided(rejected.outcome(), name + "-b"));
        assertDivided(send(once.idempotent(new IdempotencyKey("new")), "rename b y"), name + "-b");
        assertThat(((Committed) send(once, "rename b y")).lsn()).isEqualTo(first.lsn());
        assertThat(((Committed) send(low.idempotent(new IdempotencyKey("once")), "rename b y")).lsn())
                .isEqualTo(first.lsn());
        assertThat(read(router.atAll(keys("b", "draft")), "b draft")).isEqualTo("draft");
        for (ShardClient reader : List.of(low, router.atAll(keys("draft", "report")))) {
            assertThatExceptionOfType(ReadUnavailableException.class)
                    .isThrownBy(() -> read(reader, "draft report"))
                    .matches(refusal -> refusal.reason() == RejectReason.WRONG_SHARD);
        }
        assertThat(nodes.printed(0, "app query " + route + " y --route-key y")).startsWith("y");
        assertThat(nodes.printed(3, "app append " + route + " any --route-key b --route-key y"))
                .contains("one shard must own all keys");
        checkHttp("shards/" + route, first);
        checkTimers(name + "-a");
        assertThat(nodes.printed(
                        3,
                        "topology apply --yes "
                                + Files.writeString(
                                        directory.resolve("all.yaml"),
                                        "routes: {all: {ranges: [{shard: " + name + "-a}]}}")))
                .contains("--accept-all");
    }

    private void checkHttp(String route, Committed first) {
        ApiCaller api = ApiCaller.of(nodes, "n1");
        byte[] rename = utf8("rename b y").toArray();
        api.send("POST", route + "/entries?key=b", rename).expect(409, "WRONG_SHARD");
        api.send("POST", route + "/entries?key=b&key=y", rename).expect(409, "CROSS_SHARD");
        api.send("POST", route + "/query?key=b&key=y", utf8("b y").toArray()).expect(409, "CROSS_SHARD");
        api.send("POST", route + "/query?key=y&key=z", utf8("y z").toArray()).expect(200, "y");
        assertThat(api.with("Idempotency-Key", "once")
                        .send("POST", route + "/entries?key=b&key=y", rename)
                        .expect(200)
                        .header("Quorate-Lsn"))
                .isEqualTo(Long.toString(first.revision()));
    }

    private void checkTimers(String half) {
        ShardClient low = client.shard(new ShardId(half));
        send(low, "later draft report");
        send(low, "later c d");
        await().atMost(TIMEOUT).until(() -> read(low, "d").equals("d"));
        assertThat(read(low, "draft")).isEqualTo("draft");
        assertThat(problemOf(half)).contains("1 due timers name keys of shard");
        assertThat(nodes.data(1).resolve("live"))
                .as("the count of deaths in rounds of timers")
                .isDirectoryContaining(live -> Files.exists(live.resolve("FIRING")));

        send(low, "later draft final");
        await().atMost(TIMEOUT).until(() -> read(low, "draft final").equals("final"));
        await().atMost(TIMEOUT).until(() -> problemOf(half).isEmpty());
    }

    private static String problemOf(String shard) {
        return nodes.replica("n1", shard).orElseThrow().status().health().orElse("");
    }

    @Test
    void aQueryOnAllShardsFindsOneThatFillsAGap() throws IOException {
        applyRoute("{gap: {ranges: [{from: m, shard: high}]}}");
        Router router = Router.open(client, "gap");

        applyRoute("{gap: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}");

        assertThat(router.readAll(shard -> KvClient.of(shard).getAsync(utf8("absent")))
                        .join())
                .containsOnlyKeys(new ShardId("low"), new ShardId("high"));
    }

    private static void applyRoute(String route) throws IOException {
        nodes.run("topology apply --yes " + Files.writeString(directory.resolve("route.yaml"), "routes: " + route));
    }

    @Test
    void theTopologyShowsTheRoutes() {
        assertThat(ApiCaller.of(nodes, "n1")
                        .get("replication/topology")
                        .expect(200)
                        .json()
                        .get("routes"))
                .map(route -> route.toString().replace('"', '\''))
                .contains(
                        "{'name':'ring','kind':'hash','parts':[{'shard':'low','arcs':3}]}",
                        "{'name':'two','kind':'ranges','parts':[{'shard':'low','to':'m'},{'shard':'high','from':'m'}]}");
    }

    @Test
    void refusedFilesLeaveNoNameReserved() throws IOException {
        Path files = Files.createDirectory(directory.resolve("files"));
        Files.writeString(files.resolve("state"), "no save");
        ShardId shard = new ShardId("imported");
        try (ClusterAdmin admin = nodes.admin()) {
            for (Application application : List.of(new Renames(), new Renames.Own())) {
                assertThatIOException()
                        .isThrownBy(
                                () -> admin.createShardFrom(files, shard, application, List.of(), 1, Consensus.RAFT));
                assertThat(admin.typed().shards())
                        .noneMatch(info -> info.descriptor().shard().equals(shard));
            }
            nodes.run("standby create copy --application own --replicas 1");
            assertThatExceptionOfType(AdminException.class)
                    .isThrownBy(() -> admin.createShardFrom(
                            files, new ShardId("copy"), new Renames.Own(), List.of(), 1, Consensus.RAFT))
                    .withMessageContaining("exists");
        }
        String restore = "restore imported --replicas 1 --application own --files " + files;
        assertThat(nodes.printed(ExitCode.FAILED.status(), restore)).contains("its name is free");

        Files.write(files.resolve("state"), new byte[] {0, 1, 'a'});
        nodes.run(restore);

        assertThat(read(client.shard(shard), "a b")).isEqualTo("a");
    }

    @Test
    void refusedFilesLeaveTheReservationOfAnotherRestore() throws IOException {
        Path good = Files.createDirectory(directory.resolve("good"));
        Files.write(good.resolve("state"), new byte[] {0, 1, 'a'});
        Path bad = Files.createDirectory(directory.resolve("bad"));
        Files.writeString(bad.resolve("state"), "no save");
        ShardId shard = new ShardId("contested");
        try (ClusterAdmin admin = nodes.admin()) {
            FileImport.run(shard, "own", 1, good, archive -> {
                ShardRestore first = new ShardRestore(admin, archive, Optional.empty(), Until.END, (lsn, bytes) -> {});
                ShardRecord reserved = first.reserve(shard, List.of(), 1);
                assertThatIOException()
                        .isThrownBy(() ->
                                admin.createShardFrom(bad, shard, new Renames.Own(), List.of(), 1, Consensus.RAFT));
                first.load(reserved);
                return first.open(reserved);
            });
        }
        assertThat(read(client.shard(shard), "a b")).isEqualTo("a");
    }

    @Test
    void aBlockedCallbackOfARoutedRequestHoldsUpNoOther() {
        Bytes key = utf8("callback");
        KvClient routed = KvClient.of(Router.open(client, "two").at(key));
        CompletableFuture<Void> release = new CompletableFuture<>();
        Thread caller = Thread.currentThread();
        try {
            boolean blocks = false;
            while (!blocks) { // A callback that is added after the answer runs on the caller's thread.
                CompletableFuture<Boolean> entered = new CompletableFuture<>();
                routed.getAsync(key).whenComplete((found, failure) -> {
                    entered.complete(Thread.currentThread() != caller);
                    if (entered.join()) {
                        release.join();
                    }
                });
                blocks = entered.join();
            }
            assertThat(routed.putAsync(key, key)).succeedsWithin(Duration.ofSeconds(30));
            assertThat(routed.get(key)).isPresent();
        } finally {
            release.complete(null);
        }
    }

    /** These shards never came from a split, so each would apply any key. */
    @Test
    void theRouteAloneKeepsATransactionInOneShard() {
        Router router = Router.open(client, "two");
        Bytes a = utf8("a");
        KvCommand.Transaction both =
                new KvCommand.Transaction(List.of(), List.of(KvCommand.put(a, a), KvCommand.put(utf8("z"), a)));

        for (ShardClient shard : List.of(router.at(a), router.at(a).idempotent(new IdempotencyKey("both")))) {
            assertThatExceptionOfType(KvWriteException.class)
                    .isThrownBy(() -> KvClient.of(shard).transact(both))
                    .satisfies(refusal -> assertDivided(refusal.outcome(), "high"));
        }
        ApiCaller.of(nodes, "n1")
                .with("Idempotency-Key", "both")
                .post("shards/two/transactions", "{'writes':[{'key':'a','value':'1'},{'key':'z','value':'1'}]}")
                .expect(409, "CROSS_SHARD");
        assertThat(KvClient.of(router.at(a)).get(a)).isEmpty();

        KvClient ofTenant = KvClient.of(router.at(utf8("tenant")));
        ofTenant.transact(both);
        assertThat(ofTenant.get(a)).isPresent();
    }
}
