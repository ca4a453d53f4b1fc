package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.node.ops.LossRecorder;
import io.quorate.statemachine.node.ops.VersionOperations;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.NodeExecutors;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardShipping.PrimaryNews;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.resource.TaskThreads;
import io.quorate.wal.ship.FollowedLog.Standing;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has standbys that this node leads take the place of their primaries, once those were silent for too long. Looks in a thread of its own: silence counts
 * only while somebody listens, so that a node that stood still does not take what it missed for silence.
 */
public final class StandbyTakeover implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StandbyTakeover.class);
    private static final long LOOK_MILLIS = 300;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long AGAIN_SECONDS = 10;
    private static final int MAX_PAUSES = 64;
    /** A command that detaches a standby waits this long for it. After a longer pause, the standby may have missed that. */
    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(3).toNanos();
    /** The primary calls more often than this, and what it sent before a pause is read within this time after it. */
    private static final long MARGIN_NANOS = Duration.ofSeconds(2).toNanos();

    private final Duration after;
    private final LongSupplier nanoTime;
    private volatile boolean closed;
    private volatile Consumer<ManagedShard> promoted = shard -> {};
    private volatile Consumer<ManagedShard> askPrimary = shard -> {};
    private volatile Predicate<ManagedShard> mustYield = shard -> false;
    /** Groups that are being promoted, or were in vain a moment ago. */
    private final Set<UUID> tried = ConcurrentHashMap.newKeySet();

    private long lookedNanos;
    /** The end of the last look, which may have waited for other nodes. */
    private long idleSinceNanos;
    /** Since when there was no long break between two looks. */
    private long awakeNanos;
    /** The pauses of this node in which a primary may have stopped on purpose. */
    private final Deque<Pause> pauses = new ArrayDeque<>();

    private record Pause(long beginNanos, long endNanos) {
        boolean surrounds(long nanos) {
            return nanos - beginNanos > -MARGIN_NANOS && endNanos - nanos > -MARGIN_NANOS;
        }
    }

    /** @param after how long a primary may be silent */
    public StandbyTakeover(Duration after, LongSupplier nanoTime) {
        this.after = after;
        this.nanoTime = nanoTime;
        this.lookedNanos = nanoTime.getAsLong();
        this.awakeNanos = lookedNanos;
        this.idleSinceNanos = lookedNanos;
    }

    /** Checks the host's shards until either is closed. */
    public void start(ShardHost host, LossRecorder losses, LineageKeeper lineage) {
        NodeExecutors threads = host.executors();
        promoted = shard -> threads.workers().execute(() -> lineage.promotedItself(new HostedView(shard)));
        askPrimary = shard -> lineage.askBeforeTakeover(new HostedView(shard));
        mustYield = shard -> !lineage.neighborsOf(new HostedView(shard)).state().mayPromoteItself();
        String name = "the check for primaries that do not answer";
        PeriodicWork.handOff(
                threads.scheduler(),
                threads.workers(),
                name,
                () -> look(host.served().active(), losses),
                LOOK_MILLIS);
    }

    private void look(Collection<ManagedShard> shards, LossRecorder losses) {
        beginLook();
        for (ManagedShard shard : shards) {
            if (closed || shard.ordering() == Ordering.PER_ORIGIN) {
                continue;
            }
            Optional<Duration> silence = shard.shipping().silence();
            if (isDue(shard.shipping().standing(), silence)
                    && !mustYield.test(shard)
                    && tried.add(shard.descriptor().groupId())) {
                promote(shard, silence.orElseThrow(), losses);
                idleSinceNanos = nanoTime.getAsLong();
            }
        }
    }

    /** To be called before {@link #isDue}, again and again. */
    void beginLook() {
        long now = nanoTime.getAsLong();
        if (now - lookedNanos > after.toNanos() / 4) {
            awakeNanos = now;
        }
        if (now - idleSinceNanos > MAX_PAUSE_NANOS) {
            pauses.addLast(new Pause(idleSinceNanos, now));
            if (pauses.size() > MAX_PAUSES) {
                pauses.removeFirst();
            }
        }
        lookedNanos = now;
        idleSinceNanos = now;
    }

    /** @param silence as {@link io.quorate.statemachine.store.hosted.ShardShipping#silence} */
    boolean isDue(Standing standing, Optional<Duration> silence) {
        boolean complete =
                standing.standby() && !standing.copying() && standing.history().life() > 0;
        return complete
                && !standing.guard().forbidsPromotion() // its arbiter decides
                && !standing.diverged() // which of two logs is the right one only a person knows
                && lookedNanos - awakeNanos >= after.toNanos()
                && silence.filter(lasted -> lasted.compareTo(after) >= 0 && !beganInPause(lasted))
                        .isPresent();
    }

    /** A primary that fell silent while this node did not run may have detached its standby, or may have been removed. */
    private boolean beganInPause(Duration silence) {
        long beginNanos = nanoTime.getAsLong() - silence.toNanos();
        return pauses.stream().anyMatch(pause -> pause.surrounds(beginNanos));
    }

    private void promote(ManagedShard shard, Duration silence, LossRecorder losses) {
        Optional<PrimaryNews> primary = shard.shipping().primary();
        Runnable again = () -> TaskThreads.after(Duration.ofSeconds(AGAIN_SECONDS))
                .execute(() -> tried.remove(shard.descriptor().groupId()));
        PossibleLoss loss = LossOps.ofPromotion(
                shard, primary.map(news -> news.lsn().value()).orElse(0L), System.currentTimeMillis());
        try {
            losses.record(loss);
        } catch (AdminException e) {
            log.warn(
                    "[{}] this standby cannot promote itself yet: {}",
                    shard.descriptor().shard(),
                    e.getMessage());
            again.run();
            return;
        }
        askPrimary.accept(shard);
        // Both can take seconds, in which the primary may have returned.
        if (!isDue(shard.shipping().standing(), shard.shipping().silence()) || mustYield.test(shard)) {
            if (shard.shipping().standing().standby()) {
                losses.withdraw(loss.id());
            }
            tried.remove(shard.descriptor().groupId());
            return;
        }
        shard.shipping().promote(false, TIMEOUT).whenComplete((outcome, bug) -> {
            if (outcome instanceof AppendOutcome.Committed) {
                promoted.accept(shard);
            }
            if (outcome instanceof AppendOutcome.Rejected
                    && shard.status().leads()
                    && shard.shipping().standing().standby()) {
                losses.withdraw(loss.id());
            }
            tell(shard.descriptor().shard(), silence, primary, outcome, bug);
            again.run();
        });
    }

    private static void tell(
            ShardId shard, Duration silence, Optional<PrimaryNews> primary, AppendOutcome outcome, Throwable bug) {
        if (bug != null) {
            log.error("[{}] the promotion of this standby met a bug; tried again", shard, bug);
            return;
        }
        try {
            long last = VersionOperations.committed(outcome, "the standby was promoted") - 1;
            long lost = primary.map(news -> news.lsn().value() - last).orElse(0L);
            log.warn(
                    "[{}] PROMOTED: the primary was silent for {} s, and this standby takes writes in its place. It has everything up to entry {}; {}",
                    shard,
                    silence.toSeconds(),
                    last,
                    lost > 0
                            ? "the primary had " + lost + " more when it was last heard of, which are lost, at least"
                            : "the primary had no more when it was last heard of");
        } catch (AdminException e) {
            log.warn(
                    "[{}] the primary has been silent for {} s, and this standby cannot take its place: {}; tried again",
                    shard,
                    silence.toSeconds(),
                    e.getMessage());
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
