package io.quorate.statemachine.cluster.metadata;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;

/** The JSON form of a {@link ShardDescriptor}. An absent apply version is 1. */
record DescriptorForm(
        ClusterId cluster,
        ShardId shard,
        Generation generation,
        String application,
        Optional<Integer> applyVersion,
        boolean standby,
        List<Peer> peers,
        @JsonUnwrapped Consensus engine) {
    static DescriptorForm of(ShardDescriptor it) {
        return new DescriptorForm(
                it.cluster(),
                it.shard(),
                it.generation(),
                it.application(),
                Optional.of(it.applyVersion()),
                it.standby(),
                it.peers(),
                it.consensus());
    }

    ShardDescriptor value() {
        return new ShardDescriptor(
                cluster, shard, generation, application, applyVersion.orElse(1), standby, peers, engine);
    }
}
