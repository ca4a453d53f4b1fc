package io.quorate.statemachine.shard.write;

import static io.quorate.statemachine.store.batch.PendingAppend.SEND_AGAIN;

import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.batch.PendingAppend;
import io.quorate.statemachine.store.batch.RaftBatcher;
import io.quorate.statemachine.store.replica.NamedKeys;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.OwnedKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the commands that the application rejects out of the log. Such a command may repeat one that passed the check of another build or
 * apply version. It is therefore rejected only once this replica has all committed entries, and they do not show it. Thread-safe.
 */
final class AppendValidation {
    private record Objection(PendingAppend append, Rejected rejected) {}

    private record InSession(long writer, long sequence) {}

    private final ShardContext shard;
    private final CommandCheck check;
    private final boolean namesKeys;
    private final RaftBatcher batcher;
    private final CheckQueue queue;
    private final BiFunction<ReadConsistency, Duration, CompletableFuture<Lsn>> barrier;

    AppendValidation(
            ShardContext shard,
            CommandCheck check,
            RaftBatcher batcher,
            BiFunction<ReadConsistency, Duration, CompletableFuture<Lsn>> barrier) {
        this.shard = shard;
        this.check = check;
        this.namesKeys = NamedKeys.areNamedBy(shard.state().application());
        this.batcher = batcher;
        this.barrier = barrier;
        NodeExecutors executors = shard.node().executors();
        this.queue = new CheckQueue(
                executors.applicationLane(
                        "the check of a command", shard.descriptor().shard(), NodeExecutors.queriesOfAShard()),
                shard.node().limits());
    }

    Optional<String> failing(long nowNanos) {
        return check.failing(nowNanos);
    }

    /** Returns where the appends wait for their check. */
    CheckQueue queue() {
        return queue;
    }

    /**
     * Queues the appends that pass, in order, and answers the others.
     *
     * @param prefixOnly true if no append may be logged after one that is rejected
     * @param refusal says why the shard takes no appends at the moment
     */
    void append(List<PendingAppend> group, boolean prefixOnly, Supplier<Optional<Rejected>> refusal) {
        queue.add(group, () -> check(group, prefixOnly, refusal));
    }

    /** Asks the application, and returns what acts on its answers. */
    private Runnable check(List<PendingAppend> group, boolean prefixOnly, Supplier<Optional<Rejected>> refusal) {
        LogVersions versions = shard.state().facts().versions();
        OwnedKeys owned = shard.state().facts().ownedKeys();
        // A change of the keys is a barrier in the batcher, so what is submitted after it sees the new rules here.
        BooleanSupplier keysChanged =
                () -> namesKeys && !shard.state().facts().ownedKeys().rules().equals(owned.rules());
        List<PendingAppend> passed = new ArrayList<>(group.size());
        List<PendingAppend> deferred = new ArrayList<>(0);
        List<Objection> objections = new ArrayList<>(0);
        for (PendingAppend append : group) {
            append.sendAgainIf(keysChanged);
            Optional<Rejected> objection = check.objection(append, versions, owned);
            if (objection.isPresent()) {
                objections.add(new Objection(append, objection.get()));
            } else if (prefixOnly && !objections.isEmpty()) {
                deferred.add(append);
            } else {
                passed.add(append);
            }
        }
        return () -> {
            Optional<Rejected> refused = refusal.get(); // The leader may have changed while the group waited.
            if (refused.isPresent()) {
                group.forEach(append -> append.answer(refused.get()));
                return;
            }
            deferred.forEach(append -> append.answer(SEND_AGAIN));
            if (!passed.isEmpty()) {
                batcher.append(passed);
            }
            if (!objections.isEmpty()) {
                settle(
                        objections,
                        () -> versions.applyVersion() != applyVersion() || keysChanged.getAsBoolean(),
                        refusal);
            }
        };
    }

    private int applyVersion() {
        return shard.state().facts().versions().applyVersion();
    }

    /** @param outdated a new leader may have checked by a version or by keys that its log had already left */
    private void settle(List<Objection> objections, BooleanSupplier outdated, Supplier<Optional<Rejected>> refusal) {
        // This comes before the barrier, so that an attempt that has left the batcher shows in the state.
        Predicate<LogRecord> underWay = sameWriteAs(batcher.records(sameWriteAs(recordsOf(objections))));
        Duration remaining = Duration.ofNanos(objections.get(0).append().deadlineNanos() - System.nanoTime());
        barrier.apply(ReadConsistency.LINEARIZABLE, remaining)
                .thenRunAsync(
                        () -> answer(
                                objections,
                                underWay,
                                refusal.get()
                                        .or(() -> Optional.of(SEND_AGAIN).filter(again -> outdated.getAsBoolean()))),
                        shard.node().executors().workers())
                .exceptionally(failure -> {
                    Rejected unknown = new Rejected(
                            RejectReason.UNAVAILABLE,
                            "the application rejects the command, but this replica cannot tell whether it repeats an earlier one");
                    objections.forEach(objection -> objection.append().answer(unknown));
                    return null;
                });
    }

    private static List<LogRecord> recordsOf(List<Objection> objections) {
        return objections.stream().map(objection -> objection.append().record()).toList();
    }

    private static Predicate<LogRecord> sameWriteAs(List<LogRecord> records) {
        Set<InSession> sequences = new HashSet<>();
        Set<Bytes> keys = new HashSet<>();
        for (LogRecord record : records) {
            sequences.add(new InSession(record.writer(), record.sequence()));
            record.keyDigest().ifPresent(keys::add);
        }
        return record -> record.writer() != 0 && sequences.contains(new InSession(record.writer(), record.sequence()))
                || record.keyDigest().filter(keys::contains).isPresent();
    }

    /** A repeat goes to the log like any other, where it gets its first result and no LSN. */
    private void answer(List<Objection> objections, Predicate<LogRecord> underWay, Optional<Rejected> refusal) {
        if (refusal.isPresent()) {
            objections.forEach(objection -> objection.append().answer(refusal.get()));
            return;
        }
        Set<LogRecord> repeats = shard.state().reader().repeats(recordsOf(objections));
        List<PendingAppend> known = new ArrayList<>(0);
        for (Objection objection : objections) {
            PendingAppend append = objection.append();
            if (repeats.contains(append.record())) {
                append.logOnlyAsRepeat(objection.rejected());
                known.add(append);
            } else {
                append.answer(underWay.test(append.record()) ? SEND_AGAIN : objection.rejected());
            }
        }
        if (!known.isEmpty()) {
            batcher.append(known);
        }
    }
}
