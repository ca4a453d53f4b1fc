package io.quorate.statemachine.cluster.status;

import io.quorate.statemachine.cluster.protocol.VersionNeed;
import io.quorate.statemachine.cluster.protocol.VersionNeed.Holder;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds what needs older apply versions of one shard, from the reports of its replicas. Pure. */
public final class VersionNeeds {
    private VersionNeeds() {}

    /** @param replicas the full reports of those replicas of one generation that answer */
    public static List<VersionNeed> among(List<ReplicaStatus> replicas) {
        // A leader that is still replaying its log may report an older version than its followers.
        int current = replicas.stream()
                .flatMap(replica -> replica.versions().stream())
                .mapToInt(versions -> versions.applyVersion())
                .max()
                .orElse(1);
        if (current == 1) {
            return List.of();
        }
        ReplicaStatus speaker = replicas.stream()
                .max(Comparator.comparing(ReplicaStatus::leads)
                        .thenComparingLong(ReplicaStatus::epoch)
                        .thenComparingLong(ReplicaStatus::appliedIndex))
                .orElseThrow();
        List<VersionNeed> needs = new ArrayList<>();
        speaker.peers().stream()
                .filter(peer -> peer.role().holdsData())
                .sorted(Comparator.comparing(Peer::id))
                .forEach(peer -> needs.add(ofMember(speaker, peer, replicas, current)));
        speaker.neededVersions().ifPresent(needed -> {
            needs.addAll(ofSlots(speaker, Holder.STANDBY, needed.standbys(), current));
            needs.addAll(ofSlots(speaker, Holder.ARCHIVE, needed.archives(), current));
        });
        return needs.stream().filter(need -> need.oldestVersion() < current).toList();
    }

    private static VersionNeed ofMember(ReplicaStatus speaker, Peer peer, List<ReplicaStatus> replicas, int current) {
        Optional<Integer> reported = replicas.stream()
                .filter(replica -> replica.self().equals(peer.id()))
                .flatMap(replica -> replica.neededVersions().stream())
                .map(NeededVersions::replica)
                .findFirst();
        int first = speaker.descriptor().map(ShardDescriptor::applyVersion).orElse(1);
        return new VersionNeed(
                speaker.shard(),
                Holder.MEMBER,
                peer.id().node().value(),
                reported.orElse(first),
                current,
                reported.isPresent());
    }

    private static List<VersionNeed> ofSlots(
            ReplicaStatus leader, Holder holder, Map<String, Integer> oldest, int current) {
        return oldest.entrySet().stream()
                .map(slot -> new VersionNeed(leader.shard(), holder, slot.getKey(), slot.getValue(), current, true))
                .toList();
    }
}
