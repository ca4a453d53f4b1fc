package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.recovery.ClusterRecovery;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.service.AdminException;
import io.quorate.tests.cluster.SqliteRows;
import io.quorate.topology.Consensus;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.SQLiteConfig;

/** A SQLite database keeps every row, once, through each operation that moves or rebuilds a state. */
@Tag("integration")
class SqliteShardTest {
    private static final ShardId SHARD = new ShardId("db");

    @TempDir
    Path directory;

    private final List<String> rows = new ArrayList<>();
    private LocalCluster nodes;
    private ClusterAdmin admin;
    private QuorateClient client;

    @BeforeEach
    void start() throws IOException {
        nodes = LocalCluster.embedded(directory, name -> new SqliteRows());
        nodes.startAll(4);
        admin = nodes.admin();
        admin.init(1);
        client = nodes.client();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        admin.close();
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void everyRowSurvivesEveryOperation(String name) throws Exception {
        Consensus engine = Consensus.of(name);
        // No log holds the imported row, so only a transfer of the files can bring it to another replica.
        Path existing = existingDatabase();
        admin.createShardFrom(existing, SHARD, new SqliteRows(), LossScenario.ids("n1 n2 n3"), 3, engine);
        insert(SHARD, 200);
        assertThatThrownBy(() -> admin.createShardFrom(
                        existing, SHARD, new SqliteRows(), LossScenario.ids("n1 n2 n3"), 3, engine))
                .isInstanceOf(AdminException.class);
        assertThat(admin.typed().checkpoint(SHARD).values())
                .allMatch(result -> result.reply().isPresent());
        assertRows(SHARD, "n1 n2 n3");

        admin.replacePeer(SHARD, new NodeId("n3"), nodes.address("n4"));
        nodes.stop("n2");
        insert(SHARD, 5);
        nodes.start("n2");
        assertRows(SHARD, "n1 n2 n4");
        assertThat(admin.verify(SHARD).result()).isEqualTo(ShardVerification.Result.EQUAL);

        restoreToAnEarlierEntry(engine);
        skipAnEntryThatFailedHalfway();
        ShardId promoted = promoteAStandby(engine);

        nodes.stop("n3");
        ClusterRecovery recovery = new ClusterRecovery(admin, line -> {});
        assertThat(recovery.recover(recovery.plan(Set.of(new NodeId("n3")))).failures())
                .isEmpty();
        assertRows(promoted, "n1");
    }

    @Test
    void writesWaitUntilEveryMemberHasShownItsFeatureLevel() throws IOException {
        nodes.stop("n3");
        admin.typed().createShard(SHARD, SqliteRows.NAME, LossScenario.ids("n1 n2 n3"), 3);
        try (QuorateClient hasty =
                QuorateClient.create(ClientConfig.of(nodes.address("n1")).withTimeout(Duration.ofSeconds(2)))) {
            await().atMost(LocalCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(hasty.shard(SHARD)
                                    .appendAndWait(Bytes.utf8("early"))
                                    .toString())
                            .contains("quorate shards upgrade db"));
        }
        admin.removePeer(SHARD, new NodeId("n3"));
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> admin.typed().surveyVersions(SHARD).versions().featureLevel() > 1);
        admin.addPeer(SHARD, nodes.address("n4"), Role.WITNESS);
        assertRows(SHARD, "n1 n2");
        assertThat(directory.resolve("n4/live/" + admin.find(SHARD).groupId()))
                .as("a witness opens no state")
                .doesNotExist();
    }

    private Path existingDatabase() throws Exception {
        Path existing = Files.createDirectory(directory.resolve("existing"));
        try (Connection db = new SQLiteConfig().createConnection("jdbc:sqlite:" + existing.resolve("rows.db"));
                Statement sql = db.createStatement()) {
            sql.executeUpdate(
                    "CREATE TABLE rows(text); INSERT INTO rows VALUES('imported'); CREATE TABLE ballast AS SELECT randomblob(2000000)");
        }
        rows.add("imported");
        return existing;
    }

    private void restoreToAnEarlierEntry(Consensus engine) throws IOException {
        Path place = Files.createDirectory(directory.resolve("archive"));
        addSlot("archive", "archive:" + place + " flush=1");
        awaitArchived(place, new Lsn(1));
        Lsn wanted = insert(SHARD, 5);
        List<String> then = List.copyOf(rows);
        Archive archive = awaitArchived(place, insert(SHARD, 5));
        ShardId copy = new ShardId("restored");
        ShardRestore restore = new ShardRestore(
                admin, archive, place.toString(), new ArchiveRestore.Until(wanted, Long.MAX_VALUE), (lsn, bytes) -> {});
        ShardRecord reserved = restore.reserve(copy, LossScenario.ids("n1"), 1, engine);
        restore.load(reserved);
        restore.open(reserved);
        assertThat(SqliteRows.decode(
                        client.shard(copy).queryAndWait(Bytes.EMPTY).value()))
                .containsExactlyInAnyOrderElementsOf(then);
    }

    private static Archive awaitArchived(Path place, Lsn lsn) {
        return await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> Archive.find(new DirectoryArchiveStore(place))
                                .filter(found -> found.manifest().end().compareTo(lsn) >= 0),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void skipAnEntryThatFailedHalfway() {
        CompletableFuture<AppendOutcome> outcome = client.shard(SHARD).append(Bytes.utf8(SqliteRows.POISON));
        String problem = await().atMost(LocalCluster.TIMEOUT)
                .until(() -> admin.problems(SHARD).toString(), text -> text.contains("poisoned"));
        admin.typed()
                .skipEntry(SHARD, new Lsn(Long.parseLong(problem.replaceAll("(?s).*failed at entry (\\d+).*", "$1"))));
        assertThat(((AppendOutcome.Committed) outcome.join()).result()).isEqualTo(ApplyResult.SKIPPED);
        assertRows(SHARD, "n1 n2 n4");
    }

    private ShardId promoteAStandby(Consensus engine) {
        ShardId standby = new ShardId("standby");
        admin.typed().createStandby(standby, SqliteRows.NAME, LossScenario.ids("n1 n3"), 2, engine);
        addSlot("standby", nodes.address("n1") + " as=standby");
        Lsn last = insert(SHARD, 5);
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> admin.typed().leader(standby).appliedLsn() >= last.value());
        admin.typed().promoteStandby(standby);
        assertRows(standby, "n1 n3");
        return standby;
    }

    private void addSlot(String name, String target) {
        admin.typed()
                .changeSlot(SHARD, new SlotCommand(SlotCommand.Operation.CREATE, name, Lsn.ZERO, 0, target, false));
    }

    private Lsn insert(ShardId shard, int count) {
        List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String row = "row " + rows.size();
            rows.add(row);
            outcomes.add(client.shard(shard).append(Bytes.utf8(row)));
        }
        return outcomes.stream()
                .map(outcome -> ((AppendOutcome.Committed) outcome.join()).lsn())
                .max(Lsn::compareTo)
                .orElseThrow();
    }

    private void assertRows(ShardId shard, String members) {
        Lsn last = insert(shard, 1);
        for (String node : members.split(" ")) {
            await().atMost(LocalCluster.TIMEOUT)
                    .ignoreException(AdminException.class)
                    .untilAsserted(() -> assertThat(
                                    SqliteRows.decode(admin.queryNode(nodes.address(node), shard, Bytes.EMPTY, last)))
                            .as(node)
                            .containsExactlyInAnyOrderElementsOf(rows));
        }
    }
}
