package io.quorate.gossip.engine;

import io.quorate.gossip.replication.AwaitedReplicas;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.VersionVector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores which removed replicas are awaited. Losing the file is safe: their writes are then declined here. The event loop owns it.
 *
 * <pre>
 * version:1 deadlines:vector crc32c of the vector:8
 * </pre>
 */
final class AwaitedFile {
    private static final Logger log = LoggerFactory.getLogger(AwaitedFile.class);
    private static final int VERSION = 1;

    private final Path file;
    private final AwaitedReplicas awaited;
    private VersionVector stored = VersionVector.EMPTY;

    /** Reads the file into the core's view. */
    AwaitedFile(Path file, AwaitedReplicas awaited) {
        this.file = file;
        this.awaited = awaited;
        try {
            if (Files.exists(file)) {
                stored = decode(Bytes.wrap(Files.readAllBytes(file)));
            }
        } catch (IOException | CorruptFormatException e) {
            log.warn("cannot read {}; this replica declines the writes of removed replicas", file, e);
        }
        awaited.resume(stored);
        awaited.tick(System.currentTimeMillis());
    }

    void storeIfChanged() {
        if (!stored.equals(awaited.deadlines())) {
            stored = awaited.deadlines();
            try {
                DurableFiles.writeAtomically(file, encode(stored).buffer());
            } catch (IOException e) {
                log.warn("cannot write {}; after a restart, the writes of removed replicas may be declined", file, e);
            }
        }
    }

    static Bytes encode(VersionVector deadlines) {
        Encoder out = new Encoder().u8(VERSION);
        deadlines.writeTo(out);
        return out.u64(checksum(deadlines)).toBytes();
    }

    static VersionVector decode(Bytes bytes) {
        return Decoder.decode("the awaited replicas", bytes, in -> {
            in.version(VERSION);
            VersionVector deadlines = VersionVector.readFrom(in);
            if (in.u64() != checksum(deadlines)) {
                throw in.corrupt("its checksum is wrong");
            }
            return deadlines;
        });
    }

    private static long checksum(VersionVector deadlines) {
        Encoder out = new Encoder();
        deadlines.writeTo(out);
        return Integer.toUnsignedLong(out.toBytes().crc32c());
    }
}
