package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.metadata.Reconciled;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.OutcomeOps;
import io.quorate.statemachine.cluster.protocol.OutcomeOps.Difference;
import io.quorate.statemachine.cluster.protocol.OutcomeOps.Standing;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lets a shard go on after replicas have halted because their outcomes differ. It may be repeated after any failure. Blocking.
 *
 * <ol>
 *   <li>If no member that answers has the acknowledged state, the operator may accept what their build computes. That records a possible loss first.
 *   <li>The leader has the outcomes that count, so it writes a checkpoint.
 *   <li>Each replica that still differs takes that checkpoint. One that may have acknowledged its own outcome needs the acceptance too.
 * </ol>
 */
public final class Reconciliation {
    /** How long a member gets to be elected, before the next step does without it. */
    private static final Duration ELECTION = Duration.ofSeconds(10);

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
        if (differing(members).isEmpty()) {
            return new Reconciled(shard.shard(), List.of(), List.of(), loss);
        }
        List<Peer> accepted = hasAcknowledgedState(members) ? List.of() : acceptOwnOutcomes(members);
        List<Peer> replaced = replaceFrom(calls.awaitReadyLeader(shard.shard(), calls.deadline()));
        List<Peer> kept =
                accepted.stream().filter(peer -> !replaced.contains(peer)).toList();
        // Otherwise a replica that is killed next would apply the accepted entries with whatever build it has then.
        kept.forEach(peer -> calls.callLong(peer, LogOps.CHECKPOINT, new LogOps.Of(shard.shard()), calls.deadline()));
        return new Reconciled(shard.shard(), nodes(replaced), nodes(kept), loss);
    }

    /** A member that has not halted may just not have come that far: without a leader, Raft does not tell it what is committed. */
    private boolean hasAcknowledgedState(Map<Peer, Standing> members) {
        List<Peer> running = those(members, standing -> !standing.halted());
        long needed = differences(members)
                .mapToLong(difference -> difference.last().value())
                .max()
                .orElseThrow();
        return !running.isEmpty()
                && soon(() -> running.stream()
                        .flatMap(peer -> calls.replicaOn(shard.shard(), peer).stream())
                        .anyMatch(replica ->
                                replica.problem().isEmpty() && replica.leads() || replica.appliedLsn() >= needed));
    }

    private static boolean soon(BooleanSupplier condition) {
        return Attempts.settled(
                System.nanoTime() + ELECTION.toNanos(), "a leader", condition::getAsBoolean, met -> met);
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

    /** The replica that got furthest keeps the most writes, so it goes on first. Returns those that went on. */
    private List<Peer> acceptOwnOutcomes(Map<Peer, Standing> members) {
        if (!accept) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "no member of shard " + shard.shard()
                            + " that answers has the acknowledged state. Restart them with the build that"
                            + " answered. If that build is gone, --accept goes on with this one's outcomes, and may lose writes");
        }
        recordLoss(members);
        long epoch = members.values().stream().mapToLong(Standing::epoch).max().orElseThrow();
        List<Peer> furthestFirst = differing(members).stream()
                .sorted(Comparator.comparing((Peer peer) ->
                                members.get(peer).difference().orElseThrow().first())
                        .reversed())
                .toList();
        List<Peer> accepted = new ArrayList<>();
        for (Peer peer : furthestFirst) {
            calls.callLong(peer, OutcomeOps.ACCEPT, new OutcomeOps.Accept(shard.groupId(), epoch), calls.deadline());
            progress.accept(peer.id().node() + " applies its log again, and keeps its own outcomes");
            accepted.add(peer);
            if (soon(() -> accepted.stream()
                    .flatMap(each -> calls.replicaOn(shard.shard(), each).stream())
                    .anyMatch(ReplicaStatus::leads))) {
                break;
            }
        }
        return accepted;
    }

    private List<Peer> replaceFrom(ReplicaStatus leader) {
        Peer source = leader.peers().stream()
                .filter(peer -> peer.id().equals(leader.self()))
                .findAny()
                .orElseThrow();
        calls.callLong(source, OutcomeOps.OFFER, group, calls.deadline());
        long lsn = calls.replicaOn(shard.shard(), source).orElse(leader).appliedLsn();
        // A member that is still applying its log may yet find that it differs.
        Map<Peer, Standing> members = new LinkedHashMap<>();
        look().keySet().forEach(peer -> members.put(peer, await(peer, lsn, true)));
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
        for (Peer peer : differing(members)) {
            calls.call(peer, OutcomeOps.REPLACE, new OutcomeOps.Replace(shard.groupId(), accept));
            progress.accept(peer.id().node() + " fetches the checkpoint of " + leader.node());
        }
        differing(members).forEach(peer -> await(peer, lsn, false));
        return differing(members);
    }

    /** Waits until a member has applied an entry, or if that is allowed, has halted. */
    private Standing await(Peer peer, long lsn, boolean mayHalt) {
        return calls.eventually(calls.deadline(), peer.id().node() + " to go on", () -> {
            Optional<ReplicaStatus> replica = calls.replicaOn(shard.shard(), peer);
            Standing standing = calls.call(peer, OutcomeOps.LOOK, group);
            if (standing.halted()
                    ? !mayHalt
                    : replica.filter(its -> its.appliedLsn() >= lsn).isEmpty()) {
                throw new AdminException(
                        AdminError.BEHIND,
                        replica.flatMap(ReplicaStatus::problem).orElse("it has not caught up yet"));
            }
            return standing;
        });
    }

    private static Stream<Difference> differences(Map<Peer, Standing> members) {
        return members.values().stream().flatMap(standing -> standing.difference().stream());
    }

    private static List<Peer> differing(Map<Peer, Standing> members) {
        return those(members, standing -> standing.difference().isPresent());
    }

    private void recordLoss(Map<Peer, Standing> members) {
        Lsn first = differences(members)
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
