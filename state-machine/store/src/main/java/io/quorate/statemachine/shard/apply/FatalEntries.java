package io.quorate.statemachine.shard.apply;

import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a crash loop: if the process has died twice while it applied the same batch, the replica halts at the entry instead of trying again.
 * An application can end the process in ways that no guard sees coming, such as one huge allocation. A kill from outside looks the same,
 * so a batch that this replica has applied before is given more attempts.
 *
 * <p>While the log is replayed, a file names the batch that is being applied, and in a batch that has had a death, also the entry. Later
 * batches cost nothing, because a start after a death replays them. The file is only a hint and is never synced. A close deletes it, and
 * another heap size voids it, so that an operator's restart tries the entry again. Thread-safe.
 *
 * <pre>
 * u64 version 1, u64 heap size, u64 index or -1, u64 LSN or 0; then for each suspect batch u64 index, u64 LSN or 0, u64 deaths
 * </pre>
 */
final class FatalEntries {
    static final String FILE_NAME = "APPLYING";

    private static final Logger log = LoggerFactory.getLogger(FatalEntries.class);
    private static final long VERSION = 1;
    private static final int HEADER_BYTES = 4 * Long.BYTES;
    private static final int SUSPECT_BYTES = 3 * Long.BYTES;
    private static final long NO_BATCH = -1;
    private static final int MAX_DEATHS = 2;

    /** A smaller heap or a new build can make such a batch fatal too. The systemd unit gives up after ten starts. */
    private static final int MAX_DEATHS_IF_APPLIED_BEFORE = 6;

    /** Another shard may end the process while this one replays, which must not make it forget its own suspect. */
    private static final int MAX_SUSPECTS = 4;

    /** The batch that was under way at a death may lie this far after the last one that was known to be applied. */
    private static final int UNRECORDED_BATCHES = 128;

    private record Suspect(long lsn, long deaths) {}

    private final Path file;
    private final long heapBytes;
    private final TreeMap<Long, Suspect> suspects = new TreeMap<>();
    private Optional<FileChannel> channel = Optional.empty();
    private boolean usable;
    private long index = NO_BATCH;
    private long lsn;
    private long provenUpTo = NO_BATCH;
    private volatile long watchedUpTo = Long.MIN_VALUE;
    private volatile boolean marked;
    private volatile boolean inSuspect;

    /** @param live the directory of the running state */
    FatalEntries(Path live, long heapBytes) {
        this.file = live.resolve(FILE_NAME);
        this.heapBytes = heapBytes;
    }

    /** Reads what the last process has left. Call it before the store wipes the directory. */
    synchronized void load() {
        try {
            if (Files.exists(file) && Files.size(file) <= HEADER_BYTES + MAX_SUSPECTS * SUSPECT_BYTES) {
                decode(ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        } catch (IOException e) {
            log.warn("cannot read {}, so an entry that has ended the process is tried again", file, e);
        }
    }

    private void decode(ByteBuffer in) {
        if (in.remaining() < HEADER_BYTES || in.getLong() != VERSION || in.getLong() != heapBytes) {
            return;
        }
        long diedIn = in.getLong();
        long diedAt = in.getLong();
        while (in.remaining() >= SUSPECT_BYTES) {
            suspects.put(in.getLong(), new Suspect(in.getLong(), in.getLong()));
        }
        if (diedIn != NO_BATCH) {
            Suspect before = Optional.ofNullable(suspects.remove(diedIn)).orElse(new Suspect(0, 0));
            if (suspects.size() == MAX_SUSPECTS) {
                suspects.entrySet().stream()
                        .min(Map.Entry.comparingByValue(Comparator.comparingLong(Suspect::deaths)))
                        .map(Map.Entry::getKey)
                        .ifPresent(suspects::remove);
            }
            suspects.put(diedIn, new Suspect(diedAt, before.deaths() + 1));
        }
    }

    /**
     * Begins to watch, once the store has wiped the directory.
     *
     * @param appliedBefore the last index that an earlier process can have applied
     * @param proven an index that an earlier process is known to have applied, or -1
     */
    synchronized void opened(long appliedBefore, long proven) {
        usable = true;
        provenUpTo = proven;
        long last = suspects.isEmpty() ? appliedBefore : Math.max(appliedBefore, suspects.lastKey());
        watchedUpTo = Math.min(last, Long.MAX_VALUE - UNRECORDED_BATCHES) + UNRECORDED_BATCHES;
        if (!suspects.isEmpty()) {
            clearMark();
        }
    }

    void beginBatch(long batchIndex) {
        if (batchIndex <= watchedUpTo) {
            markBatch(batchIndex);
        } else if (marked) {
            clearMark();
        }
    }

    private synchronized void markBatch(long batchIndex) {
        index = batchIndex;
        lsn = 0;
        marked = true;
        inSuspect = suspects.containsKey(batchIndex);
        save();
    }

    /** @throws IllegalStateException if the application must not be given this entry */
    void beginEntry(Lsn entry) {
        if (inSuspect) {
            markEntry(entry);
        }
    }

    private synchronized void markEntry(Lsn entry) {
        Suspect suspect = suspects.get(index);
        int allowed = index <= provenUpTo ? MAX_DEATHS_IF_APPLIED_BEFORE : MAX_DEATHS;
        if (suspect != null && suspect.deaths() >= allowed && suspect.lsn() == entry.value()) {
            throw new IllegalStateException("the process has died " + suspect.deaths()
                    + " times while it applied this entry, perhaps because its heap of " + (heapBytes >> 20)
                    + " MiB is too small. To try again, restart the node with a larger -Xmx; or stop it normally, or delete "
                    + file
                    + ", and start it with a corrected build, or with the same one if it was killed from outside");
        }
        lsn = entry.value();
        save();
    }

    /** Notes that no batch is under way, and acquits those up to the last index that was applied. */
    void endBatches(long appliedIndex) {
        if (marked) {
            synchronized (this) {
                suspects.headMap(appliedIndex, true).clear();
                clearMark();
            }
        }
    }

    private synchronized void clearMark() {
        index = NO_BATCH;
        lsn = 0;
        marked = false;
        inSuspect = false;
        save();
        try {
            if (usable && channel.isPresent()) {
                channel.get().truncate(HEADER_BYTES + (long) suspects.size() * SUSPECT_BYTES);
            }
        } catch (IOException e) {
            giveUp(e);
        }
        closeChannel(); // An idle replica holds no file open.
    }

    private void save() {
        if (!usable) {
            return;
        }
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + suspects.size() * SUSPECT_BYTES);
        out.putLong(VERSION).putLong(heapBytes).putLong(index).putLong(lsn);
        suspects.forEach((at, suspect) -> out.putLong(at).putLong(suspect.lsn()).putLong(suspect.deaths()));
        try {
            if (channel.isEmpty()) {
                channel = Optional.of(FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
            }
            channel.get().write(out.flip(), 0);
        } catch (IOException e) {
            giveUp(e);
        }
    }

    /** A full disk must not stop a replay for the sake of a hint. */
    private void giveUp(IOException cause) {
        log.debug("cannot write {}, so a death in this replay is not counted", file, cause);
        close();
    }

    private void closeChannel() {
        try {
            if (channel.isPresent()) {
                channel.get().close();
            }
        } catch (IOException e) {
            log.debug("cannot close {}", file, e);
        }
        channel = Optional.empty();
    }

    synchronized void close() {
        closeChannel();
        try {
            if (usable) {
                usable = false;
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            log.warn("cannot delete {}", file, e);
        }
    }
}
