package io.quorate.wal.segment;

import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedEntries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** What an entry of 256 bytes costs: made, read, appended to a log that syncs nothing, and packed to be shipped. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class EntryCosts {
    private static final int SHIPPED = 1000;

    private final Bytes payload = Bytes.wrap(new byte[256]);
    private final LogRecord record = LogRecord.sessionless(EntryKind.USER, payload);
    private final Bytes encoded = record.encoded();
    private final List<LogEntry> entries = IntStream.rangeClosed(1, SHIPPED)
            .mapToObj(lsn -> new LogEntry(new Lsn(lsn), 1, 0, record))
            .toList();
    private final ShippedEntries shipped = new ShippedEntries(LogHistory.of(new UUID(1, 2)), 0, entries);

    private Path directory;
    private SegmentedLog log;

    @Setup
    public void open() throws IOException {
        directory = Files.createTempDirectory("costs");
        LogIdentity identity = new LogIdentity(new ClusterId(new UUID(1, 1)), new ShardId("costs"), Generation.FIRST);
        log = SegmentedLog.open(Directory.onDisk(directory), identity, LogLimits.DEFAULT);
    }

    @TearDown
    public void close() throws IOException {
        log.close();
        DurableFiles.deleteTree(directory);
    }

    @Benchmark
    public LogRecord encodeRecord() {
        return LogRecord.sessionless(EntryKind.USER, payload);
    }

    @Benchmark
    public LogRecord decodeRecord() {
        return LogRecord.decode(encoded, 0);
    }

    @Benchmark
    public Lsn append() throws IOException {
        return log.append(record, 1, 0, Durability.NONE);
    }

    /** The entry alone, which a shard has made before it appends it: all that {@link #append} is to allocate. */
    @Benchmark
    public LogEntry makeEntry() {
        return new LogEntry(new Lsn(1), 1, 0, record);
    }

    @Benchmark
    @OperationsPerInvocation(SHIPPED)
    public Bytes encodeShipped() {
        return shipped.encode(Compression.NONE);
    }
}
