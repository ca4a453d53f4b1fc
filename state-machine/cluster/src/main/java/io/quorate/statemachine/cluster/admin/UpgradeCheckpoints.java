package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.AdminReplies.Upgrade;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.VersionNeed;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaFitness;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.cluster.status.VersionNeeds;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Ends an upgrade of the apply version: each member with data writes two checkpoints at or after the raise, so that neither a start nor a
 * fall-back to the previous checkpoint replays older entries. Replicas write these checkpoints by themselves too, so a member that fails here
 * is only reported. Blocking.
 */
final class UpgradeCheckpoints {
    private final ClusterCalls calls;
    private final ShardId shard;
    private final Consumer<String> progress;

    UpgradeCheckpoints(ClusterCalls calls, ShardId shard, Consumer<String> progress) {
        this.calls = calls;
        this.shard = shard;
        this.progress = progress;
    }

    /** Returns what still needs older versions afterwards. */
    List<VersionNeed> finish(Upgrade upgrade) {
        int version = upgrade.wanted().applyVersion();
        List<Peer> pending = members().stream()
                .filter(peer -> calls.replicaOn(shard, peer)
                        .flatMap(ReplicaStatus::neededVersions)
                        .filter(needed -> needed.replica() < version)
                        .isPresent())
                .toList();
        List<Peer> done = checkpoint(pending, upgrade.lsn().orElseThrow());
        if (!done.isEmpty()) {
            repeatRaise(upgrade).ifPresent(lsn -> checkpoint(done, lsn));
        }
        return needs();
    }

    private List<VersionNeed> needs() {
        return VersionNeeds.among(members().stream()
                .flatMap(peer -> calls.replicaOn(shard, peer).stream())
                .toList());
    }

    private List<Peer> members() {
        return calls.awaitLeaderOrMaster(shard, calls.deadline()).peers().stream()
                .filter(peer -> peer.role().holdsData())
                .toList();
    }

    /** A second checkpoint needs a further entry. An entry with the versions in force changes nothing. */
    private Optional<Lsn> repeatRaise(Upgrade upgrade) {
        try {
            return calls.onLeader(LogOps.RAISE, LogOps.Raise.repeating(shard, upgrade.wanted()))
                    .lsn();
        } catch (AdminException e) {
            progress.accept("the second checkpoints of shard " + shard + " follow its next write: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns the members that have a checkpoint at or after the entry. */
    private List<Peer> checkpoint(List<Peer> members, Lsn lsn) {
        return members.stream().filter(member -> tryCheckpoint(member, lsn)).toList();
    }

    private boolean tryCheckpoint(Peer member, Lsn lsn) {
        String node = "node " + member.id().node();
        Optional<ReplicaStatus> status = Attempts.settled(
                calls.deadline(),
                node + " to apply entry " + lsn,
                () -> calls.replicaOn(shard, member),
                found -> found.filter(replica -> replica.appliedLsn() < lsn.value() && mayCatchUp(replica))
                        .isEmpty());
        if (status.filter(replica -> replica.appliedLsn() >= lsn.value()).isEmpty()) {
            progress.accept(node + " has not applied entry " + lsn + " of shard " + shard);
            return false;
        }
        try {
            calls.callLong(member, LogOps.CHECKPOINT, new LogOps.Of(shard), calls.deadline());
            return true;
        } catch (AdminException e) {
            progress.accept(node + " wrote no checkpoint of shard " + shard + ": " + e.getMessage());
            return false;
        }
    }

    private static boolean mayCatchUp(ReplicaStatus replica) {
        return ReplicaFitness.of(replica).serves();
    }
}
