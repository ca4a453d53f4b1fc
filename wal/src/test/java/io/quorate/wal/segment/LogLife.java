package io.quorate.wal.segment;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** A log that is used at random on a simulated disk, and what must be found in it after a loss of power at any moment. */
final class LogLife {
    static final LogIdentity IDENTITY =
            new LogIdentity(new ClusterId(new UUID(1, 2)), new ShardId("orders"), Generation.FIRST);
    static final LogLimits SMALL = new LogLimits(4 << 10, Duration.ofSeconds(1), Duration.ofMillis(1));
    private static final SliceLimits SLICE = new SliceLimits(7, 2000);

    private final RandomGenerator random;
    SimulatedDisk disk = new SimulatedDisk();
    private SegmentedLog log;

    /** All that was ever handed to the log and may be in it. Its first entry is entry 1. */
    private final List<LogEntry> history = new ArrayList<>();
    /** Entries up to this one must be found. */
    private long durable;
    /** Entries from this one on must be found. */
    private long needed = 1;

    private long checkpoint;
    private long checkpointBegun;
    private long epoch = 1;
    private long time = 1_000;

    LogLife(RandomGenerator random) {
        this.random = random;
    }

    /** Without syncs in the background: they would come at no step that a seed could repeat. */
    void open() throws IOException {
        log = SegmentedLog.open(disk, IDENTITY, SMALL, new Lsn(1), neverSynced -> {});
        assertThat(log.durable()).isEqualTo(log.last());
    }

    void use(int steps) throws IOException {
        for (int i = 0; i < steps; i++) {
            step();
        }
    }

    private void step() throws IOException {
        switch (random.nextInt(20)) {
            case 0 -> {
                log.sync();
                durable = log.last().value();
            }
            case 1 -> checkpoint();
            case 2 -> truncateBefore();
            case 3 -> truncateAfter();
            case 4 -> {
                log.close();
                durable = log.last().value();
                open();
                check();
            }
            case 5 -> epoch++;
            case 7 -> {
                if (random.nextInt(4) == 0) { // the process is killed, and another one goes on
                    long written = log.last().value();
                    disk = disk.afterKill();
                    open();
                    assertThat(log.last().value()).isGreaterThanOrEqualTo(written);
                    durable = log.last().value();
                    check();
                }
            }
            case 6 -> time += random.nextInt(1500);
            default -> append();
        }
    }

    private void append() throws IOException {
        Durability durability = Durability.values()[random.nextInt(Durability.values().length)];
        LogRecord record = LogRecord.sessionless(EntryKind.USER, payload());
        history.add(new LogEntry(new Lsn(history.size() + 1), epoch, time, record));
        Lsn lsn = log.append(record, epoch, time, durability);
        assertThat(lsn.value()).isEqualTo(history.size());
        if (durability != Durability.NONE) {
            assertThat(log.last()).as("written, and so there after a kill").isEqualTo(lsn);
        }
        boolean waited = durability == Durability.GROUP_COMMIT || durability == Durability.SYNC;
        durable = waited ? lsn.value() : Math.max(durable, log.durable().value());
    }

    /** Often with zeros in it, which look like what was never written. */
    private Bytes payload() {
        byte[] payload = new byte[random.nextInt(random.nextInt(10) == 0 ? 6000 : 300)];
        if (random.nextBoolean()) {
            random.nextBytes(payload);
        }
        return Bytes.wrap(payload);
    }

    private void checkpoint() throws IOException {
        log.sync();
        durable = log.last().value();
        checkpointBegun = checkpoint + random.nextLong(log.last().value() - checkpoint + 1);
        log.checkpoint(new Lsn(checkpointBegun));
        checkpoint = checkpointBegun;
    }

    private void truncateBefore() throws IOException {
        needed = Math.max(needed, checkpoint + 1);
        log.truncateBefore(new Lsn(checkpoint + 1));
    }

    private void truncateAfter() throws IOException {
        log.sync();
        long last = Math.max(checkpoint, log.last().value() - random.nextInt(8));
        if (last + 1 < log.first().value()) {
            return;
        }
        durable = last;
        log.truncateAfter(new Lsn(last));
        forgetBehind(last);
        assertThat(log.last().value()).isEqualTo(last);
    }

    private void forgetBehind(long last) {
        history.subList((int) last, history.size()).clear();
    }

    /** Power is lost, and the log opened again; which may itself be cut short by a loss of power. */
    void losePower() throws IOException {
        disk = disk.afterPowerLoss(random);
        if (random.nextInt(4) == 0) {
            disk.losePowerAt(1 + random.nextInt(6));
            try {
                open();
            } catch (SimulatedDisk.PowerLoss again) {
                // the next opening finds what this one left
            }
            disk = disk.afterPowerLoss(random);
        }
        open();
        check();
    }

    /** What is found is what was appended, without a hole, and has all that was durable. */
    void check() throws IOException {
        long first = log.first().value();
        long last = log.last().value();
        assertThat(first).as("first entry").isLessThanOrEqualTo(needed);
        assertThat(last).as("last entry").isBetween(durable, (long) history.size());
        assertThat(log.checkpoint().value()).isIn(checkpoint, checkpointBegun);
        checkpoint = log.checkpoint().value();
        forgetBehind(last);
        assertThat(readAll(log)).isEqualTo(history.subList((int) first - 1, (int) last));
        long when = random.nextLong(time + 2);
        assertThat(log.firstAt(when))
                .isEqualTo(history.stream()
                        .skip(first - 1)
                        .filter(entry -> entry.timestampMillis() >= when)
                        .map(LogEntry::lsn)
                        .findFirst());
    }

    static List<LogEntry> readAll(SegmentedLog log) throws IOException {
        List<LogEntry> all = new ArrayList<>();
        List<LogEntry> slice = log.read(log.first(), SLICE);
        while (!slice.isEmpty()) {
            all.addAll(slice);
            slice = log.read(slice.get(slice.size() - 1).lsn().next(), SLICE);
        }
        return all;
    }
}
