package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Logged;
import io.quorate.statemachine.cluster.protocol.AdminReplies.ReplicaResult;
import io.quorate.statemachine.cluster.protocol.AdminReplies.Versions;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaFitness;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Removes what was deleted from the files of a shard's members. Each rewrites its store, and then replaces both of its checkpoints, which
 * deletes the log by the usual rules. So nothing is deleted that another member needs, and a repeat is safe. Blocking.
 */
public final class ShardPurge {
    private final ClusterCalls calls;
    private final ShardId shard;
    private final Duration timeout;
    private final Map<String, ReplicaResult<Logged>> results = new TreeMap<>();

    public ShardPurge(ClusterCalls calls, ShardId shard, Duration timeout) {
        this.calls = calls;
        this.shard = shard;
        this.timeout = timeout;
    }

    /** Returns the results by node. A member without an error has nothing that was deleted before the call. */
    public Map<String, ReplicaResult<Logged>> run() {
        ReplicaStatus leader = calls.awaitLeaderOrMaster(shard, calls.deadline());
        if (leader.descriptor()
                .filter(known -> !known.consensus().equals(Consensus.RAFT))
                .isPresent()) {
            throw new AdminException(
                    AdminError.UNSUPPORTED, "only a Raft shard can be purged, and " + shard + " is none");
        }
        if (leader.standby().orElse(false)) {
            throw new AdminException(
                    AdminError.UNSUPPORTED,
                    "shard " + shard + " is a standby; purge its primary, and then replace it with a new one");
        }
        List<Peer> members = leader.peers();
        for (AdminOperation<LogOps.Of, ?> step : List.of(LogOps.BEGIN_PURGE, LogOps.CHECKPOINT, LogOps.CHECKPOINT)) {
            Lsn entry = appendEntry();
            members =
                    members.stream().filter(member -> ask(member, step, entry)).toList();
        }
        members.forEach(member -> ask(member, LogOps.CHECK_PURGE, new Lsn(0)));
        return results;
    }

    /** No checkpoint replaces another at the same entry. An entry with the versions in force changes nothing. */
    private Lsn appendEntry() {
        Versions survey = calls.onLeader(LogOps.VERSIONS, new LogOps.Of(shard));
        if (!survey.silent().isEmpty()) {
            throw new AdminException(
                    AdminError.UNREACHABLE,
                    "a purge needs all members of shard " + shard + ", but some do not answer: " + survey.silent());
        }
        return calls.onLeader(LogOps.RAISE, LogOps.Raise.repeating(shard, survey.versions()))
                .lsn()
                .orElseThrow();
    }

    /** Runs a step once the member has applied an entry, and returns false if it has failed. */
    private boolean ask(Peer member, AdminOperation<LogOps.Of, ?> step, Lsn entry) {
        String node = member.id().node().value();
        try {
            awaitApplied(member, entry);
            Object reply = calls.callLong(member, step, new LogOps.Of(shard), System.nanoTime() + timeout.toNanos());
            if (reply instanceof Logged checkpoint) {
                results.put(node, new ReplicaResult<>(Optional.of(checkpoint), Optional.empty()));
            }
            return true;
        } catch (AdminException e) {
            Attempts.rethrowIfDenied(e);
            results.put(node, new ReplicaResult<>(Optional.empty(), Optional.of(e.getMessage())));
            return false;
        }
    }

    private void awaitApplied(Peer member, Lsn entry) {
        Attempts.settled(
                        calls.deadline(),
                        "node " + member.id().node() + " to apply entry " + entry,
                        () -> calls.replicaOn(shard, member),
                        found -> found.filter(replica -> replica.appliedLsn() < entry.value()
                                        && ReplicaFitness.of(replica).serves())
                                .isEmpty())
                .filter(replica -> replica.appliedLsn() >= entry.value())
                .orElseThrow(() -> new AdminException(
                        AdminError.BEHIND, "the replica is down, or has not applied entry " + entry));
    }
}
