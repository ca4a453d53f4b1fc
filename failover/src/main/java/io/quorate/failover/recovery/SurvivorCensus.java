package io.quorate.failover.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.recovery.NodeInventory;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.AdminRecipient;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ops.MembersOperations;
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
        for (JsonNode status : calls.everybodyAsJson()) {
            asked.add(status.path("address").asText());
            if (!status.has("error")) {
                visit(status);
            } else if (status.has(AdminProtocol.DENIED)) {
                greet(status.path("address").asText()).ifPresent(this::visit);
            }
        }
        List<String> more;
        Survivors survivors;
        do {
            survivors = new Survivors(cluster, reports.values());
            more = survivors
                    .candidates(reports.values().stream().flatMap(NodeReport::contacts))
                    .filter(asked::add)
                    .toList();
            more.forEach(address -> greet(address).ifPresent(this::visit));
        } while (!more.isEmpty());
        for (Map.Entry<PeerId, AdminException> failure : failures.entrySet()) {
            if (!survivors.isFenced(failure.getKey())) {
                throw failure.getValue();
            }
        }
        return survivors;
    }

    private Optional<JsonNode> greet(String address) {
        try {
            return Optional.of(calls.call(address, "hello", ClusterCalls.none(), ClusterCalls.STEP));
        } catch (AdminException silent) {
            Attempts.rethrowIfDenied(silent);
            return Optional.empty(); // The plan is refused unless it is named as lost.
        }
    }

    private void visit(JsonNode hello) {
        if (!hello.path("cluster").isTextual() || hello.has("dismissed")) {
            return;
        }
        PeerId peer = PeerId.parse(hello.path("peer").asText());
        String address = hello.path("address").asText();
        ObjectNode arguments = ClusterCalls.none().put("dryRun", true).set("lost", RecoveryProtocol.texts(named));
        try {
            JsonNode inventory = calls.call(
                    address,
                    RecoveryProtocol.INVENTORY,
                    addressedTo(peer, arguments),
                    ClusterCalls.remaining(calls.deadline()));
            reports.put(peer, new NodeReport(peer, address, NodeInventory.read(inventory), membersAt(address)));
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
            return MembersOperations.read(calls.call(
                            address,
                            AdminProtocol.MEMBERS,
                            ClusterCalls.none(),
                            ClusterCalls.remaining(calls.deadline())))
                    .members()
                    .stream()
                    .map(status ->
                            new Peer(status.member().id(), status.member().address(), Role.VOTER))
                    .toList();
        } catch (AdminException e) {
            if (e.error().equals("REFUSED")) {
                return List.of(); // The node runs no membership protocol.
            }
            throw e;
        }
    }

    /** Returns a copy of the arguments that any other peer refuses. */
    static ObjectNode addressedTo(PeerId peer, ObjectNode arguments) {
        return AdminRecipient.name(peer.node(), arguments).put("peer", peer.toString());
    }
}
