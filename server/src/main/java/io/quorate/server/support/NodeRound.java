package io.quorate.server.support;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.verdict.ClusterStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls each node that can be found, without a leader, and notes those that do not answer. One thread owns it. */
final class NodeRound {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    private final ClusterCalls calls;
    private final ClusterStatus status;
    private final Map<String, NodeStatus> nodes = new TreeMap<>();
    private final Set<NodeGap> gaps = new LinkedHashSet<>();
    private Optional<AdminException> denial = Optional.empty();
    private boolean permitted;

    /** @throws AdminException {@code UNREACHABLE} if no node answers */
    NodeRound(ClusterAdmin admin) {
        this.calls = NodeModules.calls(admin);
        Census census = calls.everybody();
        if (census.answers().isEmpty()) {
            throw new AdminException(
                    AdminError.UNREACHABLE,
                    census.silent().stream().map(Census.Silent::error).collect(Collectors.joining("; ")));
        }
        this.status = ClusterStatus.of(census);
        // A node may answer at several addresses.
        Set<PeerId> seen = new HashSet<>();
        new TreeMap<>(census.answers()).forEach((address, node) -> {
            if (seen.add(node.peer())) {
                nodes.put(address, node);
            }
        });
        for (Census.Silent silent : census.silent()) {
            NodeGap.Reason reason = silent.denied()
                    ? NodeGap.Reason.DENIED
                    : silent.cluster().isPresent() ? NodeGap.Reason.OTHER_CLUSTER : NodeGap.Reason.NO_ANSWER;
            gaps.add(new NodeGap(nameAt(silent.address()), silent.address(), reason));
        }
    }

    private String nameAt(String address) {
        Stream<String> members = nodes.values().stream()
                .flatMap(node -> node.shards().stream())
                .flatMap(replica -> replica.peers().stream())
                .filter(peer -> peer.address().equals(address))
                .map(peer -> peer.id().node().value());
        Stream<String> listed = status.nodes().stream()
                .filter(node -> node.address().equals(address))
                .map(ClusterStatus.Node::name);
        return Stream.concat(listed, members)
                .filter(name -> !name.equals(address))
                .findFirst()
                .orElse(address);
    }

    ClusterStatus status() {
        return status;
    }

    /** Returns the nodes that gave their status, by address. */
    Map<String, NodeStatus> nodes() {
        return Collections.unmodifiableMap(nodes);
    }

    /** Returns nothing, and notes a gap, if the call fails. */
    <Q, R> Optional<R> ask(String address, AdminOperation<Q, R> operation, Q request) {
        try {
            R reply = calls.call(address, operation, request, CALL_TIMEOUT);
            permitted = true;
            return Optional.of(reply);
        } catch (AdminException e) {
            if (e.kind() == AdminError.PERMISSION_DENIED) {
                denial = Optional.of(e);
            }
            note(NodeGap.of(nodes.get(address), address, e));
            return Optional.empty();
        }
    }

    void note(NodeGap gap) {
        gaps.add(gap);
    }

    /** @throws AdminException {@code PERMISSION_DENIED} if a node has refused the caller, and none has accepted it */
    List<NodeGap> gaps() {
        if (denial.isPresent() && !permitted) {
            throw denial.get();
        }
        return List.copyOf(gaps);
    }
}
