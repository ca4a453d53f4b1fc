package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.tests.cluster.InProcessCluster;
import io.quorate.tests.cluster.Ledger;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.DirectoryArchiveStore;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.retry.Backoff;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotCommand.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An archive that fails as often as in an hour, without the pauses. In the package of the archiver, since no node lets them be chosen. */
@Tag("integration")
class ArchiveOutageTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SLOT = "archive";
    /** At most: no pause is shorter than half of the longest, but for the first few. */
    private static final long ATTEMPTS_IN_AN_HOUR =
            Duration.ofHours(1).toNanos() / (StandbyShippers.BACKOFF.longest() / 2) + 10;

    private static final int APPENDS_MEANWHILE = 5;

    @TempDir
    Path directory;

    private final List<LogRecord> acknowledged = new ArrayList<>();

    /** While it is away few attempts get as far as an object; that is stored then, and the answer is lost. */
    private static final class Remote implements ArchiveStore {
        private final ArchiveStore there;
        private volatile boolean away;
        private volatile int unanswered;
        private int listings;

        Remote(ArchiveStore there) {
            this.there = there;
        }

        @Override
        public boolean putIfAbsent(String name, Bytes content) throws IOException {
            boolean put = there.putIfAbsent(name, content);
            if (away) {
                unanswered++; // by the archiver's thread only
                throw new IOException("no answer");
            }
            return put;
        }

        @Override
        public List<String> list(String prefix) throws IOException {
            if (away && ++listings % 50 != 0) {
                throw new IOException("no route to host");
            }
            return there.list(prefix);
        }

        @Override
        public Bytes get(String name) throws IOException {
            return there.get(name);
        }

        @Override
        public void delete(String name) throws IOException {
            there.delete(name);
        }
    }

    @Test
    void theFailuresOfAnHourLoseNoEntryAndLeaveNothingBehind() throws IOException {
        ArchiveStore store = new DirectoryArchiveStore(directory.resolve("archive"));
        Remote remote = new Remote(store);
        try (InProcessCluster cluster =
                new InProcessCluster(directory.resolve("nodes"), List.of(Ledger::new), UnaryOperator.identity())) {
            ManagedShard leader = cluster.leader(cluster.found(1, "s1", Ledger.NAME));
            Archiver archiver = new Archiver(
                    slotOf(leader),
                    new ShippingConfig(Optional.empty(), place -> remote, Optional.empty()),
                    new Backoff(1, 1000),
                    7,
                    new ThreadOwner(),
                    new RunningArchives(any -> Optional.empty()));
            archiver.start();
            try {
                Lsn before = append(leader);
                awaitConfirmed(leader, before);
                remote.away = true;

                Lsn last = appendForAnHour(leader);

                assertThat(remote.unanswered).isPositive();
                assertThat(progress(leader).problem()).isPresent();
                assertThat(confirmed(leader)).as("the log is held").isEqualTo(before);
                assertThat(archiver.backPressure()).isPresent();
                remote.away = false;
                awaitConfirmed(leader, last);
                await().atMost(PATIENCE)
                        .until(() -> progress(leader).problem().isEmpty()
                                && archiver.backPressure().isEmpty());
            } finally {
                archiver.close();
            }
        }
        Archive archive = Archive.find(store).orElseThrow();
        assertThat(appendsIn(archive)).isEqualTo(acknowledged);
        assertThat(archive.strays()).isEmpty();
    }

    @Test
    void anIdleShardReportsTheLossOfItsArchiveUntilItReturns() throws IOException {
        Path place = directory.resolve("archive");
        try (InProcessCluster cluster =
                new InProcessCluster(directory.resolve("nodes"), List.of(Ledger::new), UnaryOperator.identity())) {
            ManagedShard leader = cluster.leader(cluster.found(1, "s1", Ledger.NAME));
            Archiver archiver = new Archiver(
                    slotOf(leader),
                    new ShippingConfig(Optional.empty(), name -> new DirectoryArchiveStore(place), Optional.empty()),
                    new Backoff(1, 1000),
                    7,
                    new ThreadOwner(),
                    new RunningArchives(any -> Optional.empty()));
            archiver.start();
            try {
                awaitConfirmed(leader, append(leader));
                Files.move(place, directory.resolve("unmounted"));
                await().atMost(PATIENCE).until(() -> progress(leader).problem().isPresent());

                Files.move(directory.resolve("unmounted"), place, StandardCopyOption.REPLACE_EXISTING);
                await().atMost(PATIENCE).until(() -> progress(leader).problem().isEmpty());
            } finally {
                archiver.close();
            }
        }
    }

    /** One entry is more than its backlog, and so waits for no other. */
    private SlotSource slotOf(ManagedShard leader) {
        String target = "archive:" + directory.resolve("archive") + " flush=1 backlog=1000";
        leader.raiseVersions(new LogVersions(VersionSupport.SLOTS, 1), PATIENCE).join();
        leader.changeSlot(new SlotCommand(Operation.CREATE, SLOT, Lsn.ZERO, 0, target, false), PATIENCE)
                .join();
        return new SlotSource(leader, SLOT, target);
    }

    private Lsn appendForAnHour(ManagedShard leader) {
        Lsn last = Lsn.ZERO;
        for (int i = 1; i <= APPENDS_MEANWHILE; i++) {
            last = append(leader);
            long failures = i * ATTEMPTS_IN_AN_HOUR / APPENDS_MEANWHILE;
            await("failure " + failures)
                    .atMost(PATIENCE)
                    .until(() -> progress(leader).failures() >= failures);
        }
        return last;
    }

    private Lsn append(ManagedShard leader) {
        LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8(acknowledged.size() + "x".repeat(10_000)));
        Committed committed = (Committed)
                leader.append(record, WriteConcern.MAJORITY, PATIENCE).join();
        acknowledged.add(record);
        return committed.lsn();
    }

    private static ShipProgress progress(ManagedShard leader) {
        return leader.shipping().progress(SLOT).orElseThrow();
    }

    private static Lsn confirmed(ManagedShard leader) {
        return leader.slots().get(0).slot().confirmed();
    }

    private static void awaitConfirmed(ManagedShard leader, Lsn lsn) {
        await("entry " + lsn + " is archived").atMost(PATIENCE).until(() -> confirmed(leader), lsn::equals);
    }

    private static List<LogRecord> appendsIn(Archive archive) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        for (ArchivePiece piece : archive.manifest().pieces()) {
            if (piece.kind() == ArchivePiece.Kind.LOG) {
                archive.read(
                        piece,
                        record -> entries.addAll(
                                ShippedEntries.decode(record.payload()).entries()));
            }
        }
        return entries.stream()
                .filter(entry -> entry.kind() == EntryKind.USER)
                .map(LogEntry::record)
                .toList();
    }
}
