package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.ship.Freshness;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What a primary tells its standby of itself: how far it was, behind an answer of the standby. Asked for now and then, by a linearizable read, so
 * that a leader that was deposed without knowing tells nothing. Thread-safe.
 */
final class StandbyNews {
    private static final Duration EACH = Duration.ofMillis(200);
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final ManagedShard shard;
    /** In which the sender leads. */
    private long epoch;
    /** Of the standby's last answer. */
    private long newestToken;

    private long token;
    private Lsn current = Lsn.ZERO;
    private long toldToken;
    private boolean asking;
    private long askedNanos = System.nanoTime() - EACH.toNanos();
    private final Freshness fresh = new Freshness();

    StandbyNews(ManagedShard shard) {
        this.shard = shard;
    }

    /** Another node answers from now on: tokens of the last one mean nothing to it. */
    synchronized void begin(long leading) {
        epoch = leading;
        newestToken = 0;
        token = 0;
        toldToken = 0;
        current = Lsn.ZERO;
    }

    synchronized void answered(ShipAnswer answer) {
        newestToken = answer.token();
        fresh.standbyHas(answer.applied());
        if (!asking && System.nanoTime() - askedNanos >= EACH.toNanos()) {
            ask();
        }
    }

    /** Asks at once, behind a refusal, and waits: where this node still leads, the next request shows it. */
    void refused(ShipAnswer answer) {
        CompletableFuture<?> asked;
        synchronized (this) {
            newestToken = answer.token();
            asked = ask();
        }
        asked.exceptionally(toldByTheNextRefusal -> null).join();
    }

    private CompletableFuture<Lsn> ask() {
        asking = true;
        askedNanos = System.nanoTime();
        long behind = newestToken;
        long asked = askedNanos;
        long leading = epoch;
        return shard.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE).whenComplete((lsn, failure) -> {
            boolean leads = failure == null && shard.status().epoch() == leading; // a follower may read, too
            synchronized (this) {
                asking = false;
                if (leads && leading == epoch && newestToken != 0) {
                    token = behind;
                    current = lsn;
                    fresh.primaryHad(lsn, asked);
                }
            }
        });
    }

    /** Whether the standby has not been told the latest; or has not been heard for a while. */
    synchronized boolean hasSomething() {
        return token != toldToken || System.nanoTime() - askedNanos >= 2 * EACH.toNanos();
    }

    /** A request that tells the latest. */
    synchronized ShipRequest with(ShardId standby, LogRecord record) {
        toldToken = token;
        return new ShipRequest(standby, epoch, token, current, record, false);
    }

    synchronized Optional<Duration> lag() {
        return fresh.time().stream()
                .mapToObj(then -> Duration.ofNanos(System.nanoTime() - then))
                .findAny();
    }
}
