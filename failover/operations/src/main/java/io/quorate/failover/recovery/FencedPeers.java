package io.quorate.failover.recovery;

import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Decides which peers earlier recoveries have declared lost, when lost nodes answer too. Pure. */
final class FencedPeers {

    private FencedPeers() {}

    /**
     * A node that is itself lost may have run a recovery of its own, so it is believed only about nodes that answer and do not contradict it.
     *
     * @param claims for each node that answers, the peers that it takes for lost
     * @throws AdminException {@code REFUSED} if two sides have each been recovered without the other
     */
    static Set<PeerId> of(Map<PeerId, Set<PeerId>> claims) {
        Set<PeerId> fenced = new TreeSet<>();
        new TreeMap<>(claims).forEach((node, lost) -> {
            for (PeerId other : lost) {
                if (contradicts(claims, other, node) && contradicts(claims, node, other)) {
                    throw new AdminException(
                            AdminError.REFUSED,
                            node.node() + " and " + other.node()
                                    + " have each been recovered without the other; stop one side, keep its data directories, and repeat the command");
                }
                if (claims.containsKey(other) && !contradicts(claims, other, node)) {
                    fenced.add(other);
                }
            }
        });
        List<PeerId> believed =
                claims.keySet().stream().filter(node -> !fenced.contains(node)).toList();
        believed.forEach(node -> fenced.addAll(claims.get(node)));
        return fenced;
    }

    private static boolean contradicts(Map<PeerId, Set<PeerId>> claims, PeerId node, PeerId other) {
        Set<PeerId> lost = claims.getOrDefault(node, Set.of());
        return lost.contains(other) && !lost.contains(node);
    }
}
