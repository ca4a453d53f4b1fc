package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Set;

/** The names and limits that both the caller and the handler of an admin operation rely on. */
public final class AdminProtocol {
    /** A call holds a thread of this node while it waits: who has more patience calls again. */
    public static final Duration MOST_TIMEOUT = Duration.ofMinutes(10);

    /** Name of the error while another change of a shard's members is under way. */
    public static final String CHANGING = "CHANGING";

    /** Name of the error where another life of a node's disk is meant than the one that is at its address. */
    public static final String EARLIER_LIFE = "EARLIER_LIFE";

    /** Operations that a node answers for callers of any cluster: the answer names its own, and the caller compares. */
    public static final Set<String> FOR_ANY_CLUSTER = Set.of("hello", "status");

    /** The field that marks a node in a census that is alive, but has refused the caller. */
    public static final String DENIED = "denied";

    /** The argument of {@code shard.close} that gives a committed index at which the node was not a member. */
    public static final String ABSENT_AT = "absentAt";

    /** Name of the error of a replica that applied an entry that all others skip: it knows that, and is parked. */
    public static final String DIVERGED = "DIVERGED";

    /** Name of the error with which a change is refused if the shard's members are not the expected ones. */
    public static final String MEMBERS_CHANGED = "MEMBERS_CHANGED";

    /** The operation that checks whether a node can write an archive. */
    public static final String ARCHIVE_CHECK = "archive.check";

    /** The operation that returns which nodes seem alive to one node. */
    public static final String MEMBERS = "members";

    /** The operation that tells which entries had no effect. */
    public static final String LOG_OUTCOMES = "log.outcomes";

    /** The operation that finds where a former primary's log left that of its successor. */
    public static final String SHARD_FORK = "shard.fork";

    /** The operation that asks a node whether it has the engine of a descriptor, and whether that engine accepts the descriptor. */
    public static final String ENGINE_CHECK = "engine.check";

    /** The operation by which the metadata shard's leader changes the replicas of a gossip shard. */
    public static final String ROSTER_CHANGE = "roster.change";

    /** The operation that tells a replica of a gossip shard of such a change. */
    public static final String ROSTER_PUT = "roster.put";

    /** The operation by which a replica of a gossip shard passes its writes on before it is removed. */
    public static final String HAND_OVER = "roster.handOver";

    /** {@code {descriptor's fields, peer, joinedBefore}}: deletes a gossip replica that an earlier version of the roster added. */
    public static final String ROSTER_DROP = "roster.drop";

    /** Returns the refusal of whatever needs a leader or a total order. */
    public static AdminException needsLeader(ShardId shard) {
        return new AdminException(
                "REFUSED",
                "shard " + shard + " is a gossip shard: it has no leader and no total order, so it has no leadership"
                        + " transfer, slots, standbys, archives, snapshots, splits, striped objects, skips, upgrades or"
                        + " reads by LSN. Add a replica for another copy, export it for a backup, or use a Raft or Paxos"
                        + " shard");
    }

    private AdminProtocol() {}
}
