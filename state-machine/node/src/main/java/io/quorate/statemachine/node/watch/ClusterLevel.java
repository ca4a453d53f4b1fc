package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.cluster.rpc.AdminConnector;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the cluster's feature level from the metadata leader. Blocking. */
public final class ClusterLevel {
    private static final Logger log = LoggerFactory.getLogger(ClusterLevel.class);

    private ClusterLevel() {}

    /** @throws AdminException {@code METADATA_UNAVAILABLE} if no leader answers within {@link ClusterCalls#STEP} */
    public static int read(AdminConnector connector, ClusterId cluster, Collection<String> contacts) {
        try (ClusterCalls calls = connector.open(List.copyOf(contacts), ClusterCalls.STEP, log::debug)) {
            calls.binding().bind(cluster);
            return calls.awaitLeader(ShardId.METADATA, calls.deadline())
                    .versions()
                    .orElseThrow()
                    .featureLevel();
        } catch (AdminException e) {
            throw new AdminException(
                    AdminError.METADATA_UNAVAILABLE,
                    "the cluster's feature level cannot be read: " + e.getMessage(),
                    e);
        }
    }
}
