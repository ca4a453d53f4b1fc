package io.quorate.wal.recovery;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;

/**
 * What a replica says about itself without a leader.
 *
 * @param open false if its log cannot be read
 * @param members its newest configuration; none while it waits to be added
 * @param voters the voters of that configuration; empty also for a gossip shard
 * @param log for a gossip shard, it has no entries and its epoch is the roster's version
 * @param slots the names of its valid replication slots
 */
public record SurvivingReplica(
        PeerId peer,
        ShardDescriptor shard,
        boolean open,
        List<Peer> members,
        Optional<VoterSets<PeerId>> voters,
        LogExtent log,
        long appliedIndex,
        Lsn appliedLsn,
        List<String> slots) {
    public SurvivingReplica {
        members = List.copyOf(members);
        slots = List.copyOf(slots);
    }

    /** Returns the report of a replica whose group is closed. */
    public static SurvivingReplica closed(PeerId peer, ShardDescriptor shard) {
        return new SurvivingReplica(
                peer, shard, false, List.of(), Optional.empty(), LogExtent.EMPTY, -1, Lsn.ZERO, List.of());
    }

    /** Returns true if it was opened to be added, and has received nothing. A Raft member is sent the configuration before a checkpoint. */
    public boolean isBlank() {
        return open
                && log.last() < 0
                && (members.isEmpty()
                        || voters.isPresent()
                                && shard.peers().stream()
                                        .noneMatch(founder -> founder.id().equals(peer)));
    }

    /** Returns true if a state can be built from it. */
    public boolean holdsData() {
        return open && !isBlank() && !shard.isWitness(peer);
    }
}
