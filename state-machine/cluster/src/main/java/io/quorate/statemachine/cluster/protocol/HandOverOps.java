package io.quorate.statemachine.cluster.protocol;

import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.OwnedKeys;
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
    public static final AdminOperation<Demotion, AdminReplies.Logged> DEMOTE =
            AdminOperation.change("handOver.demote", Demotion.class, AdminReplies.Logged.class);
    public static final AdminOperation<Inherit, AdminReplies.Logged> INHERIT =
            AdminOperation.change("handOver.inherit", Inherit.class, AdminReplies.Logged.class);

    public static final AdminOperation<ChangeKeys, AdminReplies.Logged> CHANGE_KEYS =
            AdminOperation.change("handOver.keys", ChangeKeys.class, AdminReplies.Logged.class);

    // This goes to any member.
    public static final AdminOperation<LogOps.Of, Trims> TRIMS =
            AdminOperation.read("handOver.trims", LogOps.Of.class, Trims.class, AdminOperation.Access.OPERATOR);

    /** @param sinceVersion the first apply version at which the member's build of the application trims; absent if it never does */
    public record Trims(Optional<Integer> sinceVersion) {}

    public record ChangeKeys(ShardId shard, Bytes command) implements ShardRequest {}

    public record Stored(Optional<HandOverPlan> plan) {}

    public record Swap(ShardId shard, Optional<HandOverPlan> expected, Optional<HandOverPlan> next) {}

    /**
     * A linearizable view of a shard's log.
     *
     * @param replaced whether it knows of a successor that it does not follow
     * @param sealed whether its keys went to other shards permanently
     * @param obstacle why it can take no part in a hand-over; the text follows the shard's name
     * @param ownedKeys absent if it owns all
     * @param ticket the present {@code DemotionTicket}; absent below feature level 10
     * @param namesKeys true if the leader's application names the keys of its requests; otherwise absent
     * @param exchangesMessages true if it is a primary that exchanges messages with other shards; otherwise absent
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
            Optional<String> obstacle,
            Optional<Bytes> ownedKeys,
            Optional<Bytes> ticket,
            Optional<Boolean> namesKeys,
            Optional<Boolean> exchangesMessages) {
        public OwnedKeys keys() {
            return ownedKeys.map(OwnedKeys::decode).orElse(OwnedKeys.ALL);
        }

        public LogHistory timelines() {
            return LogHistory.decode(history);
        }
    }

    /** Demotes a shard, and fails with {@code CHANGED} if the ticket is no longer valid; or cancels the ticket. */
    public record Demotion(ShardId shard, Bytes ticket, boolean cancels) implements ShardRequest {}

    /** Promotes a standby, but only if its log ends with this LSN and history. A stamp in the inheritance says that entries are lost. */
    public record Inherit(ShardId shard, long lsn, Bytes history, Bytes inheritance) implements ShardRequest {}

    private HandOverOps() {}
}
