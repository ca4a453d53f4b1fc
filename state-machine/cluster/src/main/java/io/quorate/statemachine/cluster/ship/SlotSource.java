package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.LogStatus;
import io.quorate.wal.log.LogTruncatedException;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** What a shard's leader offers to a sender, and the slot that it serves. Equal where the sender need not be another one. */
record SlotSource(ManagedShard shard, String slot, String target) {
    static final SliceLimits ONE = new SliceLimits(1, 1);
    static final Duration PATIENCE = Duration.ofSeconds(20);

    String name() {
        return shard.descriptor().shard() + "/" + slot;
    }

    /** @throws StandbyLostException if another node leads the shard by now */
    void checkLeads() {
        if (!shard.status().leads()) {
            throw new StandbyLostException("this node does not lead the shard any more");
        }
    }

    /** @throws StandbyLostException if this node does not lead the shard in that epoch */
    void checkLeads(long epoch) {
        LogStatus status = shard.status();
        if (!status.leads() || status.epoch() != epoch) {
            throw new StandbyLostException("this node does not lead the shard in epoch " + epoch + " any more");
        }
    }

    /** Entries of any kind from an LSN on; empty if the log does not reach back that far. */
    Optional<LogSlice> read(Lsn next, SliceLimits limits, Duration wait) {
        return read(next, limits, wait, slice -> {});
    }

    /** @param meanwhile may do other work until what it is given is done */
    Optional<LogSlice> read(Lsn next, SliceLimits limits, Duration wait, Consumer<CompletableFuture<?>> meanwhile) {
        CompletableFuture<LogSlice> slice = shard.shipping().tail(next, limits, wait);
        meanwhile.accept(slice);
        try {
            return Optional.of(slice.join());
        } catch (CompletionException e) {
            if (e.getCause() instanceof LogTruncatedException) {
                return Optional.empty();
            }
            if (e.getCause() instanceof ReadUnavailableException unavailable) {
                throw unavailable;
            }
            throw e;
        }
    }

    /**
     * The entries before the one that paused, dropped or invalidated the slot; all of them if the slot is active. A sender starts while its
     * slot is active and reads in order, so it meets that entry before any later one. A replica shows the slot's new condition before it
     * lets anybody read the entry.
     */
    List<LogEntry> beforeStop(List<LogEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (commandOf(entries.get(i)).filter(SlotSource::stops).isPresent() && !isActive()) {
                return entries.subList(0, i);
            }
        }
        return entries;
    }

    private static boolean stops(SlotCommand command) {
        return command.operation() == SlotCommand.Operation.PAUSE
                || command.operation() == SlotCommand.Operation.DROP
                || command.operation() == SlotCommand.Operation.INVALIDATE;
    }

    /** Whether a copy of the state that ends with this entry may be sent. Waits until the replica shows what the entry did to the slot. */
    boolean isActiveAt(Lsn lsn) {
        read(lsn, ONE, PATIENCE);
        if (shard.status().applied().compareTo(lsn) < 0) {
            throw new StandbyLostException("entry " + lsn + " is not applied here yet");
        }
        return isActive();
    }

    /** Returns whether the shard has an arbiter for this slot's standby. */
    boolean isGuarded() {
        ShardGuard guard = shard.shipping().standing().guard();
        return guard.needsLease()
                && current()
                        .flatMap(now -> shard.shipping().fencing().covers(guard, now))
                        .orElseThrow(
                                () -> new StandbyLostException("this node has not read the terms of the arbiter yet"));
    }

    /** Returns the slot as it is now, unless it was dropped. */
    Optional<Slot> current() {
        return shard.slots().stream()
                .map(SlotStatus::slot)
                .filter(now -> now.name().equals(slot) && now.target().equals(target))
                .findAny();
    }

    private boolean isActive() {
        return shard.slots().stream()
                .map(SlotStatus::slot)
                .anyMatch(now -> now.name().equals(slot)
                        && now.target().equals(target)
                        && now.condition() == Slot.Condition.ACTIVE);
    }

    /** Returns true if the apply version was raised after an entry, so that replaying from there needs an older version. */
    boolean wasUpgradedAfter(Lsn lsn) {
        return shard.hostedApplication().applyVersionAfter(lsn)
                < shard.status().versions().applyVersion();
    }

    /** What is sent of entries. */
    Bytes encode(int before, List<LogEntry> entries, Compression compression) {
        Bytes encoded = shard.shipping().shipped(before, entries).encode(compression);
        boolean fillsHalf = !entries.isEmpty()
                && ShipTarget.SPLIT_SLOTS.contains(slot)
                && shard.status().versions().featureLevel() >= VersionSupport.OWNERSHIP;
        return fillsHalf ? ShippedEntries.inherited(encoded) : encoded;
    }

    /** Asks a standby how it stands, and does not make it wait for more. */
    ShipRequest greeting(ShipTarget to) {
        return question(to, encode(0, List.of(), to.compression()));
    }

    /** The same, and asks for the checksum of an entry there. */
    ShipRequest checksumQuery(ShipTarget to, Lsn lsn) {
        return question(
                to,
                ShippedEntries.checksumQuery(shard.shipping().standing().history(), lsn)
                        .encode(to.compression()));
    }

    /** The checksum of an entry here; 0 if it is not known. */
    int checksum(Lsn lsn) {
        try {
            return shard.shipping().checksum(lsn).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof ReadUnavailableException unavailable ? unavailable : e;
        }
    }

    private ShipRequest question(ShipTarget to, Bytes payload) {
        return new ShipRequest(
                to.shard().orElse(shard.descriptor().shard()),
                shard.status().epoch(),
                0,
                Lsn.ZERO,
                LogRecord.sessionless(EntryKind.SHIPPED, payload),
                false);
    }

    /** What a sender knows, and how much lies behind what its receiver has. */
    ShipProgress progress(Lsn there, Optional<Duration> lag, long sentBytes, long failures, Optional<String> problem) {
        if (hasOtherTarget()) {
            Optional<String> waiting = Optional.of("this leader has not begun to send to it");
            return new ShipProgress(Lsn.ZERO, shard.status().applied().value(), 0, Optional.empty(), 0, 0, waiting);
        }
        long entries = Math.max(0, shard.status().applied().value() - there.value());
        return new ShipProgress(
                there, entries, shard.shipping().keptBytes(there.next()), lag, sentBytes, failures, problem);
    }

    /** A sender outlives its slot for a moment, and what it knows says nothing about a new slot of that name. */
    private boolean hasOtherTarget() {
        return shard.slots().stream()
                .map(SlotStatus::slot)
                .anyMatch(now -> now.name().equals(slot) && !now.target().equals(target));
    }

    /** Lets the log up to an entry go. */
    CompletableFuture<AppendOutcome> confirm(long lsn) {
        return confirm(lsn, PATIENCE);
    }

    CompletableFuture<AppendOutcome> confirm(long lsn, Duration timeout) {
        return shard.changeSlot(new SlotCommand(SlotCommand.Operation.CONFIRM, slot, new Lsn(lsn), 0), timeout);
    }

    /**
     * The same, and waits until the log says so; that of a demoted shard takes nothing.
     *
     * @throws StandbyLostException if it may not
     */
    void confirmDurably(long lsn) {
        AppendOutcome outcome = confirm(lsn).join();
        if (!(outcome instanceof Committed) && !shard.shipping().standing().standby()) {
            throw new StandbyLostException("entry " + lsn + " could not be confirmed: " + outcome);
        }
    }

    /** Whether anything was ever confirmed for the slot. The last entry that says so lies behind its place, and so is kept. */
    boolean wasConfirmed() {
        Optional<Lsn> last = lastConfirmation();
        if (last.isEmpty() && read(place().next(), ONE, Duration.ZERO).isEmpty()) {
            throw new StandbyLostException("the slot has moved meanwhile");
        }
        return last.isPresent();
    }

    /**
     * The last entry that the receiver is known to have; empty if the log shows no confirmation. The slot's position does not tell: a new
     * slot starts at the end of the log.
     */
    Optional<Lsn> lastConfirmation() {
        Lsn place = place();
        Lsn end = shard.status().applied();
        Optional<Lsn> last = Optional.empty();
        for (Lsn next = place.next(); next.compareTo(end) <= 0 && !last.equals(Optional.of(place)); ) {
            checkLeads();
            Optional<LogSlice> slice = read(next, SliceLimits.DEFAULT, PATIENCE);
            if (slice.isEmpty()) {
                break;
            }
            for (LogEntry entry : slice.get().entries()) {
                Optional<Lsn> confirmed = commandOf(entry)
                        .filter(command -> command.operation() == SlotCommand.Operation.CONFIRM)
                        .map(SlotCommand::lsn);
                last = confirmed.isPresent() ? confirmed : last;
            }
            next = slice.get().next();
        }
        return last;
    }

    /** Returns whether the slot stands at this entry. It retains only later ones, but moves only to entries that the receiver got from this log. */
    boolean isAt(Lsn lsn) {
        return place().equals(lsn);
    }

    Lsn place() {
        return shard.slots().stream()
                .filter(status -> status.slot().name().equals(slot))
                .map(status -> status.slot().confirmed())
                .findAny()
                .orElseThrow(() -> new StandbyLostException("the slot was dropped"));
    }

    /** Empty unless the entry changes this slot. */
    private Optional<SlotCommand> commandOf(LogEntry entry) {
        return entry.kind() == EntryKind.SLOT
                ? Optional.of(SlotCommand.decode(entry.payload()))
                        .filter(command -> command.slot().equals(slot))
                : Optional.empty();
    }

    /** The last entry that is worth a confirmation: for those of slots there would be one for ever. */
    static long worthConfirming(List<LogEntry> entries, long before) {
        return entries.stream()
                .filter(entry -> entry.kind() != EntryKind.SLOT)
                .mapToLong(entry -> entry.lsn().value())
                .reduce(before, Math::max);
    }

    /** @throws StandbyLostException unless a new connection leads to the cluster of this slot's standby */
    void requireStandby(ShipWindow window, ShipTarget to, StandbyShippers.Introductions lineage) {
        ShardId standby = to.shard().orElse(shard.descriptor().shard());
        Optional<String> objection = lineage.objectionToReceiver(
                shard, slot, to, text -> NoteLink.replyOf(window.ask(NoteLink.request(standby, text))));
        if (objection.isPresent()) {
            throw new StandbyLostException(objection.get());
        }
    }
}
