package io.quorate.cli.command.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.NodeStarter;
import io.quorate.failover.backup.BackupSettings;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.TypedShard.NoResultException;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Outbox;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.IdempotencyKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes a route of two shards, with standbys and a backup, through renames and drops, while clients of both builds make transfers. */
@Tag("release")
class SchemaRolloutTest {
    private static final Duration TIMEOUT = LocalCluster.TIMEOUT;
    private static final List<String> SHARDS = List.of("low", "high");

    record Name(String name) {}

    private static final Table<Name, Name> VISITS = Table.of("visits", Name.class, Name.class);
    private static final Outbox<Name> MAILS = Outbox.of("mails", Name.class);

    /** The first build. A transfer also creates all that the second build drops. */
    interface Old {
        record Account(String name, long cents) {}

        sealed interface Call<R> extends Request<R> {}

        record Transfer(String from, String to) implements Call<Account> {}

        record Credit(String to, long cents) implements Call<Account> {}

        record Leave(String name) implements Call<Name> {}

        Table<Name, Account> ACCOUNTS = Table.of("accounts", Name.class, Account.class);

        Schema SCHEMA = Schema.builder("bank", Call.class)
                .table(ACCOUNTS)
                .table(VISITS)
                .outbox(MAILS)
                .command(Transfer.class, (it, state) -> {
                    visit(state, it.from(), new Leave(it.from()));
                    state.send(new Credit(it.to(), 1));
                    return add(state, it.from(), -1);
                })
                .message(Credit.class, (it, state) -> add(state, it.to(), it.cents()))
                .timer(Leave.class, (it, state) -> new Name(it.name()))
                .build();

        private static Account add(Writes state, String name, long cents) {
            long before =
                    state.get(ACCOUNTS, new Name(name)).map(Account::cents).orElse(0L);
            return state.put(ACCOUNTS, new Account(name, before + cents));
        }
    }

    /** Version 2 renames, and creates no more visits. Version 3 drops them. */
    interface New {
        record Account(String name, long balance) {}

        sealed interface Call<R> extends Request<R> {}

        record Pay(String from, String to) implements Call<Account> {}

        record Deposit(String to, long amount) implements Call<Account> {}

        record Leave(String name) implements Call<Name> {}

        Table<Name, Account> ACCOUNTS = Table.of("accounts", Name.class, Account.class);

        Schema SCHEMA = Schema.builder("bank", Call.class)
                .table(ACCOUNTS)
                .table(VISITS)
                .outbox(MAILS)
                .command(Pay.class, (it, state) -> {
                    if (state.version() == 1) {
                        visit(state, it.from(), new Leave(it.from()));
                    }
                    state.send(new Deposit(it.to(), 1));
                    return add(state, it.from(), -1);
                })
                .message(Deposit.class, (it, state) -> add(state, it.to(), it.amount()))
                .timer(Leave.class, (it, state) -> new Name(it.name()))
                .version(2)
                .renameTable(ACCOUNTS, "wallets")
                .renameField(Account.class, "cents", "balance")
                .renameField(Deposit.class, "cents", "amount")
                .renameRequest("Transfer", Pay.class)
                .renameRequest("Credit", Deposit.class)
                .version(3)
                .dropTable(VISITS)
                .dropOutbox(MAILS)
                .dropCommand(Leave.class)
                .build();

        private static Account add(Writes state, String name, long cents) {
            long before =
                    state.get(ACCOUNTS, new Name(name)).map(Account::balance).orElse(0L);
            return state.put(ACCOUNTS, new Account(name, before + cents));
        }
    }

    private static void visit(Writes state, String name, Request<?> leave) {
        state.emit(MAILS, state.put(VISITS, new Name(name)));
        state.schedule(VISITS, new Name(name), Duration.ofMillis(300), leave);
    }

    /** Repeats a transfer, and counts how often it has taken effect. A failed call is sent again with its key. */
    private static final class Load implements AutoCloseable {
        private final AtomicLong done = new AtomicLong();
        private final AtomicBoolean stopped = new AtomicBoolean();
        private final CompletableFuture<Void> thread;

        Load(String name, Consumer<IdempotencyKey> transfer) {
            thread = CompletableFuture.runAsync(
                    () -> {
                        while (!stopped.get()) {
                            IdempotencyKey key = new IdempotencyKey(name + done.get());
                            await().pollDelay(Duration.ofMillis(10))
                                    .pollInterval(Duration.ofMillis(50))
                                    .pollInSameThread()
                                    .atMost(TIMEOUT)
                                    .ignoreException(NoResultException.class)
                                    .untilAsserted(() -> transfer.accept(key));
                            done.incrementAndGet();
                        }
                    },
                    task -> new Thread(task, name).start());
        }

        void awaitProgress() {
            long before = done.get();
            await().atMost(TIMEOUT).until(() -> thread.isDone() || done.get() > before + 5);
            assertThat(thread).isNotDone();
        }

        @Override
        public void close() {
            stopped.set(true);
            thread.join();
        }
    }

    private final AtomicReference<Schema> build = new AtomicReference<>(Old.SCHEMA);

    @TempDir
    private Path directory;

    private LocalCluster cluster(String name, int nodes) throws IOException {
        return new LocalCluster(directory.resolve(name), NodeStarter.servers(node -> {
                    Schema schema = build.get();
                    return QuorateServer.builder(node.applications(
                                    ApplicationCatalog.builtIn().with(() -> new TableApplication(schema))))
                            .backups(new BackupSettings(
                                    List.of(directory.toString()),
                                    place -> new DirectoryArchiveStore(Path.of(place)),
                                    Optional.empty()));
                }))
                .init(nodes);
    }

    @Test
    void renamesAndDropsPassARollingUpgradeAStandbyAndARestore() throws IOException {
        Backups backups = Backups.in(directory.resolve("backups"));
        try (LocalCluster nodes = cluster("primary", 3);
                LocalCluster standby = cluster("standby", 1);
                QuorateClient client = nodes.client()) {
            for (String shard : SHARDS) {
                nodes.run("shards create " + shard + " --application bank");
                standby.run("standby create " + shard + " --application bank");
            }
            nodes.apply("routes: {bank: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}\n");
            SHARDS.forEach(shard -> nodes.run("standby attach " + shard + " " + standby.address(1)));
            TableClient older = TableClient.of(Old.SCHEMA, Router.open(client, "bank"));
            TableClient newer = TableClient.of(New.SCHEMA, Router.open(client, "bank"));
            Load up = new Load("up", key -> older.call(new Old.Transfer("ann", "zoe"), key));
            Load down = new Load("down", key -> newer.call(new New.Pay("tom", "bob"), key));
            try (up;
                    down;
                    ClusterAdmin admin = nodes.admin()) {
                Runnable progress = () -> List.of(up, down).forEach(Load::awaitProgress);
                progress.run();
                backups.create(admin);
                deploy(standby, 1, progress);
                deploy(nodes, 3, progress);
                upgrade(nodes, newer, progress);
            }
            awaitDelivery(nodes);

            assertThat(List.of(
                            balance(nodes, "ann"), balance(nodes, "zoe"), balance(nodes, "tom"), balance(nodes, "bob")))
                    .containsExactly(-up.done.get(), up.done.get(), -down.done.get(), down.done.get());
            for (String shard : SHARDS) {
                nodes.run("verify " + shard);
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(standby.digest(shard)).isEqualTo(nodes.digest(shard)));
            }
        }
        restore(backups);
    }

    private void deploy(LocalCluster nodes, int count, Runnable progress) throws IOException {
        build.set(New.SCHEMA);
        for (int node = 1; node <= count; node++) {
            nodes.stop(node);
            nodes.start(node);
            progress.run();
        }
    }

    /** The first shard is at version 3 while the second is still at version 1. */
    private static void upgrade(LocalCluster nodes, TableClient bank, Runnable progress) {
        for (String shard : SHARDS) {
            nodes.eventually("shards upgrade " + shard + " --apply-version 2");
            progress.run();
            if (shard.equals("low")) {
                assertThat(nodes.expect(ExitCode.REFUSED, "shards upgrade low").err())
                        .contains("version 3 drops outbox mails, which still has pending events");
            }
            bank.deliver(MAILS, event -> {});
            nodes.eventually("shards upgrade " + shard);
            progress.run();
            assertThat(nodes.run("tables scan bank wallets")).contains("balance", "ann", "zoe");
        }
        assertThat(nodes.run("tables list bank")).contains("wallets").doesNotContain("accounts", "visits", "mails");
    }

    private void restore(Backups backups) throws IOException {
        try (LocalCluster nodes = cluster("restored", 1);
                ClusterAdmin admin = nodes.admin();
                QuorateClient client = nodes.client()) {
            backups.restore(admin, Optional.empty(), new RestoreOptions(List.of(), true, true, true));
            assertThat(nodes.run("tables scan bank accounts")).contains("cents");
            assertThat(nodes.run("tables scan bank visits")).contains("ann", "tom");

            upgrade(nodes, TableClient.of(New.SCHEMA, Router.open(client, "bank")), () -> awaitDelivery(nodes));
            assertThat(balance(nodes, "zoe")).isPositive().isEqualTo(-balance(nodes, "ann"));
            assertThat(balance(nodes, "bob")).isPositive().isEqualTo(-balance(nodes, "tom"));
        }
    }

    private static void awaitDelivery(LocalCluster nodes) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.run("tables list bank")).contains("messages: 0 pending"));
    }

    private static long balance(LocalCluster nodes, String name) throws IOException {
        return LocalCluster.ONE_OBJECT
                .readTree(nodes.run("tables get bank wallets " + name))
                .required("balance")
                .asLong();
    }
}
