package io.quorate.wal.segment;

import io.quorate.wal.io.Directory;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Puts the entries of many threads into the open segment. Whoever needs the disk and finds it free takes the turn, and writes and syncs
 * what all have put there by then; the others wait for that or take the next turn. So there is one fsync at a time, no thread of its own
 * and no delay, and as many appends share an fsync as came while the last one ran.
 *
 * <p>Bounded: behind {@link #MOST_PENDING_BYTES} that are not written, appends wait for the disk. Thread-safe.
 */
final class LogWriter {
    /** Beyond it, and the entry that passes it, nothing is taken in. */
    private static final int MOST_PENDING_BYTES = 4 << 20;

    /** What is kept of the buffers when they are empty, unless a load fills them again and again. */
    private static final int KEPT_BYTES = 1 << 20;

    private final Directory directory;
    private final LogIdentity identity;
    private final LogLimits limits;
    private final Sealed sealed;
    /** For syncs that nobody waits for. */
    private final Executor background;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition turnOver = lock.newCondition();
    /** Whether a thread is at the disk. Only that one touches {@link #open}. */
    private boolean busy;

    private OpenSegment open;
    private SegmentContents contents;
    private byte[] pending = new byte[64 << 10];
    private int pendingBytes;
    private byte[] spare = new byte[64 << 10];
    /** Of the largest of the last writes, fading: the short one at the end of a segment is no end of a load. */
    private int recentBytes;

    private boolean syncPlanned;
    /** Whether somebody waits until nothing is pending: others append nothing meanwhile. */
    private boolean barred;
    /** How often entries were taken back, and the last one that was left. */
    private volatile int cuts;

    private long cutTo;
    private IOException failure;
    /** What readers see: written, whether durable or not. */
    private volatile SegmentView written;

    private volatile long durable;

    /** Is told of a segment that is complete, before the next one can be read. */
    interface Sealed {
        void add(long firstLsn, SegmentSummary summary);
    }

    LogWriter(
            Directory directory,
            LogIdentity identity,
            LogLimits limits,
            OpenSegment open,
            SegmentContents contents,
            Sealed sealed,
            Executor background) {
        this.background = background;
        this.directory = directory;
        this.identity = identity;
        this.limits = limits;
        this.open = open;
        this.contents = contents;
        this.sealed = sealed;
        this.durable = contents.summary().lastLsn();
        publish();
    }

    private void publish() {
        written = new SegmentView(open.firstLsn(), contents.summary(), Optional.of(contents.index()));
    }

    SegmentView written() {
        return written;
    }

    long durable() {
        return durable;
    }

    /** Appends a record as the next entry. */
    Lsn append(LogRecord record, long epoch, long timestampMillis, Durability durability) throws IOException {
        lock.lock();
        try {
            LogEntry entry;
            do {
                entry = new LogEntry(new Lsn(contents.lastLsn() + 1), epoch, timestampMillis, record);
            } while (!tryPut(entry));
            settle(entry.lsn().value(), durability);
            return entry.lsn();
        } finally {
            lock.unlock();
        }
    }

    /** Appends entries that have their LSNs, of which the first must be the next one. */
    void append(Iterable<LogEntry> entries, Durability durability) throws IOException {
        lock.lock();
        try {
            long last = 0;
            for (LogEntry entry : entries) {
                do {
                    checkNext(entry, contents.lastLsn() + 1);
                } while (!tryPut(entry));
                last = entry.lsn().value();
            }
            if (last > 0) {
                settle(last, durability);
            }
        } finally {
            lock.unlock();
        }
    }

    private static void checkNext(LogEntry entry, long next) {
        if (entry.lsn().value() != next) {
            throw new IllegalArgumentException("entry " + entry.lsn() + " where entry " + next + " comes next");
        }
    }

    /** False if it had to wait or to make room instead: others may have appended meanwhile. */
    private boolean tryPut(LogEntry entry) throws IOException {
        throwIfFailed();
        if (barred) {
            turnOver.awaitUninterruptibly();
            return false;
        }
        contents.check(entry);
        int length = EntryFrame.lengthOf(entry.record());
        long time = entry.timestampMillis();
        boolean full = pendingBytes > 0 && pendingBytes + (long) length > MOST_PENDING_BYTES;
        if (!full && !contents.endsBefore(length, time, limits)) {
            if (pendingBytes + length > pending.length) { // first: it may fail for want of memory
                pending = Arrays.copyOf(pending, Math.max(2 * pending.length, pendingBytes + length));
            }
            EntryFrame.encode(entry, pending, pendingBytes);
            contents.add(entry);
            pendingBytes += length;
            return true;
        }
        if (full) {
            takeTurn(() -> writePending(false));
        } else {
            alone(() -> {
                if (contents.endsBefore(length, time, limits)) {
                    startSegment();
                }
            });
        }
        return false;
    }

    /** Waits for what an append asked for; fails if the entry is taken back meanwhile. */
    private void settle(long lsn, Durability durability) throws IOException {
        int before = cuts;
        boolean own = false;
        while (!isSettled(lsn, durability, own)) {
            own = takeTurn(() -> writePending(durability != Durability.ASYNC));
            if (cuts != before && cutTo < lsn) {
                throw new IOException("entry " + lsn + " was taken back: the log was cut behind entry " + cutTo);
            }
        }
        if (durability == Durability.ASYNC) {
            planSync();
        }
    }

    private boolean isSettled(long lsn, Durability durability, boolean syncedByOwnTurn) {
        return switch (durability) {
            case NONE -> true;
            case ASYNC -> written.summary().lastLsn() >= lsn;
            case GROUP_COMMIT -> durable >= lsn;
            case SYNC -> syncedByOwnTurn;
        };
    }

    /** Makes durable all that was appended before. */
    void sync() throws IOException {
        lock.lock();
        try {
            settle(contents.lastLsn(), Durability.GROUP_COMMIT);
        } finally {
            lock.unlock();
        }
    }

    /** The same, and then makes a mark durable that says so. */
    void syncAndMark() throws IOException {
        lock.lock();
        try {
            alone(() -> {
                open.makeLastMarkDurable(contents.summary().end());
                durable = contents.lastLsn();
            });
        } finally {
            lock.unlock();
        }
    }

    void endSegment() throws IOException {
        lock.lock();
        try {
            alone(() -> {
                if (contents.lastLsn() >= open.firstLsn()) {
                    startSegment();
                }
            });
        } finally {
            lock.unlock();
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    /**
     * Does the work if the disk is free, or waits until whoever is there has done.
     *
     * @return whether it was done
     */
    private boolean takeTurn(Work work) throws IOException {
        throwIfFailed();
        if (busy) {
            turnOver.awaitUninterruptibly();
            return false;
        }
        busy = true;
        try {
            work.run();
            return true;
        } catch (IOException | RuntimeException | Error e) {
            failure = new IOException("the log failed, and what is not durable may be lost; open it again", e);
            throw e;
        } finally {
            busy = false;
            turnOver.signalAll();
        }
    }

    private void throwIfFailed() throws IOException {
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure.getCause());
        }
    }

    private void writePending(boolean sync) throws IOException {
        byte[] entries = pending;
        int length = pendingBytes;
        SegmentSummary upTo = contents.summary();
        Optional<SegmentIndex> index = Optional.of(contents.index());
        pending = spare;
        pendingBytes = 0;
        lock.unlock();
        try {
            if (length > 0) {
                open.write(entries, length, upTo.end() - length);
                written = new SegmentView(open.firstLsn(), upTo, index);
            }
            if (sync) {
                open.sync(upTo.end());
                durable = upTo.lastLsn();
            }
        } finally {
            lock.lock();
            recentBytes = Math.max(Math.min(length, MOST_PENDING_BYTES), recentBytes / 4 * 3);
            int worthKeeping = Math.max(KEPT_BYTES, 2 * recentBytes);
            spare = entries.length <= worthKeeping ? entries : new byte[KEPT_BYTES];
        }
    }

    /** Does something while all is written and nobody appends, under the lock. */
    private void alone(Work work) throws IOException {
        while (barred) {
            throwIfFailed();
            turnOver.awaitUninterruptibly();
        }
        barred = true;
        try {
            boolean done = false;
            while (!done) {
                done = takeTurn(() -> {
                    writePending(false);
                    work.run();
                });
            }
        } finally {
            barred = false;
            turnOver.signalAll();
        }
    }

    private void startSegment() throws IOException {
        SegmentFooter footer = contents.footer();
        open.seal(footer);
        durable = footer.summary().lastLsn();
        sealed.add(open.firstLsn(), footer.summary());
        open = OpenSegment.create(directory, identity, durable + 1, limits);
        contents = new SegmentContents(footer.summary());
        publish();
    }

    /** Takes entries back. */
    interface Cut {
        /** With the open segment closed. */
        LogOpening.Opened run() throws IOException;
    }

    /** @param last that is left, if it is there */
    void cut(long last, Cut cut) throws IOException {
        lock.lock();
        try {
            alone(() -> {
                if (contents.lastLsn() > last) {
                    open.close();
                    LogOpening.Opened found = cut.run();
                    open = found.open();
                    contents = found.contents();
                    durable = contents.lastLsn();
                    cuts = cuts + 1; // by one thread at a time
                    cutTo = last;
                    publish();
                }
            });
        } finally {
            lock.unlock();
        }
    }

    /** How often entries were taken back: who read meanwhile may have read what is no more. */
    int cuts() {
        return cuts;
    }

    /** The same, once nobody is at it. */
    int finishedCuts() {
        lock.lock();
        try {
            return cuts;
        } finally {
            lock.unlock();
        }
    }

    /** Nothing can be appended any more, since it is not known what the disk has. */
    void fail(IOException cause) {
        lock.lock();
        try {
            failure = cause;
            turnOver.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Makes all durable. Later appends fail. */
    void close() throws IOException {
        lock.lock();
        try {
            if (failure == null) {
                alone(() -> open.makeLastMarkDurable(contents.summary().end()));
            }
        } finally {
            failure = new IOException("the log is closed");
            try {
                open.close();
            } finally {
                turnOver.signalAll();
                lock.unlock();
            }
        }
    }

    private void planSync() {
        if (!syncPlanned) {
            syncPlanned = true;
            CompletableFuture.delayedExecutor(limits.syncWithin().toMillis(), TimeUnit.MILLISECONDS, background)
                    .execute(this::syncPlanned);
        }
    }

    private void syncPlanned() {
        lock.lock();
        syncPlanned = false;
        try {
            if (failure == null) {
                settle(written.summary().lastLsn(), Durability.GROUP_COMMIT);
            }
        } catch (IOException told) {
            // the next append says so, if the log has failed; else the entries were taken back
            syncPlanned = failure != null;
        } finally {
            lock.unlock();
        }
    }
}
