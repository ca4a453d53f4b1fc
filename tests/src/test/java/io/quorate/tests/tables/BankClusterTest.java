package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.failover.operations.SplitOptions;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.watch.QueryWatch;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.codec.TupleReader;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved;
import io.quorate.topology.ShardId;
import io.quorate.topology.plan.Topology;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs examples/bank under three daemons, and makes transfers through a kill, a split of each side and a rolling upgrade. */
class BankClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int NODES = 3;
    private static final String LOW = "abcdefghijkl";
    private static final String HIGH = "opqrstuvwxyz";

    /** This account only receives, so its balance never falls. */
    private static final String SAVINGS = "0";

    private static final long OPENING_CENTS = 1_000_000_000;

    private final Map<String, Long> expected = new TreeMap<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Long> watched = new CopyOnWriteArrayList<>();
    private CompletableFuture<Void> watching;
    private Router route;
    private long commands;

    @TempDir
    private Path directory;

    @Test
    @Tag("integration")
    void eachBalanceIsExactOnceTheMessagesHaveDrained() throws Exception {
        assertThat(Files.readAllLines(BankJar.EXAMPLE.resolve("java/com/example/bank/Bank.java")))
                .hasSizeLessThanOrEqualTo(100);
        String first = BankJar.build(directory, "first", source -> source);
        String second = BankJar.build(
                directory,
                "second",
                source -> source.replace(
                                "String from, long cents) implements Call<Boolean>",
                                "String from, long cents, int priority) implements Call<Boolean>")
                        .replace("from.name(), transfer.cents())", "from.name(), transfer.cents(), 1)")
                        .replace(".build()", ".version(2).added(Credit.class, \"priority\").build()"));
        List<String> jvm = List.of("-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
        try (NodeProcesses nodes =
                        new NodeProcesses(ProcessCluster.open(directory.resolve("nodes"), false), NODES, jvm, "");
                ClusterAdmin admin = nodes.admin(NODES, TIMEOUT, line -> {});
                QuorateClient client = nodes.client(NODES, TIMEOUT)) {
            for (int node = 1; node <= NODES; node++) {
                nodes.launch(node, first);
            }
            for (int node = 1; node <= NODES; node++) {
                nodes.awaitListening(node);
            }
            admin.init(NODES);
            ShardId low = new ShardId("low");
            ShardId high = new ShardId("high");
            List.of(low, high).forEach(shard -> admin.typed().createShard(shard, "bank", List.of(), NODES));
            Route ranges =
                    new KeyRanges(List.of(new KeyRanges.Range("", "m", low), new KeyRanges.Range("m", "", high)));
            admin.topology()
                    .apply(
                            admin.topology()
                                    .plan(
                                            new Topology(Map.of(), Map.of(), Map.of("bank", Optional.of(ranges))),
                                            Optional.empty()),
                            step -> {});
            route = Router.open(client, "bank");
            (LOW + HIGH).chars().mapToObj(Character::toString).forEach(this::open);
            open(SAVINGS);
            watchSavings();

            int leader =
                    NodeProcesses.number(admin.typed().leader(low).self().node().value());
            transferDuring(() -> restart(nodes, admin, leader, first, true));
            transferDuring(() -> split(admin, "low", "g"));
            transferDuring(() -> split(admin, "high", "u"));
            transferDuring(() -> {
                for (int node = 1; node <= NODES; node++) {
                    restart(nodes, admin, node, second, false);
                }
                for (ShardId shard : route.shards()) {
                    admin.typed().upgradeShard(shard, OptionalInt.of(2), false);
                }
                return route;
            });

            assertThat(route.shards()).hasSize(4);
            // A credit may leave a refund in a shard that was counted before it. A refund sends nothing.
            await().atMost(TIMEOUT).until(() -> pending() == 0 && pending() == 0);
            assertThat(balances()).as("the balances").isEqualTo(expected);
            assertThat(balances().values().stream().mapToLong(Long::longValue).sum())
                    .isEqualTo(expected.size() * OPENING_CENTS);
            await().atMost(TIMEOUT).until(() -> watching.isDone() || watched.contains(expected.get(SAVINGS)));
            assertThat(watching).isNotDone();
            assertThat(watched).isSorted().doesNotHaveDuplicates();
        }
    }

    private int restart(NodeProcesses nodes, ClusterAdmin admin, int node, String settings, boolean kills)
            throws Exception {
        if (kills) {
            nodes.kill(node);
        } else {
            nodes.process(node).terminate(TIMEOUT);
        }
        nodes.launch(node, settings);
        nodes.awaitListening(node);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> admin.typed().status().stream()
                                .filter(status -> route.shards().stream()
                                        .allMatch(shard -> status.replica(shard).isPresent()))
                                .count()
                        == NODES);
        return node;
    }

    private static String split(ClusterAdmin admin, String shard, String at) {
        OperationsAdmin operations = OperationsAdmin.of(admin);
        SplitOptions options =
                new SplitOptions(new ShardId(shard), List.of(), Optional.of(at), Optional.empty(), TIMEOUT.toMillis());
        operations.await(operations.startSplit(options).id(), line -> {});
        return shard;
    }

    private void watchSavings() {
        Bytes query = new TupleWriter().string("Balance").string(SAVINGS).toBytes();
        QueryWatch<Long> watch = new QueryWatch<>(shards -> shards.apply(route.at(Bytes.utf8(SAVINGS)))
                .query(query, ReadPreference.PRIMARY, TIMEOUT)
                .thenApply(answer -> {
                    TupleReader in = new TupleReader(answer.value());
                    assertThat(in.bool()).isTrue();
                    return in.integer();
                }));
        watching = CompletableFuture.runAsync(
                () -> Stream.generate(() -> watch.next().join()).forEach(watched::add),
                untilTheClientCloses -> new Thread(untilTheClientCloses, "watch").start());
    }

    private void open(String name) {
        assertAccepted(call(name, new TupleWriter().string("Open").string(name).integer(OPENING_CENTS))
                .join());
        expected.put(name, OPENING_CENTS);
    }

    /** Each transfer goes from one side to the other, and some go to an account that does not exist. */
    private void transferDuring(Callable<?> change) throws Exception {
        FutureTask<?> running = new FutureTask<>(change);
        new Thread(running, "change").start();
        while (!running.isDone()) {
            List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
            for (int i = 0; i < 32; i++) {
                String from = any(i % 2 == 0 ? LOW : HIGH);
                String to =
                        i == 1 ? SAVINGS : any(i % 2 == 0 ? HIGH : LOW) + (random.nextInt(10) == 0 ? " closed" : "");
                long cents = 1 + random.nextInt(1000);
                outcomes.add(call(
                        from,
                        new TupleWriter()
                                .string("Transfer")
                                .string(from)
                                .string(to)
                                .integer(cents)));
                if (expected.containsKey(to)) {
                    expected.merge(from, -cents, Long::sum);
                    expected.merge(to, cents, Long::sum);
                }
            }
            outcomes.forEach(outcome -> assertAccepted(outcome.join()));
        }
        running.get();
    }

    private String any(String names) {
        return Character.toString(names.charAt(random.nextInt(names.length())));
    }

    private CompletableFuture<AppendOutcome> call(String account, TupleWriter command) {
        return route.at(Bytes.utf8(account))
                .idempotent(new IdempotencyKey("command " + commands++))
                .append(command.toBytes());
    }

    private static void assertAccepted(AppendOutcome outcome) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        AppendOutcome.Committed.class,
                        done -> assertThat(done.result().refused()).isFalse());
    }

    private long pending() {
        return route.queryAllAndWait(new Messages.Count().encode()).values().stream()
                .mapToLong(
                        answer -> Messages.Count.ANSWER.decode(answer.value()).pending())
                .sum();
    }

    private Map<String, Long> balances() {
        Map<String, Long> balances = new TreeMap<>();
        Bytes query = new Reserved.ReadRows("accounts", Bytes.EMPTY, Optional.empty(), 100).encode();
        route.queryAllAndWait(query)
                .values()
                .forEach(answer -> Reserved.RawPage.CODEC
                        .decode(answer.value())
                        .rows()
                        .forEach(row -> {
                            TupleReader account = new TupleReader(row.row());
                            balances.put(account.string(), account.integer());
                        }));
        return balances;
    }
}
