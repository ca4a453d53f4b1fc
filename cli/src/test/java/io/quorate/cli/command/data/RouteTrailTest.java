package io.quorate.cli.command.data;

import static io.quorate.cli.fixture.CommandTarget.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.NodeStarter;
import io.quorate.failover.backup.BackupSettings;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.access.User;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.wal.archive.DirectoryArchiveStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Commands that are given a route. Each test has its own, with a shard on n1 for the keys before "m" and one on n2 for the rest. */
@Tag("integration")
class RouteTrailTest {
    record Seat(String show) {}

    sealed interface Call<R> extends Request<R> {}

    record Sell(String show) implements Call<Seat> {}

    record Hold(String show, String other) implements Call<Seat> {}

    record Expire(String show) implements Call<Seat> {}

    record Tell(String show) implements Call<Seat> {}

    private static final Table<Seat, Seat> SEATS = Table.of("seats", Seat.class, Seat.class);
    private static final Schema SHOP = Schema.builder("shop", Call.class)
            .table(SEATS)
            .command(Sell.class, (it, state) -> state.insert(SEATS, new Seat(it.show())))
            .command(Hold.class, (it, state) -> {
                Seat seat = state.insert(SEATS, new Seat(it.show()));
                state.schedule(SEATS, seat, Duration.ofMillis(1), new Expire(it.show()));
                state.send(new Tell(it.other()));
                return seat;
            })
            .timer(Expire.class, (it, state) -> new Seat(it.show()))
            .message(Tell.class, (it, state) -> state.insert(SEATS, new Seat(it.show())))
            .build();

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;
    private static QuorateClient client;

    private static LocalCluster cluster(String name, int count) throws IOException {
        BackupSettings settings = new BackupSettings(
                List.of(directory.toString()), place -> new DirectoryArchiveStore(Path.of(place)), Optional.empty());
        return new LocalCluster(
                        directory.resolve(name),
                        NodeStarter.servers(node -> QuorateServer.builder(
                                        node.archivePlaces(List.of(directory.toString()))
                                                .applications(ApplicationCatalog.builtIn()
                                                        .with(() -> new TableApplication(SHOP))))
                                .failover()
                                .backups(settings)))
                .init(count);
    }

    @BeforeAll
    static void start() throws IOException {
        nodes = cluster("nodes", 3);
        client = nodes.client();
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        nodes.close();
    }

    private static TableClient route(String name) {
        nodes.run("shards create " + name + "-a --application shop --nodes n1");
        nodes.run("shards create " + name + "-b --application shop --nodes n2");
        nodes.apply("routes: {%s: {ranges: [{to: m, shard: %1$s-a}, {from: m, shard: %1$s-b}]}}\n".formatted(name));
        return TableClient.of(SHOP, Router.open(client, name));
    }

    private static List<JsonNode> entries(JsonNode trail, String command) {
        return trail.path("entries")
                .valueStream()
                .filter(it -> it.path("command").has(command))
                .toList();
    }

    private static List<String> sales(JsonNode trail) {
        return entries(trail, "Sell").stream()
                .map(it -> it.path("shard").asString() + " "
                        + it.at("/command/Sell/show").asString())
                .toList();
    }

    private static JsonNode tail(String name) throws IOException {
        return nodes.json(ExitCode.OK, "log", "tail", name);
    }

    @Test
    void theTrailHasTheTimeCallerAndOutcomeOfCallsTimersAndMessages() throws IOException {
        TableClient shop = route("all");
        TableClient.of(SHOP, Router.open(nodes.node("n1").client(), "all"))
                .as(User.of("login", "ann\u202e").with("tenant", "acme"))
                .call(new Sell("zoo"));
        assertThatThrownBy(() -> shop.call(new Sell("zoo"))).isInstanceOf(Refusal.class);
        shop.call(new Hold("art", "zoo"));
        await().atMost(TIMEOUT).until(() -> nodes.run("log tail all").contains("Deliver"));
        await().atMost(TIMEOUT).until(() -> nodes.run("log tail all").contains("Expire"));

        assertThat(nodes.run("log tail all"))
                .containsPattern("all-b\t\\d+\t20\\S+Z\tcaller=login\\|ann\\\\u202e\tapplied\t\\{\"Sell\"")
                .contains("\tunnamed\trefused:duplicate-key\t{\"Sell\"", "\ttimer\tapplied\t{\"Expire\"")
                .contains("\tmessages\tunknown\t{\"quorate.Deliver\"");
        assertThat(tail("all").findValuesAsString("time")).isSorted();
        List<JsonNode> sales = entries(tail("all-b"), "Sell");
        assertThat(sales.getFirst().at("/claims/tenant/0").asString()).isEqualTo("acme");
        assertThat(sales.getFirst().path("clock").asString()).isEqualTo("wall");
        assertThat(sales.getLast().path("code").asString()).isEqualTo("duplicate-key");
    }

    @Test
    void aFollowerPassesASplitAndPrintsEachEntryOnce() throws Exception {
        TableClient shop = route("split");
        StringWriter out = new StringWriter();
        Thread follower = Thread.ofPlatform()
                .start(() -> Main.commandLine(new PrintWriter(out, true), new PrintWriter(new StringWriter()))
                        .execute("log", "tail", "split", "--follow", "--server", nodes.servers()));
        try {
            shop.call(new Sell("art"));
            await().atMost(TIMEOUT).until(() -> out.toString().contains("art"));
            nodes.attempt(
                    "shards split split-a --at g --into low,high --yes",
                    line -> shop.callAsync(new Sell("c" + line.hashCode())));
            shop.call(new Sell("band"));
            shop.call(new Sell("jazz"));
            await().atMost(TIMEOUT)
                    .until(() ->
                            out.toString().contains("band") && out.toString().contains("jazz"));
        } finally {
            follower.interrupt();
            follower.join(TIMEOUT);
        }
        assertThat(follower.isAlive()).isFalse();
        assertThat(out.toString()
                        .lines()
                        .filter(line -> line.contains("\tapplied\t{\"Sell\""))
                        .map(line -> line.split("\t")[5]))
                .doesNotHaveDuplicates();
        assertThat(sales(tail("split")))
                .containsOnlyOnce("split-a art", "low band", "high jazz")
                .startsWith("split-a art");
        nodes.run("shards remove split-a --yes");
        assertThat(entries(tail("split"), "Sell").stream()
                        .filter(it -> !it.has("code"))
                        .map(it -> it.path("command")))
                .hasSizeGreaterThan(1)
                .doesNotHaveDuplicates();
    }

    @Test
    void aShardThatIsDownIsNamedAndADeletedLogIsSkipped() throws IOException {
        TableClient shop = route("down");
        shop.call(new Sell("art"));
        shop.call(new Sell("zoo"));
        nodes.run("snapshot take down-b --purge");
        nodes.stop(2);
        try {
            await().atMost(TIMEOUT)
                    .until(() -> nodes.attempt("leader show meta").status() == 0);
            CommandRun partial = CommandRun.of("log", "tail", "down", "--json", "--server", nodes.servers());
            assertThat(partial.status()).isEqualTo(ExitCode.PARTLY.status());
            assertThat(partial.err()).contains("entries of shard down-b are missing");
            JsonNode trail = LocalCluster.ONE_OBJECT.readTree(partial.out());
            assertThat(sales(trail)).containsExactly("down-a art");
            assertThat(trail.path("missing").findValuesAsString("shard")).containsExactly("down-b");
        } finally {
            nodes.start(2);
        }
        shop.call(new Sell("yoga"));
        assertThat(sales(tail("down"))).containsExactly("down-a art", "down-b yoga");
        assertThat(nodes.attempt("log tail down").err()).contains("shard down-b has deleted its log before lsn");
    }

    @Test
    void aCommandRunsForEachShardOrListsThem() {
        route("each");
        for (String line : List.of(
                "log tail each --from 1",
                "log tail each --slot s",
                "shards reconcile each --accept --yes",
                "shards trim each --accept-all --yes",
                "repair each --detach")) {
            assertThat(nodes.expect(ExitCode.USAGE, line).err()).contains("its shards are each-a, each-b");
        }
        for (String line : List.of(
                "shards remove each --yes",
                "shards split each --at g --into x,y --yes",
                "shards skip each --lsn 1 --yes",
                "standby promote each --yes",
                "standby demote each --yes",
                "standby detach each --yes",
                "salvage rebuild each --dry-run",
                "raid status each",
                "kv scan each")) {
            assertThat(nodes.expect(ExitCode.NOT_FOUND, line).err()).as(line).contains("its shards are each-a, each-b");
        }
        assertThat(nodes.expect(ExitCode.NOT_FOUND, "raid status none").err()).doesNotContain("route");
        Path place = directory.resolve("archives");
        assertThat(nodes.run("archive start each " + place))
                .contains(place.resolve("each-a") + ",", place.resolve("each-b") + ",");
        for (String line : List.of("archive stop each --yes", "shards reconcile each", "standby arbiter status each")) {
            assertThat(nodes.run(line)).contains("each-a:", "each-b:");
        }
        assertThat(nodes.run("repair each")).contains("nothing needs a repair");
    }

    @Test
    void aRouteIsRestoredAsItsBackupHasIt() throws IOException {
        route("back").call(new Sell("art"));
        String restore = "backup restore " + directory.resolve("backups") + " --only back";
        nodes.run("backup create " + directory.resolve("backups"));
        assertThat(nodes.expect(ExitCode.REFUSED, restore + " --as copy").err())
                .contains("its shards are back-a, back-b");
        nodes.run("shards remove back-a --yes");
        nodes.expect(ExitCode.REFUSED, restore);
        nodes.run("shards remove back-b --yes");
        nodes.apply("routes: {back: none}\n");

        assertThat(nodes.expect(ExitCode.OK, restore).err()).doesNotContain("restores no route");
        assertThat(nodes.run("tables scan back seats")).contains("art");
        TableClient.of(SHOP, Router.open(client, "back")).call(new Sell("band"));
        assertThat(sales(tail("back"))).containsExactly("back-a band");

        nodes.run("shards split back-a --at g --into back-1,back-2 --yes");
        nodes.run("shards remove back-b --yes");
        assertThat(nodes.expect(ExitCode.REFUSED, restore).err()).contains("--only SHARD --as NAME");
        nodes.run(restore + "-a --as former");
        assertThat(nodes.run("tables scan former seats")).contains("art");
        assertThat(nodes.expect(ExitCode.OK, restore + "-b").err()).contains("it has changed since");
        try (LocalCluster other = cluster("other", 1)) {
            other.run(restore + " --independent");
            assertThat(other.run("shards list")).contains("back-a", "back-b").doesNotContain("back-1");
            assertThat(other.run("tables scan back seats")).contains("art");
        }
    }
}
