package io.quorate.statemachine.ship;

import io.quorate.statemachine.host.HostedShard;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.ship.Freshness;
import io.quorate.wal.ship.ShipAnswer;
import java.time.Duration;
import java.util.Optional;

/**
 * What a primary tells its standby of itself: how far it was, behind an answer of the standby. Asked for now and then, by a linearizable read, so
 * that a leader that was deposed without knowing tells nothing. Thread-safe.
 */
final class StandbyNews {
    private static final Duration EACH = Duration.ofMillis(200);
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final HostedShard shard;
    /** Of the standby's last answer. */
    private long newestToken;

    private long token;
    private Lsn current = Lsn.ZERO;
    private long toldToken;
    private boolean asking;
    private long askedNanos = System.nanoTime() - EACH.toNanos();
    private final Freshness fresh = new Freshness();

    StandbyNews(HostedShard shard) {
        this.shard = shard;
    }

    /** Another node answers from now on: tokens of the last one mean nothing to it. */
    synchronized void begin() {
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

    private void ask() {
        asking = true;
        askedNanos = System.nanoTime();
        long behind = newestToken;
        long asked = askedNanos;
        shard.readBarrier(ReadConsistency.LINEARIZABLE, PATIENCE).whenComplete((lsn, failure) -> {
            synchronized (this) {
                asking = false;
                if (failure == null && newestToken != 0) {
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

    synchronized long token() {
        toldToken = token;
        return token;
    }

    synchronized Lsn current() {
        return current;
    }

    synchronized Optional<Duration> lag() {
        return fresh.time().stream()
                .mapToObj(then -> Duration.ofNanos(System.nanoTime() - then))
                .findAny();
    }
}
