package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.client.concurrent.Watermark;
import io.quorate.statemachine.store.batch.PendingAppend;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.slot.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Lets the answers of committed appends wait for the standbys that have to have them, too. At an append's deadline the answer names those that
 * are missing. What they have is known to the leader only, by the word of its shipper, so a new leader's appends wait until that has heard of
 * them. Thread-safe.
 */
public final class AwaitedStandbys {
    private final Supplier<List<Slot>> slots;
    private final Map<String, Watermark> reached = new ConcurrentHashMap<>();

    AwaitedStandbys(Supplier<List<Slot>> slots) {
        this.slots = slots;
    }

    private List<Slot> awaited() {
        List<Slot> all = slots.get();
        return all.isEmpty()
                ? List.of()
                : all.stream()
                        .filter(slot -> slot.awaited() && slot.condition() != Slot.Condition.PAUSED)
                        .toList();
    }

    boolean isAnyAwaited() {
        return !awaited().isEmpty();
    }

    /** The standby of a slot has everything up to an entry. */
    public void reached(String slot, Lsn lsn) {
        mark(slot).advance(lsn.value());
    }

    private Watermark mark(String slot) {
        return reached.computeIfAbsent(slot, name -> new Watermark(0));
    }

    /** Completes once each awaited standby has an entry, and fails at the deadline. */
    public CompletableFuture<Void> await(Lsn lsn, long deadlineNanos) {
        return CompletableFuture.allOf(awaited().stream()
                .map(slot -> mark(slot.name()).await(lsn.value(), deadlineNanos).exceptionally(late -> {
                    throw new ReadUnavailableException(
                            RejectReason.DEADLINE, "standby " + slot.name() + " has not confirmed entry " + lsn);
                }))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Answers an append, as soon as it may be. */
    void answer(PendingAppend append, AppendOutcome outcome) {
        List<Slot> awaited = awaited();
        if (awaited.isEmpty()
                || !(outcome instanceof Committed committed)
                || append.record().kind().isInternal()) {
            append.answer(outcome);
            return;
        }
        Set<String> missing = ConcurrentHashMap.newKeySet();
        missing.addAll(committed.missing());
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (Slot slot : awaited) {
            String name = slot.name();
            if (slot.condition() == Slot.Condition.INVALIDATED) { // it will never have it
                missing.add("standby " + name);
                continue;
            }
            all.add(mark(name)
                    .await(committed.lsn().value(), append.deadlineNanos())
                    .exceptionally(late -> {
                        missing.add("standby " + name);
                        return null;
                    }));
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .thenRun(() -> append.answer(
                        new Committed(committed.lsn(), committed.result(), missing, committed.revision())));
    }

    /** Called every few milliseconds. */
    void expire(long nowNanos) {
        reached.values().forEach(mark -> mark.expire(nowNanos));
    }

    /** Answers all that wait: nobody hears of standbys here any more. */
    void close() {
        ReadUnavailableException closed = new ReadUnavailableException(RejectReason.UNAVAILABLE, "the replica closed");
        reached.values().forEach(mark -> mark.fail(closed));
    }

    boolean hasWaiters() {
        return reached.values().stream().anyMatch(Watermark::hasWaiters);
    }
}
