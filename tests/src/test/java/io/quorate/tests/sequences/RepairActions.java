package io.quorate.tests.sequences;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Damage to single files, and its repair. */
final class RepairActions {
    private static final Map<String, String> FILES = new TreeMap<>(Map.of(
            "raft-log",
            "raft/.*/log_.*",
            "vote",
            ".*/quorate-vote",
            "paxos-log",
            "engines/paxos/.*wal",
            "gossip-log",
            "engines/gossip/.*wal",
            "checkpoint",
            "(raft|checkpoints)/.*(sst|rows)",
            "shard-file",
            "shards/.*shard"));

    static final List<Action> ALL = List.of(
            new Action(
                    "damage",
                    Feature.LOST_FILES,
                    6,
                    world -> Choices.pairs(FaultActions.dispensable(world), RepairActions::targets),
                    RepairActions::damage),
            new Action(
                    "repair",
                    Feature.LOST_FILES,
                    6,
                    world -> Choices.when(world.main.serves(Site.META), Stream.of("")),
                    (world, step) -> repair(world, world.main)));

    private RepairActions() {}

    private static Stream<String> targets(Machine machine) {
        return Choices.pairs(
                FILES.keySet().stream().filter(kind -> Disk.tree(machine.directory)
                        .anyMatch(file ->
                                machine.directory.relativize(file).toString().matches(FILES.get(kind)))),
                kind -> Stream.of(Harm.values()));
    }

    private static void damage(World world, OperatorStep step) {
        Machine machine = world.machine(step.argument(0));
        FaultActions.whileStopped(world, machine, () -> {
            FaultActions.destroyCopies(world, machine, Set.of());
            Harm.kinds(machine.directory, FILES.get(step.argument(1)))
                    .values()
                    .forEach(Harm.valueOf(step.argument(2))::apply);
        });
    }

    static void repair(World world, Site site) {
        world.run(site, "repair --scrub --timeout 8s");
    }
}
