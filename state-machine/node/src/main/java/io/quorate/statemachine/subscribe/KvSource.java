package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.ship.Numbering;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

/**
 * The shard that a {@link KvMirror} follows.
 *
 * @param cluster to read its log
 * @param shard as it was found: one that was made anew under its name is another one
 * @param keys to read its state
 */
public record KvSource(ClusterAdmin cluster, ShardDescriptor shard, KvClient keys) {
    public KvSource {
        Objects.requireNonNull(cluster, "cluster");
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(keys, "keys");
    }

    /** Returns the keys with the LSNs that wrote them in place of their versions. Blocking. */
    Map<Bytes, KvEntry> withLsns(List<KvEntry> entries) {
        Numbering numbering = entries.stream().map(KvEntry::version).anyMatch(Numbering::isRenumbered)
                ? Numbering.decode(NodeModules.calls(cluster)
                        .onLeader(LogOps.NUMBERING, new LogOps.Of(shard.shard()))
                        .numbering())
                : Numbering.FIRST;
        Map<Bytes, KvEntry> found = new HashMap<>();
        for (KvEntry entry : entries) {
            long lsn = numbering.lsnOf(entry.version()).map(Lsn::value).orElse(entry.version());
            found.put(entry.key(), new KvEntry(entry.key(), entry.value(), lsn));
        }
        return found;
    }

    /** Returns true if the log has another entry at that LSN, or ends before it. One that the log has released counts as kept. Blocking. */
    boolean hasLost(MirrorPosition.Mark entry) {
        if (mayHave(entry)) {
            return false;
        }
        // A new leader may not have applied the entry yet.
        keys.withConsistency(ReadConsistency.LINEARIZABLE).get(Bytes.utf8(KvMirror.POSITIONS));
        boolean lost = !mayHave(entry);
        SameShard.require(cluster, shard);
        return lost;
    }

    private boolean mayHave(MirrorPosition.Mark entry) {
        LogOps.Tail request =
                new LogOps.Tail(shard.shard(), entry.lsn(), Optional.of(1), 0, VersionSupport.FEATURE_LEVELS.newest());
        try {
            return NodeModules.calls(cluster).onLeader(LogOps.TAIL, request).entries().stream()
                    .map(found -> new MirrorPosition.Mark(found.lsn(), found.epoch(), found.timestampMillis()))
                    .anyMatch(entry::equals);
        } catch (AdminException e) {
            if (e.kind() != AdminError.TRUNCATED) {
                throw e;
            }
            return true;
        }
    }

    /** Those of these entries of which the log shows that no mirror wrote them. Blocking. */
    Set<Long> writtenByUsers(SortedSet<Long> lsns) {
        Set<Long> found = new HashSet<>();
        long next = 0;
        for (long lsn : lsns) {
            if (lsn >= next) {
                LogSlice slice = cluster.tail(shard.shard(), new Lsn(lsn), Duration.ZERO);
                slice.entries().stream()
                        .filter(entry -> lsns.contains(entry.lsn().value()))
                        .map(KvChange::of)
                        .filter(change -> !change.isMirrors())
                        .forEach(change -> found.add(change.lsn()));
                next = slice.next().value();
            }
        }
        return found;
    }
}
