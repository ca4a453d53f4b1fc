package io.quorate.statemachine.cluster.protocol;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.LogHistory;
import java.util.Optional;

/** The operations of a split and of a switchover. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class HandOverOps {
    // These go to the leader of the metadata shard.
    public static final AdminOperation<LogOps.Of, Stored> PLAN =
            AdminOperation.read("handOver.plan", LogOps.Of.class, Stored.class, AdminOperation.Access.OPERATOR);
    public static final AdminOperation<Swap, Stored> SWAP =
            AdminOperation.change("handOver.swap", Swap.class, Stored.class);

    // These go to the shard's leader.
    public static final AdminOperation<LogOps.Of, LogState> STATE =
            AdminOperation.read("handOver.state", LogOps.Of.class, LogState.class, AdminOperation.Access.OPERATOR);
    public static final AdminOperation<Inherit, AdminReplies.Logged> INHERIT =
            AdminOperation.change("handOver.inherit", Inherit.class, AdminReplies.Logged.class);

    public record Stored(Optional<HandOverPlan> plan) {}

    public record Swap(ShardId shard, Optional<HandOverPlan> expected, Optional<HandOverPlan> next) {}

    /**
     * A linearizable view of a shard's log.
     *
     * @param replaced whether it knows of a successor that it does not follow
     * @param sealed whether its keys went to other shards permanently
     * @param obstacle why it can take no part in a hand-over; the text follows the shard's name
     */
    public record LogState(
            long lsn,
            Bytes history,
            boolean standby,
            boolean replaced,
            boolean sealed,
            boolean guarded,
            int featureLevel,
            long timers,
            long timersDividedAtLsn,
            Optional<String> obstacle) {
        public LogHistory timelines() {
            return LogHistory.decode(history);
        }
    }

    /** Promotes a standby, but only if its log ends with this LSN and history. */
    public record Inherit(ShardId shard, long lsn, Bytes history, Bytes inheritance) implements ShardRequest {}

    private HandOverOps() {}
}
