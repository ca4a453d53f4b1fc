package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.replication.RaftContext;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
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
    private final Campaign campaign;
    private CompletableFuture<?> trying = CompletableFuture.completedFuture(null);
    private long triedNanos = System.nanoTime() - PAUSE_NANOS;
    private int tries;
    /** When it last did not lead, or warned. */
    private long quietNanos = System.nanoTime();

    public WitnessLeader(RaftContext shard, Campaign campaign) {
        this.shard = shard;
        this.campaign = campaign;
    }

    /** Called every few milliseconds; does not block. What fails is tried again, with each heir in turn. */
    public void look(long nowNanos) {
        if (!shard.view().leads()) {
            quietNanos = nowNanos;
            return;
        }
        List<Peer> heirs = heirs();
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
            trying = handTo(heirs.get(Math.floorMod(tries++, heirs.size())));
        }
    }

    /** Voters with data that have the whole log; none unless this replica leads. */
    private List<Peer> heirs() {
        return shard.view()
                .open()
                .filter(division -> division.getInfo().isLeader())
                .map(division -> Math.max(
                        division.getRaftLog().getFlushIndex(),
                        division.getRaftConf().getLogEntryIndex()))
                .map(last -> shard.view().peers().stream()
                        .filter(peer ->
                                peer.role() == Role.VOTER && shard.senders().matchIndex(peer.id()) >= last)
                        .toList())
                .orElse(List.of());
    }

    private CompletableFuture<?> handTo(Peer heir) {
        return shard.node()
                .peers()
                .runs(heir, shard.descriptor().groupId())
                .thenAcceptAsync(
                        running -> {
                            if (running == PeerCalls.Running.RUNS
                                    && shard.view().leads()) {
                                campaign.handTo(heir.id());
                            }
                        },
                        shard.node().executors().workers());
    }
}
