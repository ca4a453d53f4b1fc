package io.quorate.tests.sequences;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** What happens to machines. A node stays down until a later step starts it, and so sleeps through the steps between. */
final class FaultActions {
    static final List<Action> ALL = List.of(
            new Action(
                    "stop",
                    Feature.BASIC,
                    8,
                    FaultActions::stoppable,
                    (world, step) -> world.machines(step.argument(0)).forEach(world::stopInOrder)),
            new Action(
                    "start",
                    Feature.BASIC,
                    5,
                    world -> Choices.subsets(startable(world), 5),
                    (world, step) -> world.machines(step.argument(0)).forEach(world::start)),
            new Action(
                    "start-all",
                    Feature.BASIC,
                    1,
                    world -> Choices.when(startable(world).findAny().isPresent(), Stream.of("")),
                    (world, step) -> startable(world).toList().forEach(world::start)),
            new Action(
                    "swap",
                    Feature.BASIC,
                    5,
                    world -> Choices.when(startable(world).findAny().isPresent(), Stream.of("")),
                    (world, step) -> swap(world)),
            new Action("freeze", Feature.FREEZING, 8, FaultActions::freezable, onMachine(FaultActions::freeze)),
            new Action(
                    "image",
                    Feature.IMAGES,
                    15,
                    world -> Choices.when(withImage(world).findAny().isEmpty(), dispensable(world)),
                    onMachine(FaultActions::image)),
            new Action(
                    "rollback",
                    Feature.IMAGES,
                    2,
                    world -> Choices.each(dispensable(world).filter(machine -> machine.hasImage)),
                    onMachine(FaultActions::rollback)),
            new Action(
                    "rollback-stopped",
                    Feature.IMAGES,
                    25,
                    world -> Choices.each(dispensable(world).filter(machine -> machine.hasImage && !machine.isUp())),
                    onMachine(FaultActions::rollback)),
            new Action("wipe", Feature.LOST_FILES, 3, FaultActions::wipeable, onMachine(FaultActions::wipe)),
            new Action(
                    "lose-files",
                    Feature.LOST_FILES,
                    3,
                    world -> Choices.pairs(dispensable(world), FaultActions::parts),
                    FaultActions::loseFiles),
            new Action("move-node", Feature.ADDRESSES, 5, FaultActions::movable, onMachine(FaultActions::move)));

    private FaultActions() {}

    private static BiConsumer<World, OperatorStep> onMachine(BiConsumer<World, Machine> effect) {
        return (world, step) -> effect.accept(world, world.machine(step.argument(0)));
    }

    /** A site whose metadata has no quorum loses no further nodes, since no command would be possible for many steps. */
    private static Stream<String> stoppable(World world) {
        return world.sites()
                .filter(site -> site.hasQuorum(Site.META))
                .flatMap(site -> Choices.subsets(site.up(), site.up().count() > 2 ? 2 : 1));
    }

    private static Stream<Machine> startable(World world) {
        return down(world).filter(machine -> !machine.refusesToStart);
    }

    static Stream<Machine> down(World world) {
        return world.machines().filter(machine -> machine.wasStarted() && !machine.isUp());
    }

    /** The running nodes and the stopped ones change places, like the two sides of a partition. The arbiter stays up. */
    private static void swap(World world) {
        List<Machine> down = down(world).toList();
        Stream.concat(world.main.up(), world.remote.up()).toList().forEach(world::stopInOrder);
        down.forEach(world::start);
    }

    private static Stream<String> freezable(World world) {
        boolean first = world.machines().noneMatch(Machine::isProcess);
        return Choices.each(world.main.working().filter(machine -> !machine.damaged && (first || machine.isProcess())));
    }

    private static void freeze(World world, Machine machine) {
        if (!machine.isProcess()) {
            machine.noteKeys();
            machine.stop();
            machine.startAsProcess(World.REPORTS);
            world.settle();
            world.writers.round();
        }
        machine.noteKeys();
        machine.freeze();
    }

    private static Stream<Machine> withImage(World world) {
        return world.main.listed().filter(machine -> machine.hasImage);
    }

    /** Returns the machines without whose disks the cluster still has an intact copy of its metadata. */
    static Stream<Machine> dispensable(World world) {
        return world.main
                .listed()
                .filter(world.main::isOwn)
                .filter(machine -> world.main.members(Site.META).stream()
                        .anyMatch(other -> other != machine && !other.damaged && world.main.isOwn(other)));
    }

    private static Path imageOf(Machine machine) {
        return machine.directory.resolveSibling(machine.label + ".image");
    }

    static void whileStopped(World world, Machine machine, Runnable change) {
        boolean wasUp = machine.isUp();
        world.stop(machine);
        change.run();
        if (wasUp) {
            world.start(machine);
        }
    }

    private static void image(World world, Machine machine) {
        whileStopped(world, machine, () -> {
            Disk.image(machine.directory, imageOf(machine));
            machine.hasImage = true;
        });
    }

    private static void rollback(World world, Machine machine) {
        whileStopped(world, machine, () -> {
            world.shards()
                    .filter(shard -> world.main.members(shard.name).contains(machine))
                    .forEach(shard -> shard.wentBack = true);
            Destruction.strike(world, machine, () -> Disk.image(imageOf(machine), machine.directory));
            Destruction.loseChunks(world, machine);
        });
    }

    /** The only running member of a gossip shard is the likeliest victim, since it alone has the latest writes. */
    private static Stream<String> wipeable(World world) {
        return Choices.each(dispensable(world)
                .flatMap(machine -> Collections.nCopies(writesAlone(world.main, machine) ? 8 : 1, machine).stream()));
    }

    private static boolean writesAlone(Site site, Machine machine) {
        return site.shards()
                .filter(shard -> site.placement(shard).orElseThrow().isGossip())
                .anyMatch(shard -> site.members(shard).stream()
                        .filter(site::works)
                        .toList()
                        .equals(List.of(machine)));
    }

    static void wipe(World world, Machine machine) {
        world.stop(machine);
        Destruction.strike(world, machine, () -> Disk.delete(machine.directory));
        Destruction.loseChunks(world, machine);
        machine.damaged = false;
        world.start(machine);
    }

    private static Stream<String> parts(Machine machine) {
        return Stream.of("raft", "engines/paxos", "engines/gossip", "checkpoints", "chunks", "shards", "ADDRESSES")
                .filter(part -> Files.exists(machine.directory.resolve(part)));
    }

    private static void loseFiles(World world, OperatorStep step) {
        Machine machine = world.machine(step.argument(0));
        whileStopped(world, machine, () -> {
            Destruction.strike(world, machine, () -> Disk.delete(machine.directory.resolve(step.argument(1))));
            if (step.argument(1).equals("chunks")) {
                Destruction.loseChunks(world, machine);
            }
        });
    }

    /** Another node must hear of the new address. Standbys and arbiters are given fixed addresses, most of which must stay. */
    private static Stream<String> movable(World world) {
        return Choices.when(
                (!world.remote.exists() || world.main.listed().noneMatch(machine -> machine.moved))
                        && world.main.servesAll()
                        && world.main.working().count() > 2,
                world.main.working());
    }

    private static void move(World world, Machine machine) {
        whileStopped(world, machine, machine::changeAddress);
    }
}
