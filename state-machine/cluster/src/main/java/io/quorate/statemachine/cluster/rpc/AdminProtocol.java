package io.quorate.statemachine.cluster.rpc;

import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.Set;

/** The names and limits that both the caller and the handler of an admin operation rely on. */
public final class AdminProtocol {
    /** A call holds a thread of this node while it waits: a caller with a longer timeout calls again. */
    public static final Duration MOST_TIMEOUT = Duration.ofMinutes(10);

    /** Name of the error while another change of a shard's members is under way. */
    public static final String CHANGING = "CHANGING";

    /** Name of the error where the caller means another incarnation of a node than the one at its address. */
    public static final String EARLIER_LIFE = "EARLIER_LIFE";

    /** Operations that a node answers for callers of any cluster: the answer names its own, and the caller compares. */
    public static final Set<String> FOR_ANY_CLUSTER = Set.of("hello", "status");

    /** Name of the error of a replica that applied an entry that all others skip: it knows that, and has halted. */
    public static final String DIVERGED = "DIVERGED";

    /** Name of the error with which a change is refused if the shard's members are not the expected ones. */
    public static final String MEMBERS_CHANGED = "MEMBERS_CHANGED";

    /** Returns the refusal of whatever needs a leader or a total order. */
    public static AdminException needsLeader(ShardId shard) {
        return new AdminException(
                AdminError.REFUSED,
                "shard " + shard + " is a gossip shard: it has no leader and no total order, so it has no leadership"
                        + " transfer, slots, standbys, archives, snapshots, splits, striped objects, skips, upgrades,"
                        + " idempotency keys or reads by LSN. Add a replica for another copy, export it for a backup, or use a Raft or Paxos"
                        + " shard");
    }

    private AdminProtocol() {}
}
