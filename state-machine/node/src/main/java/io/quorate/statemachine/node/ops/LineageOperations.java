package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.Lineage;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.node.lineage.SavedFamily;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Ordering;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Lets a backup read a cluster's lineage, and a restore give it to a cluster. Any serving node answers. */
public final class LineageOperations {
    public static final AdminOperation<Empty, Lineage> LIST =
            AdminOperation.read("lineage.list", Empty.class, Lineage.class, Access.OPERATOR);
    public static final AdminOperation<Adopt, Empty> ADOPT =
            AdminOperation.change("lineage.adopt", Adopt.class, Empty.class);
    /** Tells a member of a shard that the shard is being restored as an independent copy. */
    public static final AdminOperation<Copy, Empty> SEPARATE =
            AdminOperation.change("lineage.separate", Copy.class, Empty.class);

    /** How long {@link #ADOPT} may wait for silent nodes. A caller adds that to its timeout. */
    public static final Duration ADOPTION = Duration.ofSeconds(19);

    /** The error of a restored shard that stays a standby, because another side may take writes. */
    public static final String RESTORE_FENCED = "RESTORE_FENCED";

    /** The families of a backup or an archive, and the cluster that it was taken of. */
    public record Adopt(ClusterId origin, List<SavedFamily> families) {}

    /** @param original if present, the shard is a copy only if its original in that cluster takes writes */
    public record Copy(ShardId shard, Optional<ClusterId> original) {}

    private LineageOperations() {}

    static void addTo(NodeOperations operations, LocalNode node) {
        Supplier<LineageKeeper> keeper = () -> node.lineage()
                .orElseThrow(() -> new AdminException(AdminError.NOT_INITIALIZED, "this node serves no cluster"));
        operations.serve(LIST, request -> keeper.get().all());
        operations.serve(ADOPT, request -> {
            keeper.get().adoption().adopt(request.origin(), request.families());
            return AdminOperation.EMPTY;
        });
        operations.serve(SEPARATE, request -> {
            ManagedShard replica = node.host()
                    .flatMap(host -> host.find(request.shard()))
                    .filter(found -> found.ordering() == Ordering.TOTAL)
                    .orElseThrow(() -> new AdminException(
                            AdminError.NOT_LEADER, "this node has no log of shard " + request.shard()));
            keeper.get().adoption().separate(new HostedView(replica), request.original());
            return AdminOperation.EMPTY;
        });
        operations
                .status()
                .report(() -> node.lineage().map(LineageKeeper::findings).orElse(List.of()));
    }
}
