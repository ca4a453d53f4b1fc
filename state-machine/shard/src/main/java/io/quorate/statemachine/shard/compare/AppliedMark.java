package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.store.replica.LogRun;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with the newest run that a replica has applied. After a restart the state is only as far as its checkpoint, and this tells what
 * may have been acknowledged since. It is never synced: any value that survives is true, and a torn one counts as none. Thread-safe.
 *
 * <pre>
 * u32 "QAP1", u32 length, u32 CRC32C of the run, the {@link LogRun}
 * </pre>
 */
final class AppliedMark {
    private static final Logger log = LoggerFactory.getLogger(AppliedMark.class);
    private static final int MAGIC = 0x51415031;
    private static final int HEADER_BYTES = 12;

    /** After this many updates since the last {@link #release}, only one in {@link #STRIDE} is written at once. */
    private static final int EAGER_UPDATES = 100;

    private static final int STRIDE = 16;

    private final Path file;
    private final ReentrantLock lock = new ReentrantLock();

    /** Null while the replica is idle. Guarded by the lock. */
    private FileChannel channel;

    private Optional<LogRun> unwritten = Optional.empty();
    private long updates;

    AppliedMark(Path file) {
        this.file = file;
    }

    Optional<LogRun> read() {
        try {
            Bytes all = Bytes.wrap(Files.readAllBytes(file));
            int length = all.length() < HEADER_BYTES || all.intAt(0) != MAGIC ? 0 : all.intAt(4);
            if (length > 0
                    && length <= all.length() - HEADER_BYTES
                    && all.crc32c(HEADER_BYTES, length) == all.intAt(8)) {
                return Optional.of(Decoder.decode(file.toString(), all.slice(HEADER_BYTES, length), LogRun::read));
            }
        } catch (IOException e) {
            log.debug("cannot read {}: {}", file, e.toString());
        }
        return Optional.empty();
    }

    void write(LogRun run) {
        lock.lock();
        try {
            unwritten = Optional.of(run);
            if (++updates <= EAGER_UPDATES || updates % STRIDE == 0) {
                store(run);
            }
        } finally {
            lock.unlock();
        }
    }

    private void store(LogRun run) {
        unwritten = Optional.empty();
        Bytes body = LogRun.write(new Encoder(), run).toBytes();
        ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + body.length());
        record.putInt(MAGIC).putInt(body.length()).putInt(body.crc32c()).put(body.buffer());
        try {
            if (channel == null || !channel.isOpen()) {
                channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            }
            channel.write(record.flip(), 0);
        } catch (IOException e) {
            log.debug("{} keeps an older value: {}", file, e.toString());
        }
    }

    void delete() throws IOException {
        release();
        Files.deleteIfExists(file);
        DurableFiles.syncDirectory(file.getParent());
    }

    /** Brings the file up to date and closes it until the next write, unless a write is in progress. */
    void release() {
        if (!lock.tryLock()) {
            return;
        }
        try {
            updates = 0;
            unwritten.ifPresent(this::store);
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            log.debug("cannot close {}: {}", file, e.toString());
        } finally {
            channel = null;
            lock.unlock();
        }
    }
}
