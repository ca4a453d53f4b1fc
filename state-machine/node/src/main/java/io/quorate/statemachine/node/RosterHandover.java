package io.quorate.statemachine.node;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.node.ops.MembersOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ReplicaRoster;
import java.time.Duration;
import java.util.List;

/** Makes sure that the other replicas of a gossip shard have the writes of one that is to be removed, unless its node is down. Blocking. */
final class RosterHandover {

    private final ClusterCalls calls;
    private final ShardDescriptor shard;
    private final ReplicaRoster roster;
    private final Peer leaving;

    RosterHandover(ClusterCalls calls, ShardDescriptor shard, ReplicaRoster roster, Peer leaving) {
        this.calls = calls;
        this.shard = shard;
        this.roster = roster;
        this.leaving = leaving;
    }

    /** What became of the replica's writes. */
    enum Outcome {
        /** Another replica has them, or the node keeps its damaged files for salvage. */
        KEPT,
        /** The node answers, but has no replica. */
        NO_REPLICA,
        /** The node is down, or has a new disk. */
        DOWN
    }

    /** Makes one attempt. */
    Outcome attempt(long deadline) {
        Peer survivor = roster.peers().stream()
                .filter(peer -> !peer.equals(leaving) && hasJoined(peer))
                .findFirst()
                .orElseThrow(() -> new AdminException(
                        AdminError.BEHIND,
                        "no replica of shard " + shard.shard() + " other than "
                                + leaving.id().node()
                                + " answers and has caught up, so the removal could lose the shard"));
        if (answers()) {
            return handOver(ClusterCalls.ofOneCall(ClusterCalls.remaining(deadline)));
        }
        if (mayBeAlive(survivor)) {
            throw new AdminException(
                    AdminError.BEHIND,
                    leaving.id() + " does not answer at " + leaving.address() + ", but "
                            + survivor.id().node()
                            + " does not consider it dead; it may hold writes that no other replica has");
        }
        return Outcome.DOWN;
    }

    /** Returns false if all other replicas say that they have never heard of it. A replica takes no write before one of them has. */
    boolean mayHaveTakenWrites() {
        return roster.peers().stream()
                .filter(peer -> !peer.equals(leaving))
                .map(peer -> calls.replicaOn(shard.shard(), peer)
                        .filter(status -> status.self().equals(peer.id()) && status.knowsMembers()))
                .anyMatch(status -> status.isEmpty()
                        || status.get().peers().stream()
                                .anyMatch(member -> member.id().equals(leaving.id())));
    }

    private boolean hasJoined(Peer peer) {
        return calls
                .replicaOn(shard.shard(), peer)
                .filter(status -> status.self().equals(peer.id()))
                .stream()
                .flatMap(status -> status.peers().stream())
                .anyMatch(member -> member.id().equals(peer.id()));
    }

    private boolean answers() {
        try {
            NodeOps.Hello hello = calls.call(leaving, NodeOps.HELLO, EMPTY);
            return hello.peer().equals(leaving.id());
        } catch (AdminException unreachable) {
            Attempts.rethrowIfDenied(unreachable);
            return false;
        }
    }

    /** One failed call proves little: the node may be pausing, or only this caller may be cut off from it. */
    private boolean mayBeAlive(Peer observer) {
        try {
            return MembersOperations.ask(calls, List.of(observer.address())).members().stream()
                    .anyMatch(status -> status.member().id().equals(leaving.id())
                            && status.member().isLive());
        } catch (AdminException noViewYet) {
            return true;
        }
    }

    private Outcome handOver(Duration timeout) {
        MemberOps.Announce arguments =
                MemberOps.Announce.to(leaving.id(), shard, roster, Math.max(1, timeout.toMillis()));
        try {
            calls.call(leaving, MemberOps.HAND_OVER, arguments, timeout.plus(ClusterCalls.STEP));
            return Outcome.KEPT;
        } catch (AdminException e) {
            // A node whose addition was interrupted may have no replica.
            if (e.kind() != AdminError.UNKNOWN_SHARD) {
                throw e;
            }
            NodeStatus status = calls.call(leaving, StatusRequest.STATUS, StatusRequest.of(shard.shard()));
            return status.damaged().containsKey(shard.shard().value()) ? Outcome.KEPT : Outcome.NO_REPLICA;
        }
    }
}
