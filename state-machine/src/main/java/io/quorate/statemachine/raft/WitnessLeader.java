package io.quorate.statemachine.raft;

import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A witness is elected where it alone has the last entries. It leads until a voter with data has them, too, and hands over. Owned by the thread
 * that ticks.
 */
final class WitnessLeader {
    private static final Logger log = LoggerFactory.getLogger(WitnessLeader.class);
    private static final Duration TRANSFER = Duration.ofSeconds(3);
    /** Between two tries, and for a commit to follow the entries. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ShardContext shard;
    private final RatisMembership membership;
    private CompletableFuture<?> trying = CompletableFuture.completedFuture(null);
    private long triedNanos = System.nanoTime() - PAUSE_NANOS;
    /** When there was nobody to hand over to, last. */
    private long aloneNanos = System.nanoTime();

    private int tries;

    WitnessLeader(ShardContext shard, RatisMembership membership) {
        this.shard = shard;
        this.membership = membership;
    }

    /** Called every few milliseconds; does not block. */
    void look(long nowNanos) {
        List<Peer> heirs = heirs();
        if (heirs.isEmpty()) {
            aloneNanos = nowNanos;
            return;
        }
        boolean commits = shard.view().mayAppend();
        if (!trying.isDone()
                || nowNanos - triedNanos < PAUSE_NANOS
                || !commits && nowNanos - aloneNanos < PAUSE_NANOS) {
            return;
        }
        triedNanos = nowNanos;
        Peer heir = heirs.get(Math.floorMod(tries++, heirs.size()));
        // Ratis transfers nothing before the first commit, which may need a voter that only the heir can bring up to
        // date
        trying = commits
                ? handTo(heir)
                : CompletableFuture.runAsync(
                        membership::stepDown, shard.node().executors().workers());
    }

    /** Voters with data that have the whole log; none unless this replica leads. */
    private List<Peer> heirs() {
        return shard.view()
                .open()
                .filter(division -> division.getInfo().isLeader())
                .map(division -> division.getRaftLog().getFlushIndex())
                .map(last -> shard.view().peers().stream()
                        .filter(peer ->
                                peer.role() == Role.VOTER && shard.senders().matchIndex(peer.id()) >= last)
                        .toList())
                .orElse(List.of());
    }

    private CompletableFuture<?> handTo(Peer heir) {
        return membership.transferLeadership(heir.id(), TRANSFER).whenComplete((done, failure) -> {
            if (failure != null) {
                log.debug(
                        "[{}] a witness leads, and {} does not take over",
                        shard.descriptor().shard(),
                        heir.id(),
                        failure);
            }
        });
    }
}
