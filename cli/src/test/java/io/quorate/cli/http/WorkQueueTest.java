package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.TypedShard;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Change;
import io.quorate.tables.Event;
import io.quorate.tables.Outbox;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.topology.ShardId;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An outbox as its consumers and its operator use it, on three nodes. */
@Tag("integration")
class WorkQueueTest {
    record Key(String to) {}

    record Mail(String to, String text) {}

    sealed interface Call<R> extends Request<R> {}

    record Post(String to, int count, String text, int times) implements Call<Void> {}

    record Keep(String to) implements Call<Mail> {}

    private static final Table<Key, Mail> DRAFTS = Table.of("drafts", Key.class, Mail.class);
    private static final Outbox<Change<Mail>> CHANGES = DRAFTS.changes("changes");
    private static final Outbox<Mail> MAILS = Outbox.of("mails", Mail.class);
    private static final Schema SCHEMA = Schema.builder("post", Call.class)
            .table(DRAFTS)
            .outbox(CHANGES)
            .outbox(MAILS)
            .limitOutbox(MAILS, 1000, 1 << 30)
            .command(Keep.class, (it, state) -> state.put(DRAFTS, new Mail(it.to(), "draft")))
            .command(Post.class, (it, state) -> {
                for (int i = 0; i < it.count(); i++) {
                    state.emit(MAILS, new Mail(it.to(), it.text().repeat(it.times())));
                }
                return null;
            })
            .build();

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;
    private static ApiCaller api;

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.daemons(directory, _ -> new TableApplication(SCHEMA))
                .withHttp()
                .init(3);
        api = ApiCaller.of(nodes, "n1");
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static TableClient create(String shard) {
        nodes.run("shards create " + shard + " --application post");
        return TableClient.of(SCHEMA, nodes.client().shard(new ShardId(shard)));
    }

    private static TableClient createRoute(String route) throws IOException {
        create(route + "-low");
        create(route + "-high");
        nodes.apply(
                "routes: {%1$s: {ranges: [{to: m, shard: %1$s-low}, {from: m, shard: %1$s-high}]}}\n".formatted(route));
        return TableClient.of(SCHEMA, Router.open(nodes.client(), route));
    }

    private static String receipts(ApiCaller.Exchange batch, String more) {
        return "{'receipts':['" + String.join("','", batch.json().findValuesAsString("receipt")) + "']" + more + "}";
    }

    private static ApiCaller.Exchange awaitEvents(ApiCaller node, String path) {
        return await().atMost(LocalCluster.TIMEOUT)
                .until(() -> node.post(path, ""), answer -> answer.text().contains("receipt"));
    }

    private static void awaitStatus(String... parts) {
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(nodes.attempt("status --json").out()).contains(parts));
    }

    private static String leaderOf(String shard) {
        return await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> nodes.running().keySet().stream()
                                .filter(node -> nodes.replica(node, shard)
                                        .filter(it -> it.status().leads())
                                        .isPresent())
                                .toList(),
                        found -> found.size() == 1)
                .getFirst();
    }

    @Test
    void aLeaseOutlastsItsLeaderAndAFailedEventComesAgain() throws IOException {
        create("jobs").call(new Post("ann", 1, "hello", 1));
        String leader = leaderOf("jobs");
        ApiCaller other = ApiCaller.of(nodes, leader.equals("n2") ? "n3" : "n2");
        String mails = "shards/jobs/outboxes/mails/";
        ApiCaller.Exchange first =
                other.post(mails + "receive?leaseMillis=600000", "").expect(200, "\"attempt\":1");

        nodes.stop(leader);
        try {
            await().atMost(LocalCluster.TIMEOUT)
                    .untilAsserted(() -> other.post(mails + "extend?leaseMillis=600000", receipts(first, ""))
                            .expect(204));
            other.post(mails + "receive?waitMillis=0", "").expect(200, "[]");
            other.post(mails + "fail", receipts(first, "")).expect(204);
            awaitEvents(other, mails + "receive?leaseMillis=1000").expect(200, "\"attempt\":2");
            other.post(mails + "extend", receipts(first, "")).expect(409, "LEASE_LOST");
            ApiCaller.Exchange third = awaitEvents(other, mails + "receive").expect(200, "\"attempt\":3");
            other.post(mails + "acknowledge", receipts(third, "")).expect(204);
        } finally {
            nodes.start(leader);
        }
        for (String bad : List.of("leaseMillis=999", "maxEvents=0", "maxEvents=257", "maxAttempts=0")) {
            other.post(mails + "receive?" + bad, "").expect(400, bad.split("=")[0]);
        }
    }

    @Test
    void anOperatorIsWarnedOfSetAsideEventsAndSendsThemAgainOrDiscardsThem() throws IOException {
        TableClient post = createRoute("aside");
        String mails = "shards/aside/outboxes/mails/";
        List<String> ids = new ArrayList<>();
        for (String to : List.of("ann", "zoe")) {
            post.call(new Post(to, 1, "hello", 1));
            ApiCaller.Exchange batch = awaitEvents(api, mails + "receive");
            ids.add(batch.at("/events/0/id"));
            api.post(mails + "fail", receipts(batch, ",'setAside':true,'reason':'secret\\n\\u001b[2J\\ud800'"))
                    .expect(204);
        }

        awaitStatus("events_set_aside", "tables outbox aside-low mails", "tables outbox aside-high mails");
        assertThat(nodes.attempt("status --json").out()).doesNotContain("secret");
        assertThat(metrics("aside-low")).contains("set_aside_events{outbox=\"mails\",shard=\"aside-low\",} 1.0");
        assertThat(nodes.run("tables list aside")).contains("outbox mails: 0 pending events; 2 set aside");
        assertThat(nodes.run("tables outbox aside mails"))
                .contains(ids)
                .contains("\t1\t{\"to\":\"ann\",\"text\":\"hello\"}\t", "secret", "2 set-aside events")
                .doesNotContain("\u001b", "secret\n");
        assertThat(nodes.run("tables outbox aside mails --json")).contains("\"attempts\"", "\"reason\"");
        nodes.expect(ExitCode.NOT_FOUND, "tables outbox aside mail");
        nodes.expect(ExitCode.NOT_FOUND, "tables outbox aside mails ann/1/0 --resend");
        nodes.expect(ExitCode.USAGE, "tables outbox aside mails --discard --json");

        assertThat(nodes.run("tables outbox aside mails " + ids.get(1) + " --resend"))
                .contains("1 event sent again");
        assertThat(nodes.run("tables outbox aside mails --discard --yes")).contains("1 event discarded");
        List<String> resent = new ArrayList<>();
        post.deliver(MAILS, event -> resent.add(event.id()));
        assertThat(resent).containsExactly(ids.get(1));
        await().untilAsserted(
                        () -> assertThat(nodes.attempt("status --json").out()).doesNotContain("events_set_aside"));
    }

    private static String metrics(String shard) throws IOException {
        try (var page = URI.create("http://" + nodes.httpAddress(leaderOf(shard)) + "/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void statusWarnsLongBeforeAnOutboxIsFull() throws IOException {
        TableClient post = create("full");
        post.call(new Post("ann", 100, "", 0));
        awaitStatus("outbox_filling", "outbox mails of full has used 10%");
        post.call(new Post("ann", 900, "", 0));
        awaitStatus("outbox mails of full is full");
        assertThat(nodes.run("tables list full")).contains("; 100% full");
        assertThat(metrics("full")).contains("full_ratio{outbox=\"mails\",shard=\"full\",} 1.0");
        api.post("shards/full/commands/Post", "{'to':'bob','count':1,'text':'','times':0}")
                .expect(409, "backlog-full");

        assertThat(post.deliver(MAILS, _ -> {})).isEqualTo(1000);
        await().untilAsserted(
                        () -> assertThat(nodes.attempt("status --json").out()).doesNotContain("outbox_filling"));
    }

    @Test
    void anOperatorResetsACaptureAndItsConsumerAsksForTheRows() throws IOException {
        TableClient post = createRoute("copy");
        List.of("ann", "zoe").forEach(to -> post.call(new Keep(to)));
        nodes.expect(ExitCode.USAGE, "tables outbox copy changes --reset --json");
        nodes.expect(ExitCode.USAGE, "tables outbox copy changes --reset --resend --yes");
        assertThat(nodes.expect(ExitCode.REFUSED, "tables outbox copy mails --reset --yes")
                        .err())
                .contains("does not capture");
        assertThatThrownBy(() -> post.resendRows(DRAFTS.changes("mails")))
                .isInstanceOf(TypedShard.NoResultException.class)
                .hasMessageContaining("does not capture");
        nodes.run("tables outbox copy changes --reset --yes");

        List<Change.Kind> kinds = new ArrayList<>();
        post.deliver(CHANGES, event -> kinds.add(event.value().kind()));
        assertThat(kinds).filteredOn(Change.Kind.RESET::equals).hasSize(2);
        assertThat(kinds).doesNotContain(Change.Kind.INSERT);
        kinds.clear();
        api.post("shards/copy/outboxes/changes/resend-rows", "").expect(204);
        post.deliver(CHANGES, event -> kinds.add(event.value().kind()));
        assertThat(kinds).containsExactly(Change.Kind.EXISTING, Change.Kind.EXISTING);
        assertThat(api.get("shards/copy/openapi.json").text())
                .contains("changes/resend-rows")
                .doesNotContain("mails/resend-rows");
    }

    @Test
    void theLargestEventReachesJavaHttpAndTheOperator() {
        TableClient post = create("large");
        int chars = (8 << 20) - 16;
        post.call(new Post("ann", 1, "x", chars));
        String mails = "shards/large/outboxes/mails/";

        ApiCaller.Exchange batch = awaitEvents(api, mails + "receive");
        assertThat(batch.at("/events/0/value/text").length()).isEqualTo(chars);
        api.post(mails + "fail", receipts(batch, ",'setAside':true")).expect(204);
        nodes.run("tables outbox large mails --resend");
        List<Integer> lengths = new ArrayList<>();
        post.deliver(MAILS, event -> lengths.add(event.value().text().length()));
        assertThat(lengths).containsExactly(chars);
    }

    /** A lease that was taken later, and has expired, shows that the slow call's first lease would have expired too. */
    @Test
    void aRelayKeepsItsKeyDuringASlowCallAndLeavesTheOthersToASecondRelay() throws IOException {
        TableClient post = create("slow").withDelivery(Duration.ofSeconds(3), 100);
        List.of("ann", "bob", "cat").forEach(to -> post.call(new Post(to, 2, "hello", 1)));
        List<Event<Mail>> ofFirst = new CopyOnWriteArrayList<>();
        List<Event<Mail>> ofSecond = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> proceed = new CompletableFuture<>();
        Consumer<Event<Mail>> slow = event -> {
            ofFirst.add(event);
            proceed.join();
        };
        try (ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
                Closeable _ = post.relay(MAILS, slow, threads);
                Closeable _ = () -> proceed.complete(null)) {
            await().until(() -> ofFirst.size() == 1);
            api.post("shards/slow/outboxes/mails/receive?leaseMillis=5000&maxEvents=1", "")
                    .expect(200, "bob/");
            try (Closeable _ = post.relay(MAILS, ofSecond::add, threads)) {
                await().atMost(LocalCluster.TIMEOUT).until(() -> ofSecond.size() >= 4);
                assertThat(ofSecond)
                        .extracting(it -> it.key() + it.position() + "#" + it.attempt())
                        .containsExactlyInAnyOrder("cat0#1", "cat1#1", "bob0#2", "bob1#1");
                proceed.complete(null);
                await().untilAsserted(
                                () -> assertThat(nodes.run("tables list slow")).contains("mails: 0 pending"));
            }
        }
        assertThat(ofFirst.size() + ofSecond.size()).isEqualTo(6);
    }
}
