package io.quorate.statemachine.lineage;

/**
 * A family in a backup.
 *
 * @param role that of the backup's shard with this log; {@code NONE} if the log has ended in that cluster, as after a split
 */
public record SavedFamily(FamilyKey key, Family family, ShardRole role) {}
