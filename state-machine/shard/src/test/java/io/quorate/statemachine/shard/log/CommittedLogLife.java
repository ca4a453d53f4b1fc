package io.quorate.statemachine.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.io.SimulatedDisk;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.resource.BacklogRoom;
import io.quorate.wal.resource.HeapShares;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.slot.SlotNeed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * A replica's committed log on a simulated disk, used at random. Of the Raft log there is only what follows the last published checkpoint,
 * and other members answer only between a snapshot and the next checkpoint. One thread does the work of all, in an order that the seed says.
 */
final class CommittedLogLife {
    private static final LogLimits SMALL = new LogLimits(4 << 10, Duration.ofSeconds(1), Duration.ofMillis(1));
    private static final Executor NOBODY = task -> {};
    private static final int MOST_TURNS = 500;

    private final RandomGenerator random;
    private final SlotHistory history;
    private final boolean makesDurable;
    /** Of other members, on their way. */
    private final Deque<Runnable> answers = new ArrayDeque<>();

    SimulatedDisk disk = new SimulatedDisk();
    private CommittedLog log;
    private long applied;
    private long checkpoint;
    private boolean checkpointIsSnapshot;

    /** @param makesDurable false for a replica that publishes checkpoints without asking its committed log */
    CommittedLogLife(RandomGenerator random, boolean makesDurable) {
        this.random = random;
        this.history = new SlotHistory(random);
        this.makesDurable = makesDurable;
    }

    /** Starts a process that does so many things, or fewer where the disk stops. */
    void run(int steps) throws IOException {
        answers.clear();
        SlotSegments segments = new SlotSegments(new SimulatedSpans(disk), SMALL, CommittedLogTest.IDENTITY, NOBODY);
        log = new CommittedLog(segments, this::ask, NOBODY, new BacklogRoom(HeapShares.ofJvm()), () -> {});
        open();
        try {
            for (int i = 0; i < steps && disk.hasPower(); i++) {
                step();
            }
        } catch (IOException e) {
            if (disk.hasPower()) {
                throw e;
            }
        }
    }

    void losePower() {
        disk = disk.afterPowerLoss(random);
    }

    /** It was only the process that ended where the disk stopped. */
    void kill() {
        disk = disk.afterKill();
        disk.losePowerAt(Integer.MAX_VALUE);
    }

    private void open() {
        applied = checkpoint;
        log.opened(new Lsn(checkpoint), history.needAt(checkpoint));
    }

    private CompletableFuture<List<LogEntry>> ask(Lsn from, boolean wholeSegment) {
        CompletableFuture<List<LogEntry>> answer = new CompletableFuture<>();
        answers.add(() -> answer.complete(checkpointIsSnapshot ? history.answer(from, wholeSegment) : List.of()));
        return answer;
    }

    private void step() throws IOException {
        switch (random.nextInt(24)) {
            case 0 -> installSnapshot();
            case 1 -> syncInBackground();
            case 2, 3, 4, 5 -> checkpoint();
            default -> goOn();
        }
    }

    /** What other threads do, also in the middle of a checkpoint. */
    private void goOn() throws IOException {
        for (int i = random.nextInt(3); i > 0; i--) {
            if (applied == history.last()) {
                history.commit(1 + random.nextInt(4));
            }
            apply();
            work(random.nextInt(5));
        }
    }

    private void apply() {
        long before = applied;
        applied = Math.min(history.last(), applied + 1 + random.nextInt(6));
        Optional<SlotNeed> need = history.needAt(applied);
        long since = need.map(now -> now.since().value()).orElse(applied);
        log.committed(history.entries(Math.max(before, since) + 1, applied), new Lsn(applied), need);
    }

    private void work(int turns) throws IOException {
        for (int i = 0; i < turns; i++) {
            if (!log.doNext()) {
                if (answers.isEmpty()) {
                    return;
                }
                if (random.nextBoolean()) {
                    answers.remove().run();
                }
            }
        }
    }

    private void syncInBackground() throws IOException {
        Optional<SlotNeed> open = history.needAt(applied).filter(log.segments()::isOpen);
        if (open.isPresent()) {
            log.segments().sync(open.get());
        }
    }

    private void installSnapshot() {
        history.commit(1 + random.nextInt(15));
        checkpoint = history.last();
        checkpointIsSnapshot = true;
        history.commit(random.nextInt(5));
        open();
    }

    /** In the order of {@link io.quorate.statemachine.store.apply.CheckpointMaker#make}. */
    private void checkpoint() throws IOException {
        Optional<SlotNeed> need = history.needAt(applied);
        goOn();
        long position = applied;
        goOn();
        if (!makesDurable) {
            work(10); // so that it is the fsync that is missing, and not the write
        }
        if (!makesDurable || madeDurable(position)) {
            goOn();
            publish(position, need);
            if (need.isPresent() && random.nextInt(3) == 0) {
                purge(need.get());
            }
        }
    }

    private void purge(SlotNeed need) throws IOException {
        Lsn confirmed = new Lsn(need.first().value() - 1);
        if (log.eraseCommands(confirmed)) {
            assertThat(log.segments().firstCommand(Lsn.ZERO, confirmed)).isEmpty();
        }
    }

    private void publish(long position, Optional<SlotNeed> need) throws IOException {
        checkpoint = position;
        checkpointIsSnapshot = false;
        log.published(need);
    }

    private boolean madeDurable(long position) throws IOException {
        Thread.currentThread().interrupt(); // it refuses where it would wait: no other thread is there to write
        try {
            log.makeDurable(new Lsn(position));
            return true;
        } catch (IOException refused) {
            if (!String.valueOf(refused.getMessage()).contains("not all here yet")) {
                throw refused;
            }
            return false;
        } finally {
            Thread.interrupted();
        }
    }

    /** Once all is applied again a reader gets all that slots need, a checkpoint can be made, and nothing else stays on the disk. */
    void check() throws IOException {
        while (applied < history.last()) {
            apply();
            work(random.nextInt(3));
        }
        work(MOST_TURNS);
        Optional<SlotNeed> need = history.needAt(applied);
        long next = need.map(now -> now.first().value()).orElse(applied + 1);
        while (next <= applied) {
            List<LogEntry> read = log.segments().read(new Lsn(next), SliceLimits.DEFAULT);
            assertThat(read)
                    .as("a reader misses entry %d of %d; %s, checkpoint %d", next, applied, need, checkpoint)
                    .isNotEmpty()
                    .isEqualTo(history.entries(next, next + read.size() - 1));
            next += read.size();
        }
        assertThat(log.problem()).isEmpty();
        assertThat(madeDurable(applied)).as("a checkpoint can be made").isTrue();
        publish(applied, need);
        assertThat(disk.names())
                .isSubsetOf(need.map(now -> now.since().toString()).stream().toList());
    }
}
