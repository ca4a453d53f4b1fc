package io.quorate.failover.backup;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Effect;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** What a node does with a place that an operator names. Each is {@code REFUSED} unless the node allows the place. API: internal. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class PlaceOps {
    static final String UNKNOWN_BACKUP = "UNKNOWN_BACKUP";

    /** Only looks at the node's configuration. */
    public static final AdminOperation<Place, Empty> ALLOWS =
            read("backup.place.allows", Place.class, Empty.class, Access.OPERATOR);

    /** Writes or deletes the marker of one backup. The cluster does not change. */
    public static final AdminOperation<Marking, Empty> MARK =
            new AdminOperation<>("backup.place.mark", Marking.class, Empty.class, Access.OPERATOR, Effect.PROBE);

    /** Fails unless the node can read that marker with its own key, and can write beside it. */
    public static final AdminOperation<BackupKind.Arguments, Empty> CHECK = new AdminOperation<>(
            "backup.place.check", BackupKind.Arguments.class, Empty.class, Access.OPERATOR, Effect.PROBE);

    /** Reads the manifest of a backup, by default of the newest finished one. */
    public static final AdminOperation<Wanted, Found> FIND =
            read("backup.place.find", Wanted.class, Found.class, Access.OPERATOR);

    public static final AdminOperation<Place, Listing> LIST =
            read("backup.place.list", Place.class, Listing.class, Access.OPERATOR);

    public record Place(String place) {}

    public record Marking(String place, UUID id, boolean present) {}

    /** @param shards those that it must have; empty for all */
    public record Wanted(String place, Optional<Integer> number, List<ShardId> shards) {}

    public record Found(int number, UUID id, List<ShardId> shards) {
        static Found of(StoredBackup backup, List<ShardId> wanted) {
            return new Found(
                    backup.number(),
                    backup.manifest().id(),
                    BackupRestore.chosen(backup, wanted).stream()
                            .map(BackupManifest.SavedShard::name)
                            .toList());
        }
    }

    public record Listing(List<BackupInfo> backups) {}

    private PlaceOps() {}
}
