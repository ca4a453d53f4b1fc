package io.quorate.cli.command.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.CommandTarget;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.backup.TableSnapshot;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.protocol.ExportOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.route.Router;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.tables.wire.Reserved;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A payment takes one cent from an account, and a message gives it to another. So all balances and the messages under way add up to 0. */
@Tag("integration")
class TablesExportTest {
    private static final int ACCOUNTS = 12_000;

    record Name(String name) {}

    record Account(String name, int cents) {}

    sealed interface Call<R> extends Request<R> {}

    record Pay(String from, String to) implements Call<Account> {}

    record Credit(String to) implements Call<Account> {}

    private static final Table<Name, Account> BALANCES = Table.of("balances", Name.class, Account.class);
    private static final Table<Name, Account> DEBITS = Table.of("debits", Name.class, Account.class);
    private static final Table<Name, Account> CREDITS = Table.of("credits", Name.class, Account.class);

    private static final Schema SCHEMA = Schema.builder("bank", Call.class)
            .table(BALANCES)
            .table(DEBITS)
            .table(CREDITS)
            .allowImports()
            .command(Pay.class, (it, state) -> {
                state.send(new Credit(it.to()));
                add(state, DEBITS, it.from(), 1);
                return add(state, BALANCES, it.from(), -1);
            })
            .message(Credit.class, (it, state) -> {
                add(state, CREDITS, it.to(), 1);
                return add(state, BALANCES, it.to(), 1);
            })
            .build();

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;

    private static Account add(Writes state, Table<Name, Account> table, String name, int cents) {
        return state.put(
                table,
                new Account(
                        name,
                        state.get(table, new Name(name)).map(Account::cents).orElse(0) + cents));
    }

    @BeforeAll
    static void start() throws IOException {
        nodes = LocalCluster.daemons(directory, _ -> new TableApplication(SCHEMA))
                .init(3);
        Files.write(
                directory.resolve("accounts"),
                IntStream.range(0, ACCOUNTS)
                        .mapToObj(i -> "{\"name\":\"" + name(i) + "\",\"cents\":0}")
                        .toList());
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static String name(int account) {
        return "a" + (100_000 + account);
    }

    private static void open(String route, String consensus) {
        String create = "shards create " + route + "-%s --application bank --consensus " + consensus + " --nodes %s";
        nodes.run(create.formatted("a", "n1"));
        nodes.run(create.formatted("b", "n2"));
        nodes.apply("routes: {%s: {hash: [%<s-a, %<s-b]}}".formatted(route));
        nodes.run("tables import " + route + " balances --input " + directory.resolve("accounts"));
    }

    private static long sum(Stream<String> rows) {
        return rows.mapToLong(row ->
                        CommandTarget.ONE_OBJECT.readTree(row).path("cents").asLong())
                .sum();
    }

    private static long sum(Path saved, String table) throws IOException {
        return sum(Files.readAllLines(saved.resolve(table + ".jsonl")).stream());
    }

    private static void assertHasEachAccountOnceInOrder(Stream<String> rows) {
        List<String> names = rows.map(row ->
                        CommandTarget.ONE_OBJECT.readTree(row).path("name").asString())
                .toList();
        assertThat(names.equals(IntStream.range(0, ACCOUNTS)
                        .mapToObj(TablesExportTest::name)
                        .toList()))
                .as("%d rows are the accounts in order", names.size())
                .isTrue();
    }

    private static Stream<String> balances(TableSnapshot snapshot) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        snapshot.rows().export("balances", out, _ -> {});
        return out.toString(StandardCharsets.UTF_8).lines();
    }

    private static TableSnapshot take(ClusterAdmin admin, String name) {
        return TableSnapshot.take(NodeModules.calls(admin), new ShardId(name), false);
    }

    private static void pay(TableClient bank, Random random) {
        Stream.generate(() -> bank.callAsync(new Pay(name(random.nextInt(ACCOUNTS)), name(random.nextInt(ACCOUNTS)))))
                .limit(20)
                .toList()
                .forEach(CompletableFuture::join);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void tablesAddUpWithTheMessagesUnderWayWhileClientsPay(String route) throws IOException {
        open(route, route);
        AtomicBoolean done = new AtomicBoolean();
        try (QuorateClient client = nodes.client()) {
            TableClient bank = TableClient.of(SCHEMA, Router.open(client, route));
            Random random = new Random(1);
            pay(bank, random);
            CompletableFuture<Void> payer = CompletableFuture.runAsync(() -> {
                while (!done.get()) {
                    pay(bank, random);
                }
            });
            for (int round = 0; round < 4; round++) {
                Path saved = directory.resolve(route + round);
                String export = "tables export " + route + " debits balances credits --save " + saved;
                JsonNode result = nodes.json(ExitCode.OK, (export + (round == 0 ? "" : " --force")).split(" "));

                long underWay = result.required("messagesUnderWay").asLong();
                assertThat(sum(saved, "balances")).isEqualTo(-underWay);
                assertThat(sum(saved, "debits")).isPositive().isEqualTo(sum(saved, "credits") + underWay);
                assertThat(result.has("warnings")).isEqualTo(underWay > 0);
                assertHasEachAccountOnceInOrder(Files.readAllLines(saved.resolve("balances.jsonl")).stream());
            }
            done.set(true);
            payer.join();
        } finally {
            done.set(true);
        }
    }

    @Test
    void aSnapshotOutlastsWritesAndHasEachRowOnceDuringASplit() throws IOException {
        open("split", "raft");
        try (ClusterAdmin admin = nodes.admin();
                QuorateClient client = nodes.client()) {
            try (TableSnapshot before = take(admin, "split")) {
                pay(TableClient.of(SCHEMA, Router.open(client, "split")), new Random(1));
                assertThat(balances(before)).hasSize(ACCOUNTS).allMatch(row -> row.endsWith(":0}"));
            }
            CompletableFuture<String> split =
                    CompletableFuture.supplyAsync(() -> nodes.run("shards split split-a --yes"));
            for (boolean last = false; !last; ) {
                last = split.isDone();
                try (TableSnapshot snapshot = take(admin, "split")) {
                    List<String> rows = balances(snapshot).toList();
                    assertHasEachAccountOnceInOrder(rows.stream());
                    assertThat(sum(rows.stream())).isZero();
                } catch (AdminException e) {
                    assertThat(last).isFalse();
                    assertThat(e).hasMessageContaining("the snapshot of shard split-a is lost");
                }
            }
            split.join();
        }
    }

    @Test
    void aLostLeaderFailsTheExport() throws IOException {
        nodes.run("shards create lost --application bank --nodes n3");
        try (ClusterAdmin admin = nodes.admin();
                TableSnapshot snapshot = take(admin, "lost")) {
            assertThat(balances(snapshot)).isEmpty();
            nodes.stop(3);
            assertThatThrownBy(() -> balances(snapshot)).hasMessageContaining("the snapshot of shard lost is lost");
            nodes.start(3);
            assertThatThrownBy(() -> balances(snapshot)).hasMessageContaining("the snapshot of shard lost is lost");
        }
    }

    @Test
    void aCallerHasFewSnapshotsAndRunsNoHandlerOnThem() {
        nodes.run("shards create few --application bank --nodes n1");
        ShardId few = new ShardId("few");
        try (ClusterAdmin admin = nodes.admin()) {
            List<TableSnapshot> taken =
                    Stream.generate(() -> take(admin, "few")).limit(8).toList();
            assertThatThrownBy(() -> take(admin, "few")).hasMessageContaining("already keeps 8 snapshots");
            taken.forEach(TableSnapshot::close);

            ClusterCalls calls = NodeModules.calls(admin);
            long id =
                    calls.onLeader(ExportOps.BEGIN, new ExportOps.Begin(few, 0)).id();
            for (Bytes query : List.of(Bytes.utf8("Pay"), new Reserved.CountEvents().encode())) {
                assertThatThrownBy(() ->
                                calls.fetch(nodes.address(1), ExportOps.QUERY, new ExportOps.Query(few, id, query)))
                        .hasMessageContaining("only the queries of an export");
            }
        }
    }

    @Test
    void aFailedExportOfSeveralTablesLeavesNothing(@TempDir Path own) {
        nodes.run("shards create bad --application bank --nodes n1");
        nodes.expect(ExitCode.NOT_FOUND, "tables export bad balances letters --save " + own.resolve("all"));
        nodes.expect(ExitCode.USAGE, "tables export bad balances debits --save -");
        nodes.expect(ExitCode.NOT_FOUND, "tables export absent balances --save " + own.resolve("all"));
        nodes.expect(ExitCode.USAGE, "tables export meta balances --save " + own.resolve("all"));
        nodes.run("shards create carts --consensus gossip --nodes n1");
        nodes.expect(ExitCode.USAGE, "tables export carts balances --save " + own.resolve("all"));
        assertThat(own).isEmptyDirectory();
    }
}
