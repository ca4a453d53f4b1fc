package io.quorate.bench.wal;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SegmentedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Measures {@link SegmentedLog} on this machine's disk.
 *
 * @param writers threads that append, each waiting for its entry to be durable
 * @param valueBytes of an entry's payload
 * @param duration of each measurement of appends
 * @param rounds how often each thing is measured, after one that does not count
 * @param logBytes of entries in the log that is read and opened
 */
public record WalBenchmark(
        int writers, int valueBytes, Duration duration, int rounds, long logBytes, Consumer<String> progress) {
    private static final LogIdentity IDENTITY =
            new LogIdentity(new ClusterId(new UUID(1, 1)), new ShardId("bench"), Generation.FIRST);
    private static final SliceLimits SLICE = new SliceLimits(10_000, 1 << 20);
    /** Zeros that the loop of records alone writes ahead, as the log does. */
    private static final int AHEAD_BYTES = 256 << 10;

    /** Leaves nothing in the directory, which is made. */
    public WalReport run(Path directory) throws IOException, InterruptedException {
        DurableFiles.createDirectories(directory);
        try {
            List<WalReport.Appends> appends = new ArrayList<>();
            for (int round = 0; round <= rounds; round++) {
                progress.accept("appends, round " + round + " of " + rounds);
                WalReport.Appends measured = appends(directory.resolve("appends-" + round));
                if (round > 0) {
                    appends.add(measured);
                }
            }
            return readAndOpen(directory.resolve("log"), appends);
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    private LogRecord record() {
        byte[] payload = new byte[valueBytes];
        Arrays.fill(payload, (byte) 'x');
        return LogRecord.sessionless(EntryKind.USER, Bytes.wrap(payload));
    }

    private WalReport.Appends appends(Path path) throws IOException, InterruptedException {
        DurableFiles.createDirectories(path);
        TracedDirectory directory = new TracedDirectory(path);
        long begin = System.nanoTime();
        long appended;
        try (SegmentedLog log = SegmentedLog.open(directory, IDENTITY, LogLimits.DEFAULT)) {
            appended = write(log);
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        double bare = appended / directory.trace().secondsToRepeat(directory.files());
        double perSync = (double) appended / directory.trace().syncs();
        int bytes = (int) Math.round(perSync * record().length());
        double unframed = unframedSyncs(directory.files(), bytes) * perSync / (duration.toNanos() / 1e9);
        DurableFiles.deleteTree(path);
        return new WalReport.Appends(appended / seconds, perSync, bare, unframed);
    }

    private long write(SegmentedLog log) throws IOException, InterruptedException {
        long end = System.nanoTime() + duration.toNanos();
        AtomicLong appended = new AtomicLong();
        ExecutorService threads = Executors.newFixedThreadPool(writers);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < writers; i++) {
                running.add(threads.submit(() -> {
                    while (System.nanoTime() < end) {
                        log.append(record(), 1, 0, Durability.GROUP_COMMIT);
                        appended.incrementAndGet();
                    }
                    return null;
                }));
            }
            for (Future<?> writer : running) {
                writer.get();
            }
            return appended.get();
        } catch (ExecutionException e) {
            throw new IOException("a writer failed: " + e.getCause().getMessage(), e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    private long unframedSyncs(Directory directory, int bytes) throws IOException {
        byte[] zeros = new byte[AHEAD_BYTES];
        byte[] content = new byte[bytes];
        Arrays.fill(content, (byte) 'x');
        long syncs = 0;
        long allocated = 0;
        try (BlockFile file = directory.create("unframed")) {
            long end = System.nanoTime() + duration.toNanos();
            for (long at = 0; System.nanoTime() < end; at += bytes) {
                if (at + bytes > allocated) {
                    file.write(zeros, 0, zeros.length, at + bytes);
                    allocated = at + bytes + zeros.length;
                }
                file.write(content, 0, bytes, at);
                file.sync();
                syncs++;
            }
        }
        return syncs;
    }

    private WalReport readAndOpen(Path path, List<WalReport.Appends> appends) throws IOException {
        DurableFiles.createDirectories(path);
        Directory directory = Directory.onDisk(path);
        progress.accept("writing a log of " + logBytes / 1_000_000 + " MB");
        List<Double> read = new ArrayList<>();
        try (SegmentedLog log = SegmentedLog.open(directory, IDENTITY, LogLimits.DEFAULT)) {
            LogRecord record = record();
            for (long bytes = 0; bytes < logBytes; bytes += record.length()) {
                log.append(record, 1, 0, Durability.NONE);
            }
            for (int pass = 0; pass <= rounds; pass++) {
                progress.accept("reading it, pass " + pass + " of " + rounds);
                long begun = System.nanoTime();
                long bytes = readAll(log);
                if (pass > 0) {
                    read.add(bytes * 1e9 / (System.nanoTime() - begun));
                }
            }
        }
        List<Double> open = new ArrayList<>();
        for (int time = 0; time < rounds; time++) {
            long begun = System.nanoTime();
            SegmentedLog log = SegmentedLog.open(directory, IDENTITY, LogLimits.DEFAULT);
            open.add((System.nanoTime() - begun) / 1e6);
            log.close();
        }
        return new WalReport(appends, read, logBytes, open);
    }

    private static long readAll(SegmentedLog log) throws IOException {
        long bytes = 0;
        Lsn next = log.first();
        List<LogEntry> slice = log.read(next, SLICE);
        while (!slice.isEmpty()) {
            for (LogEntry entry : slice) {
                bytes += entry.record().length();
            }
            next = slice.get(slice.size() - 1).lsn().next();
            slice = log.read(next, SLICE);
        }
        return bytes;
    }
}
