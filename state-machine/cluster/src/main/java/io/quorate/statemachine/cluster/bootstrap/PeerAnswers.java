package io.quorate.statemachine.cluster.bootstrap;

import io.quorate.statemachine.cluster.protocol.BootstrapPlan;
import io.quorate.statemachine.cluster.protocol.NodeOps.Bootstrap;
import io.quorate.statemachine.cluster.protocol.NodeOps.Hello;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the initial peers and the seeds answered in one round. Pure.
 *
 * @param answers by address
 * @param failures of the calls to the other addresses
 */
record PeerAnswers(BootstrapPlan plan, Map<String, Hello> answers, List<AdminException> failures) {

    /** Returns a cluster that some node belongs to or has heard of, other than the one that is being formed. */
    Optional<ClusterId> clusterOtherThan(Optional<ClusterId> forming) {
        return answers.values().stream()
                .map(node -> node.cluster().or(() -> node.bootstrap().flatMap(Bootstrap::existing)))
                .filter(cluster -> !cluster.equals(forming))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Describes an initial peer whose lists are not this node's. */
    Optional<String> difference() {
        for (String address : plan.peers().stream().filter(answers::containsKey).toList()) {
            Optional<BootstrapPlan> other = answers.get(address).bootstrap().map(Bootstrap::plan);
            if (!other.equals(Optional.of(plan))) {
                return Optional.of("the bootstrap lists differ: this node has " + plan + ", but the node at " + address
                        + " has " + other.map(BootstrapPlan::toString).orElse("none")
                        + "; give every initial peer the same lists");
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the initial peers in the plan's order.
     *
     * @throws AdminException unless every peer and seed has answered, and the peers' names are distinct
     */
    List<Peer> peers() {
        if (!failures.isEmpty()) {
            AdminException worst = failures.stream()
                    .min(Comparator.comparing(Attempts::isSilence))
                    .orElseThrow();
            throw new AdminException(
                    worst.error(),
                    "every initial peer and seed must answer: "
                            + failures.stream().map(AdminException::getMessage).collect(Collectors.joining("; ")));
        }
        Map<NodeId, Peer> peers = new LinkedHashMap<>();
        for (String address : plan.peers()) {
            Hello node = answers.get(address);
            Peer other = peers.put(node.node(), new Peer(node.peer(), address, Role.VOTER));
            if (other != null) {
                throw new AdminException(
                        "DUPLICATE_NODE",
                        "the initial peers at " + other.address() + " and " + address + " are both named "
                                + node.node());
            }
        }
        return List.copyOf(peers.values());
    }

    /** Returns the addresses of the initial peers that have not agreed to form this cluster. All must have answered. */
    List<String> notForming(ClusterId cluster) {
        return plan.peers().stream()
                .filter(address -> !answers.get(address)
                        .bootstrap()
                        .flatMap(Bootstrap::forming)
                        .equals(Optional.of(cluster)))
                .toList();
    }
}
