package io.quorate.statemachine.shard.log;

import io.quorate.statemachine.shard.write.SystemAppends;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.slot.Slot;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.slot.SlotNeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replication slots of a shard: changed through its log, and invalidated by its leader where one holds back more than it may.
 * Thread-safe.
 */
public final class ShardSlots {
    private static final Logger log = LoggerFactory.getLogger(ShardSlots.class);
    private static final Duration INVALIDATION = Duration.ofSeconds(10);
    /** Large, so that whoever lacks entries gains on those that are written meanwhile. */
    private static final SliceLimits FOR_OTHERS = new SliceLimits(10_000, 8 << 20);

    private final String name;
    private final AppliedState state;
    private final CommittedLog entries;
    private final ColdEntries cold;
    private final SystemAppends appends;
    private final Set<String> ending = ConcurrentHashMap.newKeySet();

    public ShardSlots(String name, AppliedState state, CommittedLog entries, ColdEntries cold, SystemAppends appends) {
        this.cold = cold;
        this.name = name;
        this.state = state;
        this.entries = entries;
        this.appends = appends;
    }

    public List<SlotStatus> all() {
        if (state.facts().slots().isEmpty()) {
            return List.of();
        }
        long applied = state.appliedLsn().value();
        return state.facts().slots().stream()
                .map(slot -> new SlotStatus(
                        slot,
                        Math.max(0, applied - slot.confirmed().value()),
                        slot.holdsBack() ? bytesFrom(slot.confirmed().next()) : 0))
                .toList();
    }

    /** Of the entries that are kept from one on. */
    public long bytesFrom(Lsn first) {
        // what lies before it and is still here counts as striped
        Lsn local = state.facts().slotNeed().map(SlotNeed::first).orElse(Lsn.ZERO);
        return entries.segments().bytesFrom(first.compareTo(local) > 0 ? first : local) + cold.bytesFrom(first);
    }

    /** The largest of a number of all slots that hold something back; 0 without any. */
    public long most(ToLongFunction<SlotStatus> number) {
        return all().stream()
                .filter(status -> status.slot().holdsBack())
                .mapToLong(number)
                .max()
                .orElse(0);
    }

    /** How many were invalidated, and not dropped since. */
    public long invalidated() {
        return state.facts().slots().stream()
                .filter(slot -> slot.condition() == Slot.Condition.INVALIDATED)
                .count();
    }

    public CompletableFuture<AppendOutcome> change(SlotCommand command, Duration timeout) {
        return appends.append(
                LogRecord.sessionless(EntryKind.SLOT, command.encode()), VersionSupport.SLOTS, "slots", timeout);
    }

    /** Called about once a second, on the leader. */
    public void invalidateGreedy() {
        for (SlotStatus status : all()) {
            Slot slot = status.slot();
            boolean greedy = slot.holdsBack() && slot.maxBytes() > 0 && status.heldBytes() > slot.maxBytes();
            if (greedy && ending.add(slot.name())) {
                log.warn(
                        "[{}] slot {} retains {} bytes, more than {}: it is invalidated, and its reader must start again",
                        name,
                        slot.name(),
                        status.heldBytes(),
                        slot.maxBytes());
                change(
                                new SlotCommand(SlotCommand.Operation.INVALIDATE, slot.name(), slot.confirmed(), 0),
                                INVALIDATION)
                        .whenComplete((outcome, failure) -> ending.remove(slot.name()));
            }
        }
    }

    /**
     * Entries of any kind that slots need, for another member; none if they are not here.
     *
     * @param wholeSegment from the beginning of the segment on that has the LSN
     */
    public List<LogEntry> read(Lsn from, boolean wholeSegment) {
        try {
            return wholeSegment
                    ? entries.segments().readSegment(from, FOR_OTHERS)
                    : entries.segments().read(from, FOR_OTHERS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void reportTo(ShardMetrics metrics) {
        metrics.gauge("slots", () -> state.facts().slots().size());
        metrics.gauge("slots.invalidated", this::invalidated);
        metrics.gauge("slot.lag.entries", () -> most(SlotStatus::lagEntries));
        metrics.gauge("slot.held.bytes", () -> most(SlotStatus::heldBytes));
    }

    /** Returns the size of the log that the slots keep. */
    public long retainedBytes() {
        return state.facts()
                .slotNeed()
                .map(need -> entries.segments().bytesFrom(need.first()))
                .orElse(0L);
    }
}
