package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On real files. */
class SegmentedLogTest {
    @TempDir
    Path directory;

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(Directory.onDisk(directory), LogLife.IDENTITY, LogLife.SMALL);
    }

    private static LogRecord record(String text) {
        return LogRecord.sessionless(EntryKind.USER, Bytes.utf8(text));
    }

    private static void append(SegmentedLog log, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            log.append(record("entry " + i), 1, i, Durability.NONE);
        }
    }

    @Test
    void writersShareTheLogAndEachEntryIsThereOnce() throws Exception {
        int writers = 8;
        int each = 200;
        ExecutorService threads = Executors.newFixedThreadPool(writers);
        try (SegmentedLog log = open()) {
            List<Future<List<Lsn>>> running = IntStream.range(0, writers)
                    .mapToObj(writer -> threads.submit(() -> appendEach(log, writer, each)))
                    .toList();
            for (int writer = 0; writer < writers; writer++) {
                List<Lsn> lsns = running.get(writer).get();
                assertThat(lsns).isSorted();
                for (int i = 0; i < each; i++) {
                    assertThat(read(log, lsns.get(i))).isEqualTo(writer + "/" + i);
                }
            }
            assertThat(log.durable()).isEqualTo(new Lsn((long) writers * each));
        } finally {
            threads.shutdownNow();
        }
        try (SegmentedLog again = open()) {
            assertThat(LogLife.readAll(again)).hasSize(writers * each);
            assertThat(again.mended()).isEmpty();
        }
    }

    @Test
    void appendsThatComeDuringAnFsyncShareTheNextUnlessEachAsksForItsOwn() throws Exception {
        assertThat(syncsOfEightAppends(Durability.GROUP_COMMIT)).isEqualTo(2);
        assertThat(syncsOfEightAppends(Durability.SYNC)).isEqualTo(8);
    }

    private static int syncsOfEightAppends(Durability durability) throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        try (SegmentedLog log = SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL)) {
            Callable<Lsn> append = () -> log.append(record("entry"), 1, 0, durability);
            List<FutureTask<Lsn>> others = IntStream.range(0, 7)
                    .mapToObj(i -> new FutureTask<>(append))
                    .toList();
            int before = disk.syncs();
            disk.duringNextSync(() -> others.forEach(SegmentedLogTest::runUntilItWaits));
            append.call();
            for (FutureTask<Lsn> other : others) {
                assertThat(other.get(60, TimeUnit.SECONDS)).isLessThanOrEqualTo(log.durable());
            }
            return disk.syncs() - before;
        }
    }

    private static void runUntilItWaits(Runnable task) {
        Thread thread = new Thread(task);
        thread.start();
        while (thread.isAlive() && LockSupport.getBlocker(thread) == null) {
            Thread.yield();
        }
    }

    private static List<Lsn> appendEach(SegmentedLog log, int writer, int count) throws IOException {
        Lsn[] lsns = new Lsn[count];
        for (int i = 0; i < count; i++) {
            lsns[i] = log.append(record(writer + "/" + i), 1, 0, Durability.GROUP_COMMIT);
            assertThat(log.durable()).isGreaterThanOrEqualTo(lsns[i]);
        }
        return List.of(lsns);
    }

    private static String read(SegmentedLog log, Lsn lsn) throws IOException {
        return log.read(lsn, new SliceLimits(1, 1)).get(0).payload().utf8();
    }

    @Test
    void aDiskThatIsFullAtAnyWriteOfSomeRotationsLosesNothingAndGoesOnOnceThereIsRoom() throws IOException {
        for (int room = 0, rotations = 0; rotations < 3; room++) {
            SimulatedDisk disk = new SimulatedDisk();
            SegmentedLog log = SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL);
            disk.leaveRoomFor(room);
            List<LogRecord> acknowledged = new ArrayList<>();
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 10_000; i++) {
                            LogRecord record = record(i + "x".repeat(i * 97 % 400));
                            log.append(record, 1, 0, Durability.GROUP_COMMIT);
                            acknowledged.add(record);
                        }
                    })
                    .hasMessageContaining("No space left");
            disk.leaveRoomFor(Integer.MAX_VALUE);
            assertThatThrownBy(() -> append(log, 1)).hasMessageContaining("open it again");
            rotations = log.sealed().size();
            log.close();

            try (SegmentedLog again = SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL)) {
                assertThat(LogLife.readAll(again).stream().map(LogEntry::record).limit(acknowledged.size()))
                        .as("room for %d", room)
                        .isEqualTo(acknowledged);
                assertThat(read(again, again.append(record("more"), 1, 0, Durability.SYNC)))
                        .isEqualTo("more");
            }
        }
    }

    @Test
    void aTornTailIsCutAndToldOf() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        SegmentedLog log = SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL, new Lsn(1), neverSynced -> {});
        log.append(record("whole"), 1, 0, Durability.SYNC);
        log.append(record("torn"), 1, 0, Durability.ASYNC);
        String name = SegmentFormat.nameOf(1);
        disk.open(name).truncate(new String(disk.contentOf(name), StandardCharsets.ISO_8859_1).indexOf("torn"));

        try (SegmentedLog again = SegmentedLog.open(disk, LogLife.IDENTITY, LogLife.SMALL)) {
            assertThat(again.last()).isEqualTo(new Lsn(1));
            assertThat(again.mended()).singleElement().asString().contains(name);
        }
    }

    @Test
    void aSegmentEndsByTheAgeOfItsFirstEntry() throws IOException {
        long age = LogLife.SMALL.segmentAge().toMillis();
        try (SegmentedLog log = open()) {
            for (long time : new long[] {5, 4 + age, 5 + age}) {
                log.append(record("entry"), 1, time, Durability.NONE);
            }
            assertThat(log.sealed()).extracting(SealedSegment.Range::last).containsExactly(new Lsn(2));
        }
    }

    @Test
    void theFirstEntryOfATimeIsFoundThoughItsEqualsReachOverPointsOfTheIndexAndOverSegments() throws IOException {
        LogLimits large = new LogLimits(1 << 20, Duration.ofHours(1), Duration.ofMillis(1));
        List<LogEntry> entries = new ArrayList<>();
        for (int time = 2; entries.size() < 2_700; time += 2) {
            int equals = time % 3 == 0 ? 3 * SegmentContents.POINT_EVERY_BYTES / 1000 : time;
            for (int i = 0; i < equals; i++) {
                entries.add(new LogEntry(new Lsn(entries.size() + 1), 1, time, record("x".repeat(1000))));
            }
        }
        try (SegmentedLog log = SegmentedLog.open(Directory.onDisk(directory), LogLife.IDENTITY, large)) {
            log.append(entries, Durability.SYNC);
            assertThat(log.sealed()).hasSize(2);
            assertFoundByTime(log, entries, 0);
        }
        Path first = directory.resolve(SegmentFormat.nameOf(1));
        byte[] damaged = Files.readAllBytes(first);
        damaged[SegmentFormat.ENTRIES + 500] ^= 1;
        Files.write(first, damaged);

        try (SegmentedLog again = SegmentedLog.open(Directory.onDisk(directory), LogLife.IDENTITY, large)) {
            assertThatThrownBy(() -> again.firstAt(0)).isInstanceOf(SegmentDamagedException.class);
            assertFoundByTime(again, entries, 7); // behind the second point: what lies before is not read
        }
    }

    private static void assertFoundByTime(SegmentedLog log, List<LogEntry> entries, long from) throws IOException {
        long end = entries.get(entries.size() - 1).timestampMillis();
        for (long time : LongStream.rangeClosed(from, end + 1).toArray()) {
            assertThat(log.firstAt(time))
                    .as("time %d", time)
                    .isEqualTo(entries.stream()
                            .filter(entry -> entry.timestampMillis() >= time)
                            .map(LogEntry::lsn)
                            .findFirst());
        }
    }

    @Test
    void anInterruptedWriterHarmsNobody() throws IOException {
        try (SegmentedLog log = open()) {
            Thread.currentThread().interrupt();
            append(log, 300); // more than a segment
            log.checkpoint(new Lsn(200));
            log.truncateBefore(new Lsn(201));
            Lsn first = log.append(record("interrupted"), 1, 300, Durability.SYNC);
            assertThat(read(log, first)).isEqualTo("interrupted");
            assertThat(Thread.interrupted()).isTrue();
            Lsn second = log.append(record("not interrupted"), 1, 300, Durability.GROUP_COMMIT);
            assertThat(read(log, second)).isEqualTo("not interrupted");
        }
    }

    @Test
    void theLogIsClosedAndCutWhileOthersAppend() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            for (int round = 0; round < 30; round++) {
                SegmentedLog log = open();
                long kept = log.last().value();
                List<Future<Lsn>> writers = IntStream.range(0, 3)
                        .mapToObj(writer -> threads.submit(() -> appendUntilClosed(log)))
                        .toList();
                while (log.durable().value() < kept + 20) {
                    Thread.onSpinWait();
                }
                log.truncateAfter(new Lsn(kept + 10));
                while (log.durable().value() < kept + 30) {
                    Thread.onSpinWait();
                }
                log.close();
                for (Future<Lsn> writer : writers) {
                    writer.get();
                }
                try (SegmentedLog again = open()) {
                    assertThat(again.last().value()).isGreaterThanOrEqualTo(kept + 30);
                    assertThat(LogLife.readAll(again))
                            .hasSize((int) again.last().value());
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static Lsn appendUntilClosed(SegmentedLog log) {
        Lsn last = Lsn.ZERO;
        while (true) {
            try {
                last = log.append(record("more"), 1, 0, Durability.GROUP_COMMIT);
            } catch (IOException e) {
                if (e.getMessage().contains("is closed")) {
                    return last;
                }
                assertThat(e).hasMessageContaining("was taken back");
            }
        }
    }

    @Test
    void entriesWithoutAWaitBecomeDurableSoon() throws Exception {
        try (SegmentedLog log = open()) {
            Lsn lsn = log.append(record("soon"), 1, 0, Durability.ASYNC);
            await().untilAsserted(() -> assertThat(log.durable()).isEqualTo(lsn));
        }
    }

    @Test
    void replicasThatSyncDifferentlyHaveEqualSealedSegments() throws IOException {
        SimulatedDisk one = new SimulatedDisk();
        SimulatedDisk other = new SimulatedDisk();
        try (SegmentedLog first = SegmentedLog.open(one, LogLife.IDENTITY, LogLife.SMALL);
                SegmentedLog second = SegmentedLog.open(other, LogLife.IDENTITY, LogLife.SMALL)) {
            for (int i = 1; i <= 300; i++) {
                LogEntry entry = new LogEntry(new Lsn(i), i / 100, i * 10L, record("entry " + i));
                first.append(List.of(entry), Durability.NONE);
                second.append(List.of(entry), i % 3 == 0 ? Durability.SYNC : Durability.GROUP_COMMIT);
            }
        }
        assertThat(one.names()).hasSizeGreaterThan(5).isEqualTo(other.names());
        for (String name :
                SegmentFiles.list(one).subList(0, SegmentFiles.list(one).size() - 1)) {
            assertThat(one.contentOf(name)).as(name).isEqualTo(other.contentOf(name));
        }
    }

    @Test
    void entriesThatWereRemovedAreNamed() throws IOException {
        try (SegmentedLog log = open()) {
            append(log, 500);
            log.checkpoint(new Lsn(300));
            assertThatThrownBy(() -> log.truncateBefore(new Lsn(302))).hasMessageContaining("checkpoint is at 300");
            log.truncateBefore(new Lsn(301));
            assertThat(log.first().value()).isBetween(2L, 301L);
            assertThatThrownBy(() -> log.read(new Lsn(1), SliceLimits.DEFAULT))
                    .isInstanceOf(LogTruncatedException.class)
                    .hasMessageContaining("first that is available here is " + log.first());
            assertThatThrownBy(() -> log.truncateAfter(new Lsn(299))).hasMessageContaining("checkpoint is at 300");
        }
    }

    @Test
    void whatCannotFollowIsRefusedAndTheLogGoesOn() throws IOException {
        try (SegmentedLog log = open()) {
            log.append(record("first"), 5, 100, Durability.SYNC);
            assertThatThrownBy(() -> log.append(record("old"), 4, 100, Durability.SYNC))
                    .hasMessageContaining("epoch 4");
            assertThatThrownBy(() -> log.append(record("early"), 5, 99, Durability.SYNC))
                    .hasMessageContaining("time 99");
            LogEntry distant = new LogEntry(new Lsn(3), 5, 100, record("distant"));
            assertThatThrownBy(() -> log.append(List.of(distant), Durability.SYNC))
                    .hasMessageContaining("entry 3 where entry 2 comes next");
            assertThat(log.append(record("second"), 5, 100, Durability.SYNC)).isEqualTo(new Lsn(2));
        }
    }

    @Test
    void anotherShardsLogIsRefused() throws IOException {
        open().close();
        LogIdentity other = new LogIdentity(LogLife.IDENTITY.cluster(), new ShardId("other"), Generation.FIRST);
        assertThatThrownBy(() -> SegmentedLog.open(Directory.onDisk(directory), other, LogLife.SMALL))
                .hasMessageContaining("belongs to shard orders")
                .hasMessageContaining("not to shard other");
    }

    @Test
    void aMissingFileIsNoticed() throws IOException {
        try (SegmentedLog log = open()) {
            append(log, 500);
        }
        List<String> names = Directory.onDisk(directory).names();
        Files.delete(directory.resolve(names.get(1)));
        assertThatThrownBy(this::open).hasMessageContaining(names.get(2)).hasMessageContaining("a file is missing");
    }
}
