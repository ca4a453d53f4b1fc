package io.quorate.tables.courier;

import io.quorate.tables.messages.MessageLedger;
import io.quorate.tables.wire.Counts.JournalHead;
import io.quorate.tables.wire.Counts.Load;
import io.quorate.tables.wire.Messages.Forget;
import io.quorate.topology.ShardId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Decides when a courier compares counts: with all shards of the route at its start and then periodically, and with one receiver whenever
 * its lane asks. Nothing tells a shard that an idle peer has gone back, so it has to ask.
 */
final class CountRounds {
    private static final long ROUND_MILLIS = 2000;
    /** A larger route is compared less often, because the number of queries grows with its square. */
    private static final int SHARDS_PER_ROUND = 8;

    /** A journal may exceed its limit by this share, so that rows leave it in groups. */
    private static final int SLACK_DIVISOR = 16;

    private final CountCheck check;
    private long roundAtMillis = Long.MIN_VALUE;
    private CompletableFuture<?> tidying = CompletableFuture.completedFuture(List.of());
    private CompletableFuture<Boolean> auditing = CompletableFuture.completedFuture(false);
    private volatile List<Load> refused = List.of();

    CountRounds(CountCheck check) {
        this.check = check;
    }

    boolean isRoundDue(long nowMillis) {
        return roundDueMillis() <= nowMillis;
    }

    /** After an audit has found undone messages, the next round lists and reports them at once. */
    private long roundDueMillis() {
        return !auditing.isCompletedExceptionally() && auditing.getNow(false) ? Long.MIN_VALUE : roundAtMillis;
    }

    long dueMillis(List<Lane> lanes) {
        return Math.min(
                roundDueMillis(),
                lanes.stream().mapToLong(Lane::checkDueMillis).min().orElse(Long.MAX_VALUE));
    }

    /** Starts the checks that are due. */
    void step(long nowMillis, List<Lane> lanes) {
        boolean round = isRoundDue(nowMillis);
        List<Lane> due = lanes.stream()
                .filter(lane -> round ? !lane.isChecking() : lane.checkDueMillis() <= nowMillis)
                .toList();
        if (!round && due.isEmpty()) {
            return;
        }
        CompletableFuture<MessageLedger> own = check.readOwn();
        own.thenAccept(ledger -> refused = ledger.refused());
        Map<ShardId, CompletableFuture<CountCheck.Compared>> compared = new LinkedHashMap<>();
        for (Lane lane : due) {
            boolean first = lane.isUnchecked();
            compared.put(
                    lane.receiver(),
                    own.thenCompose(ledger -> check.compare(ledger, lane.receiver(), lane.keys(), first)));
            lane.check(compared.get(lane.receiver()));
        }
        if (round) {
            roundAtMillis = nowMillis + ROUND_MILLIS * (1 + lanes.size() / SHARDS_PER_ROUND);
            if (tidying.isDone()) {
                List<ShardId> peers = lanes.stream().map(Lane::receiver).toList();
                List<ShardId> steady = lanes.stream()
                        .filter(lane -> lane.isSteady(nowMillis))
                        .map(Lane::receiver)
                        .toList();
                tidying = own.thenCompose(
                        ledger -> check.tidy(ledger, peers, steady).thenCompose(_ -> fitJournals(ledger)));
            }
            auditing = !due.isEmpty() && due.size() == lanes.size()
                    ? audit(own, compared)
                    : CompletableFuture.completedFuture(false);
        }
    }

    /**
     * Trims the journals to what the members' nodes have room for, even if a peer may still need the rows. The limit is part of the logged
     * command, so all replicas trim alike.
     */
    private CompletableFuture<Void> fitJournals(MessageLedger own) {
        long largestBytes =
                own.journals().stream().mapToLong(JournalHead::bytes).max().orElse(0);
        long limitBytes = largestBytes == 0 ? Long.MAX_VALUE : check.network().journalLimitBytes();
        return largestBytes - limitBytes > limitBytes / SLACK_DIVISOR
                ? forget(new Forget(limitBytes, Long.MAX_VALUE, List.of(), limitBytes))
                : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> forget(Forget rule) {
        return check.commit(check.self(), rule)
                .thenCompose(
                        more -> Forget.ANSWER.decode(more) ? forget(rule) : CompletableFuture.completedFuture(null));
    }

    /** Any shard may know the origin of a message, so an audit needs them all. */
    private CompletableFuture<Boolean> audit(
            CompletableFuture<MessageLedger> own, Map<ShardId, CompletableFuture<CountCheck.Compared>> compared) {
        return CompletableFuture.allOf(compared.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> {
                    Map<ShardId, MessageLedger> route = new LinkedHashMap<>();
                    compared.forEach((shard, answer) -> answer.join().peer().ifPresent(peer -> route.put(shard, peer)));
                    return route.size() == compared.size()
                            ? check.audit(own.join(), route)
                            : CompletableFuture.completedFuture(false);
                });
    }

    /** Returns the refused messages that the shard kept at the last check. */
    List<Load> refused() {
        return refused;
    }
}
