package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.client.trace.CallLog;
import io.quorate.statemachine.client.trace.CallRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.Census;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The recent slow, refused and failed calls of a service, from all nodes, because any node's HTTP port may have taken one. They name their
 * callers, so only operators may read them.
 *
 * @param calls the newest first
 * @param missing names each node that has not answered, and why
 */
public record CallReport(List<CallRecord> calls, List<String> missing) {
    public static final AdminOperation<Filter, OfNode> OPERATION =
            AdminOperation.read("calls.list", Filter.class, OfNode.class, AdminOperation.Access.OPERATOR);

    /**
     * Selects calls.
     *
     * @param targets the names of a route and of its shards
     * @param id that of a call or of a trace
     * @param outcome {@code ok}, {@code refused} or {@code failed}
     */
    public record Filter(List<String> targets, Optional<String> id, Optional<String> outcome, int limit) {
        public Filter {
            targets = List.copyOf(targets);
            if (limit < 1) {
                throw new IllegalArgumentException("the limit of calls must be at least 1, not " + limit);
            }
        }

        private boolean selects(CallRecord call) {
            return targets.contains(call.target())
                    && (id.isEmpty() || id.get().equals(call.id()) || id.equals(call.traceId()))
                    && outcome.orElse(call.outcome()).equals(call.outcome());
        }

        /** Returns one node's answer. A call may have two records there, of which the report keeps one. */
        public OfNode apply(CallLog log) {
            return new OfNode(
                    log.recent(this::selects).stream().limit(2L * limit).toList());
        }
    }

    /** One node's records. */
    public record OfNode(List<CallRecord> calls) {}

    /**
     * Asks all nodes. Blocking.
     *
     * @throws AdminException {@code PERMISSION_DENIED} unless the caller is an operator
     */
    public static CallReport of(ClusterCalls cluster, Filter filter) {
        Census census = cluster.everybody();
        List<CallRecord> calls = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        census.silent().forEach(node -> missing.add(node.address() + ": " + node.error()));
        Set<PeerId> asked = new HashSet<>();
        for (Map.Entry<String, NodeStatus> node : new TreeMap<>(census.answers()).entrySet()) {
            try {
                if (asked.add(node.getValue().peer())) {
                    calls.addAll(cluster.call(node.getKey(), OPERATION, filter).calls());
                }
            } catch (AdminException e) {
                if (e.kind() == AdminError.PERMISSION_DENIED) {
                    throw e;
                }
                missing.add(node.getValue().peer().node() + ": " + e.getMessage());
            }
        }
        return new CallReport(
                (filter.id().isPresent() ? calls : withoutEchoes(calls))
                        .stream()
                                .sorted(Comparator.comparingLong(CallRecord::atMillis)
                                        .reversed())
                                .limit(filter.limit())
                                .toList(),
                List.copyOf(missing));
    }

    /** Leaves out the record of an HTTP port if a replica's has the same outcome, because that one has the finer stages. */
    private static List<CallRecord> withoutEchoes(List<CallRecord> calls) {
        Set<List<String>> ofReplicas = calls.stream()
                .filter(call -> !call.ofPort())
                .map(call -> List.of(call.id(), call.outcome()))
                .collect(Collectors.toSet());
        return calls.stream()
                .filter(call -> !call.ofPort() || !ofReplicas.contains(List.of(call.id(), call.outcome())))
                .toList();
    }
}
