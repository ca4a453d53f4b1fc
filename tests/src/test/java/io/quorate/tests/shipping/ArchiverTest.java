package io.quorate.tests.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.codahale.metrics.Counting;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.ship.ArchiveRestore;
import io.quorate.statemachine.cluster.ship.ArchiveRestore.Until;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.LeaderEpoch;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Load;
import io.quorate.tests.cluster.Shipping;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is archived, whatever becomes of the leader and of the archive. */
public class ArchiverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SLOT = "archive";

    @TempDir
    Path directory;

    /** Payloads by LSN, of all that the manifest names. */
    private static Map<Lsn, String> read(Archive archive) throws IOException {
        Map<Lsn, String> entries = new TreeMap<>();
        for (ArchivePiece piece : archive.manifest().pieces()) {
            if (piece.kind() == Kind.LOG) {
                archive.read(
                        piece,
                        record -> ShippedEntries.decode(record.payload())
                                .entries()
                                .forEach(entry -> assertThat(entries.put(
                                                entry.lsn(), entry.payload().utf8()))
                                        .as("entry %s twice", entry.lsn())
                                        .isNull()));
            }
        }
        return entries;
    }

    /** As behind a shard that was put back to an image of its disks: one history, and other entries. */
    @Tag("integration")
    @Test
    void nothingIsAddedToAnArchiveThatEndsWithAnEntryThatTheShardHasForgotten() throws IOException {
        Path place = directory.resolve("archive");
        try (InProcessCluster cluster = new InProcessCluster(
                        directory.resolve("nodes"), List.of(Ledger::new), UnaryOperator.identity());
                Shipping shipping = new Shipping(cluster)) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            Archive.PieceWriter forgotten = Archive.open(new DirectoryArchiveStore(place), shard.shard(), Ledger.NAME)
                    .begin(Kind.LOG, "forgotten");
            forgotten.put(Bytes.utf8("never read"));
            forgotten.finish(new Archive.Content(
                    new Lsn(1), new Lsn(1), 7, 7, leader.shipping().standing().history()));

            archiveTo(place, leader);

            awaitProblem(shipping, shard, "its entry 1 is another one here");
            assertThat(leader.metrics()
                            .getGauges()
                            .get("quorate.archive.problems;shard=s1;slot=archive")
                            .getValue())
                    .isEqualTo(1);
            assertThat(leader.metrics().getNames()).contains("quorate.archive.age.seconds;shard=s1;slot=archive");
        }
    }

    @Tag("integration")
    @Test
    void aMomentIsFoundBehindADayWithoutALeaderAndAClockThatWentBackByAnHour() throws IOException {
        Path place = directory.resolve("archive");
        ArchiveStore store = new DirectoryArchiveStore(place);
        AtomicLong hoursAhead = new AtomicLong();
        InstantSource clock = () -> Instant.now().plus(Duration.ofHours(hoursAhead.get()));
        try (InProcessCluster cluster = new InProcessCluster(
                        directory.resolve("nodes"), List.of(Ledger::new), config -> config.withWallClock(clock));
                Shipping shipping = new Shipping(cluster)) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            archiveTo(place, cluster.leader(shard));
            Lsn good = archived(shipping, cluster.leader(shard));
            cluster.stop("n1");
            hoursAhead.set(24);
            Instant shortlyBefore = clock.instant().minusSeconds(60);
            cluster.start("n1");
            Lsn nonsense = archived(shipping, cluster.leader(shard));
            hoursAhead.set(23);
            archived(shipping, cluster.leader(shard));

            ArchiveManifest manifest = Archive.find(store).orElseThrow().manifest();
            Until until = Until.END.orAt(shortlyBefore, manifest);
            assertThat(until.lsn()).isGreaterThanOrEqualTo(good).isLessThan(nonsense);
            assertThat(manifest.pieces())
                    .as("by cluster time alone all would be restored")
                    .allMatch(piece -> piece.toMillis() < until.millis());
        }
    }

    private static Lsn archived(Shipping shipping, ManagedShard leader) {
        Lsn lsn = append(leader, "entry");
        await().atMost(PATIENCE)
                .until(() -> shipping.progress(leader.descriptor(), SLOT)
                        .filter(now -> now.applied().compareTo(lsn) >= 0)
                        .isPresent());
        return lsn;
    }

    /** Puts the archive in reach, and says where. */
    private Path mount() throws IOException {
        return link(Files.createDirectories(directory.resolve("volume/archive")).getParent())
                .resolve("archive");
    }

    /** No directory: nothing can be written there. */
    private void unmount() throws IOException {
        link(Files.createFile(directory.resolve("nothing")));
    }

    /** In one step. */
    private Path link(Path target) throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), target);
        return Files.move(link, directory.resolve("mount"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void awaitArchived(ArchiveStore store, Load load) {
        Lsn last = Collections.max(load.acknowledged().keySet());
        await("the last entry is archived")
                .atMost(PATIENCE)
                .until(() -> Archive.find(store).orElseThrow().manifest().end().compareTo(last) >= 0);
    }

    private static void archiveTo(Path place, ManagedShard leader) {
        archiveTo(place, leader, "flush=1");
    }

    private static void archiveTo(Path place, ManagedShard leader, String settings) {
        LeaderEpoch epoch = new LeaderEpoch(leader);
        epoch.join(leader.raiseVersions(new LogVersions(VersionSupport.SLOTS, 1), PATIENCE));
        String target = "archive:" + place + " " + settings;
        epoch.join(leader.changeSlot(new SlotCommand(Operation.CREATE, SLOT, Lsn.ZERO, 0, target, false), PATIENCE));
    }

    @Test
    void everyAcknowledgedEntryIsArchivedOnceOverFailoversAndOutagesOfTheArchive() throws IOException {
        Path place = mount();
        ArchiveStore store = new DirectoryArchiveStore(place);
        try (InProcessCluster cluster =
                new InProcessCluster(directory.resolve("nodes"), List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(3, "s1", Ledger.NAME);
            LeaderEpoch.repeat(() -> archiveTo(place, cluster.leader(shard)));
            try (Shipping shipping = new Shipping(cluster);
                    QuorateClient client = cluster.client(UnaryOperator.identity());
                    Load load = Load.start(client.shard(shard.shard()), 4, 100)) {
                load.awaitMore(200);
                await("something is archived")
                        .atMost(PATIENCE)
                        .until(() -> Archive.find(store).isPresent());
                unmount();
                await("the outage is told")
                        .atMost(PATIENCE)
                        .until(() -> shipping.progress(shard, SLOT)
                                .flatMap(ShipProgress::problem)
                                .isPresent());
                load.awaitMore(200);
                String leader = cluster.awaitLeader(shard);
                cluster.stop(leader);
                load.awaitMore(200);
                mount();
                cluster.start(leader);
                load.awaitMore(200);
                load.stop();
                awaitArchived(store, load);
                assertThat(read(Archive.find(store).orElseThrow())).containsAllEntriesOf(load.acknowledged());
            }
        }
    }

    @Tag("integration")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEmptyMountPointIsNotTakenForANewArchiveAlsoNotByTheNextSender(boolean begunByAnother) throws IOException {
        Path place = mount();
        try (InProcessCluster cluster =
                new InProcessCluster(directory.resolve("nodes"), List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            archiveTo(place, leader);
            if (begunByAnother) {
                archiveUnconfirmed(place, leader);
            }
            Lsn created = leader.status().applied();
            Lsn last;
            try (Shipping shipping = new Shipping(cluster)) {
                await("a confirmation")
                        .atMost(PATIENCE)
                        .until(() -> leader.status().applied().compareTo(created) > 0);
                link(Files.createDirectory(directory.resolve("empty")));
                last = append(leader, "meanwhile");
                awaitProblem(shipping, shard, "is gone");
                assertThat(new DirectoryArchiveStore(place).list(""))
                        .as("left by the attempt")
                        .isEmpty();
            }
            try (Shipping shipping = new Shipping(cluster)) {
                awaitProblem(shipping, shard, "is gone");
                mount();
                await().atMost(PATIENCE)
                        .until(() -> leader.slots().get(0).slot().confirmed().equals(last));
            }
            assertThat(read(Archive.find(new DirectoryArchiveStore(place)).orElseThrow()))
                    .containsEntry(last, "meanwhile");
        }
    }

    @Tag("integration")
    @Test
    void aNewArchiveIsWrittenAtOnceSoThatAnEmptyMountPointIsNoticedBeforeTheFirstFlush() throws IOException {
        Path place = mount();
        try (InProcessCluster cluster =
                new InProcessCluster(directory.resolve("nodes"), List.of(Ledger::new), UnaryOperator.identity())) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            archiveTo(place, leader, "flush=3600");
            Lsn created = leader.status().applied();
            try (Shipping shipping = new Shipping(cluster)) {
                await("a confirmation")
                        .atMost(PATIENCE)
                        .until(() -> leader.status().applied().compareTo(created) > 0);
                assertThat(shipping.progress(shard, SLOT).orElseThrow().applied())
                        .isEqualTo(created);
            }
            link(Files.createDirectory(directory.resolve("empty")));
            try (Shipping shipping = new Shipping(cluster)) {
                awaitProblem(shipping, shard, "is gone");
            }
        }
    }

    @Tag("integration")
    @Test
    void aLeaderThatLosesItsMajorityArchivesWhatItHasAcknowledged() throws IOException {
        Path place = mount();
        try (InProcessCluster cluster = new InProcessCluster(
                        directory.resolve("nodes"), List.of(Ledger::new), UnaryOperator.identity());
                Shipping shipping = new Shipping(cluster)) {
            ShardDescriptor shard = cluster.found(2, "s1", Ledger.NAME);
            LeaderEpoch.repeat(() -> archiveTo(place, cluster.leader(shard), "flush=3600"));
            await().atMost(PATIENCE)
                    .until(() -> shipping.progress(shard, SLOT)
                            .filter(now ->
                                    now.problem().isEmpty() && now.applied().value() > 0)
                            .isPresent());
            Lsn last = append(cluster.leader(shard), "last");

            cluster.stop(cluster.awaitLeader(shard).equals("n1") ? "n2" : "n1");

            await().atMost(PATIENCE)
                    .until(() -> read(Archive.find(new DirectoryArchiveStore(place))
                                    .orElseThrow())
                            .containsKey(last));
        }
    }

    /** As a leader that archives the first entry and ends before it can confirm that. */
    private static void archiveUnconfirmed(Path place, ManagedShard leader) throws IOException {
        Lsn lsn = new Lsn(1);
        ShippedEntries first = leader.shipping()
                .shipped(
                        0,
                        leader.shipping()
                                .tail(lsn, new SliceLimits(1, 1), PATIENCE)
                                .join()
                                .entries());
        long time = first.entries().get(0).timestampMillis();
        Archive.PieceWriter writer = Archive.open(
                        new DirectoryArchiveStore(place), leader.descriptor().shard(), Ledger.NAME)
                .begin(Kind.LOG, "first");
        writer.put(LogRecord.sessionless(EntryKind.SHIPPED, first.encode(Compression.NONE))
                .encoded());
        writer.finish(new Archive.Content(lsn, lsn, time, time, first.history()));
    }

    /** Its entry is so large that a confirmation alone, counted as the average of its segment, is above the bound. */
    @Tag("integration")
    @Test
    void aboveItsBacklogOnlyThatShardRefusesAppendsUntilTheArchiveHasCaughtUpOrIsPaused() throws IOException {
        Path place = mount();
        unmount();
        try (InProcessCluster cluster = new InProcessCluster(
                        directory.resolve("nodes"), List.of(Ledger::new), UnaryOperator.identity());
                Shipping shipping = new Shipping(cluster)) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ShardDescriptor other = cluster.openEverywhere("s2", Ledger.NAME, List.of(cluster.peer("n1")));
            ManagedShard leader = cluster.leader(shard);
            archiveTo(place, leader, "flush=3600 backlog=1000");
            Lsn large = append(leader, "x".repeat(200_000));

            awaitBackPressure(leader);
            append(cluster.leader(other), "another shard");
            leader.changeSlot(SlotCommand.of(Operation.PAUSE, SLOT), PATIENCE).join();
            await().atMost(PATIENCE).until(() -> offer(leader, "paused") instanceof Committed);
            leader.changeSlot(SlotCommand.of(Operation.RESUME, SLOT), PATIENCE).join();
            awaitBackPressure(leader);

            try (QuorateClient client = cluster.client(UnaryOperator.identity());
                    Load load = Load.start(client.shard(shard.shard()), 1, 100)) {
                Counting refused = leader.metrics()
                        .getCounters((name, metric) -> name.contains("archive_behind"))
                        .values()
                        .iterator()
                        .next();
                long before = refused.getCount();
                await("a client tries again").atMost(PATIENCE).until(() -> refused.getCount() > before + 1);
                mount();
                load.awaitMore(1);
            }
            assertThat(shipping.progress(shard, SLOT).orElseThrow().applied()).isGreaterThanOrEqualTo(large);
        }
    }

    private static void awaitBackPressure(ManagedShard leader) {
        await().atMost(PATIENCE)
                .until(() -> offer(leader, "more") instanceof Rejected rejected
                        && rejected.reason() == RejectReason.ARCHIVE_BEHIND);
    }

    private static AppendOutcome offer(ManagedShard leader, String text) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
        return leader.append(record, WriteConcern.MAJORITY, PATIENCE).join();
    }

    private static Lsn append(ManagedShard leader, String text) {
        return ((Committed) offer(leader, text)).lsn();
    }

    private static void awaitProblem(Shipping shipping, ShardDescriptor shard, String text) {
        await(text)
                .atMost(PATIENCE)
                .until(() -> shipping.progress(shard, SLOT)
                        .flatMap(ShipProgress::problem)
                        .orElse("")
                        .contains(text));
    }

    @Test
    @Tag("chaos")
    void anArchiveThatIsAwayWhileTheConsensusLogIsPurgedHoldsNoWriteBackAndMissesNoEntry() throws IOException {
        Path place = mount();
        ArchiveStore store = new DirectoryArchiveStore(place);
        try (InProcessCluster cluster =
                        new InProcessCluster(directory.resolve("nodes"), List.of(Ledger::new), SlotTest::forgetful);
                Shipping shipping = new Shipping(cluster)) {
            ShardDescriptor shard = cluster.found(1, "s1", Ledger.NAME);
            ManagedShard leader = cluster.leader(shard);
            archiveTo(place, leader);
            await("something is archived")
                    .atMost(PATIENCE)
                    .until(() -> Archive.find(store).isPresent());
            unmount();
            try (QuorateClient client = cluster.client(UnaryOperator.identity());
                    Load load = Load.start(client.shard(shard.shard()), 4, 2000)) {
                load.awaitMore(200);
                SlotTest.awaitPurged(cluster, shard, leader.status().committedIndex());
                load.stop();
                assertThat(load.unacknowledged()).isEmpty();
                await("it is tried again and again, and what waits is counted")
                        .atMost(PATIENCE)
                        .until(() -> shipping.progress(shard, SLOT)
                                .filter(now ->
                                        now.failures() >= 3 && now.problem().isPresent() && now.lagBytes() > 200 * 2000)
                                .isPresent());
                cluster.stop("n1"); // nothing is left in memory
                mount();
                cluster.start("n1");

                awaitArchived(store, load);
                Archive archive = Archive.find(store).orElseThrow();
                assertThat(read(archive)).containsAllEntriesOf(load.acknowledged());
                assertThat(digestOfRestored(archive))
                        .isEqualTo(cluster.leader(shard).digest().join().sha256());
            }
        }
    }

    private String digestOfRestored(Archive archive) throws IOException {
        try (InProcessCluster other =
                new InProcessCluster(directory.resolve("other"), List.of(Ledger::new), UnaryOperator.identity())) {
            ManagedShard restored = other.leader(other.foundStandby(1, "again", Ledger.NAME));
            new ArchiveRestore(archive, Optional.empty(), (applied, sentBytes) -> {})
                    .send(
                            restored.descriptor().shard(),
                            List.of(other.peer("n1").address()),
                            ArchiveRestore.Until.END);
            return restored.digest().join().sha256();
        }
    }
}
