package io.quorate.gossip.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gossip.replication.LogRange;
import io.quorate.gossip.replication.LogState;
import io.quorate.gossip.replication.ReplicaSet;
import io.quorate.gossip.replication.StoredItem;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.LogCheck;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SegmentedLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaLogTest {
    private static final Origin A = new Origin(PeerId.parse("a.0000000000000001"), 0);
    private static final Origin B = new Origin(PeerId.parse("b.0000000000000002"), 0);
    private static final ReplicaSet REPLICAS = new ReplicaSet(0, List.of(A, B));
    private static final LogIdentity IDENTITY = new LogIdentity(
            ClusterId.parse("00000000-0000-4000-8000-000000000001"), new ShardId("carts"), Generation.FIRST);
    private static final LogLimits SMALL = new LogLimits(4096, Duration.ofHours(1), Duration.ofSeconds(1));
    private static final int SECTOR = 512;
    private static final Path FIXTURE = Path.of("src/test/resources/replica-log-v1");
    private static final List<List<StoredItem>> APPENDS = appends();

    private static WriteBatch batch(Origin origin, long sequence, int bytes) {
        return new WriteBatch(origin, sequence, VersionVector.EMPTY, List.of(Bytes.utf8("x".repeat(bytes))));
    }

    private static StoredItem.Marker marker(VersionVector floor) {
        return new StoredItem.Marker(REPLICAS, true, floor);
    }

    private static VersionVector both(long sequence) {
        return VersionVector.of(new Dot(A, sequence), new Dot(B, sequence));
    }

    /** Fills several segments, collects them, and fills several more. */
    private static List<List<StoredItem>> appends() {
        List<List<StoredItem>> appends = new ArrayList<>(List.of(List.of(marker(VersionVector.EMPTY))));
        for (int i = 1; i <= 12; i++) {
            appends.add(List.of(batch(A, i, 700), batch(B, i, 700)));
            if (i == 6) {
                appends.add(List.of(marker(both(6))));
            }
        }
        return appends;
    }

    private static ReplicaLog open(Directory disk) throws ReplicaLogException {
        return ReplicaLog.open(disk, IDENTITY, A, SMALL);
    }

    private static SimulatedDisk filled() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        try (ReplicaLog log = open(disk)) {
            for (List<StoredItem> items : APPENDS) {
                log.append(items);
            }
        }
        return disk;
    }

    private static List<String> segments(SimulatedDisk disk) {
        return disk.names().stream().filter(name -> name.endsWith(".wal")).toList();
    }

    private static void assertHoldsAllAboveItsFloor(ReplicaLog log) throws IOException {
        LogState state = log.state();
        List<StoredItem> replayed = new ArrayList<>();
        log.replay(state.floor(), replayed::add);
        assertThat(replayed)
                .isEqualTo(APPENDS.stream()
                        .flatMap(List::stream)
                        .filter(item -> item instanceof WriteBatch batch
                                && state.durable().covers(batch.lastDot())
                                && !state.floor().covers(batch.lastDot()))
                        .toList());
    }

    private static void assertRefused(Directory disk, ReplicaLogException.Reason reason, String message) {
        assertThatThrownBy(() -> open(disk))
                .isInstanceOfSatisfying(
                        ReplicaLogException.class, e -> assertThat(e.reason()).isEqualTo(reason))
                .hasMessageContaining(message);
    }

    @Test
    void aPowerLossAtAnyStepKeepsAllThatWasReportedDurable() throws IOException {
        int steps = filled().steps();
        for (int step = 1; step <= steps; step++) {
            SimulatedDisk disk = new SimulatedDisk();
            disk.losePowerAt(step);
            LogState reported = LogState.EMPTY;
            try (ReplicaLog log = open(disk)) {
                for (List<StoredItem> items : APPENDS) {
                    log.append(items);
                    reported = log.state();
                }
            } catch (IOException e) {
                assertThat(disk.hasPower()).as(e.toString()).isFalse();
            }
            for (int seed = 0; seed < 4; seed++) {
                SplittableRandom random = new SplittableRandom(31L * step + seed);
                SimulatedDisk found = seed == 0 ? disk.afterKill() : disk.afterPowerLoss(random);
                found.losePowerAt(Integer.MAX_VALUE);
                ReplicaLog log = open(found);
                assertThat(log.state().durable().covers(reported.durable()))
                        .as("step " + step)
                        .isTrue();
                assertThat(log.state().floor().covers(reported.floor()))
                        .as("step " + step)
                        .isTrue();
                assertHoldsAllAboveItsFloor(log);
                assertThat(open(found.afterPowerLoss(random)).state())
                        .as("what opening found is durable")
                        .isEqualTo(log.state());
            }
        }
    }

    @Test
    void anAppendThatFoundTheDiskFullCanBeRepeated() throws IOException {
        int failures = 0;
        for (int room = 0; room < 30; room++) {
            SimulatedDisk disk = new SimulatedDisk();
            ReplicaLog log = open(disk);
            disk.leaveRoomFor(room);
            for (List<StoredItem> items : APPENDS) {
                LogState before = log.state();
                try {
                    log.append(items);
                } catch (ReplicaLogException e) {
                    failures++;
                    assertThat(e.reason()).isEqualTo(ReplicaLogException.Reason.DISK_FULL);
                    assertThat(log.state()).isEqualTo(before);
                    assertHoldsAllAboveItsFloor(log);
                    disk.leaveRoomFor(Integer.MAX_VALUE);
                    log.append(items);
                }
            }
            assertThat(open(disk).state().durable()).isEqualTo(both(12));
            assertHoldsAllAboveItsFloor(open(disk));
        }
        assertThat(failures).isGreaterThan(5);
    }

    @Test
    void oneFsyncCoversTheBatchesOfAllOrigins() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        ReplicaLog log = open(disk);
        log.append(APPENDS.get(0));
        int before = disk.syncs();
        log.append(List.of(batch(A, 1, 9), batch(B, 1, 9), batch(A, 2, 9)));
        assertThat(disk.syncs()).isEqualTo(before + 1);
    }

    @Test
    void rangesHoldWhatAVectorLacksInTheOrderOfTheLog(@TempDir Path directory) throws IOException {
        try (ReplicaLog log = ReplicaLog.open(Directory.onDisk(directory), IDENTITY, A, ReplicaLog.LIMITS)) {
            List<StoredItem> items = new ArrayList<>(APPENDS.get(0));
            for (int i = 1; i <= 2000; i++) {
                items.addAll(List.of(batch(A, i, 200), batch(B, i, 200)));
            }
            log.append(items);
            VersionVector start = VersionVector.of(new Dot(A, 1500), new Dot(B, 700));
            VersionVector have = start;
            List<StoredItem> read = new ArrayList<>();
            LogRange range;
            do {
                range = log.read(have, 50_000);
                assertThat(range.batches().stream()
                                .mapToInt(WriteBatch::sizeBytes)
                                .sum())
                        .isBetween(1, 50_000);
                for (WriteBatch batch : range.batches()) {
                    read.add(batch);
                    have = have.with(batch.lastDot());
                }
            } while (range.more());
            assertThat(read)
                    .isEqualTo(items.stream()
                            .filter(item -> item instanceof WriteBatch batch && !start.covers(batch.lastDot()))
                            .toList());
            assertThat(log.read(have, 1)).isEqualTo(LogRange.EMPTY);
            assertThat(log.read(VersionVector.EMPTY, 1).batches()).containsExactly(batch(A, 1, 200));
        }
    }

    @Test
    void collectedWritesAreNeitherServedWithAGapNorMissedAtReplay() throws IOException {
        ReplicaLog log = open(filled());
        assertThat(log.sizeBytes()).isLessThan(16 * 800);
        assertThat(log.read(both(5), 1 << 20)).isEqualTo(LogRange.EMPTY);
        assertThatThrownBy(() -> log.replay(both(5), batch -> {}))
                .hasMessageContaining("the newest checkpoint holds only");
    }

    @Test
    void everyMissingSegmentIsNamed() throws IOException {
        assertThat(segments(filled())).hasSizeGreaterThan(2);
        for (String name : segments(filled())) {
            SimulatedDisk disk = filled();
            disk.delete(name);
            assertRefused(disk, ReplicaLogException.Reason.DAMAGED, "missing");
        }
    }

    @Test
    void aScrubFindsAFlippedBitAndASalvageLosesOnlyItsBatch() throws IOException {
        SimulatedDisk disk = filled();
        List<WriteBatch> all = new ArrayList<>();
        ReplicaLog.readIntact(disk, all::add);
        LogCheck.scrub(disk, bytes -> {});
        String name = segments(disk).get(0);
        disk.flip(name, new String(disk.contentOf(name), StandardCharsets.ISO_8859_1).indexOf("xxxx"));

        assertThatThrownBy(() -> LogCheck.scrub(disk, bytes -> {}))
                .hasMessageContaining(name)
                .matches(DiskErrors::isDamage);
        List<WriteBatch> saved = new ArrayList<>();
        assertThat(ReplicaLog.readIntact(disk, saved::add)).contains(" is damaged (" + name);
        assertThat(saved).isNotEmpty().isEqualTo(all.subList(1, all.size()));
    }

    @Test
    void aScrubSkipsASegmentThatIsPurgedMeanwhile() throws IOException {
        SimulatedDisk disk = filled();
        List<String> names = segments(disk);
        List<Long> sizes = new ArrayList<>();
        LogCheck.scrub(disk, bytes -> {
            sizes.add(bytes);
            assertThatCode(() -> disk.delete(names.get(1))).doesNotThrowAnyException();
        });
        assertThat(sizes).hasSize(names.size() - 2);
    }

    @Test
    void aFlippedBitInAnySegmentIsNamedByFileAndOffset() throws IOException {
        for (String name : segments(filled())) {
            SimulatedDisk disk = filled();
            disk.flip(name, new String(disk.contentOf(name), StandardCharsets.ISO_8859_1).indexOf("xxxx"));
            assertRefused(disk, ReplicaLogException.Reason.DAMAGED, name + " at offset");
        }
    }

    @Test
    void aLostSectorOfASyncedBatchIsNotTakenForATornWrite(@TempDir Path directory) throws IOException {
        Path segment;
        byte[] running;
        try (ReplicaLog log = ReplicaLog.open(Directory.onDisk(directory), IDENTITY, A, ReplicaLog.LIMITS)) {
            log.append(APPENDS.get(0));
            log.append(List.of(batch(A, 1, 2000)));
            log.append(List.of(batch(A, 2, 100), batch(A, 3, 2000)));
            segment = directory.resolve(Directory.onDisk(directory).names().stream()
                    .filter(name -> name.endsWith(".wal"))
                    .findFirst()
                    .orElseThrow());
            running = Files.readAllBytes(segment);
        }
        // The power fails during the last append, and the disk also loses a sector of the one before.
        String text = new String(running, StandardCharsets.ISO_8859_1);
        int lost = (text.indexOf("xxxx") / SECTOR + 1) * SECTOR;
        Arrays.fill(running, text.lastIndexOf("xxxx") / SECTOR * SECTOR, running.length, (byte) 0);
        Arrays.fill(running, lost, lost + SECTOR, (byte) 0);
        Files.write(segment, running);

        assertRefused(Directory.onDisk(directory), ReplicaLogException.Reason.DAMAGED, "was durable");
    }

    @Test
    void theLogOfAnotherOriginIsRefused() throws IOException {
        SimulatedDisk disk = filled();
        assertThatThrownBy(() -> ReplicaLog.open(disk, IDENTITY, new Origin(A.peer(), 3), SMALL))
                .hasMessageContaining("belongs to replica " + A);
    }

    @Test
    void aRecordOfANewerVersionIsRefused() throws IOException {
        SimulatedDisk disk = filled();
        try (SegmentedLog raw = SegmentedLog.open(disk, IDENTITY, SMALL)) {
            raw.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8("QGLR\2")), 0, 0, Durability.SYNC);
        }
        assertRefused(disk, ReplicaLogException.Reason.REFUSED, "has version 2");
    }

    @Test
    void theStoredLogOfVersionOneOpens(@TempDir Path directory) throws IOException {
        WriteBatch first =
                new WriteBatch(B, 5, VersionVector.of(new Dot(B, 4)), List.of(Bytes.utf8("one"), Bytes.utf8("two")));
        WriteBatch second = new WriteBatch(A, 1, VersionVector.of(new Dot(B, 6)), List.of(Bytes.utf8("three")));
        StoredItem.Marker marker =
                new StoredItem.Marker(REPLICAS.with(PeerId.parse("c.0000000000000003")), true, first.seen());
        for (String name : Directory.onDisk(FIXTURE).names()) {
            Files.copy(FIXTURE.resolve(name), directory.resolve(name));
        }
        try (ReplicaLog log = open(Directory.onDisk(directory))) {
            assertThat(log.state())
                    .isEqualTo(new LogState(Optional.of(marker), VersionVector.of(new Dot(A, 1), new Dot(B, 6))));
            assertThat(log.read(first.seen(), 1 << 20).batches()).containsExactly(first, second);
        }
    }

    @Test
    void aSegmentThatVanishesFromAnOpenLogIsNotTakenForACollectedOne() throws IOException {
        SimulatedDisk disk = filled();
        try (ReplicaLog log = open(disk)) {
            disk.delete(segments(disk).get(1));
            assertThatThrownBy(() -> log.read(log.state().floor(), 1 << 20)).hasMessageContaining("is missing from");
        }
    }
}
