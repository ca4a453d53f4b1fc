package io.quorate.wal.stripe.chunk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.chunk.ChunkException.Problem;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChunkStoreTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final ChunkFile FILE = new ChunkFile(GROUP, new Lsn(7), 3, new Lsn(9), 4096);
    private static final int STRIPES = 5;

    private static ChunkFrame frame(ChunkFile file, long stripe) {
        int length = stripe == STRIPES - 1 ? 128 : file.chunkBytes();
        byte[] frame = new byte[ChunkFrame.HEADER_BYTES + length];
        new Random(stripe).nextBytes(frame);
        return ChunkFrame.seal(frame, length, file, new ChunkFrame.Part(stripe, 2, 3 * length));
    }

    private static void write(SimulatedDisk disk) throws ChunkException {
        ChunkStore store = new ChunkStore(GROUP, disk, new ReentrantReadWriteLock());
        long there = store.handle(ChunkRequest.of(Operation.BEGIN, FILE, 0)).longAt(0);
        for (long stripe = there; stripe < STRIPES; stripe++) {
            store.handle(ChunkRequest.of(Operation.WRITE, FILE, frame(FILE, stripe)));
        }
        store.handle(ChunkRequest.of(Operation.FINISH, FILE, STRIPES));
    }

    private static Bytes read(ChunkStore store, ChunkFile file, long stripe) throws ChunkException {
        return ChunkFrame.check(store.handle(ChunkRequest.of(Operation.READ, file, stripe)), file, stripe)
                .chunk();
    }

    private static void assertProblem(Problem problem, org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        ChunkException.class, e -> assertThat(e.problem()).isEqualTo(problem));
    }

    /** @return steps of the disk */
    private static int losePowerAt(int step, int seed, boolean lies) throws ChunkException {
        SimulatedDisk disk = new SimulatedDisk();
        disk.losePowerAt(step);
        if (lies) {
            disk.lie();
        }
        boolean finished = false;
        try {
            write(disk);
            finished = true;
        } catch (ChunkException e) {
            assertThat(e).hasCauseInstanceOf(SimulatedDisk.PowerLoss.class);
        }
        SimulatedDisk found = disk.afterPowerLoss(new Random(seed));
        ChunkStore store = new ChunkStore(GROUP, found, new ReentrantReadWriteLock());
        List<HeldChunks> held =
                HeldChunks.decode(GROUP, store.handle(ChunkRequest.of(Operation.LIST, ChunkFile.before(GROUP), 0)));
        if (finished) {
            assertThat(held).extracting(HeldChunks::finished).containsExactly(true);
        }
        if (held.stream().anyMatch(HeldChunks::finished)) {
            for (int stripe = 0; stripe < STRIPES; stripe++) {
                assertThat(read(store, FILE, stripe))
                        .isEqualTo(frame(FILE, stripe).chunk());
            }
        }
        write(found);
        assertThat(read(store, FILE, 1)).isEqualTo(frame(FILE, 1).chunk());
        return disk.steps();
    }

    @Test
    void aFileThatCanBeReadIsWholeAfterALossOfPowerAtAnyStep() throws ChunkException {
        for (int seed = 0; seed < 50; seed++) {
            int steps = losePowerAt(Integer.MAX_VALUE, seed, false);
            for (int step = 1; step <= steps; step++) {
                losePowerAt(step, seed, false);
            }
        }
    }

    @Test
    void whoFinishesSecondDoesNotRelyOnTheFirst() throws Exception {
        for (int seed = 0; seed < 50; seed++) {
            SimulatedDisk disk = new SimulatedDisk();
            write(disk);
            String whole = disk.names().get(0);
            String part = whole.replace(".chunks", ".part");
            disk.rename(whole, part);
            disk.sync();
            disk.rename(part, whole); // the first has come so far
            new ChunkStore(GROUP, disk, new ReentrantReadWriteLock())
                    .handle(ChunkRequest.of(Operation.FINISH, FILE, STRIPES));
            assertThat(disk.afterPowerLoss(new Random(seed)).names()).containsExactly(whole);
        }
    }

    @Test
    void aDiskThatDoesNotSyncIsFoundOut() {
        assertThatThrownBy(() -> {
                    for (int seed = 0; seed < 20; seed++) {
                        losePowerAt(Integer.MAX_VALUE, seed, true);
                    }
                })
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void aChunkThatIsNotTheOneAskedForIsNotTakenForIt() throws ChunkException {
        ChunkFrame frame = frame(FILE, 2);
        assertThat(ChunkFrame.check(frame.encoded(), FILE, 2).chunk()).isEqualTo(frame.chunk());
        List<ChunkFile> others = List.of(
                new ChunkFile(new UUID(1, 3), FILE.version(), FILE.seat(), FILE.epoch(), 4096),
                new ChunkFile(GROUP, new Lsn(8), FILE.seat(), FILE.epoch(), 4096),
                new ChunkFile(GROUP, FILE.version(), 4, FILE.epoch(), 4096),
                new ChunkFile(GROUP, FILE.version(), FILE.seat(), new Lsn(10), 4096));
        for (ChunkFile other : others) {
            assertProblem(Problem.DAMAGED, () -> ChunkFrame.check(frame.encoded(), other, 2));
        }
        assertProblem(Problem.DAMAGED, () -> ChunkFrame.check(frame.encoded(), FILE, 3));
        for (int at = 0; at < frame.encoded().length(); at += at < 64 ? 1 : 501) {
            byte[] changed = frame.encoded().toArray();
            changed[at] ^= 4;
            assertProblem(Problem.DAMAGED, () -> ChunkFrame.check(Bytes.wrap(changed), FILE, 2));
        }
        assertProblem(Problem.DAMAGED, () -> ChunkFrame.check(frame.encoded().slice(0, 100), FILE, 2));
    }

    @Test
    void aFileIsNotFinishedBeforeAllOfItIsThere() throws ChunkException {
        ChunkStore store = new ChunkStore(GROUP, new SimulatedDisk(), new ReentrantReadWriteLock());
        assertProblem(Problem.MISSING, () -> store.handle(ChunkRequest.of(Operation.WRITE, FILE, frame(FILE, 0))));
        store.handle(ChunkRequest.of(Operation.BEGIN, FILE, 0));
        store.handle(ChunkRequest.of(Operation.WRITE, FILE, frame(FILE, 0)));
        store.handle(ChunkRequest.of(Operation.WRITE, FILE, frame(FILE, 2)));
        assertProblem(Problem.DAMAGED, () -> store.handle(ChunkRequest.of(Operation.FINISH, FILE, 3)));
        assertProblem(Problem.MISSING, () -> store.handle(ChunkRequest.of(Operation.READ, FILE, 0)));
        assertThat(store.handle(ChunkRequest.of(Operation.BEGIN, FILE, 0)).longAt(0))
                .isEqualTo(1);
    }

    @Test
    void filesAreListedInParts() throws ChunkException {
        SimulatedDisk disk = new SimulatedDisk();
        ChunkStore store = new ChunkStore(GROUP, disk, new ReentrantReadWriteLock());
        for (int version = 1; version <= 12; version++) {
            store.handle(ChunkRequest.of(Operation.BEGIN, new ChunkFile(GROUP, new Lsn(version), 0, Lsn.ZERO, 8), 0));
        }
        List<HeldChunks> all =
                HeldChunks.decode(GROUP, store.handle(ChunkRequest.of(Operation.LIST, ChunkFile.before(GROUP), 0)));
        assertThat(all).hasSize(12);
        List<HeldChunks> rest = HeldChunks.decode(
                GROUP, store.handle(ChunkRequest.of(Operation.LIST, all.get(4).file(), 0)));
        assertThat(rest).isEqualTo(all.subList(5, 12));
    }

    @Test
    void chunksLeaveRoomForLogs(@TempDir Path directory) throws Exception {
        NodeChunks full = new NodeChunks(directory.resolve("chunks"), Long.MAX_VALUE);
        assertThatThrownBy(() -> full.handle(ChunkRequest.of(Operation.BEGIN, FILE, 0)))
                .hasMessageContaining("no room for chunks");
        NodeChunks chunks = new NodeChunks(directory.resolve("chunks"), 0);
        ChunkRequest groups = ChunkRequest.of(Operation.GROUPS, ChunkFile.before(GROUP), 0);
        assertThat(chunks.handle(groups)).isEqualTo(Bytes.EMPTY);
        assertProblem(Problem.MISSING, () -> chunks.handle(ChunkRequest.of(Operation.READ, FILE, 0)));
        assertProblem(Problem.DISK, () -> chunks.handle(ChunkRequest.of(Operation.BEGIN, FILE, 1L << 40)));
        chunks.handle(ChunkRequest.of(Operation.BEGIN, FILE, 1));
        chunks.handle(ChunkRequest.of(Operation.WRITE, FILE, frame(FILE, 0)));
        chunks.handle(ChunkRequest.of(Operation.FINISH, FILE, 1));
        full.handle(ChunkRequest.of(Operation.REPAIR, FILE, frame(FILE, 0))); // in place
        assertProblem(Problem.DISK, () -> full.handle(ChunkRequest.of(Operation.REPAIR, FILE, frame(FILE, 1))));
        Bytes there = chunks.handle(ChunkRequest.of(Operation.READ, FILE, 0));
        assertThat(ChunkFrame.check(there, FILE, 0).chunk())
                .isEqualTo(frame(FILE, 0).chunk());
        assertThat(chunks.handle(groups).longAt(8)).isEqualTo(GROUP.getLeastSignificantBits());
        chunks.handle(ChunkRequest.of(Operation.FORGET, ChunkFile.before(GROUP), 0));
        assertThat(directory.resolve("chunks")).isEmptyDirectory();
        assertThat(Files.exists(directory)).isTrue();
    }
}
