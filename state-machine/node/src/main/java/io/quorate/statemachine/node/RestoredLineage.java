package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.lineage.ArchiveOrigin;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import io.quorate.statemachine.node.ops.LineageOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Makes a shard that is restored from an archive or a snapshot a side of its original's family, or an independent copy. It may be repeated. Blocking. */
record RestoredLineage(ClusterCalls calls, Archive archive, ShardDescriptor shard) {
    /** The caller may manage only some shards, or the leader cannot read the family. */
    private static final Set<AdminError> REFUSALS = Set.of(AdminError.PERMISSION_DENIED, AdminError.INVALID);

    private static final String CHECK =
            "; check that neither the original nor a standby of it takes writes before you move its clients";

    /** Returns what the operator must know of the original, or nothing if the restore has no tie to it. */
    Optional<String> settle(boolean independent) {
        Optional<ArchiveOrigin> origin = Optional.empty();
        Optional<String> damage = Optional.empty();
        try {
            Optional<FamilyKey> key =
                    FamilyKey.of(shard.shard(), archive.manifest().history());
            origin = readOrigin()
                    .filter(found -> key.equals(Optional.of(found.saved().key())));
        } catch (IOException e) {
            damage = Optional.of("the note of its origin cannot be read (" + e.getMessage() + ")" + CHECK);
        }
        boolean isAtHome = origin.map(found -> found.cluster().equals(shard.cluster()))
                .orElseGet(() -> RestoreProgress.hadThisName(archive.manifest().history(), shard));
        if (isAtHome) {
            return Optional.empty(); // Its cluster has the family.
        }
        if (independent) {
            return Optional.of(
                    tell(LineageOperations.SEPARATE, new LineageOperations.Copy(shard.shard(), Optional.empty()))
                            .orElse("shard " + shard.shard()
                                    + " is an independent copy, which neither stops nor reports its original"));
        }
        return origin.isEmpty() ? damage : Optional.of(adopt(origin.get()));
    }

    private Optional<ArchiveOrigin> readOrigin() throws IOException {
        Optional<Bytes> stored = archive.origin();
        return stored.isEmpty() ? Optional.empty() : Optional.of(ArchiveOrigin.decode(stored.get()));
    }

    private String adopt(ArchiveOrigin origin) {
        return tell(LineageOperations.ADOPT, new LineageOperations.Adopt(origin.cluster(), origin.families()))
                .orElse("the original is in another cluster, " + origin.cluster()
                        + ", which this restore does not stop; if that cluster still runs, it takes writes too");
    }

    /** Returns a warning if the leader refuses. */
    private <Q> Optional<String> tell(AdminOperation<Q, AdminOperation.Empty> operation, Q request) {
        try {
            calls.onLeader(shard.shard(), operation, request, calls.deadline() + LineageOperations.ADOPTION.toNanos());
            return Optional.empty();
        } catch (AdminException e) {
            if (!REFUSALS.contains(e.kind())) {
                throw e;
            }
            return Optional.of("the cluster has not recorded the original of shard " + shard.shard() + " ("
                    + e.getMessage() + ")" + CHECK);
        }
    }
}
