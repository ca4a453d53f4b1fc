package io.quorate.statemachine.cluster.admin;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.metadata.Reconciled;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.OutcomeOps;
import io.quorate.statemachine.cluster.protocol.OutcomeOps.Difference;
import io.quorate.statemachine.cluster.protocol.OutcomeOps.Standing;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lets a shard go on after replicas have halted because their outcomes differ. It may be repeated after any failure. Blocking.
 *
 * <ol>
 *   <li>If every member that answers has halted, the operator may accept what their build computes. That records a possible loss first.
 *   <li>The leader has the outcomes that count, so it writes a checkpoint.
 *   <li>Each replica that still differs takes that checkpoint. One that may have acknowledged its own outcome needs the acceptance too.
 * </ol>
 */
public final class Reconciliation {
    private final ClusterCalls calls;
    private final Consumer<String> progress;
    private final ShardDescriptor shard;
    private final OutcomeOps.Group group;
    private final boolean accept;
    private Optional<String> loss = Optional.empty();

    /** @param accept whether acknowledged outcomes may be given up */
    public Reconciliation(ClusterCalls calls, Consumer<String> progress, ShardId name, boolean accept) {
        this.calls = calls;
        this.progress = progress;
        this.shard = calls.find(name);
        this.group = new OutcomeOps.Group(shard.groupId());
        this.accept = accept;
    }

    public Reconciled run() {
        if (shard.consensus().isMultiMaster()) {
            throw AdminProtocol.needsLeader(shard.shard());
        }
        Map<Peer, Standing> members = look();
        List<Peer> differing = those(members, standing -> standing.difference().isPresent());
        if (differing.isEmpty()) {
            return new Reconciled(shard.shard(), List.of(), List.of(), loss);
        }
        List<Peer> accepting = members.values().stream().allMatch(Standing::halted) ? differing : List.of();
        if (!accepting.isEmpty()) {
            acceptOwnOutcomes(members, accepting);
        }
        ReplicaStatus leader = calls.awaitReadyLeader(shard.shard(), calls.deadline());
        List<Peer> replaced = replaceFrom(leader, accepting);
        return new Reconciled(shard.shard(), nodes(replaced), nodes(accepting), loss);
    }

    /** A member that does not answer is left out. It halts when it returns, if it has other outcomes than the shard has by then. */
    private Map<Peer, Standing> look() {
        Map<Peer, Standing> members = new LinkedHashMap<>();
        Optional<AdminException> failure = Optional.empty();
        for (Peer peer : shard.peers()) {
            try {
                if (peer.role().holdsData()) {
                    members.put(peer, calls.call(peer, OutcomeOps.LOOK, group));
                }
            } catch (AdminException e) {
                progress.accept(peer.id().node() + " is left out: " + e.getMessage());
                failure = Optional.of(e);
            }
        }
        if (members.isEmpty()) {
            throw failure.orElseThrow();
        }
        return members;
    }

    private void acceptOwnOutcomes(Map<Peer, Standing> members, List<Peer> differing) {
        if (!accept) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "no member of shard " + shard.shard()
                            + " that answers has the acknowledged state. Start one with the build that"
                            + " answered. If that build is gone, --accept goes on with this one's outcomes, and may lose writes");
        }
        recordLoss(members);
        long epoch = members.values().stream().mapToLong(Standing::epoch).max().orElseThrow();
        for (Peer peer : differing) {
            calls.callLong(peer, OutcomeOps.ACCEPT, new OutcomeOps.Accept(shard.groupId(), epoch), calls.deadline());
            progress.accept(peer.id().node() + " applies its log again, and keeps its own outcomes");
        }
    }

    private List<Peer> replaceFrom(ReplicaStatus leader, List<Peer> accepting) {
        Map<Peer, Standing> members = look();
        List<Peer> differing = those(members, standing -> standing.difference().isPresent());
        List<Peer> disputed = those(
                members,
                standing -> standing.difference().filter(Difference::disputed).isPresent());
        if (!disputed.isEmpty() && !accept) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the outcomes of " + nodes(disputed) + " may have been acknowledged, and shard " + shard.shard()
                            + " has gone on" + " with others. --accept gives those up, and records a possible loss");
        }
        if (!disputed.isEmpty() && loss.isEmpty()) {
            recordLoss(members);
        }
        long deadline = calls.deadline();
        Peer source = leader.peers().stream()
                .filter(peer -> peer.id().equals(leader.self()))
                .findAny()
                .orElseThrow();
        calls.callLong(source, OutcomeOps.OFFER, group, deadline);
        for (Peer peer : differing) {
            calls.call(peer, OutcomeOps.REPLACE, new OutcomeOps.Replace(shard.groupId(), accept));
            progress.accept(peer.id().node() + " fetches the checkpoint of " + leader.node());
        }
        differing.forEach(peer -> awaitHealthy(peer, leader.appliedLsn()));
        // Otherwise a replica that is killed next would apply the accepted entries with whatever build it has then.
        for (Peer peer :
                accepting.stream().filter(peer -> !differing.contains(peer)).toList()) {
            awaitHealthy(peer, leader.appliedLsn());
            calls.callLong(peer, LogOps.CHECKPOINT, new LogOps.Of(shard.shard()), calls.deadline());
        }
        return differing;
    }

    private void awaitHealthy(Peer peer, long lsn) {
        calls.eventually(calls.deadline(), peer.id().node() + " to go on", () -> {
            Optional<ReplicaStatus> replica = calls.replicaOn(shard.shard(), peer);
            if (replica.isEmpty()
                    || replica.get().appliedLsn() < lsn
                    || calls.call(peer, OutcomeOps.LOOK, group).halted()) {
                throw new AdminException(
                        AdminError.BEHIND,
                        replica.flatMap(ReplicaStatus::problem).orElse("it has not caught up yet"));
            }
            return EMPTY;
        });
    }

    private void recordLoss(Map<Peer, Standing> members) {
        Lsn first = members.values().stream()
                .flatMap(standing -> standing.difference().stream())
                .map(Difference::first)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        PossibleLoss recorded = LossOps.ofOutcomes(shard, first, System.currentTimeMillis());
        calls.onMetadata(LossOps.RECORD, recorded);
        loss = Optional.of(recorded.id());
    }

    private static List<Peer> those(Map<Peer, Standing> members, Predicate<Standing> test) {
        return members.keySet().stream()
                .filter(peer -> test.test(members.get(peer)))
                .toList();
    }

    private static List<NodeId> nodes(List<Peer> peers) {
        return peers.stream().map(peer -> peer.id().node()).toList();
    }
}
