package io.quorate.wal.engine;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.quorum.VoterSets;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The voters of one configuration.
 *
 * @param voters the old and the new set while a joint configuration is in force
 * @param peers addresses by id; a voter that is missing here cannot be asked
 */
public record GroupVoters(VoterSets<PeerId> voters, Map<PeerId, Peer> peers) {
    public GroupVoters {
        peers = Map.copyOf(peers);
    }

    /**
     * Returns the voters among the members of a configuration that is not joint.
     *
     * @throws GroupClosedException if there is no voter
     */
    public static GroupVoters among(Collection<Peer> members) {
        Map<PeerId, Peer> voting =
                members.stream().filter(peer -> peer.role().votes()).collect(Collectors.toMap(Peer::id, peer -> peer));
        if (voting.isEmpty()) {
            throw new GroupClosedException("without voters");
        }
        return new GroupVoters(new VoterSets<>(voting.keySet(), Set.of()), voting);
    }
}
