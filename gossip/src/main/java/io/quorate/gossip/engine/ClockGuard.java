package io.quorate.gossip.engine;

import io.quorate.gossip.conflict.KeyedState;
import io.quorate.gossip.replication.ReplicationSettings;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.wal.merge.Origin;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Keeps writes with stamps from the future out of a replica's log, whether they are its own or a peer's. The event loop owns it. */
final class ClockGuard {

    /** A refused batch is offered again within this time. */
    private static final long REPORT_MILLIS = 2 * ReplicationSettings.DEFAULT.timeoutMillis();

    private final KeyedState state;
    private long monotonicMillis;

    private Optional<String> refused = Optional.empty();
    private long refusedMillis;

    ClockGuard(KeyedState state) {
        this.state = state;
    }

    void tick() {
        monotonicMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        state.tick(monotonicMillis);
    }

    void heard(Origin peer, long theirMillis) {
        tick();
        state.observeClock(peer, theirMillis);
    }

    boolean admits(WriteBatch batch) {
        long delay = state.delayMillis(
                batch.origin(), batch.writes().get(batch.writes().size() - 1), System.currentTimeMillis());
        if (delay > 0) {
            refusedMillis = monotonicMillis;
            refused = Optional.of("writes of " + batch.origin() + " wait for " + delay
                    + " ms, because their timestamps are ahead of this node's clock; correct the clocks");
        }
        return delay == 0;
    }

    Optional<String> problem() {
        tick();
        return state.clockProblem(System.currentTimeMillis())
                .or(() -> refused.filter(why -> monotonicMillis - refusedMillis < REPORT_MILLIS));
    }
}
