package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.resource.Timeout;
import java.util.Map;

/**
 * What a node knows about its own load and that of its peers, and how much later an answer may therefore arrive. Only liveness depends on
 * it.
 *
 * @param peers the reachable peers that have reported a load
 */
public record Loads(NodeLoad own, Map<PeerId, NodeLoad> peers) {
    /** No node is behind. */
    public static final Loads NONE = new Loads(NodeLoad.NONE, Map.of());

    /** A message waits in a node's queue when it arrives, after its write, and before it leaves in a shared packet. */
    private static final int WAITS_PER_NODE = 3;

    public Loads {
        peers = Map.copyOf(peers);
    }

    NodeLoad of(PeerId peer) {
        return peers.getOrDefault(peer, NodeLoad.NONE);
    }

    NodeLoad highestOf(MemberSet configuration) {
        NodeLoad highest = NodeLoad.NONE;
        if (!peers.isEmpty()) {
            for (Peer member : configuration.members()) {
                highest = highest.max(of(member.id()));
            }
        }
        return highest;
    }

    /**
     * Returns the time to add to a timeout for an exchange between this node and another; zero if both keep up. A short timeout leads to
     * a retry, and grows with the slowdown. A long one ends a leadership or a campaign, and grows as the allowed silence does.
     */
    long extraMillis(long timeoutMillis, NodeLoad other, PaxosSettings settings) {
        long election = settings.electionTimeoutMillis();
        long forCpu = timeoutMillis < 2 * settings.paceMillis()
                ? Timeout.RETRY.of(timeoutMillis, own.slowdown().max(other.slowdown())) - timeoutMillis
                : own.allowedSilenceMillis(election, other) - election;
        return forCpu + WAITS_PER_NODE * (own.queueMillis() + other.queueMillis());
    }
}
