package io.quorate.statemachine.node;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.admin.NodeRemoval;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Lets a change that was completed earlier succeed again, although its node is down or has left the cluster since. Blocking. */
record CompletedChanges(ClusterCalls calls, Consumer<String> progress) {
    Peer addNode(String address, Supplier<Peer> change) {
        return orEarlierResult(
                change,
                () -> list(NodeOps.LIST, EMPTY).nodes().stream()
                        .filter(known -> known.address().equals(address))
                        .map(known -> known.as(Role.VOTER))
                        .findFirst());
    }

    void addPeer(ShardId shard, String address, Role role, Supplier<ShardMembers> change) {
        orEarlierResult(
                change,
                () -> settledMembers(shard)
                        .filter(members -> memberAt(members, address)
                                .filter(peer -> peer.role() == role)
                                .isPresent()));
    }

    ShardMembers replacePeer(ShardId shard, NodeId old, String address, Supplier<ShardMembers> change) {
        return orEarlierResult(
                change,
                () -> settledMembers(shard)
                        .filter(members -> members.on(old).isEmpty()
                                && memberAt(members, address).isPresent())
                        .filter(members -> isRegistered(old) || wasRemoved(old)));
    }

    /** For a node that is not registered: tells one that was removed from a name that the cluster never had. */
    boolean wasRemoved(NodeId node) {
        try {
            return !new NodeRemoval(calls, progress)
                    .look(node, calls.deadline())
                    .isRegistered();
        } catch (AdminException e) {
            if (e.kind() == AdminError.UNKNOWN_NODE) {
                return false;
            }
            throw e;
        }
    }

    private <T> T orEarlierResult(Supplier<T> change, Supplier<Optional<T>> earlier) {
        try {
            return change.get();
        } catch (AdminException failure) {
            Optional<T> result = Optional.empty();
            try {
                result = Attempts.isSilence(failure) ? earlier.get() : result;
            } catch (AdminException unknown) {
                failure.addSuppressed(unknown);
            }
            result.ifPresent(done -> progress.accept("this was done already, but " + failure.getMessage()));
            return result.orElseThrow(() -> failure);
        }
    }

    private boolean isRegistered(NodeId node) {
        return list(NodeOps.LIST, EMPTY).nodes().stream()
                .anyMatch(known -> known.node().equals(node));
    }

    private static Optional<Peer> memberAt(ShardMembers members, String address) {
        return members.peers().stream()
                .filter(peer -> peer.address().equals(address))
                .findFirst();
    }

    /**
     * Returns the members if the metadata and the leader agree on them, which is the last step of a change. A gossip shard records a
     * replica before it has the data, so only the replica itself can confirm its addition.
     */
    private Optional<ShardMembers> settledMembers(ShardId shard) {
        for (ShardRecord record : list(ShardOps.LIST, ShardOps.Find.ALL).shards()) {
            ShardDescriptor recorded = record.descriptor();
            if (recorded.shard().equals(shard) && !recorded.consensus().isMultiMaster()) {
                return Optional.of(MemberCondition.membersIn(calls.locateLeader(recorded)))
                        .filter(members -> members.peers().equals(Set.copyOf(recorded.peers())));
            }
        }
        return Optional.empty();
    }

    /** Makes one attempt, because the caller's timeout may have passed. */
    private <Q, R> R list(AdminOperation<Q, R> list, Q request) {
        return calls.call(calls.locateLeader(MetadataShard.ID, List.of()).address(), list, request);
    }
}
