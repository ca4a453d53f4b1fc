package io.quorate.failover.backup;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Effect;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.topology.ShardId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** What a node does with a place that an operator names. Each is {@code REFUSED} unless the node allows the place. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class PlaceOps {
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

    public static final AdminOperation<Deletion, Deleted> DELETE =
            AdminOperation.change("backup.place.delete", Deletion.class, Deleted.class);

    public record Deletion(String place, List<Integer> numbers, boolean force) {}

    public record Deleted(List<String> warnings) {}

    public record Place(String place) {}

    public record Marking(String place, UUID id, boolean present) {}

    /** @param shards the shards and routes that it must have; empty for all */
    public record Wanted(String place, Optional<Integer> number, List<ShardId> shards) {}

    /** @param routes those that were wanted by name; {@code shards} has their shards */
    public record Found(
            int number,
            UUID id,
            List<ShardId> shards,
            @IfSet List<ShardId> routes) {
        static Found of(StoredBackup backup, List<ShardId> wanted) {
            RestoreScope scope = RestoreScope.of(backup, new RestoreOptions(wanted, true, false, false));
            return new Found(
                    backup.number(),
                    backup.manifest().id(),
                    scope.shards().stream().map(BackupManifest.SavedShard::name).toList(),
                    scope.routes());
        }
    }

    /** @param conditions one for each backup */
    public record Listing(List<BackupInfo> backups, @IfSet List<Condition> conditions) {
        static Listing of(List<BackupCondition> all) {
            return new Listing(
                    all.stream().map(BackupCondition::backup).toList(),
                    all.stream()
                            .map(found ->
                                    new Condition(found.verified(), found.damage(), found.inUse(), found.lastCopyOf()))
                            .toList());
        }

        List<BackupCondition> joined() {
            List<BackupCondition> all = new ArrayList<>();
            for (int i = 0; i < backups.size(); i++) {
                Condition found = conditions.get(i);
                all.add(new BackupCondition(
                        backups.get(i), found.verified(), found.damage(), found.inUse(), found.lastCopyOf()));
            }
            return all;
        }
    }

    public record Condition(
            Optional<Instant> verified, Optional<String> damage, boolean inUse, List<ShardId> lastCopyOf) {}

    private PlaceOps() {}
}
