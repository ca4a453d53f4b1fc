package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.ShippedEntries;
import io.quorate.wal.ship.ShippedState;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * Keeps every shard at or below the cluster's feature level, so that the cluster can go back to an earlier release until its operator
 * raises that level. Levels up to {@link #UNCONDITIONAL} are exempt, because released builds take them regardless of the cluster's.
 *
 * <p>A shard gets a higher level in three ways, and the node checks each: a raise of its versions, a restore, and what a primary ships to
 * it. The check is not left to the caller, which may be of an earlier release. Thread-safe; it blocks only to read the cluster's level, and
 * does so only for a shard that would go above the exempt levels.
 *
 * @param newestOfBuild the newest feature level of this build. A replica refuses a later one by itself
 * @param clusterLevel reads the feature level of the metadata shard, or throws {@link AdminException}
 */
public record LevelCeiling(int newestOfBuild, IntSupplier clusterLevel) {
    /** The newest level of release 0.4. It stays when a level is added. */
    static final int UNCONDITIONAL = VersionSupport.OWNERSHIP;

    /**
     * Returns the level that a raise reaches if its caller names none.
     *
     * @param supported the newest level that all members support, and at least {@code current}
     */
    int defaultLevel(ShardId shard, int current, int supported) {
        int free = Math.max(current, UNCONDITIONAL);
        if (supported <= free) {
            return supported;
        }
        // The cluster's own level is raised only by a caller that names the new one.
        return shard.equals(ShardId.METADATA) ? free : Math.min(supported, Math.max(free, clusterLevel.getAsInt()));
    }

    /** Returns why a shard must not go from one level to another; empty if it may. */
    Optional<String> objection(ShardId shard, int current, int wanted) {
        if (shard.equals(ShardId.METADATA) || wanted <= Math.max(current, UNCONDITIONAL) || wanted > newestOfBuild) {
            return Optional.empty();
        }
        int cluster = clusterLevel.getAsInt();
        return wanted <= cluster
                ? Optional.empty()
                : Optional.of("shard " + shard + " would go to feature level " + wanted + ", but its cluster is at "
                        + cluster + "; run 'quorate shards upgrade meta' there first");
    }

    /**
     * Returns why a standby must not take a record of its primary; empty if it may. The primary sends a refused record again.
     *
     * @param current reads the standby's level
     */
    public Optional<Rejected> objectionToShipped(ShardId standby, IntSupplier current, LogRecord record) {
        if (newestOfBuild <= UNCONDITIONAL) {
            return Optional.empty();
        }
        int level = current.getAsInt();
        try {
            return level >= newestOfBuild // This spares an upgraded standby the decoding.
                    ? Optional.empty()
                    : versionsIn(record)
                            .flatMap(versions -> objection(standby, level, versions.featureLevel()).stream())
                            .findFirst()
                            .map(why -> new Rejected(RejectReason.INVALID, why));
        } catch (CorruptFormatException e) {
            return Optional.of(new Rejected(RejectReason.INVALID, e.getMessage()));
        } catch (AdminException e) {
            return Optional.of(new Rejected(RejectReason.UNAVAILABLE, e.getMessage()));
        }
    }

    private static Stream<LogVersions> versionsIn(LogRecord record) {
        if (record.kind() == EntryKind.SHIPPED) {
            return ShippedEntries.decode(record.payload()).entries().stream()
                    .filter(entry -> entry.kind() == EntryKind.VERSIONS)
                    .map(entry -> LogVersions.decode(entry.payload()));
        }
        if (record.kind() == EntryKind.STATE) {
            ShippedState part = ShippedState.decode(record.payload());
            return part.rows().stream()
                    .flatMap(row -> StateCopy.versionsIn(part.range().keyspace(), row.key(), row.value()).stream());
        }
        return Stream.empty();
    }
}
