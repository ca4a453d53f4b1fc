package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.statemachine.cluster.admin.RouteShards;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.RemoteStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What one restore takes from a backup. Pure.
 *
 * @param place where the backup lies, in the words of a command
 */
record RestoreScope(BackupManifest manifest, RestoreOptions options, BackupFolder place, int number) {
    static RestoreScope of(StoredBackup backup, RestoreOptions options) {
        return new RestoreScope(backup.manifest(), options, backup.place(), backup.number());
    }

    /** Returns the id in the marks. The copies of two shards must not take each other's mark if they get one name. */
    static UUID markId(UUID backup, Optional<ShardId> copied) {
        return copied.map(shard -> UUID.nameUUIDFromBytes((backup + " " + shard).getBytes(StandardCharsets.UTF_8)))
                .orElse(backup);
    }

    UUID markId() {
        return markId(manifest.id(), options.name().map(any -> options.shards().get(0)));
    }

    private Optional<List<ShardId>> ofRoute(ShardId name) {
        return RouteShards.ofRoute(
                name, manifest.shards().stream().map(SavedShard::name).toList(), manifest.routes());
    }

    /** Returns the chosen shards by their names in the backup, with those of each chosen route as the backup has it. */
    List<ShardId> chosen() {
        return options.shards().stream()
                .flatMap(name -> ofRoute(name).orElse(List.of(name)).stream())
                .distinct()
                .toList();
    }

    /** Returns the routes that were chosen by name, and come back with their shards. */
    List<ShardId> routes() {
        return options.shards().stream()
                .filter(name -> ofRoute(name).isPresent())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the shortest list of names that chooses the same. */
    private List<ShardId> names() {
        List<ShardId> routed = routes().stream()
                .flatMap(route -> ofRoute(route).orElseThrow().stream())
                .toList();
        return options.shards().stream()
                .filter(name -> !routed.contains(name))
                .distinct()
                .toList();
    }

    boolean isWhole() {
        return options.shards().isEmpty();
    }

    /** Returns whether the shards have no tie to their originals, and need none of their protection. */
    boolean isCopy() {
        return options.independent() || options.name().isPresent();
    }

    static void checkNoCopyOfRoute(RestoreOptions options, List<ShardId> routes, List<ShardId> shards) {
        if (options.name().isPresent() && !routes.isEmpty()) {
            throw new BackupException(
                    BackupException.Reason.REFUSED,
                    "another name applies to one shard, but in the backup "
                            + RouteShards.notAShard(routes.getFirst(), shards));
        }
    }

    /** Returns the chosen shards, under the names that they get. */
    List<SavedShard> shards() {
        List<ShardId> names = manifest.shards().stream().map(SavedShard::name).toList();
        checkNoCopyOfRoute(options, routes(), chosen());
        List<ShardId> chosen = chosen();
        for (ShardId shard : chosen) {
            if (!names.contains(shard)) {
                throw new BackupException(
                        BackupException.Reason.NOT_FOUND,
                        "the backup has no shard " + shard + ", only " + names
                                + (manifest.routes().isEmpty()
                                        ? ""
                                        : " and the routes "
                                                + new TreeSet<>(
                                                        manifest.routes().keySet()))
                                + "; 'quorate backup list' shows the earlier backups");
            }
        }
        options.name().filter(names::contains).ifPresent(name -> {
            throw new BackupException(
                    BackupException.Reason.REFUSED,
                    "the backup has a shard " + name + " of its own; choose another name with --as");
        });
        return manifest.shards().stream()
                .filter(shard -> isWhole() || chosen.contains(shard.name()))
                .map(shard -> options.name().map(shard::copiedAs).orElse(shard))
                .toList();
    }

    /** Returns the routes of the backup that lead to a chosen shard, but are not chosen themselves. */
    List<String> omittedRoutes() {
        return manifest.routes().entrySet().stream()
                .filter(route -> options.name().isEmpty()
                        && !Collections.disjoint(route.getValue().shards(), chosen())
                        && !routes().contains(new ShardId(route.getKey())))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Returns the arguments after {@code quorate} that repeat this restore. */
    List<String> command() {
        List<String> words =
                new ArrayList<>(List.of("backup", "restore", place.toString(), "--number", Integer.toString(number)));
        if (!isWhole()) {
            words.add("--only");
            words.add(names().stream().map(ShardId::value).sorted().collect(Collectors.joining(",")));
        }
        options.name().ifPresent(name -> words.addAll(List.of("--as", name.value())));
        if (!options.files()) {
            words.add("--without-files");
        }
        if (options.independent()) {
            words.add("--independent");
        }
        place.key().ifPresent(key -> words.addAll(List.of("--key", "{key}")));
        if (place.root() instanceof RemoteStore remote) {
            if (remote.hasEndpoint()) {
                words.addAll(List.of(
                        "--s3-endpoint", "{endpoint}")); // Every reader sees the status, and a URL may hold a secret.
            }
            remote.region().ifPresent(region -> words.addAll(List.of("--s3-region", region)));
        }
        return words;
    }
}
