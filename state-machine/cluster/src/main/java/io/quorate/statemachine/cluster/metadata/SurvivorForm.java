package io.quorate.statemachine.cluster.metadata;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.quorum.VoterSets;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.SurvivingReplica;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The JSON form of a {@link SurvivingReplica}. */
record SurvivorForm(
        PeerId peer,
        boolean open,
        @JsonUnwrapped LogExtent log,
        long appliedIndex,
        Lsn appliedLsn,
        ShardDescriptor shard,
        List<Peer> members,
        Optional<Set<PeerId>> voters,
        Optional<Set<PeerId>> previousVoters,
        List<String> slots) {
    static SurvivorForm of(SurvivingReplica it) {
        return new SurvivorForm(
                it.peer(),
                it.open(),
                it.log(),
                it.appliedIndex(),
                it.appliedLsn(),
                it.shard(),
                it.members(),
                it.voters().map(VoterSets::current),
                it.voters().map(VoterSets::previous),
                it.slots());
    }

    SurvivingReplica value() {
        Optional<VoterSets<PeerId>> sets = voters.map(now -> new VoterSets<>(now, previousVoters.orElse(Set.of())));
        return new SurvivingReplica(peer, shard, open, members, sets, log, appliedIndex, appliedLsn, slots);
    }
}
