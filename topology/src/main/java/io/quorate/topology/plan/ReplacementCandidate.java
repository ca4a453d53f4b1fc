package io.quorate.topology.plan;

import io.quorate.topology.NodeId;
import io.quorate.topology.Zones;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * A node that could take the place of a shard's member.
 *
 * @param zone as in {@link Zones}; empty for none
 * @param spare whether it was set aside for replacements
 * @param replicas how many replicas it holds or is receiving
 */
public record ReplacementCandidate(NodeId node, String zone, boolean spare, int replicas) {
    public ReplacementCandidate {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(zone, "zone");
    }

    /**
     * Sorts candidates, best first: by the members with which they share a datacentre and a zone, then spares before others, then by
     * their replicas, then by name.
     *
     * @param stayingZones the zone of each voter that stays in the shard
     */
    public static List<ReplacementCandidate> rank(
            Collection<ReplacementCandidate> candidates, Collection<String> stayingZones) {
        return candidates.stream()
                .sorted(Comparator.comparing(ReplacementCandidate::zone, apartFrom(stayingZones))
                        .thenComparing(candidate -> !candidate.spare)
                        .thenComparingInt(ReplacementCandidate::replicas)
                        .thenComparing(ReplacementCandidate::node))
                .toList();
    }

    /**
     * Returns true if a node may be chosen for further replicas. Each needs room for compactions and a second checkpoint.
     *
     * @param spareBytes how much the node can take without coming near its disk reserve
     * @param incomingBytes the size of all replicas that it is to receive
     */
    public static boolean hasRoom(long spareBytes, long incomingBytes) {
        return 2 * incomingBytes <= spareBytes;
    }

    /** Returns true if the shard is spread at least as well with this node as with the member that leaves. */
    public boolean keepsZonesApart(String leavingZone, Collection<String> stayingZones) {
        return apartFrom(stayingZones).compare(zone, leavingZone) <= 0;
    }

    private static Comparator<String> apartFrom(Collection<String> zones) {
        return Zones.apartFrom(zones, name -> name);
    }
}
