package io.quorate.cli.command.backup;

import static io.quorate.cli.fixture.CommandTarget.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.fixture.NodeStarter;
import io.quorate.failover.backup.BackupListener;
import io.quorate.failover.backup.BackupResult;
import io.quorate.failover.backup.BackupSettings;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Backups of a bank on embedded nodes, with a shard on Raft and one on Paxos, while transfers go both ways. */
@Tag("integration")
class RouteBackupTest {
    record Account(String name, long cents) {}

    record Name(String name) {}

    sealed interface Call<R> extends Request<R> {}

    record Transfer(String from, String to) implements Call<Account> {}

    record Credit(String to) implements Call<Account> {}

    record Total() implements Call<Long> {}

    private static final Table<Name, Account> ACCOUNTS = Table.of("accounts", Name.class, Account.class);
    /** Accounts may be overdrawn, so the sum is zero. */
    private static final Schema BANK = Schema.builder("bank", Call.class)
            .table(ACCOUNTS)
            .command(Transfer.class, (it, state) -> {
                state.send(new Credit(it.to()));
                return add(state, it.from(), -1);
            })
            .message(Credit.class, (it, state) -> add(state, it.to(), 1))
            .queryAll(
                    Total.class,
                    (it, state) -> state.list(ACCOUNTS.all()).stream()
                            .mapToLong(Account::cents)
                            .sum(),
                    Long::sum)
            .build();

    private static final AtomicBoolean STOPPED = new AtomicBoolean();
    private static final AtomicLong TRANSFERS = new AtomicLong();
    private static final AtomicInteger RECEIPTS = new AtomicInteger();

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;
    private static QuorateClient client;
    private static ClusterAdmin admin;

    private static Account add(Writes state, String name, long cents) {
        return state.put(
                ACCOUNTS,
                new Account(
                        name,
                        state.get(ACCOUNTS, new Name(name)).map(Account::cents).orElse(0L) + cents));
    }

    /** In the place {@code adopted}, the write of the second receipt hangs until its node stops. */
    private record Place(ArchiveStore store, boolean hangs) implements ArchiveStore {
        @Override
        public boolean putIfAbsent(String name, Bytes content) throws IOException {
            if (hangs && name.contains("/receipts/") && RECEIPTS.incrementAndGet() == 2) {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException();
                }
            }
            return store.putIfAbsent(name, content);
        }

        @Override
        public Bytes get(String name) throws IOException {
            return store.get(name);
        }

        @Override
        public List<String> list(String prefix) throws IOException {
            return store.list(prefix);
        }

        @Override
        public void delete(String name) throws IOException {
            store.delete(name);
        }
    }

    private static LocalCluster cluster(String name, int count) throws IOException {
        BackupSettings settings = new BackupSettings(
                List.of(directory.toString()),
                place -> new Place(new DirectoryArchiveStore(Path.of(place)), place.endsWith("adopted")),
                Optional.empty());
        return new LocalCluster(
                        directory.resolve(name),
                        NodeStarter.servers(node -> QuorateServer.builder(node.applications(
                                        ApplicationCatalog.builtIn().with(() -> new TableApplication(BANK))))
                                .failover()
                                .backups(settings)))
                .init(count);
    }

    @BeforeAll
    static void startTransfers() throws IOException {
        nodes = cluster("nodes", 3);
        nodes.run("shards create a --application bank");
        nodes.run("shards create b --application bank --consensus paxos");
        nodes.apply("routes: {bank: {ranges: [{to: m, shard: a}, {from: m, shard: b}]}}\n");
        client = nodes.client();
        admin = nodes.admin();
        TableClient bank = TableClient.of(BANK, Router.open(client, "bank"));
        for (Transfer transfer :
                List.of(new Transfer("ann", "zoe"), new Transfer("zoe", "kim"), new Transfer("kim", "zoe"))) {
            repeat(bank, transfer);
        }
        awaitTransfers();
    }

    private static void repeat(TableClient bank, Transfer transfer) {
        if (!STOPPED.get()) {
            CompletableFuture.completedFuture(transfer)
                    .thenCompose(bank::callAsync)
                    .whenCompleteAsync((account, failure) -> {
                        TRANSFERS.addAndGet(failure == null ? 1 : 0);
                        repeat(bank, transfer);
                    });
        }
    }

    private static void awaitTransfers() {
        long before = TRANSFERS.get();
        await().atMost(TIMEOUT).until(() -> TRANSFERS.get() > before + 30);
    }

    @AfterAll
    static void stop() throws IOException {
        STOPPED.set(true);
        client.close();
        admin.close();
        nodes.close();
    }

    private static String stopLeader(String shard) {
        String leader = admin.typed().leader(new ShardId(shard)).node().value();
        try {
            nodes.stop(leader);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return leader;
    }

    /** Makes a backup, and runs an action once, when the states are fixed and none is copied yet. */
    private static Backups backUpAround(String place, Runnable action) {
        AtomicBoolean first = new AtomicBoolean(true);
        Backups backups = Backups.in(directory.resolve(place));
        assertProven(backups.withListener(new BackupListener() {
                    @Override
                    public void step(String description) {
                        if (description.startsWith("copying shard") && first.getAndSet(false)) {
                            action.run();
                        }
                    }
                })
                .create(admin));
        assertThat(first).isFalse();
        assertProven(backups.verify(Optional.empty()));
        return backups;
    }

    private static void assertProven(BackupResult result) {
        assertThat(result.warnings()).isEmpty();
        assertThat(result.backup().provenRoutes()).containsExactly("bank");
    }

    @Test
    void aBackupBeginsAgainIfAFixedStateIsLostWithItsLeader() throws IOException {
        CompletableFuture<String> stopped = new CompletableFuture<>();
        backUpAround("killed", () -> stopped.complete(stopLeader("b")));
        nodes.start(stopped.join());
        nodes.awaitHealthy();
    }

    @Test
    void aBackupDuringASplitRestoresTheExactSumWithoutAWarningOfMessages() throws IOException {
        Backups backups = backUpAround("split", () -> nodes.run("shards split a --at g --into a1,a2 --yes"));

        try (LocalCluster other = cluster("other", 1);
                ClusterAdmin otherAdmin = other.admin();
                QuorateClient otherClient = other.client()) {
            BackupResult restored =
                    backups.restore(otherAdmin, Optional.empty(), new RestoreOptions(List.of(), true, true, true));

            assertThat(restored.backup().shards()).hasSize(3);
            assertThat(restored.backup().provenRoutes()).containsExactly("bank");
            assertThat(restored.warnings()).noneMatch(warning -> warning.contains("message"));
            TableClient bank = TableClient.of(BANK, Router.open(otherClient, "bank"));
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(other.run("tables list bank")).contains("messages: 0 pending"));
            assertThat(bank.call(new Total())).isZero();
        }
    }

    @Test
    void aNewMetadataLeaderKeepsNoCopyOfAnIncompleteCut() throws IOException {
        Backups backups = Backups.in(directory.resolve("adopted"));
        nodes.run("backup create --detach " + directory.resolve("adopted"));
        await().atMost(TIMEOUT).until(() -> RECEIPTS.get() == 2);
        awaitTransfers();
        nodes.start(stopLeader("meta"));

        await().atMost(TIMEOUT).until(() -> !backups.list().isEmpty());
        assertProven(backups.verify(Optional.of(1)));
        nodes.awaitHealthy();
    }

    @Test
    void scheduledBackupsAddUpButShardsFromTwoOfThemDoNot() throws IOException {
        Path place = directory.resolve("scheduled");
        Backups backups = Backups.in(place);
        nodes.run("backup schedule " + place + " --every 1s --keep 100");
        await().atMost(TIMEOUT).until(() -> !backups.list().isEmpty());
        awaitTransfers();
        int written = backups.list().size();
        await().atMost(TIMEOUT).until(() -> backups.list().size() >= written + 2);
        nodes.run("backup schedule --remove --yes");
        List<Integer> numbers =
                backups.list().stream().map(backup -> backup.number()).toList();
        numbers.forEach(number -> assertProven(backups.verify(Optional.of(number))));
        String verify = "backup verify " + place + " --number " + numbers.get(0);
        assertThat(CommandRun.run(verify).out()).contains("the messages of [bank] add up");

        Path first = place.resolve("backup-" + numbers.get(0) + "/manifest");
        ObjectNode mixed = read(first);
        ((ArrayNode) mixed.get("shards"))
                .set(
                        0,
                        read(place.resolve("backup-" + numbers.get(numbers.size() - 1) + "/manifest"))
                                .get("shards")
                                .get(0));
        write(first, mixed);
        assertThatThrownBy(() -> backups.verify(Optional.of(numbers.get(0))))
                .hasMessageContaining("the messages of route bank do not add up");
        mixed.remove("provenRoutes");
        write(first, mixed);
        assertThat(backups.verify(Optional.of(numbers.get(0))).warnings())
                .singleElement()
                .asString()
                .contains("route bank is unproven");
    }

    private static ObjectNode read(Path manifest) throws IOException {
        String text = Files.readString(manifest);
        return (ObjectNode) Json.MAPPER.readTree(text.substring(text.indexOf('\n')));
    }

    private static void write(Path manifest, ObjectNode json) throws IOException {
        String checksum = HexFormat.of().toHexDigits(Bytes.utf8(json.toString()).crc32c());
        Files.writeString(manifest, "QUORATE-BACKUP 2 " + checksum + "\n" + json);
    }
}
