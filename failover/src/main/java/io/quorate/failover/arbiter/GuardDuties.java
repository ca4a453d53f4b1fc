package io.quorate.failover.arbiter;

import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Ordering;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/** Keeps one {@link GuardDuty} for each guarded replica that needs one. A duty occupies at most two threads. Thread-safe. */
final class GuardDuties implements AutoCloseable {
    private static final long TICK_MILLIS = 200;

    /** @param epoch of a standby's leader; 0 for a primary's replica, whose lease does not depend on which replica leads */
    private record DutyKey(GuardedShard shard, UUID guard, long epoch) {}

    private final ModuleContext node;
    private final Map<DutyKey, GuardDuty> duties = new ConcurrentHashMap<>();
    private Optional<Future<?>> ticking = Optional.empty();
    private final ExecutorService workers;

    GuardDuties(ModuleContext node) {
        this.node = node;
        this.workers = node.threads().cachedPool("arbiter-call", Stop.INTERRUPT);
    }

    synchronized void start() {
        ShardHost host = node.shards();
        ticking = Optional.of(PeriodicWork.handOff(
                host.executors().scheduler(),
                workers,
                "the check of guarded shards",
                () -> tick(host.served().active()),
                TICK_MILLIS));
    }

    private synchronized void tick(Collection<ManagedShard> replicas) {
        if (workers.isShutdown()) {
            return;
        }
        Map<DutyKey, GuardTerms> wanted = new HashMap<>();
        for (ManagedShard replica : replicas) {
            if (replica.ordering() == Ordering.TOTAL) {
                GuardedShard shard = new GuardedShard(replica);
                shard.terms()
                        .filter(terms -> terms.stage() == GuardStage.PRIMARY
                                || terms.stage() != GuardStage.RELEASED && shard.leads())
                        .ifPresent(terms -> wanted.put(key(shard, terms), terms));
            }
        }
        duties.keySet().stream().filter(key -> !wanted.containsKey(key)).forEach(this::end);
        wanted.forEach((key, terms) -> {
            GuardDuty duty = duties.computeIfAbsent(key, absent -> begin(key.shard(), terms));
            duty.tick(workers);
            key.shard().fencing().reportProblems(duty.problems().size());
        });
    }

    private static DutyKey key(GuardedShard shard, GuardTerms terms) {
        return new DutyKey(
                shard,
                terms.id(),
                terms.stage() == GuardStage.PRIMARY
                        ? 0
                        : shard.replica().status().epoch());
    }

    private GuardDuty begin(GuardedShard shard, GuardTerms terms) {

        return terms.stage() == GuardStage.PRIMARY
                ? new LeaseKeeper(shard, terms, node.connector())
                : new TakeoverDriver(shard, terms, node.connector(), node.losses());
    }

    private void end(DutyKey key) {
        duties.remove(key).close();
        key.shard().fencing().reportProblems(0);
    }

    List<String> problems(GuardedShard shard, GuardTerms terms) {
        GuardDuty duty = duties.get(key(shard, terms));
        return duty == null ? List.of("the leader has not contacted the arbiter yet") : duty.problems();
    }

    Optional<TakeoverDriver> driver(GuardedShard shard, GuardTerms terms) {
        return duties.get(key(shard, terms)) instanceof TakeoverDriver driver ? Optional.of(driver) : Optional.empty();
    }

    @Override
    public synchronized void close() {
        ticking.ifPresent(work -> work.cancel(false));
        workers.shutdownNow();
        duties.keySet().forEach(this::end);
    }
}
