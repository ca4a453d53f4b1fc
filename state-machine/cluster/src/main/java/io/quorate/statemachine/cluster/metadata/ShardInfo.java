package io.quorate.statemachine.cluster.metadata;

import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.api.Stable;

/** A shard as the cluster's metadata has it. Not for users to implement. */
@Stable
public interface ShardInfo {
    /** How far the shard's creation or removal has come. */
    enum State {
        CREATING,
        ACTIVE,
        REMOVING,
        /** The record is kept, so that a later shard of the same name gets another generation. */
        REMOVED
    }

    ShardDescriptor descriptor();

    State state();
}
