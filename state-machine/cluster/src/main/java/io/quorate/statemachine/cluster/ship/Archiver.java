package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveDamage;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.archive.WallTimes;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.retry.Backoff;
import io.quorate.wal.ship.Freshness;
import io.quorate.wal.ship.ShippedState.Copy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one shard's log, and now and then its state, to an archive, for as long as this node leads the shard. What the archive does not have
 * stays in the shard's log, so an archive that is away for long loses nothing. Runs in a thread of its own.
 *
 * <p>It does not wait for the flush interval with entries that it finds when it opens the archive, that follow an orderly end, or that
 * {@link FlushRequests} ask for. When it {@linkplain #leave leaves}, it first writes what it can still read.
 */
final class Archiver extends RetryingSender {
    private static final Logger log = LoggerFactory.getLogger(Archiver.class);
    private static final SliceLimits RECORD = Batching.DEFAULT.limits();
    private static final int OBJECT_BYTES = 16 << 20;
    private static final Duration IDLE = Duration.ofMillis(500);

    final FlushRequests requests = new FlushRequests();

    private final ArchiveTarget target;
    private final ArchiveBacklog backlog;
    private final ShippingConfig config;
    private final RunningArchives node;
    private final ArchiveUpkeep upkeep;

    /** When it was told to end, and the last entry that it should still write. */
    private record Leaving(long sinceNanos, Lsn last) {}

    private volatile Optional<Leaving> leaving = Optional.empty();
    private volatile boolean finished;
    private volatile long archived;
    private volatile Lsn oldestBase = Lsn.ZERO;
    private volatile long bytes;

    private final Freshness fresh = new Freshness();

    /** When the shard last had no write that a restore would lack now; empty until this archiver has proven such a time. */
    private volatile OptionalLong evenNanos = OptionalLong.empty();

    /** Whether the archive has a note that says that it has ended with its last entry. */
    private boolean endNoted;
    /** The wall time of the last entry that was read. */
    private Instant readUpTo = Instant.EPOCH;

    /** Whether the failures began with a check. No write is owed then, so they end when the archive opens again. */
    private boolean checkFailed;

    /** Whether the log may not know what is archived: by that alone the next leader tells an empty mount point from a new archive. */
    private boolean owesConfirmation = true;
    /** Whether an earlier sender of this slot has archived something; looked up once, where the archive is empty. */
    private Optional<Boolean> begun = Optional.empty();

    Archiver(
            SlotSource source,
            ShippingConfig config,
            Backoff backoff,
            long seed,
            ThreadOwner threads,
            RunningArchives node) {
        super(source, ShardShipping.Receiver.ARCHIVE, backoff, seed, threads);
        this.target = ArchiveTarget.parse(source.target());
        this.backlog = new ArchiveBacklog(source, target.maxBacklogBytes());
        this.config = config;
        this.node = node;
        this.upkeep = new ArchiveUpkeep(
                source.name(),
                target,
                node.allowance,
                new OriginWriter(source.name(), () -> node.originOf(source.shard())),
                node.reportsOf(source.shard(), target.place()));
    }

    @Override
    public void run() {
        try {
            while (!closed && !Thread.currentThread().isInterrupted()) {
                attempt();
                requests.pause(closed || leaving.isPresent() ? 0 : backoff.pause(Math.max(0, failures - 1), random));
                if (leaving.isPresent() && failures > 0) {
                    return;
                }
            }
        } finally {
            finished = true;
            requests.finished();
        }
    }

    private void attempt() {
        try {
            archive();
            return;
        } catch (IOException
                | StandbyLostException
                | ReadUnavailableException
                | UncheckedIOException
                | PlaceRefusedException e) {
            failed(log, "nothing is archived", e);
        } catch (RuntimeException | Error e) {
            failed(log, "nothing is archived", e);
            if (leaving.isEmpty()) { // Otherwise the shard may be closed.
                log.error("[{}] archiving to {} met a bug; tried again", source.name(), target.place(), e);
            }
        }
        requests.failed(problem.orElseThrow());
    }

    /** Goes on where the archive ends, until something fails or somebody else writes there. */
    private void archive() throws IOException {
        source.checkLeads();
        ShardDescriptor shard = source.shard().descriptor();
        config.checkRunningArchive(target.place());
        Archive archive = Archive.open(config.archives().apply(target.place()), shard.shard(), shard.application());
        ArchiveManifest manifest = archive.manifest();
        if (manifest.version() == 0 && wasBegun()) {
            throw new StandbyLostException("the archive at " + target.place()
                    + " is gone: is its file system mounted? To begin a new one, stop" + " archiving and start again");
        }
        if (target.marked()) {
            archive.requireMarker();
        }
        requests.reopened(markEnd().value());
        ArchiveEnd end = new ArchiveEnd(source, archive, target.place());
        Optional<Lsn> continuation = end.continuation(node.ownerOf(source.shard()));
        if (manifest.version() > 0 && end.hasGoneBack()) {
            archive.noteLostEnd();
        }
        upkeep.open(archive);
        endNoted = manifest.version() > 0 && upkeep.hasEnded(manifest);
        archived = manifest.logEnd().value();
        if (owesConfirmation && manifest.version() > 0) {
            wrote(archived);
        }
        if (failures == 0 || checkFailed) {
            failures = 0;
            checkFailed = false;
            problem = Optional.empty();
        }
        try {
            if (continuation.isPresent()) {
                extend(archive, continuation.get());
            } else if (writeState(archive, false)) {
                wrote(archive.manifest().end().value());
                extend(archive, archive.manifest().end().next());
            }
        } finally {
            archive.abandon();
        }
    }

    private void extend(Archive archive, Lsn from) throws IOException {
        Lsn next = from;
        archived = from.value() - 1;
        while (!closed) {
            source.checkLeads();
            upkeep.publish(archive.manifest());
            oldestBase = archive.manifest().oldestBase();
            if (archive.manifest().version() > 0) {
                covers(new Lsn(archived));
            }
            Optional<ArchiveBuffer> gathered = gather(archive, next);
            config.checkRunningArchive(target.place());
            if (gathered.isPresent() && !gathered.get().isEmpty()) {
                if (!write(archive, gathered.get())) {
                    return;
                }
                next = archive.manifest().logEnd().next();
            }
            if (gathered.isPresent()) {
                settle(archive, gathered.get());
            }
            boolean mustCopy = gathered.isEmpty() && archive.manifest().end().compareTo(next) < 0;
            boolean copies = mustCopy || !isHurried() && isStateDue(archive.manifest());
            if (closed || copies && !writeState(archive, !mustCopy)) {
                return;
            }
            if (gathered.isEmpty()) { // a hole, behind which a state is
                next = archive.manifest().end().next();
                archived = archive.manifest().end().value();
            }
            if (mustCopy) {
                wrote(archived);
            }
            if (!isHurried()
                    && !upkeep.tidy(archive, logPieceName(archive.manifest().logEnd()))) {
                return;
            }
        }
    }

    /** Follows the write of what was gathered: tells those who wait for it, and ends if nothing more is to be written. */
    private void settle(Archive archive, ArchiveBuffer gathered) throws IOException {
        if (closed || archive.manifest().version() == 0) {
            if (gathered.stopped || leaving.isPresent()) {
                closed = true;
            }
            return;
        }
        Lsn last = new Lsn(gathered.next.value() - 1);
        gathered.completeNanos.ifPresent(nanos -> fresh.primaryHad(last, nanos));
        covers(last);
        requests.covered(last.value());
        boolean ends = gathered.stopped
                ? source.current().isEmpty()
                : !endNoted
                        && isDemotedBefore(gathered.next)
                        && source.shard().shipping().standing().succeeded();
        if (ends || requests.isEndNoteDue()) {
            noteEnd(archive);
        }
        if (gathered.stopped || hasLeftBefore(gathered.next)) {
            closed = true; // A resumed slot gets a new archiver.
        }
    }

    /** Returns the shard's last entry, and notes the time, so that the archive's age is known when it gets that far. */
    private Lsn markEnd() {
        long now = System.nanoTime();
        Lsn end = source.shard().status().applied();
        fresh.primaryHad(end, now);
        return end;
    }

    private void covers(Lsn last) {
        fresh.standbyHas(last);
        evenNanos = fresh.time();
    }

    private void noteEnd(Archive archive) throws IOException {
        ArchiveManifest manifest = archive.manifest();
        Instant last = manifest.times().of(manifest.end(), manifest.endMillis());
        upkeep.end(archive, readUpTo.isAfter(last) ? readUpTo : last);
        endNoted = true;
        if (requests.isEndNoteDue()) { // The shard may be removed next, and the last listing may be old.
            upkeep.list(archive);
        }
        requests.endNoted();
    }

    /** Returns whether entries are awaited, so that all other work must wait. */
    private boolean isHurried() {
        return leaving.isPresent() || requests.isPending();
    }

    private boolean hasLeftBefore(Lsn next) {
        return leaving.filter(it -> next.compareTo(it.last()) > 0).isPresent();
    }

    private boolean wasBegun() {
        begun = begun.or(() -> Optional.of(source.wasConfirmed()));
        return archived > 0 || begun.get();
    }

    /** Waits for entries, and for some time for more of them. Empty if the log does not reach back that far. */
    private Optional<ArchiveBuffer> gather(Archive archive, Lsn from) throws IOException {
        ArchiveBuffer gathered = new ArchiveBuffer(from);
        Lsn end = markEnd(); // what is there already shares an object, however urgent
        long begin = System.nanoTime();
        while (!closed && gathered.records.size() < OBJECT_BYTES) {
            if (!readInto(gathered, archive)) {
                return gathered.isEmpty() ? Optional.empty() : Optional.of(gathered);
            }
            boolean caughtUp = gathered.next.compareTo(end) > 0;
            if (endsGathering(gathered, archive.manifest(), caughtUp)) {
                break;
            }
            if (gathered.worthConfirming == 0) { // confirmations alone are no reason to write
                backlog.beginsAt(gathered.next);
                begin = System.nanoTime();
                if (archive.manifest().version() > 0) {
                    settle(archive, gathered);
                }
            } else if (System.nanoTime() - begin >= target.flush().toNanos()
                    || requests.isEndNoteDue()
                    || requests.isDueBefore(gathered.next.value())
                    || caughtUp && (endNoted || backlog.isUrgent())) {
                break;
            }
            check(archive);
        }
        return Optional.of(closed ? new ArchiveBuffer(from) : gathered);
    }

    private boolean endsGathering(ArchiveBuffer gathered, ArchiveManifest manifest, boolean caughtUp) {
        // Until the first manifest is confirmed, any empty directory passes for the archive.
        return gathered.stopped
                || hasLeftBefore(gathered.next)
                || caughtUp && gathered.hasDrop
                || !gathered.isEmpty() && (isDemotedBefore(gathered.next) || caughtUp && manifest.version() == 0)
                || caughtUp && !isHurried() && (lacksUpgradedState(manifest) || upkeep.isRepairDue());
    }

    /** Returns false if the log cannot be read from there. A leader that is deposed keeps what it has read, because it may have no successor. */
    private boolean readInto(ArchiveBuffer gathered, Archive archive) throws IOException {
        long asked = System.nanoTime();
        Lsn end = source.shard().status().applied();
        try {
            source.checkLeads();
            Optional<LogSlice> slice = source.read(
                    gathered.next,
                    RECORD,
                    requests.isEndNoteDue() || hasLeftBefore(gathered.next) ? Duration.ZERO : IDLE);
            if (slice.isPresent()) {
                add(slice.get().entries(), gathered, archive);
            }
            if (gathered.next.compareTo(end) > 0) {
                gathered.completeNanos = OptionalLong.of(asked);
            }
            return slice.isPresent();
        } catch (StandbyLostException | ReadUnavailableException e) {
            if (gathered.worthConfirming == 0) {
                throw e;
            }
            return false;
        }
    }

    private void add(List<LogEntry> read, ArchiveBuffer gathered, Archive archive) throws IOException {
        List<LogEntry> entries = source.beforeStop(read);
        if (!entries.isEmpty()) {
            date(archive, entries);
            gathered.add(entries, source.encode(0, entries, target.compression()));
        }
        gathered.stopped = entries.size() < read.size();
        if (!read.isEmpty()) {
            LogEntry latest = read.get(Math.min(entries.size(), read.size() - 1));
            readUpTo = archive.manifest().times().of(latest.lsn(), latest.timestampMillis());
        }
    }

    private void check(Archive archive) throws IOException {
        if (!closed && !isHurried()) {
            checkFailed = failures == 0;
            upkeep.check(archive, config);
            checkFailed = false;
        }
    }

    /** The log of a demoted shard is archived to its end at once, so that the successor continues without a gap. */
    private boolean isDemotedBefore(Lsn next) {
        return source.shard().shipping().standing().standby()
                && next.compareTo(source.shard().status().applied()) > 0;
    }

    private void date(Archive archive, List<LogEntry> entries) {
        long epoch = -1;
        for (LogEntry entry : entries) {
            if (entry.epoch() != epoch) {
                epoch = entry.epoch();
                date(
                        archive,
                        entry.lsn(),
                        source.shard().shipping().numbering().termOf(entry),
                        entry.timestampMillis());
            }
        }
    }

    private void date(Archive archive, Lsn lsn, long epoch, long millis) {
        long behind = source.shard().shipping().clockBehindMillis();
        boolean earlier = epoch != source.shard().status().epoch();
        source.checkLeads(); // else it is not the clock of this epoch's leader
        archive.date(new WallTimes.Span(lsn, epoch, millis, behind, earlier));
    }

    private String logPieceName(Lsn lsn) {
        return ArchiveManifest.logPieceName(
                String.format(Locale.ROOT, "%019d-%s", lsn.value(), unique()),
                source.shard().hostedApplication().applyVersionAfter(Lsn.ZERO));
    }

    private String unique() {
        return Long.toHexString(random.nextLong());
    }

    private boolean write(Archive archive, ArchiveBuffer gathered) throws IOException {
        Archive.PieceWriter writer = archive.begin(Kind.LOG, logPieceName(gathered.from));
        writer.put(Bytes.wrap(gathered.records.toByteArray()));
        bytes += gathered.records.size();
        boolean written = writer.finish(
                gathered.content(source.shard().shipping().standing().history()));
        if (written) {
            archived = gathered.next.value() - 1;
            if (endNoted) {
                archive.forgetEnds();
                endNoted = false;
            }
            if (!gathered.stopped && leaving.isEmpty()) {
                wrote(gathered.worthConfirming);
            }
        }
        return written;
    }

    private void wrote(long worthConfirming) {
        owesConfirmation = true;
        source.confirmDurably(worthConfirming);
        owesConfirmation = false;
        failures = 0;
        problem = Optional.empty();
    }

    private boolean isStateDue(ArchiveManifest manifest) {
        long latest = manifest.pieces().stream()
                .filter(piece -> piece.kind() == Kind.STATE || piece.first().value() == 1)
                .mapToLong(piece -> piece.kind() == Kind.STATE ? piece.toMillis() : piece.fromMillis())
                .max()
                .orElse(0);
        return manifest.endMillis() - latest >= target.state().toMillis()
                || lacksUpgradedState(manifest)
                || upkeep.isRepairDue();
    }

    /** With a state after an upgrade, later points are restored without the old apply version. Lower feature levels do not record the upgrade. */
    private boolean lacksUpgradedState(ArchiveManifest manifest) {
        return source.wasUpgradedAfter(manifest.newestBase())
                && source.shard().status().versions().featureLevel() >= VersionSupport.OWNERSHIP;
    }

    /**
     * Returns false if another writer has changed the archive, or this archiver ends.
     *
     * @param optional whether the log can go on without it; such a copy is given up for entries that are awaited
     */
    private boolean writeState(Archive archive, boolean optional) throws IOException {
        long begin = System.nanoTime();
        if (!optional) {
            upkeep.skipLog(archive);
        }
        log.info("[{}] the whole state is archived to {}", source.name(), target.place());
        Archive.PieceWriter writer = archive.begin(
                Kind.STATE,
                String.format(
                        Locale.ROOT,
                        "%019d-%s",
                        source.shard().status().applied().value(),
                        unique()));
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        Copy[] copy = new Copy[1];
        boolean[] whole = {false};
        source.shard().shipping().copyState(random.nextLong(1, Long.MAX_VALUE), RECORD.maxBytes(), part -> {
            copy[0] = part.copy();
            if (part.number() == 0 && !source.isActiveAt(copy[0].lsn())) {
                return false;
            }
            try {
                LogRecord.sessionless(EntryKind.STATE, part.encode(target.compression()))
                        .encoded()
                        .writeTo(records);
                if (records.size() >= OBJECT_BYTES || part.last()) {
                    writer.put(Bytes.wrap(records.toByteArray()));
                    bytes += records.size();
                    records.reset();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            whole[0] = part.last();
            return !closed && leaving.isEmpty() && !(optional && requests.isPending());
        });
        if (closed || !whole[0]) {
            archive.abandon();
            if (!optional) {
                closed = true;
            }
            return !closed;
        }
        upkeep.wroteState(begin);
        Lsn lsn = copy[0].lsn();
        long time = copy[0].clusterTimeMillis();
        if (lsn.compareTo(archive.manifest().logEnd()) > 0) {
            date(archive, lsn, source.shard().status().epoch(), time);
        }
        return writer.finish(new Archive.Content(lsn, lsn, time, time, copy[0].history()));
    }

    Lsn archived() {
        return new Lsn(archived);
    }

    Optional<ArchiveDamage> damage() {
        return leaving.isPresent() || finished ? Optional.empty() : upkeep.damage();
    }

    @Override
    public boolean serves(SlotSource other) {
        return leaving.isEmpty() && super.serves(other);
    }

    /** Lets it write the entries that are applied by now, and then end. It does not try again after a failure. */
    synchronized void leave() {
        if (leaving.isEmpty()) {
            leaving = Optional.of(
                    new Leaving(System.nanoTime(), source.shard().status().applied()));
            requests.wake();
        }
    }

    /** After {@link #leave}: returns why entries that this node has read as the leader may be missing. */
    Optional<String> awaitLastWrite(long deadlineNanos) {
        boolean leads = !finished && source.shard().status().leads();
        if (allFailures > 0 && problem.isPresent()) {
            return problem.filter(why -> leads); // A place that is down must not delay the node's stop.
        }
        return requests.awaitFinish(leaving.orElseThrow().last().value(), deadlineNanos)
                .filter(why -> leads);
    }

    /** Interrupts it if it began to leave at least this long ago, and returns whether it has ended. */
    boolean expire(Duration limit) {
        if (!finished
                && leaving.filter(it -> System.nanoTime() - it.sinceNanos() >= limit.toNanos())
                        .isPresent()) {
            interrupt();
        }
        return finished;
    }

    @Override
    public void dismiss() {
        resign();
    }

    @Override
    public void resign() {
        leave();
        source.shard().shipping().sendingEnded(source.slot());
    }

    @Override
    ShipProgress progress() {
        Optional<Duration> age = evenNanos.stream()
                .mapToObj(then -> Duration.ofNanos(System.nanoTime() - then))
                .findAny();
        return source.progress(new Lsn(archived), age, bytes, allFailures, problem)
                .replayingAfter(oldestBase);
    }

    @Override
    public Optional<Rejected> backPressure() {
        return backlog.refusal();
    }
}
