package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;

/**
 * The shard that a {@link KvMirror} follows.
 *
 * @param cluster to read its log
 * @param shard as it was found: one that was made anew under its name is another one
 * @param keys to read its state
 */
public record KvSource(ClusterAdmin cluster, ShardDescriptor shard, KvClient keys) {
    public KvSource {
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(keys, "keys");
    }

    /** Those of these entries of which the log shows that no mirror wrote them. Blocking. */
    Set<Long> writtenByUsers(SortedSet<Long> lsns) {
        Set<Long> found = new HashSet<>();
        long next = 0;
        for (long lsn : lsns) {
            if (lsn >= next) {
                LogSlice slice = cluster.tail(shard.shard(), new Lsn(lsn), Duration.ZERO);
                slice.entries().stream()
                        .filter(entry -> lsns.contains(entry.lsn().value()))
                        .map(KvChange::of)
                        .filter(change -> !change.isMirrors())
                        .forEach(change -> found.add(change.lsn()));
                next = slice.next().value();
            }
        }
        return found;
    }
}
