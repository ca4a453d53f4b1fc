package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.replication.RaftContext;
import io.quorate.topology.Peer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A witness is elected where it alone has the last entries. It leads until a voter with data has them, too, and has that campaign. Ratis' own
 * transfer waits for a first commit, which may need a voter that only the heir can bring up to date. Owned by the thread that ticks.
 */
public final class WitnessLeader {
    private static final Logger log = LoggerFactory.getLogger(WitnessLeader.class);
    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Between two tries. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final RaftContext shard;
    private final Heirs handOver;
    private CompletableFuture<?> trying = CompletableFuture.completedFuture(null);
    private long triedNanos = System.nanoTime() - PAUSE_NANOS;
    private int tries;
    /** When it last did not lead, or warned. */
    private long quietNanos = System.nanoTime();

    public WitnessLeader(RaftContext shard, Campaign campaign) {
        this.shard = shard;
        this.handOver = new Heirs(shard, campaign);
    }

    /** Called every few milliseconds; does not block. What fails is tried again, with each heir in turn. */
    public void look(long nowNanos) {
        if (!shard.view().leads()) {
            quietNanos = nowNanos;
            return;
        }
        List<Peer> heirs = handOver.heirs();
        if (nowNanos - quietNanos >= WARNING_NANOS) {
            quietNanos = nowNanos;
            log.warn(
                    "[{}] this witness leads only to hand over, and writes wait: {}",
                    shard.descriptor().shard(),
                    heirs.isEmpty()
                            ? "no voter with data has all of its log yet"
                            : heirs + " have its log, and are not elected; see their own");
        }
        if (!heirs.isEmpty() && trying.isDone() && nowNanos - triedNanos >= PAUSE_NANOS) {
            triedNanos = nowNanos;
            trying = handOver.handTo(heirs.get(Math.floorMod(tries++, heirs.size())));
        }
    }
}
