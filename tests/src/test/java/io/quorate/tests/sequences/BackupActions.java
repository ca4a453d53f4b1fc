package io.quorate.tests.sequences;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.tests.simulation.RuleViolation;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Backs up the main site, and later removes one of its shards and restores it under its name. */
final class BackupActions {
    /** @param keys the writes that were readable before the backup began */
    record Backup(Path place, Set<String> keys) {}

    private static final String PROMOTED = "promoted";

    static final List<Action> ALL = List.of(
            new Action(
                    "backup",
                    Feature.BACKUP,
                    8,
                    BackupActions::whenWhole,
                    (world, step) -> backUp(world, "backup", BackupActions::create)),
            new Action(
                    "replace-backup",
                    Feature.BACKUP,
                    2,
                    BackupActions::whenWhole,
                    (world, step) -> backUp(world, "backup", BackupActions::replace)),
            new Action(
                    "schedule-backups",
                    Feature.BACKUP,
                    4,
                    BackupActions::whenWhole,
                    (world, step) -> backUp(
                            world,
                            NodeMain.SCHEDULED + "/backup",
                            (same, place) -> schedule(world, world.main, place))),
            new Action(
                    "restore-backup",
                    Feature.BACKUP,
                    8,
                    BackupActions::restorable,
                    (world, step) ->
                            restore(world, world.shard(step), step.arguments().contains(PROMOTED))),
            StandbyActions.onShard(
                    "drill",
                    Feature.BACKUP,
                    4,
                    (world, shard) -> shard.backup.isPresent()
                            && shard.primary == world.main
                            && StandbyActions.isWhole(world.remote)
                            && world.remote.placement(shard.name).isEmpty(),
                    BackupActions::drill),
            StandbyActions.onShard(
                    "restore-beside",
                    Feature.BACKUP,
                    4,
                    (world, shard) -> shard.backup.isPresent() && world.main.isWhole(),
                    (world, shard) -> tryCopy(world, world.main, shard, shard + "-copy", "--as " + shard + "-copy")));

    private BackupActions() {}

    private static Stream<Shard> atMain(World world) {
        return world.shards()
                .filter(shard ->
                        shard.primary == world.main && world.main.has(shard.name) && !world.main.isStandby(shard.name));
    }

    private static Stream<String> whenWhole(World world) {
        return Choices.when(world.main.isWhole() && atMain(world).findAny().isPresent(), Stream.of(""));
    }

    /** @param run returns whether the place has a complete backup afterwards */
    private static void backUp(World world, String name, BiPredicate<World, Path> run) {
        Path place = world.newPath(name);
        Map<Shard, Set<String>> before =
                atMain(world).collect(Collectors.toMap(shard -> shard, shard -> LossChecks.readable(world, shard)));
        if (run.test(world, place)) {
            before.forEach((shard, keys) -> shard.backup = Optional.of(new Backup(place, keys)));
        }
    }

    private static boolean create(World world, Path place) {
        Reply reply = world.run(world.main, "backup create %s", place);
        return (reply.code() == Reply.KILLED ? world.run(world.main, "backup create %s", place) : reply).ok();
    }

    /** Deleting the older of two backups must leave the newer one whole, even if the command is killed. */
    private static boolean replace(World world, Path place) {
        if (!create(world, place) || !create(world, place)) {
            return false;
        }
        world.run(world.main, "backup delete %s --number 1 --yes", place);
        return true;
    }

    /** The first run begins at once, and the next after the sequence has ended. The operator removes a schedule whose run fails. */
    static boolean schedule(World world, Site site, Path place) {
        boolean complete = world.run(site, "backup schedule %s --every 24h --keep 2", place)
                        .ok()
                && Waiting.until(
                        Waiting.LIMIT,
                        () -> world.run(site, "backup schedule --json")
                                .json()
                                .at("/schedule/lastComplete")
                                .isString());
        if (!complete) {
            world.run(site, "backup schedule --remove");
        }
        return complete;
    }

    /** The shard's standby may be promoted while the shard is gone, as its arbiter would do. */
    private static Stream<String> restorable(World world) {
        return Choices.when(
                world.main.isWhole(),
                Choices.pairs(
                        atMain(world).filter(shard -> shard.backup.isPresent() && !shard.needsRejoin),
                        shard -> StandbyActions.isShipping(world, shard) ? Stream.of("", PROMOTED) : Stream.of("")));
    }

    /** A shard that is restored only in part, or is fenced, is left to the findings. */
    static boolean isDone(Reply restore) {
        return restore.ok() || restore.code() == ExitCode.PARTLY.status();
    }

    /** Restores an independent copy at the other site, and removes it. That gives up no write, and fences nothing. */
    private static void drill(World world, Shard shard) {
        if (!world.remote.exists()) {
            world.init(world.remote, 1, 1);
        }
        tryCopy(world, world.remote, shard, shard.name, "--independent");
    }

    /** Restores a copy, looks for the backup's keys in it, and removes it. */
    private static void tryCopy(World world, Site site, Shard shard, String name, String option) {
        Backup backup = shard.backup.orElseThrow();
        String command = "backup restore " + backup.place() + " --only " + shard + " " + option + " --without-files";
        RuleViolation.check(
                Waiting.until(Waiting.LIMIT, () -> isDone(world.run(site, command))),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the backup of " + shard + " cannot be restored with " + option);
        Set<String> missing = new HashSet<>(backup.keys());
        missing.removeAll(world.fileNames);
        missing.removeAll(LossChecks.scan(site, name, shard.application));
        RuleViolation.check(missing.isEmpty(), Rule.NO_SILENT_LOSS, () -> "the copy of " + shard + " lacks " + missing);
        RuleViolation.check(
                Waiting.until(
                        Waiting.LIMIT,
                        () -> world.run(site, "shards remove %s --yes", name).ok()),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the copy of " + shard + " cannot be removed");
    }

    /** The removal gives up the writes that are neither in the backup nor at a standby that is promoted. */
    private static void restore(World world, Shard shard, boolean promotes) {
        Backup backup = shard.backup.orElseThrow();
        world.writers.round();
        VersionChecks.check(world);
        if (!world.run(world.main, "shards remove %s --yes", shard).mayHaveChanged()) {
            return;
        }
        world.writers.pause();
        Set<String> shipped = StandbyActions.keys(world.remote, shard.name);
        if (promotes) {
            StandbyActions.promote(world, shard);
        }
        boolean promoted = shard.primary != world.main;
        Set<String> kept = promoted ? shipped : backup.keys();
        world.ledger.release(write -> write.shard().equals(shard.name) && !kept.contains(write.key()));
        shard.loseCopies();
        String command = "backup restore " + backup.place() + " --only " + shard;
        if (promoted) {
            if (world.run(world.main, command).code() == Reply.KILLED) {
                world.run(world.main, command);
            }
            return;
        }
        RuleViolation.check(
                Waiting.until(Waiting.LIMIT, () -> isDone(world.run(world.main, command))),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the backup of " + shard + " cannot be restored");
    }
}
