package io.quorate.statemachine.cluster.metadata;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An event that may have lost acknowledged data without an operator's consent. The metadata keeps it, and the cluster is degraded, until an
 * operator acknowledges it.
 *
 * @param id the same for every report of one event
 * @param node the node whose gossip replica was given up, if that is the cause
 * @param file the striped file that cannot be read, if that is the cause
 * @param timeMillis by the wall clock of the node that first reported it
 */
public record PossibleLoss(
        String id, ShardId shard, Optional<NodeId> node, Optional<String> file, String message, long timeMillis) {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

    public PossibleLoss {
        if (!ID.matcher(id).matches()) {
            throw new IllegalArgumentException("'" + id + "' is not the id of a possible loss");
        }
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(file, "file");
        Objects.requireNonNull(message, "message");
    }
}
