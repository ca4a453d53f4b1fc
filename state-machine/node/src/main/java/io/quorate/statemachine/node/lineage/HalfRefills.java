package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;

/** Decides from the metadata whether a sealed shard may send its data to a half. Thread-safe; blocking. */
public record HalfRefills(Supplier<ClusterCalls> connect) {
    /**
     * Returns whether a half needs the data of the shard that was split. It does in three cases:
     *
     * <ol>
     *   <li>A route still names the sealed shard, so the split has not finished.
     *   <li>The half that the split created has been recovered, and may have lost its copy.
     *   <li>The half was created again and recovered at some time, and the split is open. A generation also counts the recoveries of earlier
     *       shards of that name, so only a split that the recovery has reopened shows that this one was recovered.
     * </ol>
     *
     * <p>Any other standby under a half's name was created later, as by a rejoin. It would get outdated data, with the keys of both halves.
     */
    public static boolean isNeeded(
            ShardId sealed, Collection<Route> routes, Optional<HandOverPlan> plan, Generation half) {
        boolean stillRouted = routes.stream().anyMatch(route -> route.shards().contains(sealed));
        boolean recovered = !half.equals(half.created());
        boolean original = half.created().equals(Generation.FIRST);
        boolean splitIsOpen = plan.filter(it -> !it.isDone()).isPresent();
        return stillRouted || recovered && (original || splitIsOpen);
    }

    /** Returns false while the metadata cannot be read. The sender asks again. */
    boolean allow(ShardId sealed, ShardId half) {
        try (ClusterCalls calls = connect.get()) {
            Collection<Route> routes = calls.onMetadata(ShardOps.ROUTES, AdminOperation.EMPTY)
                    .routes()
                    .values();
            Optional<HandOverPlan> plan =
                    calls.onMetadata(HandOverOps.PLAN, new LogOps.Of(sealed)).plan();
            return calls.onMetadata(ShardOps.LIST, new ShardOps.Find(Optional.of(half.value()))).shards().stream()
                    .map(ShardRecord::descriptor)
                    .anyMatch(
                            found -> found.shard().equals(half) && isNeeded(sealed, routes, plan, found.generation()));
        } catch (AdminException unreadable) {
            return false;
        }
    }
}
