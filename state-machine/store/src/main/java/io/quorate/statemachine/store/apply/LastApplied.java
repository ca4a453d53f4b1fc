package io.quorate.statemachine.store.apply;

import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An index above which a replica has applied nothing, in a file that outlives the process but not the machine's boot. It lets an entry be
 * skipped that has ended the process, so that the replica could not note a halt. Thread-safe.
 *
 * <p>A missing file is safe, and a value that is too low is not. So the file lies in the live directory, which every release wipes before it
 * applies anything, and a failed write deletes it.
 *
 * <pre>
 * u32 "QLA1", 2 x u64 boot, i64 index, u32 CRC32C of all before
 * </pre>
 */
final class LastApplied {
    static final String FILE_NAME = "APPLIED";

    private static final Logger log = LoggerFactory.getLogger(LastApplied.class);
    private static final int MAGIC = 0x514c4131;
    private static final int CHECKED_BYTES = 28;
    private static final int FILE_BYTES = CHECKED_BYTES + Integer.BYTES;

    private final Path file;
    private final UUID boot;
    private Optional<RandomAccessFile> open = Optional.empty();
    private boolean foundUnusable;
    private boolean recording;
    private long index = -1;

    /** @param live the directory of the running state */
    LastApplied(Path live, UUID boot) {
        this.file = live.resolve(FILE_NAME);
        this.boot = boot;
    }

    /** Returns what an earlier process has recorded in this boot. Call it before the store wipes the directory. */
    synchronized OptionalLong load() {
        try {
            if (!Files.exists(file)) {
                return OptionalLong.empty();
            }
            if (Files.size(file) == FILE_BYTES) {
                Bytes found = Bytes.wrap(Files.readAllBytes(file));
                long recorded = found.buffer().getLong(CHECKED_BYTES - Long.BYTES);
                if (found.equals(Bytes.wrap(encode(recorded)))) {
                    return OptionalLong.of(recorded);
                }
            }
        } catch (IOException e) {
            log.debug("cannot read {}", file, e);
        }
        foundUnusable = true;
        return OptionalLong.empty();
    }

    /** Writes the file again after the store has wiped the directory. The index never falls. */
    synchronized void begin(long atLeast) throws IOException {
        if (foundUnusable) {
            // A power loss must not bring back the file of another machine, which may still be in the same boot.
            DurableFiles.syncDirectory(file.getParent());
            foundUnusable = false;
        }
        close();
        recording = true;
        index = Math.max(index, atLeast);
        write();
        close(); // A replica that applies nothing new holds no file open.
    }

    /** Records an index before its entry is acknowledged. This is one write without a sync. */
    synchronized void advance(long applied) throws IOException {
        if (applied > index) {
            index = applied;
            if (recording) {
                write();
            }
        }
    }

    private void write() throws IOException {
        try {
            if (open.isEmpty()) {
                open = Optional.of(new RandomAccessFile(file.toFile(), "rw"));
            }
            open.get().seek(0);
            open.get().write(encode(index));
        } catch (IOException e) {
            log.debug("cannot write {}, so an entry that ends the process cannot be skipped", file, e);
            close();
            Files.deleteIfExists(file);
            recording = false;
        }
    }

    private byte[] encode(long applied) {
        ByteBuffer out = ByteBuffer.allocate(FILE_BYTES).putInt(MAGIC);
        out.putLong(boot.getMostSignificantBits()).putLong(boot.getLeastSignificantBits());
        out.putLong(applied);
        return out.putInt(Bytes.wrap(out.array()).crc32c(0, CHECKED_BYTES)).array();
    }

    /** Closes the file, which stays valid. */
    synchronized void close() {
        try {
            if (open.isPresent()) {
                open.get().close();
            }
        } catch (IOException e) {
            log.debug("cannot close {}", file, e);
        }
        open = Optional.empty();
    }
}
