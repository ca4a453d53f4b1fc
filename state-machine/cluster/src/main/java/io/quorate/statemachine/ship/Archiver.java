package io.quorate.statemachine.ship;

import io.quorate.statemachine.host.ShardShipping;
import io.quorate.statemachine.host.ShipProgress;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveManifest;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.ArchivePiece.Kind;
import io.quorate.wal.archive.ArchiveStore;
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
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShippedState.Copy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one shard's log, and now and then its state, to an archive, for as long as this node leads the shard. What the archive does not have
 * stays in the shard's log, so an archive that is away for long loses nothing. Runs in a thread of its own.
 */
final class Archiver extends RetryingSender {
    private static final Logger log = LoggerFactory.getLogger(Archiver.class);
    private static final SliceLimits RECORD = Batching.DEFAULT.limits();
    private static final int OBJECT_BYTES = 16 << 20;
    private static final Duration IDLE = Duration.ofMillis(500);

    /** An idle shard writes nothing that would reveal the loss of its archive, so it looks for it this often. */
    private static final Duration CHECK = Duration.ofSeconds(10);

    private final ArchiveTarget target;
    private final ArchiveBacklog backlog;
    private final ShippingConfig config;

    private volatile long archived;
    private volatile Lsn oldestBase = Lsn.ZERO;
    private volatile long bytes;
    private volatile long evenNanos = System.nanoTime();
    private boolean toldOfStrays;
    private long checkedNanos = System.nanoTime();

    /** Whether the failures began with a check. No write is owed then, so they end when the archive opens again. */
    private boolean checkFailed;

    /** Whether the log may not know what is archived: by that alone the next leader tells an empty mount point from a new archive. */
    private boolean owesConfirmation = true;
    /** Whether an earlier sender of this slot has archived something; looked up once, where the archive is empty. */
    private Optional<Boolean> begun = Optional.empty();

    /** One that may write to any place. */
    Archiver(
            SlotSource source, Function<String, ArchiveStore> stores, Backoff backoff, long seed, ThreadOwner threads) {
        this(source, new ShippingConfig(Optional.empty(), stores, Optional.empty()), backoff, seed, threads);
    }

    Archiver(SlotSource source, ShippingConfig config, Backoff backoff, long seed, ThreadOwner threads) {
        super(source, ShardShipping.Receiver.ARCHIVE, backoff, seed, threads);
        this.target = ArchiveTarget.parse(source.target());
        this.backlog = new ArchiveBacklog(source, target.maxBacklogBytes());
        this.config = config;
    }

    @Override
    public void run() {
        while (!closed) {
            try {
                archive();
            } catch (IOException
                    | StandbyLostException
                    | ReadUnavailableException
                    | UncheckedIOException
                    | PlaceRefusedException e) {
                failed(log, "nothing is archived", e);
            } catch (RuntimeException | Error e) {
                failed(log, "nothing is archived", e);
                log.error("[{}] archiving to {} met a bug; tried again", source.name(), target.place(), e);
            }
            pause(failures);
        }
    }

    private LogHistory history() {
        return source.shard().shipping().standing().history();
    }

    /** Goes on where the archive ends, until something fails or somebody else writes there. */
    private void archive() throws IOException {
        source.checkLeads();
        ShardDescriptor shard = source.shard().descriptor();
        Archive archive = Archive.open(config.openArchive(target.place()), shard.shard(), shard.application());
        ArchiveManifest manifest = archive.manifest();
        if (manifest.version() == 0 && wasBegun()) {
            throw new StandbyLostException("the archive at " + target.place()
                    + " is gone: is its file system mounted? To begin a new one, stop" + " archiving and start again");
        }
        Optional<Lsn> continuation = new ArchiveEnd(source, archive, target.place()).continuation();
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
            } else if (writeState(archive)) {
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
            oldestBase = archive.manifest().oldestBase();
            Optional<Gathered> gathered = gather(archive, next);
            config.checkArchivePlace(target.place());
            if (gathered.isPresent() && !gathered.get().isEmpty()) {
                if (!write(archive, gathered.get())) {
                    return;
                }
                next = archive.manifest().logEnd().next();
            }
            boolean mustCopy = gathered.isEmpty() && archive.manifest().end().compareTo(next) < 0;
            if ((mustCopy || isStateDue(archive.manifest())) && !writeState(archive)) {
                return;
            }
            if (gathered.isEmpty()) { // a hole, behind which a state is
                next = archive.manifest().end().next();
                archived = archive.manifest().end().value();
            }
            if (mustCopy) {
                wrote(archived);
            }
            if (!tidy(archive)) {
                return;
            }
        }
    }

    private boolean wasBegun() {
        begun = begun.or(() -> Optional.of(source.wasConfirmed()));
        return archived > 0 || begun.get();
    }

    private boolean tidy(Archive archive) throws IOException {
        if (archive.hasStrays() && !toldOfStrays) {
            toldOfStrays = true;
            log.warn("[{}] objects that nobody needs cannot be removed from {}", source.name(), target.place());
        }
        long oldest = timeOfEnd(archive.manifest()) - target.keep().toMillis();
        return archive.merge(logPieceName(archive.manifest().logEnd()))
                && (target.keep().isZero() || archive.forgetBefore(oldest));
    }

    /** Records for one object. */
    private static final class Gathered {
        private final ByteArrayOutputStream records = new ByteArrayOutputStream();
        private Optional<LogEntry> first = Optional.empty();
        private Optional<LogEntry> last = Optional.empty();
        private long worthConfirming;
        private long askedNanos;

        boolean isEmpty() {
            return last.isEmpty();
        }
    }

    /** Waits for entries, and for some time for more of them. Empty if the log does not reach back that far. */
    private Optional<Gathered> gather(Archive archive, Lsn from) throws IOException {
        Gathered gathered = new Gathered();
        Lsn next = from;
        Lsn end = source.shard().status().applied(); // what is there already shares an object, however urgent
        long begin = System.nanoTime();
        while (!closed && gathered.records.size() < OBJECT_BYTES) {
            source.checkLeads();
            long asked = System.nanoTime();
            Optional<LogSlice> slice = source.read(next, RECORD, IDLE);
            if (slice.isEmpty()) {
                return gathered.isEmpty() ? Optional.empty() : Optional.of(gathered);
            }
            List<LogEntry> entries = slice.get().entries();
            if (source.beforeStop(entries).size() < entries.size()) {
                closed = true; // a resumed slot gets a new archiver
                break;
            }
            if (!entries.isEmpty()) {
                date(archive, entries);
                Bytes payload = source.encode(0, entries, target.compression());
                LogRecord.sessionless(EntryKind.SHIPPED, payload).encoded().writeTo(gathered.records);
                gathered.first = gathered.first.or(() -> Optional.of(entries.get(0)));
                gathered.last = Optional.of(entries.get(entries.size() - 1));
                gathered.askedNanos = asked;
                gathered.worthConfirming = SlotSource.worthConfirming(entries, gathered.worthConfirming);
                next = gathered.last.get().lsn().next();
            }
            if (!gathered.isEmpty() && isDemotedBefore(next)
                    || next.compareTo(end) > 0 && lacksUpgradedState(archive.manifest())) {
                break;
            }
            if (archive.manifest().version() == 0 && !gathered.isEmpty() && next.compareTo(end) > 0) {
                break; // Until the first manifest is confirmed, any empty directory passes for the archive.
            }
            if (gathered.worthConfirming == 0) { // confirmations alone are no reason to write
                backlog.beginsAt(next);
                begin = System.nanoTime();
                evenNanos = entries.isEmpty() ? begin : evenNanos;
                checkIfDue(archive);
            } else if (System.nanoTime() - begin >= target.flush().toNanos()
                    || backlog.isUrgent() && next.compareTo(end) > 0) {
                break;
            }
        }
        return closed ? Optional.of(new Gathered()) : Optional.of(gathered);
    }

    private void checkIfDue(Archive archive) throws IOException {
        if (System.nanoTime() - checkedNanos >= CHECK.toNanos()) {
            checkedNanos = System.nanoTime();
            checkFailed = failures == 0;
            config.checkArchivePlace(target.place());
            archive.checkPresent();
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
                source.shard().shipping().applyVersionAfter(Lsn.ZERO));
    }

    private String unique() {
        return Long.toHexString(random.nextLong());
    }

    private boolean write(Archive archive, Gathered gathered) throws IOException {
        LogEntry first = gathered.first.orElseThrow();
        LogEntry last = gathered.last.orElseThrow();
        Archive.PieceWriter writer = archive.begin(Kind.LOG, logPieceName(first.lsn()));
        writer.put(Bytes.wrap(gathered.records.toByteArray()));
        bytes += gathered.records.size();
        boolean written = writer.finish(new Archive.Content(
                first.lsn(),
                last.lsn(),
                first.timestampMillis(),
                last.timestampMillis(),
                history().upTo(last.lsn())));
        if (written) {
            evenNanos = gathered.askedNanos;
            archived = last.lsn().value();
            wrote(gathered.worthConfirming);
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

    private static long timeOfEnd(ArchiveManifest manifest) {
        return manifest.pieces().stream()
                .mapToLong(ArchivePiece::toMillis)
                .max()
                .orElse(0);
    }

    private boolean isStateDue(ArchiveManifest manifest) {
        long latest = manifest.pieces().stream()
                .filter(piece -> piece.kind() == Kind.STATE || piece.first().value() == 1)
                .mapToLong(piece -> piece.kind() == Kind.STATE ? piece.toMillis() : piece.fromMillis())
                .max()
                .orElse(0);
        return timeOfEnd(manifest) - latest >= target.state().toMillis() || lacksUpgradedState(manifest);
    }

    /** With a state after an upgrade, later points are restored without the old apply version. Lower feature levels do not record the upgrade. */
    private boolean lacksUpgradedState(ArchiveManifest manifest) {
        return source.wasUpgradedAfter(manifest.newestBase())
                && source.shard().status().versions().featureLevel() >= VersionSupport.OWNERSHIP;
    }

    private boolean writeState(Archive archive) throws IOException {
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
        source.shard().shipping().copyState(random.nextLong(1, Long.MAX_VALUE), RECORD.maxBytes(), part -> {
            copy[0] = part.copy();
            if (part.number() == 0 && !source.isActiveAt(copy[0].lsn())) {
                closed = true;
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
            return !closed;
        });
        if (closed) {
            return false;
        }
        Lsn lsn = copy[0].lsn();
        long time = copy[0].clusterTimeMillis();
        if (lsn.compareTo(archive.manifest().logEnd()) > 0) {
            date(archive, lsn, source.shard().status().epoch(), time);
        }
        return writer.finish(new Archive.Content(lsn, lsn, time, time, copy[0].history()));
    }

    @Override
    ShipProgress progress() {
        Duration age = Duration.ofNanos(System.nanoTime() - evenNanos);
        return source.progress(new Lsn(archived), Optional.of(age), bytes, allFailures, problem)
                .replayingAfter(oldestBase);
    }

    @Override
    public Optional<Rejected> backPressure() {
        return backlog.refusal();
    }
}
