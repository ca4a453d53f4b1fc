package io.quorate.statemachine.cluster.verdict;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import java.util.List;
import java.util.Optional;

/**
 * Finds the observers that a Raft or Paxos shard has, and that the metadata does not list. Every addition begins with an observer and
 * ends with that record, so such a member is left by one that was interrupted, or whose call arrived after its abort.
 */
final class UnlistedObservers {
    private UnlistedObservers() {}

    /** Leaves out an observer that is still catching up, and any while a voter is missing. Other findings report those. */
    static List<ClusterFinding> findingsOf(ShardCondition shard) {
        Optional<ShardDescriptor> listed = shard.listed()
                .filter(record -> record.state() == ShardRecord.State.ACTIVE)
                .map(ShardRecord::descriptor)
                .filter(recorded -> shard.leader()
                        .filter(leader -> leader.generation().equals(recorded.generation()))
                        .isPresent());
        if (listed.isEmpty() || shard.missingVoters() > 0) {
            return List.of();
        }
        List<PeerId> known = listed.get().peers().stream().map(Peer::id).toList();
        return shard.members().stream()
                .filter(member -> member.peer().role() == Role.OBSERVER
                        && member.isWell()
                        && !known.contains(member.peer().id()))
                .map(member -> new ClusterFinding(
                        ClusterFinding.Code.OBSERVER_UNLISTED,
                        member.node(),
                        shard.name(),
                        shard.name() + " has the observer " + member.node()
                                + ", whose addition is still running, or was interrupted or aborted"))
                .toList();
    }
}
