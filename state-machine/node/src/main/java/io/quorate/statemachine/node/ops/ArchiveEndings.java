package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import java.time.Duration;
import java.util.List;

/** Both sides of the call that completes a shard's archives when it is removed or demoted. Blocking. */
public final class ArchiveEndings {
    /** For a caller that does not say how long it waits. */
    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(5);

    private static final Duration MAX_WAIT = Duration.ofMinutes(10);

    private ArchiveEndings() {}

    /** Returns how long a leader may wait for an archive, so that a place that hangs does not make the call time out. */
    public static long waitMillis(ClusterCalls calls) {
        return Math.max(1, calls.timeout().toMillis() / 4);
    }

    static Duration waitOf(long requestedMillis) {
        return requestedMillis <= 0 ? DEFAULT_WAIT : Duration.ofMillis(Math.min(requestedMillis, MAX_WAIT.toMillis()));
    }

    /** On the leader. */
    static LogOps.Completed complete(ManagedShard shard, LogOps.Complete request, StandbyShippers shippers) {
        VersionOperations.checkLeads(shard);
        return new LogOps.Completed(shippers.archives().complete(shard, waitOf(request.waitMillis())));
    }

    /** Returns what the archives of a demoted shard lack. */
    public static List<String> afterDemotion(ClusterCalls calls, ShardId shard) {
        try {
            return complete(calls, shard, SlotOperations.ask(calls, shard));
        } catch (AdminException e) {
            return List.of("if shard " + shard + " has an archive, that may lack its last entries: " + e.getMessage());
        }
    }

    /** Returns what the archives of a shard lack. If they lack nothing, the shard refuses writes for some seconds. */
    public static List<String> complete(ClusterCalls calls, ShardId shard, List<SlotInfo> slots) {
        List<SlotInfo> archives = slots.stream()
                .filter(slot -> ArchiveTarget.isOne(slot.target()))
                .toList();
        if (archives.isEmpty()) {
            return List.of();
        }
        long waitMillis = waitMillis(calls);
        try {
            long deadline =
                    System.nanoTime() + Duration.ofMillis(3 * waitMillis).toNanos();
            return calls.onLeader(shard, LogOps.COMPLETE_ARCHIVES, new LogOps.Complete(shard, waitMillis), deadline)
                    .shortfalls();
        } catch (AdminException e) {
            return archives.stream()
                    .map(slot -> "the archive at "
                            + ArchiveTarget.parse(slot.target()).place() + " may lack the entries of shard " + shard
                            + " after " + slot.confirmed() + ": " + e.getMessage())
                    .toList();
        }
    }
}
