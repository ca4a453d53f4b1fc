package io.quorate.failover.plan;

import io.quorate.failover.plan.FailoverDecision.Outcome;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a planner leaves to its successor.
 *
 * @param lastId the id of the newest decision
 * @param open the replacements that are running, and those that have ended with the shard short of a voter
 * @param stale the shards from which each peer was removed, and of which it may still have a replica
 * @param rebuilding the failed nodes that are given no chunks, each with the name of its earlier setting
 */
public record FailoverLedger(
        long lastId,
        Map<ShardId, FailoverDecision> open,
        Map<PeerId, Set<ShardId>> stale,
        Map<PeerId, String> rebuilding) {
    public static final FailoverLedger EMPTY = new FailoverLedger(0, Map.of(), Map.of(), Map.of());

    /** A new ledger, and the decisions that enter the history in the same transaction. */
    public record Update(FailoverLedger ledger, List<FailoverDecision> ended) {}

    public FailoverLedger {
        open = Collections.unmodifiableMap(new TreeMap<>(open));
        Map<PeerId, Set<ShardId>> sorted = new TreeMap<>();
        stale.forEach((peer, shards) -> sorted.put(peer, Collections.unmodifiableSet(new TreeSet<>(shards))));
        sorted.values().removeIf(Set::isEmpty);
        stale = Collections.unmodifiableMap(sorted);
        rebuilding = Collections.unmodifiableMap(new TreeMap<>(rebuilding));
    }

    /** Returns the open replacement of the action's shard. */
    public Optional<FailoverDecision> openFor(FailoverAction action) {
        return action.shard().map(shard -> open.get(shard.id()));
    }

    /** Records a replacement before its first step. If it is being resumed, nothing changes. */
    public Update begin(FailoverDecision decision) {
        if (openFor(decision.action())
                .filter(known -> known.outcome() == Outcome.RUNNING)
                .isPresent()) {
            return new Update(this, List.of());
        }
        Map<ShardId, FailoverDecision> after = new TreeMap<>(open);
        after.put(decision.action().shard().orElseThrow().id(), decision.numbered(lastId + 1));
        return new Update(new FailoverLedger(lastId + 1, after, stale, rebuilding), List.of());
    }

    /** Returns true if withdrawing a replacement takes its target out of a shard that has these members. */
    public static boolean removesTarget(FailoverDecision replacement, ShardConfiguration now) {
        FailoverAction action = replacement.action();
        return replacement.outcome() == Outcome.RUNNING
                && (!now.hasVoter(action.target().orElseThrow().id()) || now.voters() > action.intendedVoters());
    }

    /** Ends a replacement that has left the shard with these members. It stays open if it has removed a voter without adding one. */
    public Update conclude(FailoverDecision replacement, ShardConfiguration result, String detail, Instant now) {
        if (!replacement.equals(open.get(result.id()))) {
            return new Update(this, List.of());
        }
        FailoverAction action = replacement.action();
        PeerId target = action.target().orElseThrow().id();
        FailoverDecision ended = result.hasVoter(target)
                ? replacement.end(Outcome.DONE, "", now)
                : replacement.end(Outcome.WITHDRAWN, detail, now);
        Map<ShardId, FailoverDecision> after = new TreeMap<>(open);
        after.remove(result.id());
        if (result.voters() < action.intendedVoters() && !result.hasVoter(action.peer()) && !result.hasVoter(target)) {
            after.put(result.id(), ended);
        }
        FailoverLedger ledger = new FailoverLedger(lastId, after, stale, rebuilding)
                .withStale(
                        action.peer(),
                        result.id(),
                        !result.includes(action.peer().node()))
                .withStale(target, result.id(), !result.includes(target.node()));
        return new Update(ledger, replacement.outcome() == Outcome.RUNNING ? List.of(ended) : List.of());
    }

    /** Numbers a decision that has ended and was never open. */
    public Update note(FailoverDecision ended) {
        return new Update(new FailoverLedger(lastId + 1, open, stale, rebuilding), List.of(ended.numbered(lastId + 1)));
    }

    boolean isStale(PeerId peer, ShardId shard) {
        return stale.getOrDefault(peer, Set.of()).contains(shard);
    }

    public FailoverLedger withStale(PeerId peer, ShardId shard, boolean isStale) {
        Set<ShardId> shards = new TreeSet<>(stale.getOrDefault(peer, Set.of()));
        shards.remove(shard);
        if (isStale) {
            shards.add(shard);
        }
        Map<PeerId, Set<ShardId>> after = new TreeMap<>(stale);
        after.put(peer, shards);
        return new FailoverLedger(lastId, open, after, rebuilding);
    }

    /** @param earlierUse empty when the node is given chunks again */
    public FailoverLedger withRebuilding(PeerId peer, Optional<String> earlierUse) {
        Map<PeerId, String> after = new TreeMap<>(rebuilding);
        earlierUse.ifPresentOrElse(use -> after.put(peer, use), () -> after.remove(peer));
        return new FailoverLedger(lastId, open, stale, after);
    }

    /** Forgets the nodes and shards that the cluster no longer has, which bounds the ledger. */
    public Update prune(ClusterInventory cluster, Instant now) {
        Map<ShardId, Generation> shards = new HashMap<>();
        cluster.shards().forEach(shard -> shards.put(shard.id(), shard.generation()));
        Map<ShardId, FailoverDecision> stillOpen = new TreeMap<>();
        List<FailoverDecision> ended = new ArrayList<>();
        open.forEach((shard, decision) -> {
            if (decision.action().shard().orElseThrow().generation().equals(shards.get(shard))) {
                stillOpen.put(shard, decision);
            } else if (decision.outcome() == Outcome.RUNNING) {
                ended.add(decision.end(Outcome.WITHDRAWN, "this generation of the shard no longer exists", now));
            }
        });
        Map<PeerId, Set<ShardId>> stillStale = new TreeMap<>();
        for (ClusterInventory.RegisteredNode node : cluster.nodes()) {
            stillStale.put(
                    node.peer(),
                    stale.getOrDefault(node.peer(), Set.of()).stream()
                            .filter(shards::containsKey)
                            .collect(Collectors.toSet()));
        }
        // A node's chunk setting outlives its incarnation, so the duty to restore it does too.
        Map<PeerId, String> stillRebuilding = new TreeMap<>();
        rebuilding.forEach((peer, use) -> cluster.nodes().stream()
                .filter(node -> node.drained() && node.peer().node().equals(peer.node()))
                .forEach(node -> stillRebuilding.put(node.peer(), use)));
        return new Update(new FailoverLedger(lastId, stillOpen, stillStale, stillRebuilding), ended);
    }
}
