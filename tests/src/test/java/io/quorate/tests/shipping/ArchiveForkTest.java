package io.quorate.tests.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.tests.cluster.Shipping;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a leader continues an archive that ends with entry 2, which may be of a branch that the shard has lost. */
@Tag("integration")
class ArchiveForkTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SLOT = "archive";
    private static final Lsn LAST = new Lsn(2);

    @TempDir
    private Path directory;

    private InProcessCluster cluster;
    private ManagedShard leader;

    @BeforeEach
    void start() {
        cluster = new InProcessCluster(directory.resolve("nodes"), List.of(Ledger::new), UnaryOperator.identity());
        leader = cluster.leader(cluster.found(1, "s1", Ledger.NAME));
        leader.raiseVersions(new LogVersions(VersionSupport.SLOTS, 1), PATIENCE).join();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void anotherEntryInPlaceOfTheOneThatCreatedTheSlotIsFound() throws IOException {
        archiveForgottenEntry();
        createSlot();
        leader = dropLog(cluster, leader, LAST);

        assertThat(archiveNext()).isPresent();
        assertThat(manifest().end()).isEqualTo(LAST);
    }

    @Test
    void aStateOfAnotherBranchIsFound() throws IOException {
        append("in its place");
        archiveState(log().get(1).checksum() + 1);
        createSlot();

        assertThat(archiveNext()).isPresent();
        assertThat(manifest().end()).isEqualTo(LAST);
    }

    @Test
    void anEntryThatCannotBeComparedIsFollowedByAStateAndNeverByTheLog() throws IOException {
        archiveForgottenEntry();
        append("in its place");
        leader = dropLog(cluster, leader, LAST);
        createSlot();

        assertThat(archiveNext()).isEmpty();
        assertThat(archiveNext()).as("the next leader").isEmpty();

        assertThat(kindsOfRestore()).containsExactly(Kind.STATE, Kind.LOG);
        assertThat(manifest().pieces())
                .noneMatch(piece -> piece.kind() == Kind.LOG && piece.first().equals(LAST.next()));
    }

    @Test
    void aLogThatEndsWithTheCreationOfItsSlotIsContinued() throws IOException {
        createSlot();
        archiveLog(log());
        leader = dropLog(cluster, leader, LAST);

        assertThat(archiveNext()).isEmpty();
        assertThat(kindsOfRestore()).containsOnly(Kind.LOG);
    }

    @Test
    void aStateOfAnEarlierReleaseAtThePositionOfItsSlotIsContinued() throws IOException {
        createSlot();
        archiveState(0);
        leader = dropLog(cluster, leader, LAST);

        assertThat(archiveNext()).isEmpty();
        assertThat(manifest().newestBase()).isEqualTo(LAST);
    }

    /** Restarts a shard's only node from a checkpoint, after which it no longer has the entry. */
    static ManagedShard dropLog(InProcessCluster nodes, ManagedShard shard, Lsn entry) {
        shard.checkpoint(PATIENCE).join();
        nodes.stop("n1");
        nodes.start("n1");
        ManagedShard restarted = nodes.leader(shard.descriptor());
        assertThatThrownBy(() -> restarted
                        .shipping()
                        .tail(entry, new SliceLimits(1, 1), PATIENCE)
                        .join())
                .hasCauseInstanceOf(LogTruncatedException.class);
        return restarted;
    }

    /** Appends an entry, runs a new archiver, and returns the fork that keeps the entry from the archive. */
    private Optional<String> archiveNext() {
        Lsn next = append("next");
        try (Shipping shipping = new Shipping(cluster)) {
            return forkIn(await().atMost(PATIENCE)
                    .until(
                            () -> shipping.progress(leader.descriptor(), SLOT),
                            now -> leader.slots().get(0).slot().confirmed().compareTo(next) >= 0
                                    || forkIn(now).isPresent()));
        }
    }

    private static Optional<String> forkIn(Optional<ShipProgress> progress) {
        return progress.flatMap(ShipProgress::problem)
                .filter(problem -> problem.contains("its entry 2 is another one here"));
    }

    private List<Kind> kindsOfRestore() throws IOException {
        ArchiveManifest manifest = manifest();
        return manifest.path(Lsn.ZERO, manifest.end(), Long.MAX_VALUE).stream()
                .map(ArchivePiece::kind)
                .toList();
    }

    private void createSlot() {
        String target = "archive:" + directory.resolve("archive") + " flush=1";
        leader.changeSlot(new SlotCommand(Operation.CREATE, SLOT, Lsn.ZERO, 0, target, false), PATIENCE)
                .join();
    }

    private Lsn append(String text) {
        return ((Committed) leader.append(StandbyPair.record(text), WriteConcern.MAJORITY, PATIENCE)
                        .join())
                .lsn();
    }

    private List<LogEntry> log() {
        return leader.shipping()
                .tail(new Lsn(1), new SliceLimits(100, 1 << 20), PATIENCE)
                .join()
                .entries();
    }

    private void archiveForgottenEntry() throws IOException {
        LogEntry shared = log().get(0);
        archiveLog(List.of(
                shared, new LogEntry(LAST, shared.epoch(), shared.timestampMillis(), StandbyPair.record("forgotten"))));
    }

    private void archiveLog(List<LogEntry> entries) throws IOException {
        Archive.PieceWriter writer = archive().begin(Kind.LOG, "earlier");
        writer.put(LogRecord.sessionless(
                        EntryKind.SHIPPED, leader.shipping().shipped(0, entries).encode(Compression.NONE))
                .encoded());
        writer.finish(new Archive.Content(
                new Lsn(1),
                LAST,
                entries.get(0).timestampMillis(),
                entries.get(1).timestampMillis(),
                history()));
    }

    private void archiveState(int checksum) throws IOException {
        List<ShippedState> parts = new ArrayList<>();
        leader.shipping().copyState(1, 1 << 20, parts::add);
        Archive.PieceWriter writer = archive().begin(Kind.STATE, "earlier");
        for (ShippedState part : parts) {
            writer.put(part.withChecksum(checksum).toRecord(Compression.NONE).encoded());
        }
        long millis = parts.get(0).copy().clusterTimeMillis();
        writer.finish(new Archive.Content(LAST, LAST, millis, millis, history()));
    }

    private LogHistory history() {
        return leader.shipping().standing().history();
    }

    private ArchiveManifest manifest() throws IOException {
        return archive().manifest();
    }

    private Archive archive() throws IOException {
        return Archive.open(
                new DirectoryArchiveStore(directory.resolve("archive")),
                leader.descriptor().shard(),
                Ledger.NAME);
    }
}
