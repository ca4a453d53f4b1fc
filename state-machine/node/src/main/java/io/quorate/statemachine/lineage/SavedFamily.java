package io.quorate.statemachine.lineage;

import io.quorate.statemachine.lineage.core.Family;
import io.quorate.statemachine.lineage.core.FamilyKey;
import io.quorate.statemachine.lineage.core.ShardRole;

/**
 * A family in a backup.
 *
 * @param role that of the backup's shard with this log; {@code NONE} if the log has ended in that cluster, as after a split
 */
public record SavedFamily(FamilyKey key, Family family, ShardRole role) {}
