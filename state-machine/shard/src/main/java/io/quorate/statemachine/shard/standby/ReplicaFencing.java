package io.quorate.statemachine.shard.standby;

import io.quorate.statemachine.shard.read.PrimaryWatch;
import io.quorate.statemachine.shard.read.ShardReads;
import io.quorate.statemachine.shard.write.ShardAppends;
import io.quorate.statemachine.shard.write.SystemAppends;
import io.quorate.statemachine.store.health.ShardMetrics;
import io.quorate.statemachine.store.hosted.ShardFencing;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.Slot;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** {@link ShardFencing} of one replica. */
public final class ReplicaFencing implements ShardFencing {
    private final ShardAppends appends;
    private final SystemAppends system;
    private final ShardReads reads;
    private final PrimaryWatch primary;
    private final Supplier<OptionalLong> readyEpoch;
    private volatile int problems;
    private volatile Map<ShardGuard, Predicate<Slot>> covered = Map.of();

    public ReplicaFencing(
            ShardMetrics metrics,
            ShardAppends appends,
            SystemAppends system,
            ShardReads reads,
            PrimaryWatch primary,
            Supplier<OptionalLong> readyEpoch) {
        this.appends = appends;
        this.system = system;
        this.reads = reads;
        this.primary = primary;
        this.readyEpoch = readyEpoch;
        metrics.gauge("arbiter.fenced", () -> isFenced() ? 1 : 0);
        metrics.gauge("arbiter.problems", () -> problems);
    }

    @Override
    public CompletableFuture<AppendOutcome> change(ShardGuard.Swap swap, Duration timeout) {
        primary.dismiss(); // silence under a guard must not promote the standby once the guard is gone
        return system.append(
                LogRecord.sessionless(EntryKind.GUARD, swap.encode()), VersionSupport.FAILOVER, "arbiters", timeout);
    }

    @Override
    public void stopWaitingForPrimary() {
        primary.dismiss();
    }

    @Override
    public CompletableFuture<Void> catchUp(Duration timeout) {
        return reads.catchUp(System.nanoTime() + timeout.toNanos());
    }

    @Override
    public CompletableFuture<Void> confirmLeader(Duration timeout) {
        return reads.confirmLeader(System.nanoTime() + timeout.toNanos());
    }

    @Override
    public OptionalLong readyEpoch() {
        return readyEpoch.get();
    }

    @Override
    public void extendLease(ShardGuard guard, long untilNanos) {
        appends.lease().extend(guard, untilNanos);
    }

    @Override
    public boolean isFenced() {
        return appends.lease().isFenced();
    }

    @Override
    public Optional<String> appendProblem() {
        return appends.refusal().map(Rejected::message);
    }

    @Override
    public void reportProblems(int count) {
        problems = count;
    }

    @Override
    public int problems() {
        return problems;
    }

    @Override
    public void cover(ShardGuard guard, Predicate<Slot> slots) {
        covered = Map.of(guard, slots);
    }

    @Override
    public Optional<Boolean> covers(ShardGuard guard, Slot slot) {
        return Optional.ofNullable(covered.get(guard)).map(slots -> slots.test(slot));
    }
}
