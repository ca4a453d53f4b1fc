package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.failover.backup.Backups;
import io.quorate.failover.backup.RestoreOptions;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A build without apply version 1 is being rolled out. The metadata leader n1 still has that version, and so creates shards with it, but
 * n2 has dropped it. A shard that begins with data of version 2 must not need it.
 */
@Tag("integration")
class RestoreDuringRolloutTest {
    private static final ShardId SHARD = new ShardId("s");
    private static final ShardId COPY = new ShardId("copy");
    private static final VersionMarks FIRST = new VersionMarks(1, 1);
    private static final VersionMarks BOTH = new VersionMarks(1, 2);
    private static final VersionMarks SECOND = new VersionMarks(2, 2);

    @TempDir
    Path directory;

    private final Map<String, VersionMarks> builds = new ConcurrentHashMap<>();
    private Consensus engine;
    private LocalCluster nodes;
    private ClusterAdmin admin;

    /** Creates the shard on both nodes with a build, and writes once. */
    private void start(String consensus, boolean ownState, VersionMarks build) throws IOException {
        engine = Consensus.of(consensus);
        nodes = LocalCluster.embedded(
                directory, node -> builds.getOrDefault(node, build).application(ownState));
        nodes.startAll(2);
        admin = nodes.admin();
        admin.init(1);
        admin.typed().createShard(SHARD, VersionMarks.NAME, LossScenario.ids("n1 n2"), 2, engine);
        write(SHARD);
    }

    /** Leaves the marks {@code 12}. */
    private void startAndUpgrade(String consensus, boolean ownState) throws IOException {
        start(consensus, ownState, FIRST);
        nodes.stopAll();
        builds.putAll(Map.of("n1", BOTH, "n2", BOTH));
        nodes.startAll(2);
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> admin.typed().surveyVersions(SHARD).silent().isEmpty());
        assertThat(admin.typed().upgradeShard(SHARD, OptionalInt.of(2), false).stillNeeded())
                .isEmpty();
        write(SHARD);
        deploy(SECOND, "n2");
    }

    @AfterEach
    void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    private void deploy(VersionMarks build, String node) throws IOException {
        nodes.stop(node);
        builds.put(node, build);
        nodes.start(node);
    }

    private Lsn write(ShardId shard) {
        try (QuorateClient client = nodes.client()) {
            return ((AppendOutcome.Committed) client.shard(shard).appendAndWait(Bytes.utf8("x"))).lsn();
        }
    }

    private void awaitMarks(ShardId shard, String marks) {
        for (String node : List.of("n1", "n2")) {
            await().atMost(LocalCluster.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                ManagedShard replica = nodes.shard(node, shard);
                assertThat(replica.status().health()).as(node).isEmpty();
                assertThat(replica.query(Bytes.EMPTY, ReadConsistency.EVENTUAL, LocalCluster.TIMEOUT)
                                .join()
                                .value()
                                .utf8())
                        .as(node)
                        .isEqualTo(marks);
            });
        }
    }

    private void addSlot(String name, String target) {
        admin.typed().changeSlot(SHARD, new SlotCommand(Operation.CREATE, name, Lsn.ZERO, 0, target, false));
    }

    /** Archives the shard with one more write. */
    private Archive archive() throws IOException {
        Path place = Files.createDirectory(directory.resolve("archive"));
        addSlot("archive", "archive:" + place + " flush=1");
        Lsn last = write(SHARD);
        return await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> Archive.find(new DirectoryArchiveStore(place))
                                .filter(found -> found.manifest().end().compareTo(last) >= 0),
                        Optional::isPresent)
                .orElseThrow();
    }

    private ShardRestore restoreOf(Archive archive) {
        return new ShardRestore(admin, archive, Optional.empty(), ArchiveRestore.Until.END, (lsn, bytes) -> {});
    }

    private ShardRecord reserve(ShardRestore restore) {
        ShardRecord reserved = restore.reserve(COPY, LossScenario.ids("n1 n2"), 2, engine);
        assertThat(reserved.descriptor().applyVersion()).isOne();
        return reserved;
    }

    @ParameterizedTest
    @CsvSource({"raft, false", "paxos, true"})
    void aBackupIsRestored(String consensus, boolean ownState) throws IOException {
        startAndUpgrade(consensus, ownState);
        Backups backups = Backups.in(directory.resolve("backups"));
        backups.create(admin);
        admin.typed().removeShard(SHARD);

        backups.restore(admin, Optional.empty(), new RestoreOptions(List.of(SHARD), true, false, false));

        write(SHARD);
        awaitMarks(SHARD, "122");
    }

    @ParameterizedTest
    @CsvSource({"raft, true", "paxos, false"})
    void aRestoreThatWasReservedDuringTheRolloutFinishesAfterIt(String consensus, boolean ownState) throws IOException {
        startAndUpgrade(consensus, ownState);
        Archive archive = archive();
        await().atMost(LocalCluster.TIMEOUT).until(() -> {
            archive.reload();
            return archive.manifest().newestBase().value() > 0;
        });
        ShardRestore restore = restoreOf(archive);
        ShardRecord reserved = reserve(restore);
        deploy(SECOND, "n1");

        restore.load(reserved);
        restore.open(reserved);

        write(COPY);
        awaitMarks(COPY, "1222");
    }

    @ParameterizedTest
    @CsvSource({"raft, false", "paxos, true"})
    void aLogThatBeganAtTheNewVersionIsReplayedByThatVersion(String consensus, boolean ownState) throws IOException {
        start(consensus, ownState, SECOND);
        Archive archive = archive();
        assertThat(archive.manifest().pieces()).allMatch(piece -> piece.kind() == ArchivePiece.Kind.LOG);
        deploy(BOTH, "n1");
        ShardRestore restore = restoreOf(archive);
        ShardRecord reserved = reserve(restore);

        restore.load(reserved);
        restore.open(reserved);

        deploy(SECOND, "n2");
        write(COPY);
        awaitMarks(COPY, "222");
    }

    @ParameterizedTest
    @CsvSource({"raft, false, true", "paxos, true, true", "raft, true, false", "paxos, false, false"})
    void aNewStandbyFollowsAlsoAfterARestartWhileItWasEmpty(String consensus, boolean ownState, boolean upgraded)
            throws IOException {
        if (upgraded) {
            startAndUpgrade(consensus, ownState);
        } else {
            start(consensus, ownState, SECOND);
            deploy(BOTH, "n1");
        }
        admin.typed().createStandby(COPY, VersionMarks.NAME, LossScenario.ids("n1 n2"), 2, engine);
        deploy(SECOND, "n2");

        addSlot("standby", nodes.address("n1") + " as=" + COPY);

        write(SHARD);
        awaitMarks(COPY, upgraded ? "122" : "22");
    }
}
