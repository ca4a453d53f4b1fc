package io.quorate.tests.sequences;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.tests.simulation.RuleViolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The operator's commands within the main site. */
final class ClusterActions {
    static final List<Action> ALL = List.of(
            new Action(
                    "init",
                    Feature.BASIC,
                    1,
                    world -> Choices.when(!world.main.exists(), Stream.of("1 1", "2 2", "3 1", "3 3", "4 3")),
                    (world, step) -> world.bootstrap(
                            world.main, Integer.parseInt(step.argument(0)), Integer.parseInt(step.argument(1)))),
            new Action("create", Feature.BASIC, 12, ClusterActions::creatable, ClusterActions::create),
            new Action(
                    "status",
                    Feature.BASIC,
                    1,
                    world -> Choices.when(world.main.exists(), Stream.of("")),
                    (world, step) -> HealthChecks.checkIfHealthy(world)),
            new Action(
                    "snapshot",
                    Feature.ROUTINE,
                    3,
                    world -> world.main.shards().filter(world.main::serves),
                    (world, step) -> world.run(world.main, "snapshot take %s", step.argument(0))),
            new Action(
                    "transfer",
                    Feature.ROUTINE,
                    3,
                    ClusterActions::transferable,
                    (world, step) -> world.run(
                            world.main,
                            "leader transfer %s %s --timeout 5s",
                            step.argument(0),
                            world.machine(step.argument(1)))),
            new Action(
                    "remove",
                    Feature.RECREATION,
                    1,
                    world -> Choices.each(removable(world)),
                    (world, step) -> remove(world, world.shard(step))),
            new Action("recreate", Feature.RECREATION, 5, ClusterActions::recreatable, ClusterActions::recreate),
            new Action(
                    "add-peer",
                    Feature.MEMBERS,
                    5,
                    world -> Choices.pairs(changeable(world), shard -> newcomers(world, shard)),
                    (world, step) -> addPeer(world, step.argument(0), step.argument(1))),
            new Action(
                    "remove-peer",
                    Feature.MEMBERS,
                    2,
                    world -> Choices.pairs(
                            changeable(world), shard -> leavers(world, shard).filter(Machine::isUp)),
                    ClusterActions::removePeer),
            new Action(
                    "remove-absent-peer",
                    Feature.BASIC,
                    8,
                    world -> Choices.pairs(
                            changeable(world), shard -> leavers(world, shard).filter(machine -> !machine.isUp())),
                    ClusterActions::removePeer),
            new Action(
                    "move-replica",
                    Feature.MEMBERS,
                    3,
                    world -> Choices.pairs(
                            changeable(world),
                            shard ->
                                    Choices.pairs(world.main.members(shard).stream(), from -> newcomers(world, shard))),
                    ClusterActions::moveReplica),
            new Action(
                    "replace",
                    Feature.EVACUATION,
                    6,
                    ClusterActions::replaceable,
                    (world, step) -> replace(world, world.machine(step.argument(0)), world.machine(step.argument(1)))),
            new Action(
                    "drain",
                    Feature.EVACUATION,
                    4,
                    ClusterActions::drainable,
                    (world, step) -> world.run(world.main, "nodes drain %s", world.machine(step.argument(0)))),
            new Action(
                    "remove-node",
                    Feature.EVACUATION,
                    6,
                    ClusterActions::unused,
                    (world, step) -> world.run(world.main, "nodes remove %s --yes", world.machine(step.argument(0)))),
            new Action("failover", Feature.FAILOVER, 30, ClusterActions::failed, ClusterActions::failover),
            new Action(
                    "recover",
                    Feature.RECOVERY,
                    15,
                    ClusterActions::recoverable,
                    (world, step) -> recover(world, world.machines(step.argument(0)))));

    private ClusterActions() {}

    private static Stream<String> layouts(World world) {
        return placements(world)
                .flatMap(layout -> layout.startsWith("gossip")
                        ? Stream.of(layout)
                        : Stream.of(layout, layout + " " + OwnKeys.NAME));
    }

    private static Stream<String> placements(World world) {
        return Choices.pairs(
                Stream.of("raft", "paxos", "gossip", "gossip"), engine -> Choices.subsets(world.main.working(), 3)
                        .flatMap(nodes -> Collections.nCopies(1 << 2 * (nodes.split(",").length - 1), nodes)
                                .stream())); // Larger shards are likelier.
    }

    static Stream<String> creatable(World world) {
        Stream<String> free = World.SHARD_NAMES.stream()
                .filter(name -> !world.splitNames.contains(name))
                .filter(name ->
                        world.sites().allMatch(site -> site.placement(name).isEmpty()));
        return Choices.when(world.main.serves(Site.META), Choices.pairs(free, name -> layouts(world)));
    }

    private static void create(World world, OperatorStep step) {
        String application = step.arguments().contains(OwnKeys.NAME) ? OwnKeys.NAME : "kv";
        if (world.run(
                        world.main,
                        "shards create %s --consensus %s --nodes %s --application %s",
                        step.argument(0),
                        step.argument(1),
                        world.machines(step.argument(2)),
                        application)
                .mayHaveChanged()) {
            world.created(step.argument(0), application);
        }
    }

    private static Stream<Shard> removable(World world) {
        return world.shards()
                .filter(shard ->
                        world.main.serves(Site.META) && shard.primary == world.main && !world.remote.has(shard.name));
    }

    static void remove(World world, Shard shard) {
        boolean finishes = shard.primary.missing().noneMatch(shard.primary.members(shard.name)::contains);
        world.run(shard.primary, "shards remove %s --yes --timeout %s", shard, finishes ? "20s" : "3s");
        world.settle();
        if (!shard.primary.has(shard.name)) {
            world.removed(shard);
        }
    }

    private static Stream<String> recreatable(World world) {
        return Choices.pairs(
                removable(world)
                        .filter(shard -> world.main.missing().noneMatch(world.main.members(shard.name)::contains)),
                shard -> layouts(world));
    }

    private static void recreate(World world, OperatorStep step) {
        remove(world, world.shard(step));
        if (world.main.placement(step.argument(0)).isEmpty()) {
            create(world, step);
        }
    }

    private static Stream<String> changeable(World world) {
        return Choices.when(world.main.serves(Site.META), world.main.shards().filter(world.main::serves));
    }

    private static Stream<String> transferable(World world) {
        return Choices.pairs(
                changeable(world)
                        .filter(shard ->
                                !world.main.placement(shard).orElseThrow().isGossip()),
                shard -> world.main.members(shard).stream().filter(world.main::works));
    }

    private static Stream<Machine> newcomers(World world, String shard) {
        List<Machine> members = world.main.members(shard);
        return Stream.concat(world.main.working(), world.main.spare())
                .filter(machine -> members.size() < 4 && !members.contains(machine));
    }

    private static Stream<Machine> leavers(World world, String shard) {
        List<Machine> members = world.main.members(shard);
        return members.stream()
                .filter(leaver -> world.main.isQuorum(
                        shard, members.stream().filter(other -> other != leaver).toList()));
    }

    private static boolean addPeer(World world, String shard, String label) {
        world.start(world.machine(label));
        return world.run(
                        world.main,
                        "peers add %s %s",
                        shard,
                        world.machine(label).address())
                .ok();
    }

    private static void removePeer(World world, OperatorStep step) {
        world.run(world.main, "peers remove %s %s", step.argument(0), world.machine(step.argument(1)));
    }

    private static void moveReplica(World world, OperatorStep step) {
        if (addPeer(world, step.argument(0), step.argument(2))) {
            removePeer(world, step);
        }
    }

    private static Stream<String> replaceable(World world) {
        return Choices.when(
                world.main.servesAll(),
                Choices.pairs(world.main.listed(), old -> old.isBlank() ? Stream.of(old) : world.main.spare()));
    }

    static void replace(World world, Machine old, Machine successor) {
        world.start(successor);
        world.run(world.siteOf(old), "nodes replace %s %s", old, successor.address());
    }

    private static Stream<String> shardsOn(World world, Machine machine) {
        return world.main.shards().filter(shard -> world.main.members(shard).contains(machine));
    }

    private static Stream<String> drainable(World world) {
        return Choices.when(world.main.servesAll(), world.main.listed().filter(machine -> shardsOn(world, machine)
                .allMatch(shard -> newcomers(world, shard).anyMatch(world.main::works))));
    }

    private static Stream<String> unused(World world) {
        return Choices.when(world.main.serves(Site.META), world.main.listed().filter(machine -> shardsOn(world, machine)
                .findAny()
                .isEmpty()));
    }

    private static Stream<String> failed(World world) {
        return Choices.when(
                world.main.servesAll()
                        && world.main.missing().count() == 1
                        && world.main.spare().findAny().isPresent(),
                world.main
                        .missing()
                        .filter(machine -> !machine.isUp()
                                && shardsOn(world, machine).findAny().isPresent()));
    }

    /** Failover is on only during this step, so that the steps alone say which nodes were replaced. */
    private static void failover(World world, OperatorStep step) {
        Machine failed = world.machine(step.argument(0));
        Machine spare = world.main.spare().findFirst().orElseThrow();
        world.start(spare);
        world.run(world.main, "nodes add %s", spare.address());
        world.run(world.main, "failover enable --replace-after 1s --balance off");
        Waiting.until(
                Duration.ofSeconds(40),
                () -> world.main.refresh() && world.main.listed().noneMatch(failed::equals));
        world.run(world.main, "failover history");
        world.run(world.main, "failover disable");
    }

    private static Stream<String> recoverable(World world) {
        Site site = world.main;
        return Choices.when(
                site.working().findAny().isPresent()
                        && site.missing().findAny().isPresent()
                        && !site.shards().allMatch(site::hasQuorum),
                Stream.of(Choices.list(site.missing())));
    }

    /** The command announces the loss of the writes that no surviving member has, and of no others. */
    static void recover(World world, List<Machine> lost) {
        Site site = world.siteOf(lost.get(0));
        lost.stream().filter(Machine::isUp).forEach(world::stop);
        Set<String> surviving = new HashSet<>();
        world.shards().forEach(shard -> site.members(shard.name)
                .forEach(member -> member.keys(shard.name).ifPresent(surviving::addAll)));
        List<String> affected =
                site.shards().filter(shard -> !site.hasQuorum(shard)).toList();
        Set<WriteLedger.Write> before = Set.copyOf(world.ledger.owed());
        site.shards()
                .filter(shard -> site.hasLostAllMembers(shard) || lost.containsAll(site.members(shard)))
                .forEach(site.givenUp::add);
        site.lastLost = lost;
        List<Reply> replies = new ArrayList<>();
        boolean done = Waiting.until(Waiting.GRACE, () -> {
            Reply reply = world.run(site, "recover --lost %s --yes", lost);
            replies.add(0, reply);
            site.noteLostShards(reply);
            return reply.ok()
                    || reply.code() == ExitCode.PARTLY.status() && !reply.text().contains("repeat");
        });
        RuleViolation.check(
                done || surviving.isEmpty(),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the survivors have data, but cannot recover: " + replies.get(0));
        if (replies.stream().anyMatch(Reply::mayHaveChanged)) {
            world.ledger.announce(write ->
                    before.contains(write) && affected.contains(write.shard()) && !surviving.contains(write.key()));
            world.shards().forEach(shard -> shard.arbiterConfirmed = false);
        }
    }
}
