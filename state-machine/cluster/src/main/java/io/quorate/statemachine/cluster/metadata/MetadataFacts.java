package io.quorate.statemachine.cluster.metadata;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.client.authority.ShardFact;
import io.quorate.topology.Generation;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ReplicaRoster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads {@link ClusterFacts} from any replica of the metadata. One that lags gives old facts, which change nothing when merged. Blocking. */
public final class MetadataFacts {

    private MetadataFacts() {}

    /**
     * Returns no facts from recovered metadata until it has been repaired, which ends with its own record.
     *
     * @param known its removals of nodes and shards are kept where recovered metadata knows nothing of those
     * @param knownLsn the shards' records up to this LSN are part of {@code known}, and are not parsed again; -1 for none
     */
    public static ClusterFacts read(MetadataShard metadata, ClusterFacts known, long knownLsn) {
        Optional<Generation> recorded = metadata.get(ShardRecord.key(MetadataShard.ID.value()), ShardRecord.class)
                .map(own -> own.descriptor().generation());
        if (!recorded.equals(Optional.of(metadata.generation()))) {
            return ClusterFacts.NONE;
        }
        // A node leaves its shards before the cluster, and a record keeps its initial members until it has a roster.
        // Reading in this order keeps both true while the metadata changes.
        Set<PeerId> removed = new HashSet<>(known.removed());
        for (NodeRecord node : metadata.list(NodeRecord.PREFIX, NodeRecord.class)) {
            removed.remove(node.peer());
            removed.addAll(node.removed());
        }
        Map<ShardRecord, Long> records = new HashMap<>();
        long afterLsn = metadata.lastChange(RosterJson.PREFIX) > knownLsn ? -1 : knownLsn;
        metadata.visit(ShardRecord.PREFIX, ShardRecord.class, afterLsn, records::put);
        Map<String, ReplicaRoster> rosters = new HashMap<>();
        metadata.documents(RosterJson.PREFIX, ReplicaRoster.class)
                .forEach(roster -> rosters.put(roster.key(), roster.value().orElseThrow()));
        Map<ShardId, ShardFact> shards = new HashMap<>(known.shards());
        shards.values().removeIf(fact -> fact.stage() != ShardFact.Stage.REMOVED);
        records.forEach((record, lsn) -> shards.put(record.descriptor().shard(), factOf(record, lsn, rosters)));
        return ClusterFacts.decided(metadata.generation(), shards, removed);
    }

    private static ShardFact factOf(ShardRecord record, long lsn, Map<String, ReplicaRoster> rosters) {
        ShardDescriptor shard = record.descriptor();
        boolean gossip = shard.consensus().isMultiMaster();
        ReplicaRoster roster = gossip && rosters.containsKey(RosterJson.key(shard))
                ? rosters.get(RosterJson.key(shard))
                : ReplicaRoster.founding(shard.peers());
        Map<PeerId, Long> joined = new HashMap<>();
        roster.joined().forEach((peer, version) -> joined.put(peer.id(), version));
        ShardFact.Stage stage = switch (record.state()) {
            case CREATING, ACTIVE -> ShardFact.Stage.ACTIVE;
            case REMOVING -> ShardFact.Stage.REMOVING;
            case REMOVED -> ShardFact.Stage.REMOVED;
        };
        return ShardFact.of(shard.generation(), stage, gossip ? roster.version() : lsn, joined);
    }
}
