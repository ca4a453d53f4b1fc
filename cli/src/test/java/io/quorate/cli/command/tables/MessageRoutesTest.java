package io.quorate.cli.command.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.KeyRanges.Range;
import io.quorate.topology.route.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator may do to the routes and shards of an application with messages. Each node words a refusal differently. */
@Tag("integration")
class MessageRoutesTest {
    record Gift(String to, String from) {}

    sealed interface Call<R> extends Request<R> {}

    record Give(String from, String to) implements Call<Boolean> {}

    record Receive(String to, String from) implements Call<Gift> {}

    private static final Table<Gift, Gift> GIFTS = Table.of("gifts", Gift.class, Gift.class);

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;

    private static Schema schema(String words) {
        return Schema.builder("gifts", Call.class)
                .table(GIFTS)
                .command(Give.class, (it, state) -> {
                    state.send(new Receive(it.to(), it.from()));
                    return true;
                })
                .message(Receive.class, (it, state) -> {
                    if (it.to().equals(it.from())) {
                        throw new Refusal(words);
                    }
                    return state.insert(GIFTS, new Gift(it.to(), it.from()));
                })
                .build();
    }

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.daemons(directory, node -> new TableApplication(schema("not on " + node)))
                .init(2);
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static void create(String... shards) {
        List.of(shards).forEach(shard -> nodes.run("shards create " + shard + " --application gifts --replicas 1"));
    }

    private static String halves(String low, String high) {
        return "{ranges: [{to: m, shard: " + low + "}, {from: m, shard: " + high + "}]}";
    }

    private static String apply(ExitCode code, String routes) throws IOException {
        Path file = Files.writeString(directory.resolve("routes.yaml"), "routes: {" + routes + "}");
        return nodes.expect(code, "topology apply " + file + " --yes").err();
    }

    private static void declareAsRelease08(String name, String low, String high) {
        Route route =
                new KeyRanges(List.of(new Range("", "m", new ShardId(low)), new Range("m", "", new ShardId(high))));
        try (ClusterAdmin admin = nodes.admin()) {
            NodeModules.calls(admin)
                    .onMetadata(
                            ShardOps.CHANGE_ROUTE,
                            new ShardOps.Reroute(name, false, Optional.empty(), Optional.of(route), List.of()));
        }
    }

    private static void give(String at, String from, String to) {
        nodes.run("tables call " + at + " Give {\"from\":\"" + from + "\",\"to\":\"" + to + "\"}");
    }

    private static void awaitGift(String shard, String to) {
        await().untilAsserted(() ->
                assertThat(nodes.run("tables scan " + shard + " gifts")).contains(to));
    }

    @Test
    void aRouteMayBeRenamedButNotDivertedEvenBeforeTheFirstMessage() throws IOException {
        create("a", "b", "c");
        apply(ExitCode.OK, "shop: " + halves("a", "b"));

        assertThat(apply(ExitCode.REFUSED, "next: " + halves("a", "c"))).contains("different destinations");
        assertThat(apply(ExitCode.REFUSED, "shop: none")).contains("no longer reach the keys of [b]");
        assertThat(apply(ExitCode.REFUSED, "shop: none, next: " + halves("a", "c")))
                .contains("no longer reach the keys of [b]");

        apply(ExitCode.OK, "alias: " + halves("a", "b"));
        apply(ExitCode.OK, "shop: none, alias: none, store: " + halves("a", "b"));
        give("store", "ann", "zoe");
        assertThat(nodes.run("tables export store gifts --save " + directory.resolve("store.jsonl")))
                .contains("1 row");

        nodes.run("shards remove b --yes");
        apply(ExitCode.OK, "store: none");
    }

    @Test
    void shardsWithoutMessagesMayBeInAnyRoutes() throws IOException {
        List.of("k1", "k2").forEach(shard -> nodes.run("shards create " + shard + " --replicas 1"));

        apply(ExitCode.OK, "one: " + halves("k1", "k2") + ", other: " + halves("k2", "k1"));
        apply(ExitCode.OK, "one: none, other: none");
    }

    @Test
    void aShardThatHasSentToItselfKeepsTheKeysWithData() throws IOException {
        create("alone", "beside");
        give("alone", "ann", "bob");
        awaitGift("alone", "bob");

        assertThat(apply(ExitCode.FAILED, "grown: " + halves("beside", "alone")))
                .contains("has sent its messages to itself");

        apply(ExitCode.OK, "grown: " + halves("alone", "beside"));
        give("grown", "ann", "zoe");
        awaitGift("beside", "zoe");
    }

    @Test
    void routesThatDisagreeStopTheMessagesAndNeitherAnExportNorARemovalHidesThem() throws IOException {
        declareAsRelease08("trial", "d", "absent");
        declareAsRelease08("bank", "d", "e");
        create("d", "e");
        give("bank", "ann", "zoe");
        give("bank", "ann", "zed");
        String export = "tables export e gifts --timeout 1s --save " + directory.resolve("e.jsonl");

        assertThat(nodes.expect(ExitCode.REFUSED, export).err()).contains("2 from shard d to shard e");
        assertThat(nodes.expect(ExitCode.OK, export + " --force").err()).contains("may not add up");
        assertThat(nodes.expect(ExitCode.REFUSED, "shards remove e --yes --timeout 1s")
                        .err())
                .contains("2 from shard d to shard e");

        nodes.run("shards remove d --yes --force --timeout 2s");
        Matcher loss = Pattern.compile("2 from shard d to shard e; node \\S+ has saved 2 in (\\S+jsonl)")
                .matcher(nodes.run("losses list"));
        assertThat(loss.find()).isTrue();
        assertThat(Files.readAllLines(Path.of(loss.group(1))))
                .containsExactly(
                        "{\"Receive\":{\"to\":\"zoe\",\"from\":\"ann\"}}",
                        "{\"Receive\":{\"to\":\"zed\",\"from\":\"ann\"}}");
    }

    @Test
    void aShardWithoutALeaderIsRemovedOnlyByForceAndCausesAPossibleLoss(@TempDir Path own) throws IOException {
        try (LocalCluster three = LocalCluster.daemons(own, _ -> new TableApplication(schema("no")))
                .init(3)) {
            Map.of("up", "n1", "down", "n3", "lagging", "n2,n3", "solo", "n3")
                    .forEach((shard, on) -> three.run("shards create " + shard + " --application gifts --nodes " + on));
            Path routes = own.resolve("routes.yaml");
            String route =
                    "routes: {shop: {ranges: [{to: h, shard: up}, {from: h, to: p, shard: down}, {from: p, shard: lagging}]}}";
            three.run("topology apply " + Files.writeString(routes, route) + " --yes");
            three.stop(3);
            await().until(() -> three.replicas("lagging").stream()
                    .noneMatch(replica -> replica.status().leads()));
            String export = "tables export up gifts --timeout 1s --save " + own.resolve("up.jsonl");

            for (String command :
                    List.of("shards remove down --yes --timeout 1s", "shards remove up --yes --timeout 1s", export)) {
                assertThat(three.expect(ExitCode.REFUSED, command).err())
                        .contains("no leader of shard down", "no leader of shard lagging", "--force");
            }
            assertThat(three.expect(ExitCode.OK, export + " --force").err()).contains("may not add up");

            // Neither removal ends, because n3 is down. A shard in no route has no messages for others.
            three.attempt("shards remove solo --yes --timeout 1s");
            three.attempt("shards remove down --yes --force --timeout 1s");
            three.start(3);
            await().untilAsserted(() -> assertThat(three.run("shards list")).doesNotContain("solo", "down"));
            assertThat(three.attempt("losses list").out())
                    .contains("shard down was removed without a leader")
                    .doesNotContain("solo");
        }
    }

    @Test
    void aShardThatHasLostItsRouteKeepsItsMessagesUnlessItIsACopy() throws IOException {
        declareAsRelease08("lost", "f", "missing");
        create("f");
        give("f", "ann", "zoe");
        Path backup = directory.resolve("backup");
        give("f", "ann", "bob");
        awaitGift("f", "bob");
        await().untilAsserted(() -> assertThat(nodes.run("tables list f")).contains("1 pending"));
        nodes.attempt("backup create " + backup);
        nodes.run("backup restore " + backup + " --only f --as copy");
        apply(ExitCode.OK, "lost: none");

        nodes.run("shards remove copy --yes");
        assertThat(nodes.expect(ExitCode.REFUSED, "shards remove f --yes").err())
                .contains("1 from shard f");
        nodes.run("shards remove f --yes --force");
        assertThat(nodes.run("losses list"))
                .contains("1 from shard f to keys without a shard; node", "has saved 1")
                .doesNotContain("copy");
    }

    @Test
    void replicasThatWordARefusalDifferentlyAreEqual() {
        nodes.run("shards create pair --application gifts --replicas 2");
        give("pair", "ann", "ann");
        await().untilAsserted(() -> assertThat(nodes.run("tables refused pair")).contains("not on"));
        give("pair", "ann", "bob");
        awaitGift("pair", "bob");

        nodes.run("verify pair");
    }
}
