package io.quorate.statemachine.cluster.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Generation;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The JSON form of the condition on a change of members, which the caller writes and the leader reads. */
public final class ExpectedMembers {
    /** The field of a replica's status by which a node says that it compares. */
    public static final String SUPPORTED = "comparesMembers";

    private static final String FIELD = "expected";

    private ExpectedMembers() {}

    /** Makes the arguments of {@code peer.put} or {@code peer.remove} conditional on these members. */
    public static ObjectNode write(ObjectNode arguments, Generation generation, Set<Peer> peers) {
        ObjectNode condition = arguments.putObject(FIELD).put("generation", generation.value());
        condition.putArray("peers");
        peers.forEach(peer -> condition.withArray("/peers").add(DescriptorJson.write(peer)));
        return arguments;
    }

    /**
     * The members that a call expects; empty if it is unconditional, as those of older clients are.
     *
     * @throws AdminException {@code MEMBERS_CHANGED} if the call is for another generation of the shard
     */
    public static Optional<Set<Peer>> read(JsonNode arguments, ShardDescriptor shard) {
        if (!arguments.has(FIELD)) {
            return Optional.empty();
        }
        JsonNode condition = arguments.path(FIELD);
        Generation generation = DescriptorJson.parse(
                () -> new Generation(condition.path("generation").asLong()));
        if (!generation.equals(shard.generation())) {
            throw recreated(shard.shard(), generation, shard.generation());
        }
        return Optional.of(new HashSet<>(ClusterCalls.members(condition)));
    }

    /** The refusal of a call that is meant for another generation of the shard. */
    public static AdminException recreated(ShardId shard, Generation expected, Generation seen) {
        return new AdminException(
                AdminProtocol.MEMBERS_CHANGED,
                "shard " + shard + " was removed and created again: it has generation " + seen + ", not " + expected);
    }
}
