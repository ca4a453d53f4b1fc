package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.shard.health.ProgressWatch;
import io.quorate.statemachine.shard.health.ReplicaHealth;
import io.quorate.wal.engine.LogProgress;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A log that hangs makes no error, and its leader would hold up the shard: says when it stands still, and when it moves again. */
final class StandstillWatch {
    private static final Logger log = LoggerFactory.getLogger(StandstillWatch.class);
    /** Nothing of what waits for the disk, or for the application, moves for so long: longer than any healthy disk takes. */
    private static final Duration STANDSTILL = Duration.ofSeconds(10);

    private final ShardContext shard;
    private final ReplicaHealth health;
    private final Runnable logStops;
    private final Runnable logMoves;
    private final ProgressWatch progress;
    private volatile boolean backlog;

    /** @param logMoves called unless the replica is parked, too */
    StandstillWatch(ShardContext shard, Runnable logStops, Runnable logMoves) {
        this.shard = shard;
        this.health = shard.health();
        this.logStops = logStops;
        this.logMoves = logMoves;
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
        Optional<ProgressWatch.Finding> now = shard.isClosed() ? Optional.empty() : progress.look(nowNanos, seen);
        Optional<ProgressWatch.Finding> before = health.standsStill(now);
        if (before.map(ProgressWatch.Finding::what).equals(now.map(ProgressWatch.Finding::what))) {
            return;
        }
        String name = shard.node().self() + "/" + shard.descriptor().shard();
        now.ifPresentOrElse(
                finding -> log.warn("[{}] {}", name, finding.message()), () -> log.info("[{}] moves again", name));
        if (isOfLog(now)) {
            logStops.run();
        } else if (isOfLog(before) && !health.isParked()) {
            logMoves.run();
        }
    }

    /** Returns whether committed entries waited to be applied at the last check. */
    boolean hasBacklog() {
        return backlog;
    }

    private static boolean isOfLog(Optional<ProgressWatch.Finding> finding) {
        return finding.filter(found -> found.what() == ProgressWatch.Standstill.LOG)
                .isPresent();
    }
}
