package io.quorate.statemachine.cluster.bootstrap;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.topology.ClusterId;
import io.quorate.topology.PeerId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A cluster's statement that a node which bootstraps by itself is one of its own, on an empty disk. Pure.
 *
 * @param claimant the cluster. The field is not named {@code cluster}, which would name that of the recipient
 * @param peers its present and removed peers
 * @param plan the bootstrap lists of the calling node, if it has any
 * @param working whether the calling node knows a leader of its metadata
 */
public record NodeClaim(ClusterId claimant, List<Known> peers, Optional<BootstrapPlan> plan, boolean working) {
    /** It needs the role that may also remove every shard of the recipient. */
    public static final AdminOperation<NodeClaim, NodeOps.Hello> CLAIM =
            AdminOperation.change("cluster.claim", NodeClaim.class, NodeOps.Hello.class);

    /** @param sinceMillis when the peer took its address, by its own clock; 0 if it was removed */
    public record Known(PeerId peer, String address, boolean removed, long sinceMillis) {}

    /** What the recipient does. */
    public enum Verdict {
        /** The claim is for another node, or an operator has created the recipient's cluster. */
        IGNORE,
        /**
         * A person must decide: the recipient's cluster is the older one, an operator has added nodes to it, or the claimant may be the
         * remains of a lost cluster, which could not take the node back.
         */
        REPORT,
        STOP
    }

    /**
     * How far the recipient's cluster has come.
     *
     * @param sinceMillis when the recipient took its address
     * @param nodes how many nodes it has
     */
    public record Formed(long sinceMillis, int nodes) {}

    public NodeClaim {
        peers = List.copyOf(peers);
    }

    /** Returns the claimant's peer whose place a node has taken, if that node has formed a cluster from its lists or still may. */
    public Optional<Known> predecessorOf(NodeOps.Hello node) {
        Optional<BootstrapPlan> lists = node.bootstrap()
                .filter(state -> node.cluster().isEmpty()
                        ? state.existing().isEmpty()
                        : node.cluster().equals(state.forming())
                                || node.cluster().equals(state.existing()))
                .map(NodeOps.Bootstrap::plan)
                .filter(its -> hasAllPeers(its, node.address()));
        if (lists.isEmpty()
                || node.cluster().equals(Optional.of(claimant))
                || peers.stream().anyMatch(known -> known.peer().equals(node.peer()))) {
            return Optional.empty();
        }
        // The machine of a removed node may be put to another use, which other lists show.
        return peers.stream()
                .filter(known -> known.peer().node().equals(node.node())
                        && known.address().equals(node.address())
                        && (!known.removed() || plan.equals(lists)))
                .min(Comparator.comparingLong(Known::sinceMillis));
    }

    /** Lists that use other names than the nodes advertise cannot be compared. */
    private boolean hasAllPeers(BootstrapPlan lists, String address) {
        return lists.peers().stream().noneMatch(address::equalsIgnoreCase)
                || lists.peers().stream()
                        .allMatch(initial -> peers.stream().map(Known::address).anyMatch(initial::equalsIgnoreCase));
    }

    /** Decides for the recipient. Both times come from the clock of its machine. */
    public Verdict judge(NodeOps.Hello node, Optional<Formed> formed) {
        return predecessorOf(node)
                .map(before -> formed.filter(own -> !working
                                        || own.sinceMillis() < before.sinceMillis()
                                        || own.nodes()
                                                > node.bootstrap()
                                                        .orElseThrow()
                                                        .plan()
                                                        .peers()
                                                        .size())
                                .isPresent()
                        ? Verdict.REPORT
                        : Verdict.STOP)
                .orElse(Verdict.IGNORE);
    }
}
