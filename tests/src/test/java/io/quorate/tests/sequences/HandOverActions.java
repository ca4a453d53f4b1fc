package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The commands that hand a shard's writes over. Neither may lose a write. */
final class HandOverActions {
    static final List<Action> ALL = List.of(
            StandbyActions.onShard(
                    "split",
                    Feature.SPLIT,
                    10,
                    HandOverActions::isSplittable,
                    (world, shard) -> split(world, shard, HandOverActions::finish)),
            StandbyActions.onShard(
                    "abort-split",
                    Feature.SPLIT,
                    4,
                    HandOverActions::isSplittable,
                    (world, shard) -> split(world, shard, HandOverActions::detachAndAbort)),
            StandbyActions.onShard(
                    "trim",
                    Feature.SPLIT,
                    4,
                    (world, shard) -> !shard.application.equals(OwnKeys.NAME) && StandbyActions.servesLog(shard),
                    // Whether it is refused or not, it must delete no key that the shard owns.
                    (world, shard) -> world.run(shard.primary, "shards trim %s --yes", shard)),
            StandbyActions.onShard(
                    "switchover",
                    Feature.STANDBY,
                    6,
                    HandOverActions::canSwitchOver,
                    (world, shard) -> switchOver(world, shard, HandOverActions::finish)),
            StandbyActions.onShard(
                    "abort-switchover",
                    Feature.STANDBY,
                    3,
                    HandOverActions::canSwitchOver,
                    (world, shard) -> switchOver(world, shard, HandOverActions::detachAndAbort)));

    private static final Pattern OPERATION = Pattern.compile("(split|switchover)-[0-9a-f]{12}");

    /** Runs a command, and returns whether it has handed the writes over. */
    private interface Run {
        boolean handsOver(World world, Site site, String command);
    }

    private HandOverActions() {}

    private static boolean canSwitchOver(World world, Shard shard) {
        return StandbyActions.isShipping(world, shard) && shard.primary.serves(Site.META);
    }

    /** The operation goes on if the abort comes too late. One that fails, or does not end, is left to {@link #finish}. */
    private static boolean detachAndAbort(World world, Site site, String command) {
        Reply started = world.run(site, "%s --yes --detach", command);
        Matcher operation = OPERATION.matcher(started.text());
        if (!started.ok() || !operation.find()) {
            return started.mayHaveChanged() && finish(world, site, command);
        }
        String id = operation.group();
        world.writers.round();
        world.run(site, "operations abort %s", id);
        Waiting.until(Waiting.LIMIT, () -> Set.of("done", "aborted", "failed").contains(stateOf(world, site, id)));
        String state = stateOf(world, site, id);
        return state.equals("done") || !state.equals("aborted") && finish(world, site, command);
    }

    static String stateOf(World world, Site site, String operation) {
        return world.run(site, "operations show %s --json", operation)
                .json()
                .path("state")
                .asString();
    }

    private static boolean isSplittable(World world, Shard shard) {
        return World.SHARD_NAMES.contains(shard.name)
                && shard.primary == world.main
                && !world.remote.has(shard.name)
                && world.main.serves(Site.META)
                && StandbyActions.servesLog(shard);
    }

    /** Returns whether the command finished. The operator aborts one that fails, and repeats it if it is too late for that. */
    static boolean finish(World world, Site site, String command) {
        Reply reply = world.run(site, "%s --yes", command);
        if (reply.ok() || !reply.mayHaveChanged()) {
            return reply.ok();
        }
        if (reply.code() == Reply.KILLED) {
            world.settle();
            world.writers.round();
        }
        Reply repeated = world.run(site, "%s --yes", command);
        if (repeated.ok()) {
            return true;
        }
        boolean aborted = world.run(site, "%s --abort", command).ok() && !hasFinishedByItself(world, site, repeated);
        RuleViolation.check(
                aborted
                        || Waiting.until(
                                Waiting.LIMIT,
                                () -> world.run(site, "%s --yes", command).ok()),
                Rule.THERE_IS_A_WAY_ON,
                () -> "'" + command + "' can be neither finished nor aborted");
        return !aborted;
    }

    /** An abort finds nothing to undo if the cluster has finished the operation since its command gave up. */
    private static boolean hasFinishedByItself(World world, Site site, Reply unfinished) {
        Matcher operation = OPERATION.matcher(unfinished.text());
        return operation.find() && stateOf(world, site, operation.group()).equals("done");
    }

    private static void switchOver(World world, Shard shard, Run run) {
        Site successor = world.secondary(shard);
        world.ledger.unfence(shard.name);
        boolean finished = run.handsOver(
                world,
                shard.primary,
                "standby switchover " + shard + " " + successor.seeds()
                        + (shard.unread.isPresent() ? " --end-slots" : ""));
        world.settle();
        if (finished || successor.serves(shard.name) && !successor.isStandby(shard.name)) {
            world.ledger.fence(shard.name, shard.primary);
            shard.primary = successor;
            shard.unread = Optional.empty();
            shard.hasArbiter &= finished;
            shard.arbiterConfirmed &= finished;
        }
    }

    private static void split(World world, Shard shard, Run run) {
        Path route = Disk.call(() -> Files.writeString(
                world.newPath("route"), "routes: {to-%1$s: {ranges: [{shard: %1$s}]}}".formatted(shard)));
        world.run(world.main, "topology apply %s --yes", route);
        Optional<Path> archives = shard.archive.map(old -> world.newPath("archives"));
        List<String> halves = List.of(shard + "a", shard + "b");
        if (!run.handsOver(
                world,
                world.main,
                "shards split " + shard + " --at " + WriteLedger.BOUNDARY + " --into " + String.join(",", halves)
                        + archives.map(root -> " --archive " + root).orElse(""))) {
            return;
        }
        world.ledger.fence(shard.name, world.main);
        world.writers.round();
        world.writers.pause();
        world.settle();
        Set<String> held = StandbyActions.keys(world.main, shard.name);
        for (String name : halves) {
            Predicate<String> owns = key -> name.equals(halves.get(key.compareTo(WriteLedger.BOUNDARY) < 0 ? 0 : 1));
            RuleViolation.check(
                    LossChecks.scan(world.main, name, shard.application)
                            .containsAll(held.stream().filter(owns).toList()),
                    Rule.NO_SILENT_LOSS,
                    () -> name + " lacks writes of " + shard);
            Shard half = world.created(name, shard.application);
            half.archive = archives.map(root -> root.resolve(name));
            shard.expiring.stream().filter(owns).forEach(half.expiring::add);
            half.versions.putAll(shard.versions);
            half.wentBack = shard.wentBack;
            half.unread = shard.unread.map(ofOldSlot -> new HashSet<>());
            if (shard.application.equals("kv")) {
                half.foreignKey = held.stream().filter(owns.negate()).min(String::compareTo);
            }
            world.ledger.move(write -> write.shard().equals(shard.name) && owns.test(write.key()), name);
        }
        world.splitNames.add(shard.name);
        ClusterActions.remove(world, shard);
        world.removed(shard);
    }
}
