package io.quorate.statemachine.store.hosted;

import io.quorate.topology.ShardId;
import java.util.Collection;
import java.util.Optional;

/** The shards that this node serves now. Thread-safe. */
public interface ShardDirectory {
    Optional<ManagedShard> find(ShardId shard);

    Collection<ManagedShard> all();
}
