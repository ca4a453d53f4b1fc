package io.quorate.failover.detector;

import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Assesses only the shards that have news or a symptom, so that idle shards cost nothing. */
final class ObservedShards {
    private final HealthSettings settings;
    private final Map<ShardId, ObservedShard> shards = new HashMap<>();
    private final Map<PeerId, List<ReplicaVitals>> lists = new HashMap<>();
    private final Set<ShardId> due = new TreeSet<>(Comparator.comparing(ShardId::value));
    private final Map<ShardId, ShardAssessment> assessed = new HashMap<>();
    private Map<ShardId, ShardAssessment> published = Map.of();
    private Map<PeerId, ObservedShard.Host> hosts = Map.of();

    ObservedShards(HealthSettings settings) {
        this.settings = settings;
    }

    /** Returns the same map as before if nothing has changed. */
    Map<ShardId, ShardAssessment> assess(Collection<ObservedNode> nodes, long now, List<HealthEvent> events) {
        takeNews(nodes, now);
        boolean changed = false;
        for (ShardId id : due) {
            if (shards.get(id).isEmpty()) {
                shards.remove(id);
                assessed.remove(id);
                changed = true;
            } else {
                ShardAssessment next = shards.get(id).assess(hosts, now, events);
                changed |= !next.equals(assessed.put(id, next));
            }
        }
        due.removeIf(id -> !shards.containsKey(id) || shards.get(id).isSettled());
        if (changed) {
            published = Map.copyOf(assessed);
        }
        return published;
    }

    private void takeNews(Collection<ObservedNode> nodes, long now) {
        Map<PeerId, ObservedShard.Host> next = new HashMap<>();
        for (ObservedNode node : nodes) {
            next.put(
                    node.peer(),
                    new ObservedShard.Host(
                            node.health().current().state(),
                            node.answers(now) && node.vitals().isPresent()));
            replace(node.peer(), node.replicas());
        }
        if (!next.equals(hosts)) {
            hosts.keySet().stream().filter(peer -> !next.containsKey(peer)).forEach(peer -> replace(peer, List.of()));
            lists.keySet().retainAll(next.keySet());
            hosts = next;
            due.addAll(shards.keySet());
        }
    }

    private void replace(PeerId peer, List<ReplicaVitals> replicas) {
        List<ReplicaVitals> before = lists.getOrDefault(peer, List.of());
        if (before == replicas) { // a node keeps its list until a new version arrives
            return;
        }
        lists.put(peer, replicas);
        Set<ShardId> served = new HashSet<>();
        for (ReplicaVitals replica : replicas) {
            served.add(replica.shard());
            if (shards.computeIfAbsent(replica.shard(), id -> new ObservedShard(id, settings))
                    .put(peer, replica)) {
                due.add(replica.shard());
            }
        }
        for (ReplicaVitals replica : before) {
            if (!served.contains(replica.shard())) {
                shards.get(replica.shard()).remove(peer);
                due.add(replica.shard());
            }
        }
    }
}
