package io.quorate.statemachine.lineage;

import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Gathers the findings of a node's families, and ends those that an operator gives up. Thread-safe; never blocks. */
record LineageReports(LineageStore store, LocalFamilies local, PartnerCalls partners) {
    List<ClusterFinding> findings() {
        List<ClusterFinding> findings = new ArrayList<>();
        for (FamilyKey key : store.keys()) {
            Family family = store.get(key);
            boolean writable = local.roleOf(key) == ShardRole.PRIMARY;
            Map<Side, String> rivals =
                    writable || local.servesHeirOf(key) ? partners.writableSides(key, writable) : Map.of();
            rivals.forEach((side, address) ->
                    findings.add(FamilyFindings.ofWritableSide(family, local.sideOf(key), side, address)));
            local.led(key).ifPresent(replica -> {
                FamilyFindings own = new FamilyFindings(LocalFamilies.memberOf(replica), family);
                own.ofRestore().or(own::ofIdleStandby).or(own::ofLostArbiter).ifPresent(findings::add);
                // The standbys may be those of a rival.
                if ((writable || family.isSplit(local.sideOf(key))) && rivals.isEmpty()) {
                    findings.addAll(own.ofStandbys(LocalFamilies.receiversOf(replica)));
                }
            });
        }
        if (!store.isEmpty()) {
            Map<UUID, Map<ShardId, Family>> logs = familiesByLog();
            for (HostedShard replica : local.allLed()) {
                findings.addAll(
                        FamilyFindings.ofPredecessors(neighborsOf(replica, logs), LocalFamilies.receiversOf(replica)));
            }
        }
        return findings;
    }

    private Map<UUID, Map<ShardId, Family>> familiesByLog() {
        Map<UUID, Map<ShardId, Family>> logs = new HashMap<>();
        store.keys().forEach(key -> logs.computeIfAbsent(key.root(), root -> new HashMap<>())
                .put(key.shard(), store.get(key)));
        return logs;
    }

    Neighbors neighborsOf(HostedShard replica) {
        return neighborsOf(replica, familiesByLog());
    }

    private static Neighbors neighborsOf(HostedShard replica, Map<UUID, Map<ShardId, Family>> logs) {
        FamilyMember member = LocalFamilies.memberOf(replica);
        return new Neighbors(
                member, member.key().map(key -> logs.get(key.root())).orElse(Map.of()));
    }

    /** Ends the finding about a standby that has no slot here, and returns whether one has this name. */
    boolean giveUp(HostedShard replica, String name) {
        Neighbors neighbors = neighborsOf(replica);
        FamilyMember member = neighbors.member();
        List<ShardId> shards = new ArrayList<>(neighbors.predecessors());
        shards.add(member.side().shard());
        List<FamilyKey> keys = shards.stream()
                .flatMap(shard -> FamilyKey.of(shard, member.history()).stream())
                .filter(key ->
                        new Declarations(member, store.get(key)).linkNamed(name).isPresent())
                .toList();
        keys.forEach(key -> store.update(
                key, family -> new Declarations(member, family).givingUp(name, System.currentTimeMillis())));
        return !keys.isEmpty();
    }
}
