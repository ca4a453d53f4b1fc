package io.quorate.failover.recovery;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.recovery.NodeInventory;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.node.ops.MembersOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Asks every node of which a seed, or any node found from there, has heard. It needs no leader. Blocking. */
final class SurvivorCensus {

    private final ClusterCalls calls;
    private final Set<NodeId> named;
    private final Set<String> asked = new HashSet<>();
    private final Map<PeerId, NodeReport> reports = new TreeMap<>();
    private final Map<PeerId, AdminException> failures = new TreeMap<>();

    private SurvivorCensus(ClusterCalls calls, Set<NodeId> named) {
        this.calls = calls;
        this.named = named;
    }

    /** @param named the nodes that the operator takes for lost */
    static Survivors take(ClusterCalls calls, Set<NodeId> named) {
        return new SurvivorCensus(calls, named).take();
    }

    private Survivors take() {
        ClusterId cluster = ClusterId.parse(calls.cluster());
        Census all = calls.everybody();
        for (NodeStatus node : all.nodes()) {
            asked.add(node.address());
            if (node.cluster().isPresent() && node.dismissed().isEmpty()) {
                visit(node.peer(), node.address());
            }
        }
        all.silent().forEach(node -> asked.add(node.address()));
        all.silent().stream().filter(Census.Silent::denied).forEach(node -> visit(node.address()));
        Set<String> askedAgain = new HashSet<>();
        List<String> more;
        Survivors survivors;
        do {
            survivors = new Survivors(cluster, reports.values());
            more = survivors
                    .candidates(reports.values().stream().flatMap(NodeReport::contacts))
                    .filter(asked::add)
                    .toList();
            if (more.isEmpty()) { // One unanswered call must not refuse the plan.
                more = survivors.unheard(named).filter(askedAgain::add).toList();
            }
            more.forEach(this::visit);
        } while (!more.isEmpty());
        for (Map.Entry<PeerId, AdminException> failure : failures.entrySet()) {
            if (!survivors.isFenced(failure.getKey())) {
                throw failure.getValue();
            }
        }
        return survivors;
    }

    private Optional<NodeOps.Hello> greet(String address) {
        try {
            return Optional.of(calls.call(address, NodeOps.HELLO, EMPTY));
        } catch (AdminException silent) {
            Attempts.rethrowIfDenied(silent);
            return Optional.empty(); // The plan is refused unless it is named as lost.
        }
    }

    private void visit(String address) {
        greet(address)
                .filter(hello ->
                        hello.cluster().isPresent() && hello.dismissed().isEmpty())
                .ifPresent(hello -> visit(hello.peer(), hello.address()));
    }

    private void visit(PeerId peer, String address) {
        try {
            NodeInventory inventory = calls.call(
                    new Peer(peer, address, Role.VOTER),
                    RecoveryProtocol.INVENTORY,
                    new RecoveryProtocol.Survey(true, named, Optional.of(peer)),
                    ClusterCalls.remaining(calls.deadline()));
            reports.put(peer, new NodeReport(peer, address, inventory, membersAt(address)));
        } catch (AdminException e) {
            failures.put(
                    peer,
                    named.contains(peer.node())
                            ? Survivors.alive(peer, "at " + address)
                            : new AdminException(
                                    e.error(),
                                    "survivor " + peer.node() + " cannot say what it has: " + e.getMessage(),
                                    e));
        }
    }

    private List<Peer> membersAt(String address) {
        try {
            return MembersOperations.read(
                            calls.call(address, NodeOps.MEMBERS, EMPTY, ClusterCalls.remaining(calls.deadline())))
                    .members()
                    .stream()
                    .map(status ->
                            new Peer(status.member().id(), status.member().address(), Role.VOTER))
                    .toList();
        } catch (AdminException e) {
            if (e.kind() == AdminError.REFUSED) {
                return List.of(); // The node runs no membership protocol.
            }
            throw e;
        }
    }
}
