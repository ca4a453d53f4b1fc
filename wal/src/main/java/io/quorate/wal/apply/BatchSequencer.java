package io.quorate.wal.apply;

import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.DemotionTicket;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.Slots;
import io.quorate.wal.stripe.StripedObjects;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Gives LSNs: the next dense number to each record of a committed batch that is not a retry, as a pure function of the committed
 * log. Stamping them earlier, at the leader, would be unsafe: a failed append after stamping leaves a hole.
 *
 * <p>Not thread-safe: owned by the thread that applies.
 */
public final class BatchSequencer {
    /** A record that takes an LSN and has no effect. */
    public static final LogRecord BLANK = LogRecord.sessionless(EntryKind.SESSION_TOUCH, Bytes.EMPTY);

    private static final UUID NO_GROUP = new UUID(0, 0);

    /** Each repeat holds a copy of its first result, which no session counts. The last one of a batch may exceed this limit. */
    private static final long MAX_REPEATED_BYTES = 1 << 20;

    private final WriterSessions sessions;
    private final AgreedVersions versions;
    private final Slots slots;
    private final StripedObjects objects;
    private final FollowedLog followed;
    private final CurrentNumbering numbering;
    private Set<Lsn> skippedByPrimary = Set.of();
    private Predicate<Bytes> pendingTimers = timer -> false;
    private Function<LogRecord, Optional<AppendOutcome>> keyedAnswers = record -> Optional.empty();
    private Function<LogRecord, Optional<Rejected>> foreignKeys = record -> Optional.empty();
    private Function<LogEntry, ApplyResult> keyChanges = entry -> ApplyResult.refusal("this log keeps no keys");
    private Function<ResultErasure, Optional<ResultErasure>> answerErasure = step -> Optional.empty();
    private IdempotencyLifetime.Keys keyLifetime = (lifetime, nowMillis) -> false;
    private boolean inheriting;
    private Consumer<ShippedEntries> beforeShipped = shipped -> {};
    private long repeatedBytes;
    private final BitSet blanks = new BitSet();
    private long applied;
    /** Invariant: never goes back. */
    private long clusterTimeMillis;

    /** For a log without slots and striped objects. */
    public BatchSequencer(WriterSessions sessions, AgreedVersions versions, Lsn applied, long clusterTimeMillis) {
        this(
                sessions,
                new SystemState(versions, new Slots(), new StripedObjects(), FollowedLog.primary(NO_GROUP)),
                applied,
                clusterTimeMillis);
    }

    public BatchSequencer(WriterSessions sessions, SystemState system, Lsn applied, long clusterTimeMillis) {
        this.sessions = sessions;
        this.versions = system.versions();
        this.slots = system.slots();
        this.objects = system.objects();
        this.followed = system.followed();
        this.numbering = system.numbering();
        this.applied = applied.value();
        this.clusterTimeMillis = clusterTimeMillis;
        sessions.useOwnersIf(() -> versions.current().featureLevel() >= VersionSupport.SERVICES);
    }

    /** Sets the test of whether a {@link LogRecord#timer} has neither fired nor been cancelled. */
    public void checkTimersWith(Predicate<Bytes> isPending) {
        pendingTimers = isPending;
    }

    /** Sets what answers a record that must not become an entry because of its {@link LogRecord#keyDigest}. */
    public void checkKeysWith(Function<LogRecord, Optional<AppendOutcome>> answers) {
        keyedAnswers = answers;
    }

    /** Sets what erases some answers to idempotency keys, and returns the next step if more remain. */
    public void eraseAnswersWith(Function<ResultErasure, Optional<ResultErasure>> erasure) {
        answerErasure = erasure;
    }

    /** Sets what stores a new {@link IdempotencyLifetime}. */
    public void setKeyLifetimeWith(IdempotencyLifetime.Keys lifetime) {
        keyLifetime = lifetime;
    }

    /**
     * Sets what keeps the shard's keys.
     *
     * @param foreign rejects a command that names a key of another shard
     * @param changes applies an entry of kind {@link EntryKind#KEYS}
     */
    public void ownKeysWith(Function<LogRecord, Optional<Rejected>> foreign, Function<LogEntry, ApplyResult> changes) {
        foreignKeys = foreign;
        keyChanges = changes;
    }

    public Lsn applied() {
        return new Lsn(applied);
    }

    public long clusterTimeMillis() {
        return clusterTimeMillis;
    }

    /**
     * Applies a committed batch.
     *
     * @param epoch of the leader that logged it
     * @param application applies one entry of kind {@link EntryKind#USER}; if it throws, the caller must discard this sequencer
     * @return the outcome of each record, in order: {@link Committed} or {@link Rejected}
     * @throws io.quorate.wal.log.UnsupportedVersionException if this replica does not have the versions in force or asked for
     */
    public List<AppendOutcome> apply(EntryBatch batch, long epoch, Function<LogEntry, ApplyResult> application) {
        return apply(batch, epoch, application, entry -> {});
    }

    /** @param placed hears of each entry that took an LSN, of any kind, behind its effect */
    public List<AppendOutcome> apply(
            EntryBatch batch, long epoch, Function<LogEntry, ApplyResult> application, Consumer<LogEntry> placed) {
        if (!isEmptyStandby()) {
            versions.check();
        }
        if (!followed.isStandby()) { // else time comes with the entries of the primary
            clusterTimeMillis = Math.max(clusterTimeMillis, batch.clusterTimeMillis());
            sessions.expire(clusterTimeMillis);
        }
        repeatedBytes = 0;
        blanks.clear();
        List<AppendOutcome> outcomes = new ArrayList<>(batch.records().size());
        for (LogRecord record : batch.records()) {
            AppendOutcome outcome = apply(record, epoch, application, placed);
            // The application decides which timers are pending, and must not decide the LSNs with that. A session's id
            // is an LSN, so a build that sets one timer differently would reject the writes of every later session.
            if (isStaleTimer(record, outcome) && versions.current().featureLevel() >= VersionSupport.MIGRATIONS) {
                blanks.set(outcomes.size());
                applyNew(BLANK, epoch, application, placed);
            }
            outcomes.add(outcome);
        }
        return outcomes;
    }

    private boolean isStaleTimer(LogRecord record, AppendOutcome outcome) {
        return outcome instanceof Rejected && record.timer().isPresent() && !followed.isStandby();
    }

    /** Returns the positions of the last batch's rejected records whose LSN a {@link #BLANK} took. The next batch reuses the set. */
    public BitSet blanks() {
        return blanks;
    }

    private AppendOutcome apply(
            LogRecord record, long epoch, Function<LogEntry, ApplyResult> application, Consumer<LogEntry> placed) {
        if (record.kind() == EntryKind.SHIPPED) {
            ShippedEntries shipped = ShippedEntries.decode(record.payload());
            inheriting = ShippedEntries.isInherited(record.payload());
            AppendOutcome outcome = follow(shipped, application, placed);
            inheriting = false;
            return outcome;
        }
        if (record.kind() == EntryKind.STATE) { // a batch of nothing else never comes here
            return new Rejected(RejectReason.GAP, "a part of a state came among other records; to be sent again");
        }
        if (record.kind() == EntryKind.OUTCOME) {
            return new Committed(applied(), ApplyResult.OK);
        }
        if (record.kind() == EntryKind.GUARD) {
            Optional<Rejected> objection = followed.changeGuard(ShardGuard.Swap.decode(record.payload()));
            return objection.isPresent() ? objection.get() : new Committed(applied(), ApplyResult.OK);
        }
        if (record.kind() == EntryKind.DEMOTE) {
            boolean wasPrimary = !followed.isStandby();
            Optional<Rejected> objection = followed.demote(record.payload());
            if (wasPrimary
                    && (followed.isStandby() || !DemotionTicket.Command.isOne(record.payload()))
                    && versions.current().featureLevel() >= VersionSupport.DIVERGENCE) {
                followed.forgetLastChecksum();
            }
            return objection.isPresent() ? objection.get() : new Committed(applied(), ApplyResult.OK);
        }
        if (record.kind() == EntryKind.PROMOTE) {
            return followed.answerToPromotion(record.payload())
                    .orElseGet(() -> applyNew(record, epoch, application, placed));
        }
        if (followed.isStandby()) {
            return new Rejected(
                    RejectReason.STANDBY, "the shard is a standby, which takes the entries of its primary only");
        }
        Optional<AppendOutcome> known = sessions.admit(record, clusterTimeMillis);
        if (known.isEmpty() && record.isConditional()) { // A retry keeps its answer after the epoch has ended.
            known = keyedAnswers.apply(record).map(this::limitRepeats).or(() -> unmetCondition(record, epoch));
        }
        if (known.isPresent()) {
            return known.get();
        }
        Optional<Rejected> objection = foreignKeys.apply(record).or(() -> sessions.outOfOrder(record));
        return objection.isPresent() ? objection.get() : applyNew(record, epoch, application, placed);
    }

    /**
     * Returns true for a standby that has neither an entry nor a whole state. It needs no version yet, because a copied state may replace
     * the one that it began with. Its first entry is checked when it is applied.
     */
    public boolean isEmptyStandby() {
        return applied == 0
                && followed.isStandby()
                && followed.standing().history().life() == 0;
    }

    private AppendOutcome limitRepeats(AppendOutcome answer) {
        if (answer instanceof Committed first) {
            if (repeatedBytes >= MAX_REPEATED_BYTES) {
                return new Rejected(
                        RejectReason.SESSION_FULL,
                        "the repeats in one batch already have " + repeatedBytes + " bytes of results; try again");
            }
            repeatedBytes += first.result().value().length();
        }
        return answer;
    }

    private Optional<AppendOutcome> unmetCondition(LogRecord record, long epoch) {
        if (record.timer().isPresent()) {
            return record.timer()
                    .filter(timer -> timer.longAt(0) > clusterTimeMillis || !pendingTimers.test(timer))
                    .map(gone ->
                            new Rejected(RejectReason.INVALID, "the timer is not due, has fired or was cancelled"));
        }
        FencingToken present =
                followed.standing().history().tokenOf(numbering.get().epochOf(epoch));
        return record.fence()
                .filter(token -> !token.equals(present))
                .map(token -> new Rejected(
                        RejectReason.STALE_EPOCH,
                        "the append is only for " + token + ", but the shard is in " + present));
    }

    /** Takes those entries of the primary that are new, or none. */
    private AppendOutcome follow(
            ShippedEntries shipped, Function<LogEntry, ApplyResult> application, Consumer<LogEntry> placed) {
        Optional<Rejected> objection = followed.objectionTo(shipped, applied());
        if (objection.isPresent()) {
            if (versions.current().featureLevel() >= VersionSupport.DIVERGENCE) {
                followed.stopIfDiverged(shipped, applied());
            }
            return objection.get();
        }
        Optional<LogEntry> last = Optional.empty();
        skippedByPrimary = shipped.skipped();
        beforeShipped.accept(shipped);
        for (LogEntry entry : shipped.entries()) {
            if (entry.lsn().value() > applied) {
                numbering.set(numbering.get().following(applied(), shipped.steps()));
                replayNumbered(entry, application);
                placed.accept(entry);
                last = Optional.of(entry);
            }
        }
        last.ifPresent(entry -> {
            followed.followed(shipped.history(), entry, numbering.get().termOf(entry));
            slots.end();
            objects.end();
        });
        skippedByPrimary = Set.of();
        return new Committed(applied(), ApplyResult.OK);
    }

    /** Sets who is told of a primary's entries before they are applied. */
    public void announceShippedTo(Consumer<ShippedEntries> listener) {
        beforeShipped = listener;
    }

    /** Returns true while the entry that is being applied is {@linkplain ShippedEntries#inherited inherited}. */
    public boolean isInheriting() {
        return inheriting;
    }

    /** Whether an entry that is being applied was skipped by the primary that it comes from. */
    public boolean isSkippedByPrimary(Lsn lsn) {
        return skippedByPrimary.contains(lsn);
    }

    private AppendOutcome applyNew(
            LogRecord record, long epoch, Function<LogEntry, ApplyResult> application, Consumer<LogEntry> placed) {
        if (record.kind() == EntryKind.SESSION_OPEN && sessions.isFull()) {
            return new Rejected(RejectReason.TOO_MANY_SESSIONS, "the shard has as many writer sessions as it may");
        }
        numberPromotion(record);
        LogEntry entry = new LogEntry(new Lsn(applied + 1), numbering.get().epochOf(epoch), clusterTimeMillis, record);
        ApplyResult result = record.kind() == EntryKind.USER ? application.apply(entry) : applySystem(entry);
        applied++;
        sessions.remember(record, applied, result);
        placed.accept(entry);
        return new Committed(entry.lsn(), result);
    }

    /** A leader that had not yet applied the raise of the feature level sends no stamp. The numbers rise without its clock then. */
    private void numberPromotion(LogRecord record) {
        if (record.kind() == EntryKind.PROMOTE) {
            Inheritance.in(record.payload())
                    .stamp()
                    .or(() -> Optional.of(new Numbering.Stamp(0, Inheritance.isPlain(record.payload())))
                            .filter(blind -> versions.current().featureLevel() >= VersionSupport.OWNERSHIP))
                    .ifPresent(stamp -> numbering.set(numbering.get().begin(applied(), stamp)));
        }
    }

    /**
     * Takes an entry that has its LSN already: shipped, restored, or read from a committed log. Writer sessions follow as far as
     * entries tell: activity and time without an entry (retries answered from memory) are not seen here, so a session may end
     * earlier or later than where the LSN was given. What it answers is right in either case.
     *
     * @param application as for {@link #apply}
     * @throws IllegalArgumentException if it is not the next entry
     */
    public ApplyResult replay(LogEntry entry, Function<LogEntry, ApplyResult> application) {
        if (entry.lsn().value() != applied + 1) {
            throw new IllegalArgumentException("entry " + entry.lsn() + " does not follow " + applied);
        }
        numberPromotion(entry.record());
        return replayNumbered(entry, application);
    }

    private ApplyResult replayNumbered(LogEntry entry, Function<LogEntry, ApplyResult> application) {
        versions.check();
        clusterTimeMillis = Math.max(clusterTimeMillis, entry.timestampMillis());
        sessions.expire(clusterTimeMillis);
        sessions.follow(entry.record(), clusterTimeMillis);
        ApplyResult result = entry.kind() == EntryKind.USER ? application.apply(entry) : replaySystem(entry);
        applied++;
        sessions.remember(entry.record(), applied, result);
        return result;
    }

    /**
     * What concerns a primary only is passed over: how it came to be one, its readers, for whom a standby keeps nothing, and its striped
     * objects, whose chunks it may remove at any time.
     */
    private ApplyResult replaySystem(LogEntry entry) {
        if (entry.kind() == EntryKind.PROMOTE) {
            raiseIfStamped(entry);
        }
        if (entry.kind() == EntryKind.VERSIONS) {
            versions.checkFollowed(entry.lsn(), entry.payload());
        }
        boolean isOfGroup = entry.kind() == EntryKind.SLOT || entry.kind() == EntryKind.STRIPE;
        boolean isOfPrimary = entry.kind() == EntryKind.PROMOTE || isOfGroup && followed.isStandby();
        return isOfPrimary ? ApplyResult.OK : applySystem(entry);
    }

    private ApplyResult applySystem(LogEntry entry) {
        LogRecord record = entry.record();
        if (record.kind() == EntryKind.SESSION_OPEN) {
            return openSession(entry);
        }
        if (record.kind() == EntryKind.VERSIONS) {
            return versions.raise(entry.lsn(), record.payload());
        }
        if (record.kind() == EntryKind.PROMOTE) {
            raiseIfStamped(entry);
            followed.promote(entry);
            Inheritance.in(entry.payload()).slots().forEach(slot -> slots.inherit(slot, entry.lsn()));
            return ApplyResult.OK;
        }
        if (record.kind() == EntryKind.SLOT) {
            return versions.current().featureLevel() >= VersionSupport.SLOTS
                    ? slots.apply(entry)
                    : ApplyResult.refusal("slots need feature level " + VersionSupport.SLOTS);
        }
        if (record.kind() == EntryKind.STRIPE) {
            return versions.current().featureLevel() >= VersionSupport.STRIPES
                    ? objects.apply(entry)
                    : ApplyResult.refusal("striped objects need feature level " + VersionSupport.STRIPES);
        }
        if (ResultErasure.isStep(record)) {
            return eraseResults(ResultErasure.decode(record.payload()));
        }
        if (IdempotencyLifetime.isChange(record)) {
            return setKeyLifetime(IdempotencyLifetime.decode(record.payload()));
        }
        if (record.kind() == EntryKind.KEYS) {
            return versions.current().featureLevel() >= VersionSupport.OWNERSHIP
                    ? keyChanges.apply(entry)
                    : ApplyResult.refusal("changes of a shard's keys need feature level " + VersionSupport.OWNERSHIP);
        }
        if (record.writer() == 0) {
            return ApplyResult.refusal(record.kind() + " outside of a session");
        }
        if (record.kind() == EntryKind.SESSION_CLOSE) {
            sessions.close(record.writer());
        } else if (record.kind() != EntryKind.SESSION_TOUCH) {
            throw new AssertionError("unhandled: " + record.kind());
        }
        return ApplyResult.OK;
    }

    private ApplyResult eraseResults(ResultErasure step) {
        if (versions.current().featureLevel() < VersionSupport.SAFE_DEFAULTS) {
            return ApplyResult.refusal("erasing results needs feature level " + VersionSupport.SAFE_DEFAULTS);
        }
        boolean first = step.equals(ResultErasure.FIRST);
        if (first) {
            sessions.eraseResults();
        }
        return answerErasure
                .apply(first ? ResultErasure.startingAt(clusterTimeMillis) : step)
                .map(next -> ApplyResult.of(next.encode()))
                .orElse(ApplyResult.OK);
    }

    private ApplyResult setKeyLifetime(IdempotencyLifetime lifetime) {
        if (versions.current().featureLevel() < VersionSupport.SAFE_DEFAULTS) {
            return ApplyResult.refusal(
                    "a lifetime of idempotency keys needs feature level " + VersionSupport.SAFE_DEFAULTS);
        }
        return keyLifetime.change(lifetime, clusterTimeMillis) ? IdempotencyLifetime.MORE_EXPIRED : ApplyResult.OK;
    }

    /** A restore of an older copy gets its numbering and the feature level for that in one entry. */
    private void raiseIfStamped(LogEntry promotion) {
        LogVersions now = versions.current();
        if (now.featureLevel() < VersionSupport.OWNERSHIP
                && Inheritance.in(promotion.payload()).stamp().isPresent()) {
            versions.raise(promotion.lsn(), new LogVersions(VersionSupport.OWNERSHIP, now.applyVersion()).encode());
        }
    }

    private ApplyResult openSession(LogEntry entry) {
        Bytes payload = entry.payload();
        if (payload.length() != Long.BYTES) {
            return ApplyResult.refusal("session open without a time to live");
        }
        sessions.open(entry.lsn().value(), payload.longAt(0), clusterTimeMillis, entry.record());
        return ApplyResult.OK;
    }

    /** Payload of a {@link EntryKind#SESSION_OPEN} record. */
    public static Bytes sessionOpenPayload(long ttlMillis) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(ttlMillis).array());
    }
}
