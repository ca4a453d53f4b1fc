package io.quorate.failover.recovery.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;

/**
 * What a recovery does with one shard.
 *
 * @param shard for {@link Treatment#REBUILD}, the next generation with its members, of which the first supplies the state; otherwise the
 *     shard with its last known members
 * @param copies what the survivors have of it
 * @param warnings what may be lost, and what the operator has to do, in words
 */
public record ShardRecovery(Treatment treatment, ShardDescriptor shard, List<Copy> copies, List<String> warnings) {
    /** How the loss affects a shard. */
    public enum Treatment {
        /** None of its members is lost. */
        NONE,
        /** It kept its majority, or is a gossip shard. The lost members are removed. */
        DROP_LOST,
        /** It lost its majority, and continues in a new generation with what the survivors have. */
        REBUILD,
        /** It lost its majority, and a survivor's log cannot be read now. It is left as it is. */
        BLOCKED,
        /** No survivor has its data. It is left as it is. */
        NO_SURVIVOR,
        /** Only damaged replicas have its data. It is left as it is, to be rebuilt from them afterwards. */
        DAMAGED
    }

    /**
     * A survivor's replica.
     *
     * @param role empty if it is no longer a member
     * @param tailEntries the consensus entries in its log after {@code applied}; each may hold many writes
     */
    public record Copy(PeerId peer, Optional<Role> role, Lsn applied, long tailEntries) {}

    public ShardRecovery {
        copies = List.copyOf(copies);
        warnings = List.copyOf(warnings);
    }

    /** Returns the plan for a shard without a sound survivor, of which these nodes have damaged replicas. */
    public ShardRecovery salvagedFrom(List<NodeId> damaged) {
        return new ShardRecovery(
                Treatment.DAMAGED,
                shard,
                copies,
                List.of("only damaged replicas survive, on " + damaged
                        + "; after the recovery, run 'quorate salvage rebuild " + name() + "'"
                        + (shard.consensus().isMultiMaster() ? ", and then this recovery again" : "")));
    }

    /** Returns the shard's name. */
    public ShardId name() {
        return shard.shard();
    }
}
