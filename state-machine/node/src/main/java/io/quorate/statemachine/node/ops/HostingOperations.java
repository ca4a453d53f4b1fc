package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.access.StoredText;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.RepairOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.AdminRecipient;
import io.quorate.statemachine.cluster.rpc.NodeProblems;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.LogStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Opens and removes a node's replicas. Blocking.
 *
 * @param host checks that a request is meant for this node
 */
record HostingOperations(LocalNode node, Function<Optional<PeerId>, ShardHost> host, OpenFailures unopened) {
    /** A descriptor: refused if this node lacks its engine, or that engine refuses its members or options. */
    Empty checkEngine(ShardDescriptor descriptor) {
        try {
            shards().checkEngine(descriptor);
        } catch (IllegalArgumentException e) {
            throw new AdminException(AdminError.REFUSED, e.getMessage(), e);
        }
        return EMPTY;
    }

    ShardOps.Opened openShard(ShardOps.Open request) {
        ShardDescriptor descriptor = request.descriptor();
        if (host.apply(request.peer()).damaged().hasLostVotes(descriptor)) {
            throw new AdminException(
                    RepairOps.VOTES_LOST,
                    "node " + node.identity().node() + " has lost its votes in shard " + descriptor.shard()
                            + "; run 'quorate repair'");
        }
        try {
            if (request.found()) {
                shards().found(descriptor, request.firstState());
            } else {
                shards().join(descriptor, request.firstState());
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException | StateStoreException | LinkageError e) {
            String why = NodeProblems.describe(e);
            unopened.failed(descriptor.shard(), "cannot be opened: " + StoredText.of(descriptor.shard(), why));
            throw new AdminException(
                    AdminError.FAILED,
                    "shard " + descriptor.shard() + " cannot be opened: " + why + " (on node "
                            + node.identity().node() + ")",
                    e);
        }
        unopened.clear(descriptor.shard());
        return new ShardOps.Opened(descriptor.shard());
    }

    /** A descriptor: the first election of this life is begun by this node, at once. A no-op where there has been one. */
    ShardOps.Campaign leadShard(ShardDescriptor descriptor) {
        shards().leadFirst(descriptor.groupId());
        return new ShardOps.Campaign(descriptor.shard());
    }

    /** A later generation of the shard stays. Only the removal of the whole shard sends no index. */
    ShardOps.Closed closeShard(ShardOps.Close request, JsonNode call) {
        ShardDescriptor shard = request.descriptor();
        return remove(shard, call, () -> {
            if (request.absentAt().isEmpty()) {
                shards().remove(shard);
                return;
            }
            long absentAt = request.absentAt().get();
            if (shards().find(shard.shard())
                            .filter(replica -> isReadmitted(replica, absentAt))
                            .isPresent()
                    || !shards().proofs().release(shard, absentAt)) {
                throw new AdminException(
                        AdminProtocol.MEMBERS_CHANGED,
                        "node " + node.identity().node() + " has been added to shard " + shard.shard() + " again");
            }
        });
    }

    interface Removal {
        void run() throws IOException;
    }

    ShardOps.Closed remove(ShardDescriptor descriptor, JsonNode call, Removal removal) {
        AdminRecipient.checkUnambiguous(call, shards().addresses().nodesAt(node.address()));
        ShardId shard = descriptor.shard();
        node.lineage()
                .ifPresent(lineage ->
                        shards().find(shard).flatMap(HostedView::ofAny).ifPresent(lineage::record));
        try {
            removal.run();
        } catch (IOException e) {
            throw new AdminException(
                    AdminError.FAILED, "shard " + shard + " cannot be removed: " + NodeProblems.describe(e), e);
        }
        unopened.clear(shard);
        return new ShardOps.Closed(shard);
    }

    /** A replica that is a member by a configuration after its removal has been added again, and its data is needed. */
    private static boolean isReadmitted(ManagedShard replica, long absentAt) {
        LogStatus status = replica.status();
        return status.appliedIndex() > absentAt
                && status.peers().stream().anyMatch(peer -> peer.id().equals(status.self()));
    }

    private ShardHost shards() {
        return host.apply(Optional.empty());
    }
}
