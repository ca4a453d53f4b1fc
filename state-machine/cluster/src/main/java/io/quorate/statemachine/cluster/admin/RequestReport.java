package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.store.hosted.RequestTotals;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The calls of a service's requests, added up over all replicas since each of them opened.
 *
 * @param requests ordered by name
 * @param missing names each replica that has not answered, and why
 */
public record RequestReport(List<RequestTotals> requests, List<String> missing) {
    public static final AdminOperation<LogOps.Of, OfReplica> OPERATION =
            AdminOperation.read("requests.list", LogOps.Of.class, OfReplica.class, AdminOperation.Access.DATA);

    /** One replica's counts. */
    public record OfReplica(List<RequestTotals> requests) {}

    /** Asks the replicas of these shards. Blocking. */
    public static RequestReport of(ClusterCalls calls, List<ShardId> shards) {
        Map<String, RequestTotals> sums = new TreeMap<>();
        List<String> missing = new ArrayList<>();
        for (ShardId shard : shards) {
            new EachReplica(calls, shard, ClusterCalls.STEP)
                    .ask(OPERATION, Role::holdsData)
                    .forEach((node, result) -> {
                        result.error().ifPresent(error -> missing.add(shard + " on " + node + ": " + error));
                        result.reply().stream()
                                .flatMap(reply -> reply.requests().stream())
                                .forEach(it -> sums.merge(it.request() + " " + it.kind(), it, RequestTotals::plus));
                    });
        }
        return new RequestReport(List.copyOf(sums.values()), List.copyOf(missing));
    }
}
