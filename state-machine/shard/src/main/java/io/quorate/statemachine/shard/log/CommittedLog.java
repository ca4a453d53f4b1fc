package io.quorate.statemachine.shard.log;

import io.quorate.statemachine.client.concurrent.SerialWork;
import io.quorate.statemachine.store.apply.SlotJournal;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.resource.BacklogRoom;
import io.quorate.wal.slot.SlotNeed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard's committed entries in segment files, for as long as replication slots need them.
 *
 * <p>Invariant: behind a published checkpoint, what slots needed up to it is durable here, or the checkpoint came from another member that
 * has it. So a restart, which begins at a checkpoint and applies what follows again, misses nothing. Nothing is removed that a published
 * checkpoint may still ask for.
 *
 * <p>Entries are written behind the store, one thing at a time ({@link SerialWork}). Who applies waits only where the disk is behind by more than
 * {@link BacklogRoom} allows. Entries that are missing, since the replica received a snapshot or was let in later, come from other members; what
 * is applied meanwhile is queued, and dropped and fetched likewise where it is too much.
 *
 * <p>Thread-safe. Files change under {@link #segments}' monitor, everything else under this one's, which is taken second.
 */
public final class CommittedLog implements SlotJournal, SerialWork.Source {
    private static final Logger log = LoggerFactory.getLogger(CommittedLog.class);
    private static final long LOOK_AGAIN_MILLIS = 100;
    /** For the disk to take what was queued before a checkpoint. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    /** Others may be behind themselves, or start. */
    private static final int MOST_MISSES = 10;

    private final SlotSegments segments;
    private final String name;
    private final MissingEntries members;
    private final SerialWork work;
    private final Runnable replay;
    private BooleanSupplier letGo = () -> false;
    private boolean closed;

    private Optional<SlotNeed> need = Optional.empty();
    /** Last entry that the replica has applied. */
    private long applied;
    /** Up to the last applied one; some may be in the files already. */
    private final EntryQueue queue;
    /** Last entry that is being written just now; 0 while none is. */
    private long writing;
    /** Where a restart would begin; and where it would, once the checkpoint is published that is being made. */
    private Lsn checkpoint = Lsn.ZERO;

    private Lsn nextCheckpoint = Lsn.ZERO;

    /** Raised by {@link #beginAnew}. */
    private int life;
    /** Since the replica was opened. */
    private boolean hasWritten;

    /** What slots needed at the last checkpoint that was published since the opening. Guarded by {@link #segments}. */
    private Optional<SlotNeed> publishedNeed = Optional.empty();

    private boolean fetching;
    /** What was missing and came from another member. */
    private List<LogEntry> fetched = List.of();
    /** How often in a row nobody had what is missing here. */
    private int misses;
    /** Others have removed what follows the files here, since no slot needs it: they begin again. */
    private boolean endsTooEarly;

    private Optional<String> failure = Optional.empty();

    /**
     * @param executor for writing
     * @param replay has the shard opened anew, so that it applies again what follows its last checkpoint
     */
    public CommittedLog(
            SlotSegments segments, MissingEntries members, Executor executor, BacklogRoom room, Runnable replay) {
        this.queue = new EntryQueue(room);
        this.segments = segments;
        this.name = segments.shard().value();
        this.members = members;
        this.work = new SerialWork(executor, this);
        this.replay = replay;
    }

    /** The files, to be read. */
    public SlotSegments segments() {
        return segments;
    }

    @Override
    public synchronized void letGoWhen(BooleanSupplier closing) {
        letGo = closing;
    }

    @Override
    public void opened(Lsn checkpointThere, Optional<SlotNeed> needThere) {
        synchronized (segments) {
            synchronized (this) {
                beginAnew();
                failure = Optional.empty();
                hasWritten = false;
                publishedNeed = Optional.empty();
                need = needThere;
                applied = checkpointThere.value();
                checkpoint = checkpointThere;
            }
            try {
                segments.close();
                if (needThere.filter(segments::exists).isPresent()) {
                    segments.resume(needThere.get());
                    segments.cutBehind(needThere.get(), checkpointThere);
                }
            } catch (IOException | RuntimeException | Error e) {
                failed(e);
            }
        }
        work.wake();
    }

    /** What was asked for, queued and found out before counts no more. */
    private void beginAnew() {
        life++;
        fetching = false;
        fetched = List.of();
        misses = 0;
        endsTooEarly = false;
        queue.clear();
    }

    @Override
    public synchronized void committed(List<LogEntry> entries, Lsn appliedNow, Optional<SlotNeed> needNow) {
        if (!needNow.map(SlotNeed::since).equals(need.map(SlotNeed::since))) {
            beginAnew();
        }
        need = needNow;
        applied = appliedNow.value();
        queue.add(entries);
        if (need.isPresent() || segments.last().isPresent()) {
            work.wake();
        }
        while (queue.isTooLong()) {
            if (closed || letGo.getAsBoolean() || !isAttached()) {
                queue.clear(); // a restart applies it again; or it has to be fetched with what is missing before it
            } else if (!pause()) {
                return;
            }
        }
    }

    /** The last entry that is in the files; where a span begins if there is none. */
    private long written(SlotNeed now) {
        long last = segments.isOpen(now) ? segments.last().map(Lsn::value).orElse(0L) : 0;
        return Math.max(now.since().value(), last);
    }

    /** The same with what is on its way there. */
    private long end(SlotNeed now) {
        return Math.max(written(now), writing);
    }

    /** Whether nothing is missing before the queue; or nothing that slots need, where nobody has it any more. */
    private boolean isAttached() {
        if (need.isEmpty()) {
            return true;
        }
        long next = queue.firstOr(applied + 1);
        boolean isLost = misses >= MOST_MISSES && segments.last().isEmpty();
        return next <= end(need.get()) + 1
                || isLost && next <= need.get().first().value();
    }

    /** @return false if the thread was interrupted, which is still to be seen then */
    private boolean pause() {
        try {
            wait(LOOK_AGAIN_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** One thing to do with the files. */
    private interface Step {
        void run() throws IOException;
    }

    @Override
    public boolean doNext() throws IOException {
        synchronized (segments) {
            Optional<Step> step;
            synchronized (this) {
                step = closed ? Optional.empty() : next();
            }
            if (step.isPresent()) {
                step.get().run();
            }
            synchronized (this) {
                writing = 0;
                notifyAll();
            }
            return step.isPresent();
        }
    }

    private Optional<Step> next() {
        if (need.isEmpty() || segments.last().isPresent() && !segments.isOpen(need.get())) {
            return segments.last().isPresent() ? Optional.of(segments::close) : Optional.empty();
        }
        SlotNeed now = need.get();
        if (!segments.isOpen(now) && segments.exists(now)) {
            return Optional.of(() -> segments.resume(now)); // after a failure, or since its beginning is applied again
        }
        if (!fetched.isEmpty()) {
            List<LogEntry> taken = fetched;
            fetched = List.of();
            return Optional.of(() -> write(now, taken));
        }
        if (!queue.isEmpty() && isAttached()) {
            List<LogEntry> taken = queue.take();
            writing = taken.get(taken.size() - 1).lsn().value();
            return Optional.of(() -> write(now, taken));
        }
        boolean lacks = end(now) < applied;
        if (lacks && endsTooEarly) {
            endsTooEarly = false;
            return Optional.of(() -> segments.delete(now));
        }
        if (lacks && !fetching) {
            fetch(now);
        }
        return Optional.empty();
    }

    private void write(SlotNeed now, List<LogEntry> entries) throws IOException {
        if (!segments.isOpen(now)) {
            segments.begin(now, entries.get(0).lsn());
        }
        if (segments.append(entries)) { // else some before them were lost by a failure, and are fetched
            synchronized (this) {
                misses = 0;
                hasWritten = true;
                failure = Optional.empty();
            }
        }
    }

    private void fetch(SlotNeed now) {
        fetching = true;
        int asked = life;
        Optional<Lsn> last = segments.last();
        Lsn from = last.map(Lsn::next).orElse(now.first().value() <= applied ? now.first() : new Lsn(applied));
        members.read(from, last.isEmpty()).whenComplete((entries, silence) -> {
            if (silence == null && !entries.isEmpty()) {
                arrived(asked, now, entries);
            } else {
                missed(asked, from);
            }
        });
    }

    private void arrived(int asked, SlotNeed then, List<LogEntry> entries) {
        synchronized (this) {
            if (asked != life) {
                return;
            }
            fetching = false;
            if (need.filter(now -> now.since().equals(then.since())).isPresent()) {
                fetched = entries;
            }
        }
        work.wake();
    }

    private void missed(int asked, Lsn from) {
        boolean replays;
        synchronized (this) {
            if (asked != life) {
                return;
            }
            fetching = false;
            misses++;
            Optional<Lsn> last = segments.last();
            boolean isInRaftLog = from.compareTo(checkpoint) > 0
                    && last.filter(end -> end.compareTo(checkpoint) >= 0).isPresent();
            endsTooEarly = !isInRaftLog
                    && last.isPresent()
                    && need.filter(now -> from.compareTo(now.first()) < 0).isPresent();
            replays = misses == MOST_MISSES && isInRaftLog && hasWritten; // once: a disk that takes nothing never would
        }
        work.rest();
        if (replays) {
            replay.run();
        }
    }

    /** The files are opened again in a moment, and what was lost on the way comes from others, or is applied again. */
    @Override
    public void failed(Throwable cause) {
        log.error("[{}] entries for replication slots cannot be kept here; tried again", name, cause);
        synchronized (segments) {
            try {
                segments.close();
            } catch (IOException | RuntimeException e) {
                log.debug("[{}] closed after a failure", name, e);
            }
            synchronized (this) {
                failure = Optional.of("entries for replication slots cannot be kept here: " + cause.getMessage());
                queue.clear();
                writing = 0;
                fetching = false;
                notifyAll();
            }
        }
    }

    /** Why this replica does not have what slots need; empty if it has, or they need nothing. */
    public synchronized Optional<String> problem() {
        if (need.isEmpty() || failure.isPresent()) {
            return need.isEmpty() ? Optional.empty() : failure;
        }
        if (isAttached()) {
            return Optional.empty();
        }
        return Optional.of(
                misses < MOST_MISSES
                        ? "is fetching entries that replication slots need from other members"
                        : "entries that replication slots need are not here, and no other member has them or answers; if that"
                                + " stays so, drop the slots that need them");
    }

    @Override
    public void makeDurable(Lsn upTo) throws IOException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Optional<SlotNeed> span;
        synchronized (this) {
            while (applied < upTo.value()
                    || need.filter(now -> written(now) < upTo.value()).isPresent()) {
                if (closed || !isAttached() || deadline - System.nanoTime() < 0 || !pause()) {
                    throw new IOException(
                            "entries up to " + upTo
                                    + ", which replication slots need, are not all here yet; a checkpoint has to wait for them");
                }
            }
            nextCheckpoint = upTo;
            span = need.filter(now -> now.since().compareTo(upTo) < 0);
        }
        if (span.isPresent()) {
            try {
                segments.sync(span.get());
            } catch (IOException e) {
                failed(e);
                work.rest();
                throw e;
            }
        }
    }

    @Override
    public void published(Optional<SlotNeed> needThere) throws IOException {
        synchronized (segments) {
            Set<Lsn> spans;
            synchronized (this) {
                checkpoint = nextCheckpoint;
                spans = Stream.concat(needThere.stream(), need.stream())
                        .map(SlotNeed::since)
                        .collect(Collectors.toSet());
            }
            publishedNeed = needThere;
            segments.keepOnly(spans);
            if (needThere.filter(segments::isOpen).isPresent()) {
                segments.forgetBefore(needThere.get().first());
            }
        }
    }

    /** Returns the first of the application's commands up to an entry that a slot still needs from these files. It blocks. */
    public Optional<Lsn> firstNeededCommand(Lsn upTo) throws IOException {
        Optional<SlotNeed> now;
        synchronized (this) {
            now = need;
        }
        return now.isEmpty()
                ? Optional.empty()
                : segments.firstCommand(now.get().first(), upTo);
    }

    /**
     * Removes the application's commands up to an entry from the files, unless the last checkpoint needs one of them. It blocks.
     *
     * @return true if the files have none of them
     */
    public boolean eraseCommands(Lsn upTo) throws IOException {
        synchronized (segments) {
            Optional<SlotNeed> kept = publishedNeed.filter(segments::isOpen);
            if (kept.isPresent()
                    && segments.firstCommand(kept.get().first(), upTo).isEmpty()
                    && segments.copyNeeded(kept.get())) {
                try {
                    segments.replaceByCopy(kept.get());
                } catch (IOException e) {
                    failed(e);
                    work.rest();
                    throw e;
                }
            }
            return !segments.hasClosedSpans()
                    && segments.firstCommand(Lsn.ZERO, upTo).isEmpty();
        }
    }

    /** Whether some slot needs an entry. */
    synchronized boolean isNeeded(Lsn lsn) {
        return need.filter(now -> now.first().compareTo(lsn) <= 0).isPresent();
    }

    /** What it has is durable then. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            queue.close();
            notifyAll();
        }
        synchronized (segments) {
            try {
                segments.close();
            } catch (IOException e) {
                log.warn("[{}] entries for replication slots may have to be read from others again", name, e);
            }
        }
    }
}
