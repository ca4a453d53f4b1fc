package io.quorate.statemachine.shard.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.resource.BacklogRoom;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.slot.SlotNeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommittedLogTest {
    static final LogIdentity IDENTITY =
            new LogIdentity(new ClusterId(new UUID(1, 2)), new ShardId("s1"), Generation.FIRST);
    private static final Optional<SlotNeed> NOTHING = Optional.empty();

    @TempDir
    Path directory;

    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    /** What another member has; nothing while it does not answer. */
    private volatile List<LogEntry> other = List.of();

    private final AtomicInteger replays = new AtomicInteger();

    private final BacklogRoom room = new BacklogRoom(new HeapShares(64 << 20));

    private CommittedLog log;

    /** As a process that was killed and starts again: the last one is not closed. */
    private void begin(long checkpoint, Optional<SlotNeed> need) {
        log = new CommittedLog(
                SlotSegments.onDisk(directory.resolve("committed"), IDENTITY, executor),
                this::readFromOther,
                executor,
                room,
                replays::incrementAndGet);
        log.opened(new Lsn(checkpoint), need);
    }

    private CompletableFuture<List<LogEntry>> readFromOther(Lsn from, boolean wholeSegment) {
        List<LogEntry> there = other;
        boolean has = !there.isEmpty() && there.get(0).lsn().compareTo(from) <= 0;
        return CompletableFuture.completedFuture(
                !has
                        ? List.of()
                        : there.stream()
                                .filter(entry -> wholeSegment || entry.lsn().compareTo(from) >= 0)
                                .limit(10)
                                .toList());
    }

    @AfterEach
    void close() {
        log.close();
        executor.shutdownNow();
    }

    private static Optional<SlotNeed> need(long since, long first) {
        return Optional.of(new SlotNeed(new Lsn(since), new Lsn(first)));
    }

    private static List<LogEntry> entries(long first, long last) {
        List<LogEntry> entries = new ArrayList<>();
        for (long lsn = first; lsn <= last; lsn++) {
            LogRecord record = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("entry " + lsn));
            entries.add(new LogEntry(new Lsn(lsn), 1, lsn, record));
        }
        return entries;
    }

    private void commit(long first, long last, Optional<SlotNeed> need) {
        log.committed(need.isPresent() ? entries(first, last) : List.of(), new Lsn(last), need);
    }

    private void checkpoint(long lsn, Optional<SlotNeed> need) throws IOException {
        log.makeDurable(new Lsn(lsn));
        log.published(need);
    }

    private List<LogEntry> read(long from) throws IOException {
        return log.segments().read(new Lsn(from), new SliceLimits(10_000, 1 << 20));
    }

    private void awaitEntries(long first, long last) {
        await().untilAsserted(() -> assertThat(read(first)).isEqualTo(entries(first, last)));
    }

    private List<String> spans() throws IOException {
        Path path = directory.resolve("committed");
        if (!Files.exists(path)) {
            return List.of();
        }
        try (var found = Files.list(path)) {
            return found.map(span -> span.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void entriesAreKeptWhileASlotNeedsThem() throws IOException {
        begin(0, NOTHING);
        commit(1, 6, NOTHING);
        commit(7, 20, need(6, 7));
        commit(21, 30, need(6, 7));
        awaitEntries(7, 30);
        commit(31, 40, NOTHING);
        commit(41, 60, need(40, 41));
        awaitEntries(41, 60);
        assertThat(spans()).containsExactly("40", "6");
        checkpoint(60, need(40, 41));
        assertThat(spans()).containsExactly("40");
        commit(61, 62, NOTHING);
        checkpoint(62, NOTHING);
        assertThat(spans()).isEmpty();
    }

    @Test
    void whoAppliesTouchesNoDiskAndEntriesAreWrittenWithoutAnFsyncUntilACheckpointAsks() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        Executor nobody = task -> {};
        LogLimits limits = new LogLimits(64 << 10, Duration.ofHours(1), Duration.ofSeconds(1));
        log = new CommittedLog(
                new SlotSegments(new SimulatedSpans(disk), limits, IDENTITY, nobody),
                this::readFromOther,
                nobody,
                room,
                () -> {});
        log.opened(Lsn.ZERO, need(0, 1));
        commit(1, 1, need(0, 1));
        log.doNext(); // makes the segment
        int syncs = disk.directory("0").syncs();

        for (int lsn = 2; lsn <= 50; lsn++) {
            int steps = disk.steps();
            commit(lsn, lsn, need(0, 1));
            assertThat(disk.steps()).isEqualTo(steps);
            log.doNext();
        }

        assertThat(read(1)).isEqualTo(entries(1, 50));
        assertThat(disk.directory("0").syncs()).isEqualTo(syncs);
        log.makeDurable(new Lsn(50));
        assertThat(disk.directory("0").syncs()).isEqualTo(syncs + 1);
    }

    @Test
    void entriesThatWaitForMissingOnesCountAgainstTheNodesRoomUntilTheLogCloses() {
        BacklogRoom.Account anotherShard = room.newAccount();
        begin(10, need(0, 1));

        commit(11, 20, need(0, 1));
        assertThat(anotherShard.allows(8 << 20)).isFalse();
        commit(21, 50_000, need(0, 1));
        assertThat(anotherShard.allows(8 << 20))
                .as("10 MiB exceed the room, and are fetched later")
                .isTrue();

        commit(50_001, 50_010, need(0, 1));
        log.close();
        assertThat(anotherShard.allows(8 << 20)).isTrue();
    }

    @Test
    void aRestartGoesOnFromTheCheckpointWhateverWasThereBehindIt() throws IOException {
        begin(0, need(0, 1));
        commit(1, 25, need(0, 1));
        checkpoint(25, need(0, 1));
        commit(26, 40, need(0, 1));
        awaitEntries(1, 40);
        log.close();
        begin(25, need(0, 1));
        assertThat(read(1)).isEqualTo(entries(1, 25));
        commit(26, 50, need(0, 1));
        awaitEntries(1, 50);
    }

    /** The checkpoint knows a slot that is dropped behind it, and not the one that comes then. */
    @Test
    void aSlotThatCameBehindTheCheckpointHasAllAfterARestart() throws IOException {
        begin(0, need(0, 1));
        commit(1, 900, need(0, 500));
        checkpoint(900, need(0, 500));
        commit(901, 950, NOTHING);
        commit(951, 1000, NOTHING);
        commit(1001, 1100, need(1000, 1001));
        awaitEntries(1001, 1100);
        log.close();

        begin(900, need(0, 500));
        assertThat(read(500)).isEqualTo(entries(500, 900));
        commit(901, 949, need(0, 500));
        commit(950, 1000, NOTHING);
        commit(1001, 1120, need(1000, 1001));
        awaitEntries(1001, 1120);
        assertThat(log.problem()).isEmpty();
        checkpoint(1120, need(1000, 1001));
    }

    @Test
    void whatIsMissingComesFromAnotherMemberBeforeAnythingNew() throws IOException {
        begin(0, need(0, 1));
        commit(1, 10, need(0, 1));
        awaitEntries(1, 10);
        log.opened(new Lsn(100), need(0, 1)); // a snapshot was installed
        commit(101, 110, need(0, 1));
        assertThatThrownBy(() -> log.makeDurable(new Lsn(110)))
                .hasMessageContaining("entries up to 110")
                .hasMessageContaining("not all here yet");
        other = entries(1, 105);
        commit(111, 120, need(0, 1));
        awaitEntries(1, 120);
        commit(121, 140, need(0, 1));
        awaitEntries(1, 140);
        checkpoint(140, need(0, 1));
        assertThat(log.problem()).isEmpty();
    }

    /** Another member has the same segments, and removes what no slot needs any more. */
    @Test
    void aNewMemberBeginsWithTheSegmentThatSlotsStillNeed() throws IOException {
        other = entries(481, 620);
        begin(600, need(10, 300)); // what it was given is older than what the others still have
        commit(601, 610, need(10, 300));
        assertThat(read(600)).isEmpty();
        commit(611, 615, need(10, 500));
        awaitEntries(481, 615);
        log.opened(new Lsn(700), need(10, 650)); // and once more, from where its own files end too early
        other = entries(630, 720);
        commit(701, 710, need(10, 650));
        awaitEntries(630, 710);
    }

    @Test
    void theLastSlotMayGoWhileEntriesAreMissing() throws IOException {
        begin(100, need(10, 50));
        commit(101, 110, need(10, 50));
        commit(111, 120, NOTHING);
        checkpoint(120, NOTHING);
        commit(121, 130, need(120, 121));
        awaitEntries(121, 130);
        assertThat(spans()).containsExactly("120");
    }

    @Test
    void whatIsDamagedIsTakenFromAnotherMemberAndNothingElse() throws Exception {
        begin(0, need(0, 1));
        commit(1, 40, need(0, 1));
        checkpoint(40, need(0, 1));
        log.close();
        Path segment = directory.resolve("committed").resolve("0").resolve("00000000000000000001.wal");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[4096 + 20 * 72] ^= 1; // of entry 20 or so
        Files.write(segment, bytes);
        begin(40, need(0, 1));
        List<LogEntry> intact = read(1);
        assertThat(intact).isEqualTo(entries(1, intact.size())).hasSizeBetween(10, 30);
        await().untilAsserted(() -> assertThat(log.problem()).get().asString().contains("fetching"));
        other = entries(1, 40);
        awaitEntries(1, 40);
        assertThat(log.problem()).isEmpty();
    }

    @Test
    void aLostNewestFileIsReportedUntilAnotherMemberHasSuppliedItsEntries() throws Exception {
        begin(0, need(0, 1));
        commit(1, 40, need(0, 1));
        checkpoint(40, need(0, 1));
        log.close();
        Files.delete(directory.resolve("committed").resolve("0").resolve("00000000000000000001.wal"));
        begin(40, need(0, 1));
        await().untilAsserted(() -> assertThat(log.problem()).get().asString().contains("replication slots need"));
        other = entries(1, 40);
        awaitEntries(1, 40);
        assertThat(log.problem()).isEmpty();
    }

    /** As where the disk failed for a moment: with one member nobody else has what was lost, but the Raft log has it. */
    @Tag("integration")
    @Test
    void whatWasLostBehindTheCheckpointIsAppliedAgain() throws IOException {
        begin(0, need(0, 1));
        commit(1, 40, need(0, 1));
        checkpoint(40, need(0, 1));
        commit(41, 60, need(0, 1));
        awaitEntries(1, 60);
        log.failed(new IOException("for a moment"));
        assertThat(log.problem()).get().asString().contains("for a moment");
        commit(61, 70, need(0, 1)); // is dropped while the files are closed, or written
        awaitEntries(1, 70);
        log.failed(new IOException("and with entries on their way"));
        log.committed(entries(75, 80), new Lsn(80), need(0, 1)); // 71 to 74 were lost
        await().atMost(60, TimeUnit.SECONDS).until(() -> replays.get() == 1);
        assertThat(read(1)).isEqualTo(entries(1, 70));
        assertThatThrownBy(() -> log.makeDurable(new Lsn(80))).hasMessageContaining("not all here yet");
        log.opened(new Lsn(40), need(0, 1));
        commit(41, 90, need(0, 1));
        awaitEntries(1, 90);
        checkpoint(90, need(0, 1));
    }

    @Test
    void whoAppliesWaitsForASlowDiskUntilTheGroupCloses() throws Exception {
        begin(0, need(0, 1));
        AtomicBoolean closing = new AtomicBoolean();
        log.letGoWhen(closing::get);
        CountDownLatch disk = new CountDownLatch(1);
        CountDownLatch busy =
                new CountDownLatch(1); // else what the beginning left to do might write these entries, too
        executor.execute(() -> {
            busy.countDown();
            try {
                disk.await();
            } catch (InterruptedException ends) {
                Thread.currentThread().interrupt();
            }
        });
        busy.await();
        CompletableFuture<Void> applying = CompletableFuture.runAsync(() -> commitMebibytes(20));
        assertThatThrownBy(() -> applying.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        closing.set(true);
        applying.get(30, TimeUnit.SECONDS);
        disk.countDown();
    }

    private void commitMebibytes(int count) {
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        for (int i = 1; i <= count; i++) {
            LogRecord record = LogRecord.sessionless(EntryKind.USER, large);
            log.committed(List.of(new LogEntry(new Lsn(i), 1, 0, record)), new Lsn(i), need(0, 1));
        }
    }

    @Test
    void whatNoSlotNeedsGoes() throws IOException {
        begin(0, need(0, 1));
        commitMebibytes(140); // more than two segments
        checkpoint(140, need(0, 1));
        assertThat(log.segments().bytesFrom(new Lsn(1))).isGreaterThan(140L << 20);
        assertThat(log.segments().bytesFrom(new Lsn(141))).isZero();
        checkpoint(140, need(0, 130));
        assertThat(log.segments().read(new Lsn(1), SliceLimits.DEFAULT)).isEmpty();
        assertThat(log.segments().read(new Lsn(130), SliceLimits.DEFAULT)).isNotEmpty();
    }
}
