package io.quorate.statemachine.store.apply;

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
 * An application can end the process by keeping too many rows, or by one huge allocation. A kill from outside looks the same, so a batch
 * that this replica has applied before is given more attempts.
 *
 * <p>While the log is replayed, a file names the batch that is being applied, and in a batch that has had a death, also the entry. Later
 * batches cost nothing, because a start after a death replays them. Such a replay asks the application for no hints, so that its next
 * death has an entry. The file is never synced. A close deletes it, so that an operator's restart tries the entry again, and a clearly
 * larger heap gets one more attempt. Thread-safe.
 *
 * <pre>
 * u64 version 1, u64 heap size, u64 index or -1, u64 LSN or 0; then for each suspect batch u64 index, u64 LSN or 0, u64 deaths
 * </pre>
 *
 * <p>The heap size is that of the last attempt. A batch with 0 deaths has been applied since, but is still in the log to be replayed.
 */
final class FatalEntries {
    static final String FILE_NAME = "APPLYING";

    private static final String TIMERS_FILE_NAME = "FIRING";
    private static final Logger log = LoggerFactory.getLogger(FatalEntries.class);
    private static final long VERSION = 1;
    private static final int HEADER_BYTES = 4 * Long.BYTES;
    private static final int SUSPECT_BYTES = 3 * Long.BYTES;
    private static final long NO_BATCH = -1;
    private static final int MAX_DEATHS = 2;

    /** The first death is never traced to an entry. This many without one lie elsewhere, as in opening a primary's own state. */
    private static final int MAX_DEATHS_OUTSIDE_ENTRIES = 3;

    /** A smaller heap or a new build can make such a batch fatal too. The systemd unit gives up after ten starts. */
    private static final int MAX_DEATHS_IF_APPLIED_BEFORE = 6;

    /** Another shard may end the process while this one replays, which must not make it forget its own suspect. */
    private static final int MAX_SUSPECTS = 4;

    /** The batch that was under way at a death may lie this far after the last one that was known to be applied. */
    private static final int UNRECORDED_BATCHES = 128;

    private record Suspect(long lsn, long deaths) {}

    private final String activity;
    private final long heapBytes;
    private final TreeMap<Long, Suspect> suspects = new TreeMap<>();
    private Path file;
    private Optional<FileChannel> channel = Optional.empty();
    private boolean usable;
    private long triedHeapBytes;
    private long index = NO_BATCH;
    private long lsn;
    private long provenUpTo = NO_BATCH;
    private volatile long watchedUpTo = Long.MIN_VALUE;
    private volatile boolean marked;
    private volatile boolean inSuspect;
    private volatile boolean afterDeath;

    /** @param live the directory of the running state */
    FatalEntries(Path live, long heapBytes) {
        this(live.resolve(FILE_NAME), "it applied this entry", heapBytes);
    }

    private FatalEntries(Path file, String activity, long heapBytes) {
        this.file = file;
        this.activity = activity;
        this.heapBytes = heapBytes;
        this.triedHeapBytes = heapBytes;
    }

    /** Returns a count of its own for a leader's rounds of timers, which a start repeats too. Each round is the batch 0. */
    static FatalEntries ofTimers(Path live, long heapBytes) {
        return new FatalEntries(
                live.resolve(TIMERS_FILE_NAME), "the application examined the commands of due timers", heapBytes);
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

    /** Reads and keeps the file in another directory, for a user's own kind of store, whose directory is not ours. */
    synchronized void moveTo(Path directory) throws IOException {
        file = directory.resolve(file.getFileName());
        load();
        Files.deleteIfExists(file);
    }

    private void decode(ByteBuffer in) {
        if (in.remaining() < HEADER_BYTES || in.getLong() != VERSION) {
            return;
        }
        triedHeapBytes = in.getLong();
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
     * @param stored the last index that the state holds, or -1
     * @param appliedBefore the last index that an earlier process can have applied
     * @param proven an index that an earlier process is known to have applied, or -1
     */
    synchronized void opened(long stored, long appliedBefore, long proven) {
        usable = true;
        provenUpTo = proven;
        suspects.headMap(stored, true).clear();
        afterDeath = !suspects.isEmpty();
        if (!afterDeath || heapBytes > enoughToRetryBytes()) {
            suspects.replaceAll((at, suspect) ->
                    new Suspect(suspect.lsn(), Math.min(suspect.deaths(), allowedDeaths(at, suspect) - 1)));
            triedHeapBytes = heapBytes;
        }
        long last = suspects.isEmpty() ? appliedBefore : Math.max(appliedBefore, suspects.lastKey());
        watchedUpTo = Math.min(last, Long.MAX_VALUE - UNRECORDED_BATCHES) + UNRECORDED_BATCHES;
        if (afterDeath) {
            clearMark();
        }
    }

    /** The same -Xmx may give a heap that differs by this much. */
    private long enoughToRetryBytes() {
        return triedHeapBytes + triedHeapBytes / 8;
    }

    private int allowedDeaths(long batchIndex, Suspect suspect) {
        if (batchIndex <= provenUpTo) {
            return MAX_DEATHS_IF_APPLIED_BEFORE;
        }
        return suspect.lsn() == 0 ? MAX_DEATHS_OUTSIDE_ENTRIES : MAX_DEATHS;
    }

    /** Returns false if the application must not be asked for the keys that the current batch reads. */
    boolean allowsHints() {
        return !(afterDeath && marked);
    }

    /** @throws IllegalStateException if this batch must not be begun */
    void beginBatch(long batchIndex) {
        if (batchIndex <= watchedUpTo) {
            mark(batchIndex, 0);
        } else if (marked) {
            clearMark();
        }
    }

    /** @throws IllegalStateException if the application must not be given this entry */
    void beginEntry(Lsn entry) {
        if (inSuspect) {
            synchronized (this) {
                mark(index, entry.value());
            }
        }
    }

    private synchronized void mark(long batchIndex, long entry) {
        Suspect suspect = suspects.get(batchIndex);
        if (suspect != null && suspect.lsn() == entry) {
            if (suspect.deaths() >= allowedDeaths(batchIndex, suspect)) {
                throw new IllegalStateException("the process has died " + suspect.deaths() + " times while " + activity
                        + ", perhaps because its heap of " + (triedHeapBytes >> 20)
                        + " MiB is too small. To try again, restart the node with a heap above "
                        + (enoughToRetryBytes() >> 20) + " MiB (a larger -Xmx); or stop it normally, or delete " + file
                        + ", and start it with a corrected build, or with the same one if it was killed from outside");
            }
            triedHeapBytes = heapBytes;
        }
        index = batchIndex;
        lsn = entry;
        marked = true;
        inSuspect = suspect != null;
        save();
    }

    /** Notes that no batch is under way, and acquits those up to the last index that was applied. */
    void endBatches(long appliedIndex) {
        if (marked) {
            synchronized (this) {
                // They stay listed, because their hints may have caused the deaths, and another start would ask for
                // them again.
                suspects.headMap(appliedIndex, true).replaceAll((at, suspect) -> new Suspect(0, 0));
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
        out.putLong(VERSION).putLong(triedHeapBytes).putLong(index).putLong(lsn);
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
