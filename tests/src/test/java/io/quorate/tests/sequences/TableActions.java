package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Imports rows into a shard of {@link TableKeys}, upgrades it to the version that builds an index, and deploys an edited build. */
final class TableActions {
    private static final int IMPORTED_ROWS = 30;

    static final List<Action> ALL = List.of(
            new Action(
                    "create-tables",
                    Feature.TABLES,
                    20,
                    world -> Choices.when(
                            world.shards().noneMatch(TableActions::hasTables),
                            ClusterActions.creatable(world)
                                    .filter(words -> !words.contains("gossip") && !words.endsWith(OwnKeys.NAME))),
                    (world, step) -> ClusterActions.create(world, step, TableKeys.NAME)),
            StandbyActions.onShard(
                    "import",
                    Feature.TABLES,
                    10,
                    (world, shard) -> hasTables(shard) && StandbyActions.servesLog(shard),
                    TableActions::importRows),
            StandbyActions.onShard(
                    "upgrade",
                    Feature.TABLES,
                    10,
                    (world, shard) -> hasTables(shard) && world.sites().allMatch(Site::isWhole),
                    TableActions::upgrade),
            new Action(
                    "deploy",
                    Feature.TABLES,
                    10,
                    world -> Choices.when(
                            world.sites().allMatch(Site::isWhole),
                            world.machines()
                                    .filter(machine -> !machine.isProcess()
                                            && world.shards()
                                                    .anyMatch(shard -> hasTables(shard)
                                                            && machine.replica(shard.name)
                                                                    .isPresent()))
                                    .flatMap(machine -> Stream.of(machine + " killed", machine + " stopped"))),
                    TableActions::deploy));

    private TableActions() {}

    private static boolean hasTables(Shard shard) {
        return shard.application.equals(TableKeys.NAME);
    }

    /** Each row is a write of the ledger. The operator repeats an interrupted import once. */
    private static void importRows(World world, Shard shard) {
        List<WriteLedger.Write> rows = Stream.generate(() -> world.ledger.send(shard.name, shard.primary))
                .limit(IMPORTED_ROWS)
                .toList();
        List<String> lines = rows.stream()
                .map(row -> "{\"key\": \"" + row.key() + "\", \"bucket\": " + row.number() % 5 + "}")
                .toList();
        Path input = Disk.call(() -> Files.write(world.newPath("rows"), lines));
        String command = "tables import " + shard + " rows --input " + input;
        Reply reply = world.run(shard.primary, command);
        if ((reply.code() == Reply.KILLED ? world.run(shard.primary, command) : reply).ok()) {
            rows.forEach(world.ledger::acknowledge);
        }
    }

    /** Restarts the nodes of all sites in turn with the second build, unless they have it, and raises the shard's version. */
    private static void upgrade(World world, Shard shard) {
        for (Machine machine : world.machines().filter(old -> old.build == 1).toList()) {
            machine.build = 2;
            if (machine.isUp()) {
                world.stop(machine);
                world.start(machine);
            }
        }
        world.settle();
        if (world.run(shard.primary, "shards upgrade %s --apply-version 2", shard)
                .ok()) {
            RuleViolation.check(
                    Waiting.until(Waiting.LIMIT, () -> listing(world, shard).contains(TableKeys.INDEXED)),
                    Rule.THERE_IS_A_WAY_ON,
                    () -> shard + " was upgraded, but has no index");
        }
    }

    /** Deploys a stricter build on one node, and takes it back in order, which would make a wrong state permanent. */
    private static void deploy(World world, OperatorStep step) {
        Machine machine = world.machine(step.argument(0));
        startEdited(world, machine, step.argument(1).equals("killed"));
        world.stopInOrder(machine);
        machine.refusedKeys = Set.of();
        world.start(machine);
    }

    /** The edited build refuses all keys that were acknowledged so far. */
    static void startEdited(World world, Machine machine, boolean killed) {
        if (killed) {
            world.stop(machine);
        } else {
            world.stopInOrder(machine);
        }
        machine.refusedKeys =
                world.ledger.owed().stream().map(WriteLedger.Write::key).collect(Collectors.toSet());
        world.start(machine);
        world.settle();
    }

    private static String listing(World world, Shard shard) {
        return world.run(shard.primary, "app query %s all", shard).text();
    }

    /** Describes an index that is still being built. */
    static Optional<String> unbuilt(World world, Shard shard) {
        return hasTables(shard) && listing(world, shard).contains(TableKeys.INDEXED + TableKeys.BUILDING)
                ? Optional.of("its index is not built")
                : Optional.empty();
    }

    /** Checks {@link Rule#INDEXES_AGREE} in a shard's answer to the query for all keys. */
    static void checkIndex(String shard, String listing) {
        String[] parts = listing.split(TableKeys.INDEXED, -1);
        RuleViolation.check(
                parts.length == 1
                        || parts[1].startsWith(TableKeys.BUILDING)
                        || sorted(parts[0]).equals(sorted(parts[1])),
                Rule.INDEXES_AGREE,
                () -> "the index of " + shard + " differs from its table: " + listing);
    }

    private static List<String> sorted(String keys) {
        return Stream.of(keys.strip().split("\\s+")).sorted().toList();
    }
}
