package io.quorate.failover.recovery;

import io.quorate.failover.operations.salvage.SalvageSource;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The replicas that a cluster's nodes have set aside because they may hold writes that the cluster lacks. Methods block, and fail with an
 * {@link AdminException}. Its error is {@code UNKNOWN_REPLICA} for an id that no node knows.
 */
@Stable
public final class SalvageAdmin {
    /**
     * A replica that was set aside.
     *
     * @param lastLsn its last entry; for a gossip replica or a witness, the number of its writes
     * @param unread why a part of its log cannot be read
     */
    public record Replica(
            String id, NodeId node, ShardId shard, long lastLsn, String reason, Optional<String> unread) {}

    private final ClusterAdmin admin;
    private final Consumer<String> progress;
    private final SalvageSource source;

    private SalvageAdmin(ClusterAdmin admin, Consumer<String> progress) {
        this.admin = admin;
        this.progress = progress;
        this.source = SalvageSource.of(admin, progress);
    }

    /** Returns an instance that uses the connections and the timeout of a {@link ClusterAdmin}, for as long as that is open. */
    public static SalvageAdmin of(ClusterAdmin admin, Consumer<String> progress) {
        return new SalvageAdmin(admin, progress);
    }

    public List<Replica> list() {
        return source.list().stream().map(SalvageAdmin::describe).toList();
    }

    private static Replica describe(SetAsideReplica replica) {
        return new Replica(
                replica.id(),
                new NodeId(replica.node()),
                new ShardId(replica.shard().name()),
                replica.lastLsn(),
                replica.reason(),
                Optional.of(replica.unread()).filter(why -> !why.isEmpty()));
    }

    /** Saves a replica's writes to a new file, as {@code quorate salvage read} does. Some are missing if the result has {@code unread}. */
    public Replica save(String id, Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        SetAsideReplica replica = source.find(id);
        source.save(replica, file);
        return describe(replica);
    }

    /** Deletes a replica permanently, although it may be the last copy of a write. Returns what is left to do, if anything. */
    public Optional<String> discard(String id) throws IOException {
        return source.discard(source.find(id));
    }

    /** Plans to rebuild a shard that cannot be repaired because too many of its replicas are damaged, and changes nothing. */
    @Internal
    public SalvagePlan planRebuild(ShardId shard) {
        return admin.find(shard).consensus().isMultiMaster()
                ? new SalvagePlan(new GossipRebuild(admin, progress), shard)
                : new SalvagePlan(new ShardRebuild(admin, progress), shard);
    }
}
