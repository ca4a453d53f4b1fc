package io.quorate.statemachine.shard.standby;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.shard.log.LogTailer;
import io.quorate.statemachine.shard.log.ShardSlots;
import io.quorate.statemachine.shard.read.PrimaryWatch;
import io.quorate.statemachine.shard.write.ShardAppends;
import io.quorate.statemachine.shard.write.SystemAppends;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.statemachine.store.hosted.ShardFencing;
import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.statemachine.store.replica.StoredTimers;
import io.quorate.topology.Peer;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.segment.SealedSegment;
import io.quorate.wal.ship.DemotionTicket;
import io.quorate.wal.ship.FollowedLog;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.Inheritance;
import io.quorate.wal.ship.KeysCommand;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.Numbering;
import io.quorate.wal.ship.OutcomeDigest;
import io.quorate.wal.ship.OwnedKeys;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.ship.ShippedState;
import io.quorate.wal.slot.EntryDetails;
import io.quorate.wal.slot.EntryOutcomes;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.UserFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** {@link ShardShipping} of one replica . */
public final class LogShipping implements ShardShipping {
    private static final int MAX_SHIPPED_OUTCOMES = 256;

    private final ShardContext shard;
    private final AppliedState state;
    private final ShardAppends appends;
    private final SystemAppends system;
    private final LogTailer tailer;
    private final EntryChecksums checksums;
    private final ShardSlots slots;
    private final PrimaryWatch primary;
    private final EpochFence fence;
    private final RivalFence rivals = new RivalFence();
    private final ShardFencing fencing;
    /** Of this leader, by slot. */
    private final Map<String, Supplier<ShipProgress>> standbys = new ConcurrentHashMap<>();

    public LogShipping(
            ShardContext shard,
            ShardAppends appends,
            LogTailer tailer,
            ShardSlots slots,
            PrimaryWatch primary,
            SystemAppends system,
            ShardFencing fencing) {
        this.fencing = fencing;
        this.system = system;
        this.shard = shard;
        this.state = shard.state();
        this.appends = appends;
        this.tailer = tailer;
        this.checksums = new EntryChecksums(state, tailer);
        this.slots = slots;
        this.primary = primary;
        this.fence = new EpochFence(primary);
        shard.metrics()
                .gauge(
                        "standby.staleness.seconds",
                        () -> primary.staleness().map(ShardMetrics::seconds).orElse(Double.NaN));
    }

    @Override
    public ShardFencing fencing() {
        return fencing;
    }

    @Override
    public Standing standing() {
        return state.facts().standing();
    }

    @Override
    public CompletableFuture<LogSlice> tail(Lsn from, SliceLimits limits, Duration wait) {
        return tailer.tail(from, entry -> true, limits, System.nanoTime() + wait.toNanos());
    }

    @Override
    public Optional<String> endedArchive() {
        if (standing().standby() || standing().history().life() <= 1) {
            return Optional.empty();
        }
        try {
            return state.reader()
                    .archiveMark()
                    .filter(start -> state.facts().slots().stream()
                            .noneMatch(slot -> slot.name().equals(start.slot())))
                    .map(SlotCommand::target);
        } catch (ReadUnavailableException reportedByTheReplica) {
            return Optional.empty();
        }
    }

    @Override
    public EntryOutcomes outcomes(Lsn first, Lsn last) {
        return state.reader().outcomes(first, last);
    }

    @Override
    public EntryDetails details(Lsn first, Lsn last) {
        return state.reader().details(first, last);
    }

    @Override
    public CompletableFuture<Integer> checksum(Lsn lsn) {
        return checksums.of(lsn);
    }

    @Override
    public long clockBehindMillis() {
        return appends.time().behindMillis(shard.epoch());
    }

    @Override
    public List<SealedSegment.Range> keptSegments() {
        return tailer.keptSegments();
    }

    @Override
    public BlockFile open(SealedSegment.Range segment) throws IOException {
        return tailer.open(segment);
    }

    @Override
    public ShippedEntries shipped(int before, List<LogEntry> entries) {
        if (entries.isEmpty()) {
            return new ShippedEntries(standing().history(), before, entries, Set.of(), List.of(), List.of());
        }
        Lsn first = entries.get(0).lsn();
        Lsn last = entries.get(entries.size() - 1).lsn();
        Set<Lsn> skipped = state.reader().skipped(first, last);
        List<Numbering.Step> steps = numbering().within(first, last);
        return new ShippedEntries(
                standing().history(), before, entries, skipped, steps, outcomesOf(entries, first, last));
    }

    /** A few digests are enough, because each covers all before it. */
    private List<OutcomeDigest> outcomesOf(List<LogEntry> entries, Lsn first, Lsn last) {
        if (state.facts().versions().featureLevel() < VersionSupport.OUTCOMES) {
            return List.of();
        }
        List<OutcomeDigest> known = state.outcomes().between(first.value(), last.value());
        if (known.isEmpty()
                || hasWriteBeforeRaise(entries, known.get(known.size() - 1).origin())) {
            return List.of();
        }
        int stride = known.size() / MAX_SHIPPED_OUTCOMES + 1;
        return IntStream.range(0, known.size())
                .filter(at -> (known.size() - 1 - at) % stride == 0)
                .mapToObj(known::get)
                .toList();
    }

    /** The last writes before the feature level must stay readable for earlier releases, which can restore an archive up to there. */
    private static boolean hasWriteBeforeRaise(List<LogEntry> entries, long origin) {
        int at = (int) Math.max(0, origin - entries.get(0).lsn().value());
        return entries.get(at).kind() == EntryKind.VERSIONS
                && entries.subList(0, at).stream().anyMatch(entry -> entry.kind() == EntryKind.USER);
    }

    @Override
    public void copyState(long id, int partBytes, StateCopy.Receiver receiver) {
        state.reader()
                .copy(id, partBytes, StateCopy.receiver(receiver::begin, part -> receiver.take(checksums.addTo(part))));
    }

    @Override
    public boolean awaitsEndOfCopies() {
        return state.reader().isAwaited();
    }

    @Override
    public CompletableFuture<ShipAnswer> follow(ShipRequest request, Duration timeout) {
        CompletableFuture<ShipAnswer> answer = take(request, timeout);
        return queried(request.record())
                .map(lsn ->
                        answer.thenCombine(checksum(lsn).exceptionally(unreadableNow -> 0), ShipAnswer::withChecksum))
                .orElse(answer);
    }

    private static Optional<Lsn> queried(LogRecord record) {
        try {
            return record.kind() == EntryKind.SHIPPED && ShippedEntries.asksOnly(record.payload())
                    ? ShippedEntries.decode(record.payload()).queried()
                    : Optional.empty();
        } catch (CorruptFormatException e) {
            return Optional.empty(); // the request is refused for it
        }
    }

    private CompletableFuture<ShipAnswer> take(ShipRequest request, Duration timeout) {
        Optional<Rejected> refusal = appends.refusal().or(() -> objectionTo(request));
        Optional<RejectReason> reason = refusal.map(Rejected::reason);
        if (!reason.equals(Optional.of(RejectReason.OTHER_HISTORY))) { // else it is not the primary
            if (request.farewell() && !reason.equals(Optional.of(RejectReason.STALE_EPOCH))) {
                primary.farewell(request.token());
                rivals.release();
            } else {
                primary.called();
            }
        }
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(answer(refusal.get()));
        }
        if (!request.farewell()) { // which does not say how far the primary is
            primary.heard(request.token(), request.current(), shard.epoch());
        }
        if (request.record().kind() == EntryKind.GUARD && standing().guard().forbidsPromotion()) {
            return CompletableFuture.completedFuture(answer());
        }
        return request.record().kind() == EntryKind.SHIPPED
                        && ShippedEntries.asksOnly(request.record().payload())
                ? CompletableFuture.completedFuture(answer())
                : appends.appendInternal(request.record(), timeout).thenApply(this::answer);
    }

    /** The first entry that a former primary follows ends its striped objects. */
    private Optional<Rejected> objectionOfFiles() {
        return UserFiles.warning(UserFiles.of(state.facts().objects()))
                .map(warning -> new Rejected(
                        RejectReason.INVALID,
                        "standby " + shard.descriptor().shard() + " " + warning
                                + " in its cluster, and recreate it there ('quorate standby rejoin --drop-files')"));
    }

    /** What is not refused here is logged, and all replicas stop at what they cannot read. */
    private Optional<Rejected> objectionTo(ShipRequest request) {
        LogRecord record = request.record();
        boolean known = appends.isCurrent(); // first: a demotion may be applied meanwhile
        if (!standing().standby()) {
            return Optional.of(
                    known
                            ? new Rejected(
                                    RejectReason.OTHER_HISTORY,
                                    "shard " + shard.descriptor().shard()
                                            + " is no standby: it takes appends of its own")
                            : ShardAppends.NOT_CURRENT);
        }
        Optional<Rejected> ofAll = standing()
                .problem()
                .map(why -> new Rejected(RejectReason.OTHER_HISTORY, why))
                .or(this::objectionOfFiles);
        if (ofAll.isPresent()) {
            return ofAll;
        }
        try {
            if (record.kind() == EntryKind.SHIPPED) {
                ShippedEntries shipped = ShippedEntries.decode(record.payload());
                return objectionTo(shipped)
                        .or(() -> objectionOfEpoch(
                                request, shipped.history(), shipped.entries().isEmpty()));
            }
            if (record.kind() == EntryKind.GUARD
                    && record.payload().equals(ShardGuard.BAN.encode())
                    && state.appliedLsn().value() == 0) {
                return Optional.empty();
            }
            if (record.kind() == EntryKind.STATE) {
                ShippedState part = ShippedState.decode(record.payload());
                StateCopy.checkReceived(part);
                return objectionOfEpoch(request, part.copy().history(), false);
            }
        } catch (CorruptFormatException e) {
            return Optional.of(new Rejected(RejectReason.INVALID, e.getMessage()));
        }
        return Optional.of(new Rejected(RejectReason.INVALID, "a record of kind " + record.kind() + " is not shipped"));
    }

    /** How far this log is says nothing to whoever has another one. */
    private Optional<Rejected> objectionTo(ShippedEntries shipped) {
        if (!shipped.entries().isEmpty()) {
            return Optional.empty(); // looked at behind all that is on its way
        }
        if (!shard.mayAppend()) {
            return Optional.of(new Rejected(RejectReason.UNAVAILABLE, "this replica only begins to lead"));
        }
        return objectionTo(shipped.history());
    }

    private Optional<Rejected> objectionTo(LogHistory sender) {
        return standing()
                .history()
                .objectionTo(sender, new Lsn(state.appliedLsn().value()))
                .map(why -> new Rejected(RejectReason.OTHER_HISTORY, why));
    }

    /** The epochs of another log say nothing: its sender is told that it is another one, where its request is applied. */
    private Optional<Rejected> objectionOfEpoch(ShipRequest request, LogHistory sender, boolean asksOnly) {
        if (objectionTo(sender).isPresent()) {
            return Optional.empty();
        }
        long now = System.nanoTime();
        if (request.epoch() != 0) { // A restore sends no epoch.
            rivals.leads(shard.epoch(), standing().history(), now);
        }
        Optional<Rejected> objection = rivals.objectionTo(sender, now)
                .map(why -> new Rejected(RejectReason.OTHER_HISTORY, why))
                .or(() -> fence.objectionTo(request, sender, asksOnly, standing()));
        if (objection.isEmpty() && request.token() != 0) { // A restore sends no token.
            rivals.called(sender, now);
        }
        return objection;
    }

    private ShipAnswer answer(AppendOutcome outcome) {
        if (outcome instanceof Committed) {
            return answer();
        }
        ShipAnswer now = answer();
        RejectReason reason = outcome instanceof Rejected rejected ? rejected.reason() : RejectReason.UNAVAILABLE;
        String message = outcome instanceof Rejected rejected ? rejected.message() : outcome.toString();
        String leader = reason == RejectReason.NOT_LEADER
                ? shard.group().leader().map(Peer::address).orElse("")
                : "";
        return new ShipAnswer(
                Optional.of(reason), message, leader, now.applied(), now.token(), now.copying(), now.history());
    }

    private ShipAnswer answer() {
        Lsn applied = new Lsn(state.appliedLsn().value());
        primary.applied(applied.value());
        Standing now = standing();
        return new ShipAnswer(Optional.empty(), "", "", applied, primary.token(), now.copying(), now.history());
    }

    @Override
    public CompletableFuture<AppendOutcome> promote(boolean besides, Duration timeout) {
        boolean takesOver = !besides && standing().standby();
        return counted(takesOver, new StampedPromotion(shard, appends).promote(besides, besides, timeout));
    }

    @Override
    public CompletableFuture<AppendOutcome> promoteRestored(Duration timeout) {
        return counted(standing().standby(), new StampedPromotion(shard, appends).promote(true, false, timeout));
    }

    @Override
    public CompletableFuture<AppendOutcome> inherit(Inheritance inheritance, Duration timeout) {
        if (inheritance.stamp().isPresent()) {
            return counted(
                    standing().standby(), new StampedPromotion(shard, appends).inheritIncomplete(inheritance, timeout));
        }
        LogRecord promotion = new StampedPromotion(shard, appends).inheriting(inheritance);
        int level = inheritance.keys().isPresent() ? VersionSupport.OWNERSHIP : VersionSupport.EMBEDDING;
        return counted(standing().standby(), system.append(promotion, level, "splits and switchovers", timeout));
    }

    @Override
    public Numbering numbering() {
        return state.facts().numbering();
    }

    @Override
    public OwnedKeys ownedKeys() {
        return state.facts().ownedKeys();
    }

    @Override
    public CompletableFuture<Void> awaitStandbys(Lsn lsn, Duration timeout) {
        return appends.standbys().await(lsn, System.nanoTime() + timeout.toNanos());
    }

    @Override
    public CompletableFuture<AppendOutcome> changeKeys(KeysCommand command, Duration timeout) {
        boolean known = appends.isCurrent(); // This comes first, because the apply version may be raised meanwhile.
        if (command.operation() != KeysCommand.Operation.ACCEPT_ALL && !state.canTrim()) {
            return CompletableFuture.completedFuture(
                    known
                            ? new Rejected(
                                    RejectReason.INVALID,
                                    "the leader's build of the application has no trim at the shard's apply version")
                            : ShardAppends.NOT_CURRENT);
        }
        int level =
                command.operation() == KeysCommand.Operation.CLAIM ? VersionSupport.CLAIMS : VersionSupport.OWNERSHIP;
        return system.append(command.record(), level, "changes of a shard's keys", timeout);
    }

    @Override
    public StoredTimers.Summary timers() {
        return state.facts().timers();
    }

    private CompletableFuture<AppendOutcome> counted(boolean takesOver, CompletableFuture<AppendOutcome> promotion) {
        return promotion.thenApply(outcome -> {
            if (takesOver && outcome instanceof Committed) {
                shard.metrics().promoted();
            }
            return outcome;
        });
    }

    @Override
    public CompletableFuture<AppendOutcome> demote(Optional<LogHistory> successor, Duration timeout) {
        return demote(successor.map(LogHistory::encode).orElse(Bytes.EMPTY), timeout);
    }

    @Override
    public CompletableFuture<AppendOutcome> succeed(LogHistory successor, Duration timeout) {
        return system.objection(VersionSupport.SUCCESSION, "successions")
                .map(CompletableFuture::<AppendOutcome>completedFuture)
                .orElseGet(() -> demote(FollowedLog.succession(successor, true), timeout));
    }

    @Override
    public CompletableFuture<AppendOutcome> applyTicket(DemotionTicket.Command command, Duration timeout) {
        String what = "conditional demotions";
        if (command.cancels()) {
            LogRecord record = LogRecord.sessionless(EntryKind.DEMOTE, command.encode());
            return system.append(record, VersionSupport.OWNERSHIP, what, timeout);
        }
        // The log decides. This check only keeps a late demotion from refusing the writes that are queued.
        return system.objection(VersionSupport.OWNERSHIP, what)
                .or(() -> appends.isCurrent() ? standing().objectionTo(command.ticket()) : Optional.empty())
                .map(CompletableFuture::<AppendOutcome>completedFuture)
                .orElseGet(() -> demote(command.encode(), timeout));
    }

    /** What would be logged behind it is refused before: with concern ONE it would be acknowledged, and then not applied. */
    private CompletableFuture<AppendOutcome> demote(Bytes payload, Duration timeout) {
        rivals.release();
        primary.dismiss(); // of an earlier life, when this was a standby before
        appends.refuseAsStandby(true);
        return appends.appendInternal(LogRecord.sessionless(EntryKind.DEMOTE, payload), timeout)
                .whenComplete((outcome, failure) -> appends.refuseAsStandby(false));
    }

    @Override
    public void sending(String slot, Receiver receiver, Supplier<ShipProgress> progress) {
        standbys.put(slot, progress);
        shard.metrics().sending(slot, receiver, progress);
    }

    @Override
    public void pushBack(Optional<Rejected> refusal) {
        appends.pushBack(refusal);
    }

    @Override
    public void sendingEnded(String slot) {
        standbys.remove(slot);
        shard.metrics().sendingEnded(slot);
    }

    @Override
    public long keptBytes(Lsn from) {
        return slots.bytesFrom(from);
    }

    @Override
    public void standbyHas(String slot, Lsn lsn, Duration after) {
        appends.standbys().reached(slot, lsn);
        shard.metrics().standbyAnswered(after.toNanos());
    }

    @Override
    public Optional<ShipProgress> progress(String slot) {
        return Optional.ofNullable(standbys.get(slot)).map(Supplier::get);
    }

    @Override
    public Optional<PrimaryNews> primary() {
        return primary.news();
    }

    @Override
    public Optional<Duration> silence() {
        return shard.leads() ? primary.silence(shard.epoch()) : Optional.empty();
    }
}
