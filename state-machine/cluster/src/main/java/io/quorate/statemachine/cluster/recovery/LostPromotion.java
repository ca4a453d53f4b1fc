package io.quorate.statemachine.cluster.recovery;

import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.ship.LogHistory;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The half of a split and a restored shard begin as standbys, and are standbys again if a recovery loses their promotion. Pure. */
public final class LostPromotion {
    private LostPromotion() {}

    /** Returns true if a standby with this history has been recovered, and no shard of its name in this cluster has ever promoted it. */
    public static boolean isPossible(ShardDescriptor standby, LogHistory history) {
        Generation created = standby.generation().created();
        if (!standby.standby() || created.equals(standby.generation())) {
            return false;
        }
        Set<UUID> own = LongStream.rangeClosed(1, created.value())
                .mapToObj(value -> ShardDescriptor.groupId(standby.cluster(), standby.shard(), new Generation(value)))
                .collect(Collectors.toSet());
        return history.lives().stream().skip(1).noneMatch(timeline -> own.contains(timeline.group()));
    }
}
