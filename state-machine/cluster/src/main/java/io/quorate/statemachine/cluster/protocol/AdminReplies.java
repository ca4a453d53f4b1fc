package io.quorate.statemachine.cluster.protocol;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.AdminJson.OrNull;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.VersionSupport;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The results of admin calls. Later releases may add components, so programs should only read these records. */
@Stable
public final class AdminReplies {
    /**
     * The position in a shard's log at which an operation took effect.
     *
     * @param warnings what an archive lacks, if the operation has dropped or paused its slot
     */
    public record Logged(Lsn lsn, @IfSet List<String> warnings) {
        /** Creates a result without warnings. */
        public Logged(Lsn lsn) {
            this(lsn, List.of());
        }
    }

    /** The removal of a shard. Its warnings say what the shard's copies and readers lack. */
    public record Removed(List<String> warnings) {}

    /**
     * A replication slot, whose condition is {@code active}, {@code paused} or {@code invalidated}.
     *
     * @param target the standby or archive that the leader ships to; empty for a subscriber's slot
     */
    public record SlotInfo(
            String name,
            String condition,
            long confirmed,
            long lagEntries,
            long heldBytes,
            long maxBytes,
            @IfSet String target,
            Optional<Boolean> awaited,
            Optional<StandbyProgress> standby) {
        public boolean isActive() {
            return condition.equals("active");
        }
    }

    /** How far the target of a slot is, as the leader sees it. */
    public record StandbyProgress(
            long applied,
            long lagEntries,
            long lagBytes,
            @OrNull Optional<Long> lagMillis,
            long sentBytes,
            long failures,
            @OrNull Optional<String> problem) {}

    /** The versions in force, the newest that all members support, and each member's answer or the reason for its silence. */
    public record Versions(
            LogVersions versions,
            LogVersions newest,
            @Internal Map<PeerId, VersionSupport> members,
            Map<PeerId, String> silent) {}

    /**
     * A raise of a shard's versions. A dry run has no LSN.
     *
     * @param stillNeeded what needs an older apply version afterwards; empty for a dry run
     */
    public record Upgrade(
            LogVersions before,
            LogVersions wanted,
            List<String> objections,
            Optional<Lsn> lsn,
            boolean raised,
            @IfSet List<VersionNeed> stillNeeded) {
        /** Creates the result of a raise after which nothing is known to need an older version. */
        public Upgrade(
                LogVersions before, LogVersions wanted, List<String> objections, Optional<Lsn> lsn, boolean raised) {
            this(before, wanted, objections, lsn, raised, List.of());
        }
    }

    /**
     * A shard after its promotion or demotion.
     *
     * @param lsn its own first entry after a promotion, and its last entry after a demotion
     * @param primary how far the former primary was when it was last heard, {@code heardMillis} ago
     * @param notCarriedOver what a promoted standby lacks of its former primary, such as voters, standbys and striped files; after a
     *     demotion, the entries that the shard's archives or another writable side lack
     */
    public record Switchover(
            @IfSet boolean guarded,
            Optional<Boolean> fenced,
            boolean standby,
            boolean copying,
            long life,
            Bytes history,
            @OrNull Optional<Long> fork,
            long lsn,
            Optional<Boolean> diverged,
            Optional<Long> primary,
            Optional<Long> heardMillis,
            @IfSet List<String> notCarriedOver) {}

    /** A move of leadership that was planned, was made, or failed. */
    public record LeaderMove(ShardId shard, NodeId from, NodeId to, boolean moved, Optional<String> error) {}

    /** The digest of a replica's state. */
    public record Digest(Lsn lsn, long index, String sha256, long keys) {}

    /** Either one replica's reply, or why it gave none. */
    public record ReplicaResult<R>(Optional<R> reply, Optional<String> error) {}

    private AdminReplies() {}
}
