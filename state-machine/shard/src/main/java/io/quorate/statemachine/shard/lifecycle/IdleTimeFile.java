package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.peer.IdleReading;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the idle time of all of a node's replicas over a restart, for shards whose members all stop together.
 *
 * <pre>
 * u32 length of the rest, u8 version 1, {16 group id, u64 index, u64 cluster time, u64 idle milliseconds}, u32 CRC32C of the rest
 * </pre>
 *
 * <p>The file is overwritten in place and never synced: an old, missing or damaged one only loses idle time. Thread-safe.
 */
final class IdleTimeFile {
    private static final Logger log = LoggerFactory.getLogger(IdleTimeFile.class);
    private static final int VERSION = 1;

    /** A write follows this many updates, and one more for each {@link #SHARDS_PER_UPDATE} shards. */
    private static final int UPDATES_PER_WRITE = 5;

    private static final int SHARDS_PER_UPDATE = 200;

    private final Path file;
    /** What the file held at the start. */
    private final Map<UUID, IdleReading> atStart;

    private volatile Map<UUID, IdleReading> latest = Map.of();
    private Map<UUID, IdleReading> written = Map.of();
    private int updates;
    private boolean closed;

    IdleTimeFile(Path file) {
        this.file = file;
        this.atStart = Map.copyOf(read(file));
    }

    private static Map<UUID, IdleReading> read(Path file) {
        Map<UUID, IdleReading> readings = new HashMap<>();
        if (Files.notExists(file)) {
            return readings;
        }
        try {
            Bytes content = new Decoder("IDLE", Bytes.wrap(Files.readAllBytes(file))).bytes32();
            Decoder in = new Decoder("IDLE", Decoder.verified("IDLE", content)).version(VERSION);
            while (in.remaining() > 0) {
                readings.put(in.uuid(), new IdleReading(in.u64(), in.u64(), in.u64()));
            }
        } catch (IOException | CorruptFormatException e) {
            log.info(
                    "ignoring {}; cluster time continues from the last entries and the other members: {}",
                    file,
                    e.toString());
        }
        return readings;
    }

    /** Returns the last reading of a group, from this process or the one before. */
    Optional<IdleReading> find(UUID group) {
        return Optional.ofNullable(latest.getOrDefault(group, atStart.get(group)));
    }

    /** Takes the readings of all replicas, and returns true if it is time to {@link #write}. One thread calls this once a second. */
    boolean update(Map<UUID, IdleReading> readings) {
        latest = readings;
        if (++updates < UPDATES_PER_WRITE + readings.size() / SHARDS_PER_UPDATE) {
            return false;
        }
        updates = 0;
        return true;
    }

    synchronized void write() {
        Map<UUID, IdleReading> readings = latest;
        if (closed || readings.equals(written)) {
            return;
        }
        Encoder content = new Encoder().u8(VERSION);
        readings.forEach((group, reading) -> content.uuid(group)
                .u64(reading.index())
                .u64(reading.loggedMillis())
                .u64(reading.idleMillis()));
        byte[] bytes = new Encoder().bytes32(content.checksum().view()).view().toArray();
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.write(bytes);
            out.setLength(bytes.length);
            written = readings;
        } catch (IOException e) {
            log.debug("cannot write {}", file, e);
        }
    }

    /** Writes the file for the last time. */
    synchronized void close() {
        write();
        closed = true;
    }
}
