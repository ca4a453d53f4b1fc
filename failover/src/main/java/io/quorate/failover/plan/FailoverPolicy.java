package io.quorate.failover.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.Zones;
import io.quorate.topology.api.Stable;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What operators allow automatic failover to do.
 *
 * @param paused whether the whole cluster is in maintenance
 * @param replaceAfter for how long a member must have failed before it is replaced; from one second to 365 days
 * @param maxFailed no replacement begins while more nodes with voters have failed; 0 stands for a third of the nodes, but at least one
 * @param balanceLeaders whether leaders are kept spread over the nodes
 * @param preferredZones the zones or datacentres in which leaders should be, best first; at most 16
 * @param spares the nodes that are chosen first as replacements
 * @param maintenance the nodes that are not replaced, are not chosen as replacements, and do not lead
 * @param rebalance whether replicas are kept spread over the nodes
 */
@Stable
public record FailoverPolicy(
        boolean enabled,
        boolean paused,
        Duration replaceAfter,
        int maxFailed,
        boolean balanceLeaders,
        List<String> preferredZones,
        Set<NodeId> spares,
        Set<NodeId> maintenance,
        boolean rebalance) {
    /** The policy of a cluster in which none was set. Failover is disabled. */
    public static final FailoverPolicy DEFAULT =
            new FailoverPolicy(false, false, Duration.ofMinutes(10), 0, true, List.of(), Set.of(), Set.of(), false);

    private static final int MAX_ZONES = 16;

    public FailoverPolicy {
        if (replaceAfter.compareTo(Duration.ofSeconds(1)) < 0 || replaceAfter.compareTo(Duration.ofDays(365)) > 0) {
            throw new IllegalArgumentException("the time before a replacement must be from 1 second to 365 days, not "
                    + replaceAfter.toMillis() + " ms");
        }
        if (maxFailed < 0) {
            throw new IllegalArgumentException("the limit of failed nodes must not be negative: " + maxFailed);
        }
        if (preferredZones.size() > MAX_ZONES || preferredZones.contains("")) {
            throw new IllegalArgumentException(
                    "at most " + MAX_ZONES + " zones can be preferred, and each needs a name: " + preferredZones);
        }
        preferredZones = preferredZones.stream().map(Zones::check).distinct().toList();
        spares = Collections.unmodifiableSet(new TreeSet<>(spares));
        maintenance = Collections.unmodifiableSet(new TreeSet<>(maintenance));
    }

    public FailoverPolicy withRebalance(boolean on) {
        return new FailoverPolicy(
                enabled, paused, replaceAfter, maxFailed, balanceLeaders, preferredZones, spares, maintenance, on);
    }

    public FailoverPolicy withEnabled(boolean on) {
        return new FailoverPolicy(
                on, paused, replaceAfter, maxFailed, balanceLeaders, preferredZones, spares, maintenance, rebalance);
    }

    public FailoverPolicy withPaused(boolean on) {
        return new FailoverPolicy(
                enabled, on, replaceAfter, maxFailed, balanceLeaders, preferredZones, spares, maintenance, rebalance);
    }

    public FailoverPolicy withReplaceAfter(Duration time) {
        return new FailoverPolicy(
                enabled, paused, time, maxFailed, balanceLeaders, preferredZones, spares, maintenance, rebalance);
    }

    public FailoverPolicy withMaxFailed(int nodes) {
        return new FailoverPolicy(
                enabled, paused, replaceAfter, nodes, balanceLeaders, preferredZones, spares, maintenance, rebalance);
    }

    public FailoverPolicy withBalanceLeaders(boolean on) {
        return new FailoverPolicy(
                enabled, paused, replaceAfter, maxFailed, on, preferredZones, spares, maintenance, rebalance);
    }

    public FailoverPolicy withPreferredZones(List<String> zones) {
        return new FailoverPolicy(
                enabled, paused, replaceAfter, maxFailed, balanceLeaders, zones, spares, maintenance, rebalance);
    }

    public FailoverPolicy withSpare(NodeId node, boolean on) {
        return new FailoverPolicy(
                enabled,
                paused,
                replaceAfter,
                maxFailed,
                balanceLeaders,
                preferredZones,
                toggled(spares, node, on),
                maintenance,
                rebalance);
    }

    public FailoverPolicy withMaintenance(NodeId node, boolean on) {
        return new FailoverPolicy(
                enabled,
                paused,
                replaceAfter,
                maxFailed,
                balanceLeaders,
                preferredZones,
                spares,
                toggled(maintenance, node, on),
                rebalance);
    }

    private static Set<NodeId> toggled(Set<NodeId> nodes, NodeId node, boolean on) {
        Set<NodeId> after = new TreeSet<>(nodes);
        if (on) {
            after.add(node);
        } else {
            after.remove(node);
        }
        return after;
    }

    /** Returns true if new changes may begin. */
    public boolean isActive() {
        return enabled && !paused;
    }

    /** Returns the position of a zone or its datacentre among the preferred ones, or their number if it is not preferred. */
    int rankOf(String zone) {
        return (int) preferredZones.stream()
                .takeWhile(preferred -> !preferred.equals(zone) && !preferred.equals(Zones.datacentreOf(zone)))
                .count();
    }
}
