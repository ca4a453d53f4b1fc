package io.quorate.tests.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.protocol.VersionNeed;
import io.quorate.statemachine.cluster.protocol.VersionNeed.Holder;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ShardRestore;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.Consensus;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After an upgrade, the next build may drop the old apply version, unless the status says what still needs it. */
@Tag("integration")
class DroppedVersionTest {
    private static final ShardId SHARD = new ShardId("s");
    private static final VersionMarks FIRST = new VersionMarks(1, 1);
    private static final VersionMarks BOTH = new VersionMarks(1, 2);
    private static final VersionMarks SECOND = new VersionMarks(2, 2);

    @TempDir
    Path directory;

    private final Map<String, VersionMarks> builds = new ConcurrentHashMap<>();
    private Consensus engine;
    private LocalCluster nodes;
    private ClusterAdmin admin;

    /** Creates the shard on the given members at version 1, and then deploys the build with both versions. */
    private void start(String consensus, boolean ownState, String members) throws IOException {
        engine = Consensus.of(consensus);
        nodes = LocalCluster.embedded(
                directory, node -> builds.getOrDefault(node, FIRST).application(ownState));
        nodes.startAll(List.of(members.split(" ")));
        admin = nodes.admin();
        admin.init(1);
        admin.typed()
                .createShard(SHARD, VersionMarks.NAME, LossScenario.ids(members), members.split(" ").length, engine);
        write();
        deploy(BOTH, members);
    }

    @AfterEach
    void stop() throws IOException {
        admin.close();
        nodes.close();
    }

    private void deploy(VersionMarks build, String names) throws IOException {
        List<String> chosen = List.of(names.split(" "));
        nodes.stopAll(chosen);
        chosen.forEach(node -> builds.put(node, build));
        nodes.startAll(chosen);
    }

    private Lsn write() {
        try (QuorateClient client = nodes.client()) {
            return ((AppendOutcome.Committed) client.shard(SHARD).appendAndWait(Bytes.utf8("x"))).lsn();
        }
    }

    private Upgrade upgrade() {
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> admin.typed().surveyVersions(SHARD).silent().isEmpty());
        return admin.typed().upgradeShard(SHARD, OptionalInt.of(2), false);
    }

    private ManagedShard replica(String node, ShardId shard) {
        return nodes.shard(node, shard);
    }

    private void awaitMarks(ShardId shard, String names, String marks) {
        for (String node : names.split(" ")) {
            await().atMost(LocalCluster.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                ManagedShard replica = replica(node, shard);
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

    private ShardId addStandby(String name) {
        ShardId standby = new ShardId(name);
        admin.typed().createStandby(standby, VersionMarks.NAME, LossScenario.ids("n1"), 1, engine);
        addSlot(name, nodes.address("n1") + " as=" + name);
        return standby;
    }

    @ParameterizedTest
    @CsvSource({"raft, true", "paxos, false"})
    void membersRestartAndJoinWithoutTheOldVersionWhileASlotKeepsTheOldLog(String consensus, boolean ownState)
            throws IOException {
        start(consensus, ownState, "n1 n2");
        addSlot("reader", "");
        write();
        long before = admin.typed().leader(SHARD).appliedIndex();

        assertThat(upgrade().stillNeeded()).isEmpty();
        assertThat(admin.typed().versionNeeds()).isEmpty();
        try (Stream<Path> files = Files.walk(directory.resolve("n2"))) {
            String group = replica("n2", SHARD).descriptor().groupId().toString();
            assertThat(files.filter(path -> path.toString().contains(group))
                            .map(path -> path.getFileName().toString())
                            .filter(name -> name.startsWith("checkpoint."))
                            .map(name -> Long.parseLong(name.substring(name.indexOf('_') + 1))))
                    .as("the newest checkpoint, and the one to fall back to")
                    .hasSize(2)
                    .allMatch(index -> index > before);
        }
        Lsn end = new Lsn(admin.typed().leader(SHARD).appliedLsn());
        assertThat(upgrade().lsn()).as("a repetition writes nothing").contains(end);

        deploy(SECOND, "n1 n2 n3");
        write();
        admin.addPeer(SHARD, nodes.address("n3"), true);

        assertThat(replica("n3", SHARD).status().versions().applyVersion()).isEqualTo(2);
        awaitMarks(SHARD, "n1 n2 n3", "112");
        awaitMarks(addStandby("late"), "n1", "112");
    }

    @ParameterizedTest
    @CsvSource({"raft, false", "paxos, true"})
    void aMemberThatMissedTheUpgradeIsListedAndContinuesFromAnotherMembersCheckpoint(String consensus, boolean ownState)
            throws IOException {
        start(consensus, ownState, "n1 n2 n3");
        awaitMarks(SHARD, "n3", "1");
        replica("n3", SHARD).checkpoint(LocalCluster.TIMEOUT).join();
        deploy(new VersionMarks(1, 2, true), "n3");
        write();
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> replica("n3", SHARD).status().health().isPresent());

        assertThat(upgrade().stillNeeded()).containsExactly(new VersionNeed(SHARD, Holder.MEMBER, "n3", 1, 2, true));
        nodes.stop("n3");
        assertThat(admin.typed().versionNeeds())
                .containsExactly(new VersionNeed(SHARD, Holder.MEMBER, "n3", 1, 2, false));

        write();
        deploy(SECOND, "n3");
        awaitMarks(SHARD, "n3", "112");
        await("n3 answers again")
                .atMost(LocalCluster.TIMEOUT)
                .until(() -> admin.typed().versionNeeds().stream().allMatch(VersionNeed::known));
        assertThat(admin.typed().versionNeeds()).isEmpty();
        deploy(SECOND, "n3");
        write();
        awaitMarks(SHARD, "n1 n2 n3", "1122");
    }

    @ParameterizedTest
    @CsvSource({"raft, true", "paxos, false"})
    void aBuildThatDropsTheVersionTooEarlyHaltsWithTheWayOutAndLosesNothing(String consensus, boolean ownState)
            throws IOException {
        start(consensus, ownState, "n1");
        awaitMarks(SHARD, "n1", "1");
        replica("n1", SHARD).checkpoint(LocalCluster.TIMEOUT).join();
        write();

        deploy(SECOND, "n1");
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(admin.problems(SHARD).toString())
                        .contains("supports apply versions 2", "run a build that has apply version 1"));

        deploy(BOTH, "n1");
        write();
        assertThat(upgrade().stillNeeded()).isEmpty();
        deploy(SECOND, "n1");
        write();
        awaitMarks(SHARD, "n1", "1112");
    }

    @Test
    void aWitnessNeedsNoVersion() throws IOException {
        start("raft", false, "n1 n2");
        deploy(BOTH, "n3");
        write();
        admin.addPeer(SHARD, nodes.address("n3"), Role.WITNESS);

        assertThat(upgrade().stillNeeded()).isEmpty();
        deploy(SECOND, "n3");
        deploy(SECOND, "n2");
        write();

        awaitMarks(SHARD, "n1 n2", "112");
        assertThat(replica("n3", SHARD).status().health()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"raft, false", "paxos, true"})
    void standbysAndArchivesAreListedWhileTheyNeedTheOldVersion(String consensus, boolean ownState) throws IOException {
        start(consensus, ownState, "n1");
        Path place = Files.createDirectory(directory.resolve("archive"));
        addSlot("archive", "archive:" + place + " flush=1");
        ShardId standby = addStandby("behind");
        Lsn early = write();
        awaitMarks(standby, "n1", "11");
        awaitArchived(place, early);
        admin.typed().changeSlot(SHARD, SlotCommand.of(Operation.PAUSE, "behind"));

        assertThat(upgrade().stillNeeded())
                .extracting(VersionNeed::holder, VersionNeed::name, VersionNeed::oldestVersion)
                .containsExactly(tuple(Holder.STANDBY, "behind", 1), tuple(Holder.ARCHIVE, "archive", 1));
        assertThat(ClusterStatus.of(NodeModules.calls(admin).everybody()).shards())
                .allMatch(shard -> shard.isWhole());

        admin.typed().changeSlot(SHARD, SlotCommand.of(Operation.RESUME, "behind"));
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> replica("n1", standby).status().versions().applyVersion() == 2);
        Lsn last = write();
        await().atMost(LocalCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(admin.typed().versionNeeds())
                        .extracting(VersionNeed::holder)
                        .containsExactly(Holder.ARCHIVE));
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> awaitArchived(place, last).manifest().newestBase().compareTo(early) > 0);

        deploy(SECOND, "n1");
        awaitMarks(standby, "n1", "112");
        awaitMarks(restore("latest", place, ArchiveRestore.Until.END), "n1", "112");
        assertThatThrownBy(() -> restore("early", place, new ArchiveRestore.Until(early, Long.MAX_VALUE)))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("replays the log from apply version 1", "a build that has apply version 1");
    }

    private static Archive awaitArchived(Path place, Lsn lsn) {
        return await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> Archive.find(new DirectoryArchiveStore(place))
                                .filter(found -> found.manifest().end().compareTo(lsn) >= 0),
                        Optional::isPresent)
                .orElseThrow();
    }

    private ShardId restore(String name, Path place, ArchiveRestore.Until until) throws IOException {
        ShardId copy = new ShardId(name);
        ShardRestore restore =
                new ShardRestore(admin, awaitArchived(place, Lsn.ZERO), place.toString(), until, (lsn, bytes) -> {});
        ShardRecord reserved = restore.reserve(copy, LossScenario.ids("n1"), 1, engine);
        restore.load(reserved);
        restore.open(reserved);
        return copy;
    }
}
