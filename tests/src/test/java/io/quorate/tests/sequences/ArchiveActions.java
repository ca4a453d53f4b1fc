package io.quorate.tests.sequences;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.tests.simulation.RuleViolation;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Archives a shard, and restores it under its name, as a copy, or only in part. */
final class ArchiveActions {
    static final List<Action> ALL = List.of(
            StandbyActions.onShard(
                    "archive",
                    Feature.ARCHIVE,
                    12,
                    (world, shard) -> shard.archive.isEmpty() && StandbyActions.servesLog(shard),
                    ArchiveActions::start),
            StandbyActions.onShard(
                    "restore",
                    Feature.ARCHIVE,
                    3,
                    (world, shard) -> isRestorable(world, shard) && !world.remote.has(shard.name),
                    ArchiveActions::restore),
            StandbyActions.onShard(
                    "drill-archive",
                    Feature.ARCHIVE,
                    3,
                    (world, shard) -> isRestorable(world, shard)
                            && StandbyActions.servesLog(shard)
                            && StandbyActions.isWhole(world.remote)
                            && world.remote.placement(shard.name).isEmpty(),
                    ArchiveActions::drill),
            StandbyActions.onShard(
                    "abort-restore", Feature.ARCHIVE, 3, ArchiveActions::isRestorable, ArchiveActions::abortRestore));

    static final String OPTIONS = "--flush 1s";

    private static final String COPY = "copy";
    private static final Pattern ARCHIVED = Pattern.compile("archive +has entry ([0-9]+)");

    private ArchiveActions() {}

    private static boolean isRestorable(World world, Shard shard) {
        return shard.archive.isPresent() && shard.primary == world.main && StandbyActions.isWhole(world.main);
    }

    static void start(World world, Shard shard) {
        Path place = world.newPath("archive");
        if (world.run(shard.primary, "archive start %s %s %s", shard, place, OPTIONS)
                .ok()) {
            shard.archive = Optional.of(place);
        }
    }

    /** Removes the shard and restores it under its name, which gives up only the writes that a trial restore lacks. */
    private static void restore(World world, Shard shard) {
        Set<String> archived = restoredKeys(world, shard);
        if (archived.isEmpty()
                || !world.run(world.main, "shards remove %s --yes --force", shard)
                        .mayHaveChanged()) {
            return;
        }
        world.ledger.release(write -> write.shard().equals(shard.name) && !archived.contains(write.key()));
        restoreArchive(world, shard, shard.name, 3);
        shard.loseCopies();
    }

    /** Resumes the command if it is killed. */
    private static Reply restoreArchive(World world, Shard shard, String name, int replicas) {
        String command = "restore %s --archive %s --nodes %s";
        Object[] arguments = {
            name,
            shard.archive.orElseThrow(),
            shard.primary.working().limit(replicas).toList()
        };
        Reply reply = world.run(shard.primary, command, arguments);
        return reply.code() == Reply.KILLED ? world.run(shard.primary, command + " --resume", arguments) : reply;
    }

    /** Restores the archive into a temporary shard, and returns that shard's keys. */
    static Set<String> restoredKeys(World world, Shard shard) {
        Site site = shard.primary;
        // A restore is expensive, so the flush gets time first. The slot's own confirmation is always one entry ahead
        // of it.
        long wanted = StandbyActions.lsn(site, shard) - 1;
        Waiting.until(
                Waiting.BRIEFLY,
                () -> ARCHIVED.matcher(world.run(site, "standby list %s", shard).text())
                        .results()
                        .anyMatch(match -> Long.parseLong(match.group(1)) >= wanted));
        if (!restoreArchive(world, shard, COPY, 1).mayHaveChanged()) {
            return Set.of();
        }
        Set<String> keys = LossChecks.scan(site, COPY, shard.application);
        world.run(site, "shards remove %s --yes", COPY);
        return keys;
    }

    /** Restores an independent copy at the other site, and removes it. It has what a trial restore has, and neither side stops the other. */
    private static void drill(World world, Shard shard) {
        Set<String> missing = new HashSet<>(restoredKeys(world, shard));
        if (missing.isEmpty()) {
            return;
        }
        if (!world.remote.exists()) {
            world.init(world.remote, 1, 1);
        }
        boolean wasStandby = world.main.isStandby(shard.name);
        String command =
                "restore %s --archive %s --replicas 1 --independent".formatted(shard, shard.archive.orElseThrow());
        Reply first = world.run(world.remote, command);
        Reply reply = first.code() == Reply.KILLED ? world.run(world.remote, command + " --resume") : first;
        world.remote.refresh();
        RuleViolation.check(
                (isRestored(reply) || first.code() == Reply.KILLED)
                        && world.remote.has(shard.name)
                        && !world.remote.isStandby(shard.name),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the archive of " + shard + " gives no copy that takes writes: " + reply.text());
        missing.removeAll(LossChecks.scan(world.remote, shard.name, shard.application));
        RuleViolation.check(missing.isEmpty(), Rule.NO_SILENT_LOSS, () -> "the copy of " + shard + " lacks " + missing);
        world.main.refresh();
        RuleViolation.check(
                wasStandby || !world.main.isStandby(shard.name),
                Rule.ONE_WRITABLE_SIDE,
                () -> "the copy of a drill has fenced the primary of " + shard);
        remove(world, world.remote, shard.name);
    }

    /** Kills the restore of a copy after its first line, and gives it up. The status reports it until then, and no longer. */
    private static void abortRestore(World world, Shard shard) {
        Site site = world.main;
        try (CommandKiller killer = new CommandKiller()) {
            killer.arm(1);
            Reply reply = killer.run("restore %s --archive %s --replicas 1 --timeout 20s --server %s"
                    .formatted(COPY, shard.archive.orElseThrow(), site.seeds()));
            world.trace("  " + site + "$ restore " + COPY + " => " + reply.code() + "\n" + reply.text());
            site.refresh();
            if (site.placement(COPY).isEmpty()) {
                return;
            }
            RuleViolation.check(
                    isRestored(reply) || Waiting.until(Waiting.LIMIT, () -> reportsRestore(world)),
                    Rule.HEALTHY_MEANS_HEALTHY,
                    () -> "the status does not report the killed restore of " + shard);
            world.run(site, "restore %s --abort", COPY);
            RuleViolation.check(
                    Waiting.until(Waiting.LIMIT, () -> !reportsRestore(world)),
                    Rule.THERE_IS_A_WAY_ON,
                    () -> "the restore of " + shard + " cannot be aborted");
        }
        remove(world, site, COPY);
    }

    /** The restore of a running archive ends with 7, because it may lack writes. */
    private static boolean isRestored(Reply reply) {
        return reply.ok() || reply.code() == ExitCode.PARTLY.status();
    }

    private static boolean reportsRestore(World world) {
        return world.status(world.main).findings().stream()
                .map(StatusFinding::subject)
                .anyMatch(subject -> subject.code().equals("restore_unfinished")
                        && subject.shard().equals(COPY));
    }

    private static void remove(World world, Site site, String name) {
        RuleViolation.check(
                Waiting.until(
                        Waiting.LIMIT,
                        () -> site.refresh() && site.placement(name).isEmpty()
                                || world.run(site, "shards remove %s --yes", name)
                                        .ok()),
                Rule.THERE_IS_A_WAY_ON,
                () -> "shard " + name + " at " + site + " cannot be removed");
    }
}
