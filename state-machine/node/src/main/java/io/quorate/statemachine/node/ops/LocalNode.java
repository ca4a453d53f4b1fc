package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.identity.NodeIdentity;
import io.quorate.topology.ClusterId;
import io.quorate.wal.membership.MembershipService;
import java.util.List;
import java.util.Optional;

/** The node itself, to its operations. */
public interface LocalNode {
    NodeIdentity identity();

    /** {@code host:port} at which others find it. */
    String address();

    /** Of this start only: tells it from another process with the same identity. */
    String run();

    /** Name of the error of a node that serves nothing any more. */
    String DISMISSED = "DISMISSED";

    /** Its shards, once it is part of a cluster, and as long as it was not dismissed. */
    Optional<ShardHost> host();

    /** Returns its shards while its port is open and it is still opening replicas. */
    default Optional<ShardHost> startingHost() {
        return Optional.empty();
    }

    /** Why it serves nothing any more: its cluster removed it, or has another process with its identity. */
    Optional<String> dismissal();

    /** Why it has not begun to serve although it is part of a cluster. */
    default Optional<String> startFailure() {
        return Optional.empty();
    }

    /** Returns its record of primaries and their successors, while it serves. */
    default Optional<LineageKeeper> lineage() {
        return Optional.empty();
    }

    /** Returns its outbox's copies of the marks of unfinished restores, after an attempt to update them. Blocking. */
    default List<BackupOps.Mark> copiedMarks() {
        return List.of();
    }

    /** Its member of the membership protocol, if it runs one. */
    default Optional<MembershipService> membership() {
        return Optional.empty();
    }

    /**
     * Makes it part of a cluster; a repetition is a no-op.
     *
     * @throws io.quorate.statemachine.service.AdminException {@code DISMISSED} if it was
     */
    void join(ClusterId cluster);

    /** Returns the rule for the feature levels of its shards. */
    LevelCeiling levelCeiling();

    /** From now on it serves no shard any more. */
    void dismiss(String why);

    /** Returns the node's part in a bootstrap, if it was given initial peers. */
    default Optional<NodeOps.Bootstrap> bootstrap() {
        return Optional.empty();
    }
}
