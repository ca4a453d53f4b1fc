package io.quorate.statemachine.cluster.verdict;

import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.Optional;

/** Judges whether the metadata shard has enough voters to survive the loss of a node. Pure. */
public final class MetadataRedundancy {

    /** The fewest voters that survive the loss of one. */
    public static final int ENOUGH = 3;

    private MetadataRedundancy() {}

    /** Returns what a cluster risks with this many voters of the metadata, if they are too few. */
    public static Optional<String> riskOf(long voters) {
        if (voters >= ENOUGH) {
            return Optional.empty();
        }
        return Optional.of(
                voters == 1
                        ? "the metadata shard has 1 voter: if its disk is lost, so is the list of nodes and shards"
                        : "the metadata shard has " + voters
                                + " voters: if one of them is down, no node or shard can be added or changed");
    }

    /**
     * Only a leader knows the members. A cluster of one node is not meant to survive its loss, and {@link MissingVoters} reports a place
     * that is still to be filled.
     */
    static Optional<ClusterFinding> findingOf(ShardCondition shard, int nodes) {
        if (nodes == 1
                || !shard.name().equals(ShardId.METADATA.value())
                || shard.leader().isEmpty()
                || shard.missingVoters() > 0) {
            return Optional.empty();
        }
        long voters = shard.members().stream()
                .filter(member -> member.peer().role() == Role.VOTER)
                .count();
        return riskOf(voters)
                .map(risk -> new ClusterFinding(ClusterFinding.Code.METADATA_VOTERS_FEW, "", shard.name(), risk));
    }
}
