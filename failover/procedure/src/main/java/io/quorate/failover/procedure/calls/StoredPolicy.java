package io.quorate.failover.procedure.calls;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.topology.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The failover policy as calls, the metadata and backups have it. {@code FailoverPolicy} explains the components, and checks them. */
public record StoredPolicy(
        boolean enabled,
        boolean paused,
        long replaceAfterMillis,
        int maxFailed,
        boolean balanceLeaders,
        List<String> preferredZones,
        Set<NodeId> spares,
        Set<NodeId> maintenance,
        @IfSet boolean rebalance) {
    /** The policy of a cluster in which none was set. */
    public static final StoredPolicy DEFAULT = new StoredPolicy(
            false, false, Duration.ofMinutes(10).toMillis(), 0, true, List.of(), Set.of(), Set.of(), false);

    /** Returns it without its spares and its maintenance, and with only those preferred zones that exist. */
    public StoredPolicy forOtherNodes(List<String> zones) {
        List<String> preferred = preferredZones.stream().filter(zones::contains).toList();
        return new StoredPolicy(
                enabled,
                false,
                replaceAfterMillis,
                maxFailed,
                balanceLeaders,
                preferred,
                Set.of(),
                Set.of(),
                rebalance);
    }
}
