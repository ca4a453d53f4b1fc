package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;

/** Readers ask by name, and a shard that is made anew under that name has other entries under the same LSNs. */
public final class SameShard {
    private SameShard() {}

    /**
     * To be called behind a read, before its entries are used; and before a confirmation. Blocking.
     *
     * @param shard as it was found when the reader began
     * @throws AdminException {@code UNKNOWN_SHARD} if it was removed since, whether there is another of its name or not
     */
    public static void require(ClusterAdmin cluster, ShardDescriptor shard) {
        if (!cluster.find(shard.shard()).groupId().equals(shard.groupId())) {
            throw new AdminException(
                    "UNKNOWN_SHARD",
                    "shard " + shard.shard()
                            + " was removed with its slots, and another one has its name: start again with a new slot");
        }
    }
}
