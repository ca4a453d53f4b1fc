package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.health.ProgressWatch;
import io.quorate.statemachine.store.health.ProgressWatch.Standstill;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.topology.Role;
import io.quorate.wal.engine.LogProgress;
import io.quorate.wal.resource.Slowdown;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a replica from leading while its log hangs, or while it hangs in an entry that another voter has applied. An entry that hangs on all
 * voters causes no election, because no other leader would do better.
 */
final class StandstillWatch {
    private static final Logger log = LoggerFactory.getLogger(StandstillWatch.class);
    /** Nothing of what waits for the disk, or for the application, moves for so long: longer than any healthy disk takes. */
    private static final Duration STANDSTILL = Duration.ofSeconds(10);

    private final ShardContext shard;
    private final ReplicaHealth health;
    private final Runnable standDown;
    private final Runnable standAgain;
    private final ProgressWatch progress;
    /** The highest index that another voter with data has reported as applied. */
    private final AtomicLong appliedElsewhere = new AtomicLong(-1);

    private CompletableFuture<?> asking = CompletableFuture.completedFuture(null);
    private boolean stoodDown;
    private volatile boolean backlog;

    /** @param standAgain called unless the replica is parked, too */
    StandstillWatch(ShardContext shard, Runnable standDown, Runnable standAgain) {
        this.shard = shard;
        this.health = shard.health();
        this.standDown = standDown;
        this.standAgain = standAgain;
        this.progress = new ProgressWatch(health.engine(), STANDSTILL);
    }

    /** To be called by one thread. */
    void look(long nowNanos) {
        LogProgress extent = shard.group().progress();
        ProgressWatch.Progress seen = new ProgressWatch.Progress(
                extent.logged(),
                extent.durable(),
                Math.min(extent.committed(), extent.logged()),
                shard.state().appliedIndex().value());
        backlog = seen.committed() > seen.applied();
        Slowdown slowdown = shard.node().executors().threads().cpu().slowdown();
        Optional<ProgressWatch.Finding> now =
                shard.isClosed() ? Optional.empty() : progress.look(nowNanos, seen, slowdown);
        Optional<ProgressWatch.Finding> before = health.standsStill(now);
        Optional<Standstill> what = now.map(ProgressWatch.Finding::what);
        String name = shard.node().self() + "/" + shard.descriptor().shard();
        if (!before.map(ProgressWatch.Finding::what).equals(what) && !health.hasStopped()) {
            now.ifPresentOrElse(
                    finding -> log.warn("[{}] {}", name, finding.message()), () -> log.info("[{}] moves again", name));
        }
        boolean overtaken = what.equals(Optional.of(Standstill.APPLY)) && isOvertaken(seen.applied());
        boolean unfit = overtaken || what.equals(Optional.of(Standstill.LOG));
        if (unfit == stoodDown) {
            return;
        }
        stoodDown = unfit;
        if (overtaken) {
            log.warn(
                    "[{}] another voter has applied the entry that hangs here; this replica does not lead until it moves again",
                    name);
        }
        if (unfit) {
            standDown.run();
        } else if (!health.isParked()) {
            standAgain.run();
        }
    }

    /** Decides by the answers so far, and asks again if none of them is beyond this replica. A halted replica has stood down already. */
    private boolean isOvertaken(long applied) {
        if (health.isParked()) {
            return false;
        }
        boolean overtaken = appliedElsewhere.get() > applied;
        if (!overtaken && asking.isDone()) {
            asking = CompletableFuture.allOf(shard.group().peers().stream()
                    .filter(peer -> peer.role() == Role.VOTER
                            && !peer.id().equals(shard.node().self()))
                    .map(peer -> shard.node()
                            .peers()
                            .appliedIndex(peer, shard.descriptor().groupId())
                            .thenAccept(index -> appliedElsewhere.accumulateAndGet(index, Math::max)))
                    .toArray(CompletableFuture<?>[]::new));
        }
        return overtaken;
    }

    /** Returns whether committed entries waited to be applied at the last check. */
    boolean hasBacklog() {
        return backlog;
    }
}
