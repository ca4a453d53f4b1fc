package io.quorate.tests.sequences;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.tests.simulation.RuleViolation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The operator's commands within the main site. */
final class ClusterActions {
    static final List<Action> ALL = List.of(
            new Action(
                    "init",
                    Feature.BASIC,
                    1,
                    world -> Choices.when(!world.main.exists(), Stream.of("1 1", "2 2", "3 1", "3 3", "4 3")),
                    (world, step) -> world.init(
                            world.main, Integer.parseInt(step.argument(0)), Integer.parseInt(step.argument(1)))),
            new Action("create", Feature.BASIC, 12, ClusterActions::creatable, ClusterActions::create),
            new Action(
                    "status",
                    Feature.BASIC,
                    1,
                    world -> Choices.when(world.main.exists(), Stream.of("")),
                    (world, step) -> HealthChecks.checkIfHealthy(world)),
            new Action(
                    "follow-status",
                    Feature.BASIC,
                    1,
                    world -> Choices.when(world.main.exists(), Stream.of("")),
                    (world, step) -> new Runbook(world).repair()),
            new Action(
                    "kill-commands",
                    Feature.KILLS,
                    10,
                    world -> Choices.when(world.main.exists(), Stream.of(1, 2, 3, 4, 8, 16)),
                    (world, step) -> world.killer.arm(Integer.parseInt(step.argument(0)))),
            new Action(
                    "grow",
                    Feature.BASIC,
                    1,
                    world -> Choices.when(
                            world.main.servesAll()
                                    && world.main.members(Site.META).size() < 3,
                            Stream.of("")),
                    (world, step) -> grow(world)),
            new Action(
                    "snapshot",
                    Feature.ROUTINE,
                    3,
                    world -> world.main.shards().filter(world.main::serves),
                    (world, step) -> world.run(world.main, "snapshot take %s", step.argument(0))),
            new Action(
                    "lifetime",
                    Feature.ROUTINE,
                    2,
                    world -> world.main.shards().filter(world.main::serves),
                    (world, step) ->
                            world.run(world.main, "shards idempotency %s --lifetime 1h --yes", step.argument(0))),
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
                    (world, step) -> addPeer(world, step.argument(0), world.machine(step.argument(1)))),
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
            new Action("disaster", Feature.RECOVERY, 2, ClusterActions::majorities, ClusterActions::disaster),
            new Action(
                    "recover",
                    Feature.RECOVERY,
                    15,
                    ClusterActions::recoverable,
                    (world, step) -> recover(world, world.machines(step.argument(0)))));

    private static final String LAGGING = "lagging";

    private ClusterActions() {}

    private static Stream<String> layouts(World world) {
        return placements(world)
                .flatMap(layout -> layout.startsWith("gossip")
                        ? Stream.of(layout)
                        : Stream.of(layout, layout + " " + OwnKeys.NAME));
    }

    private static Stream<String> placements(World world) {
        return Choices.pairs(
                Stream.of("raft", "paxos", "gossip", "gossip"),
                engine -> Choices.subsets(world.main.working(), 3)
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
        create(world, step, step.arguments().contains(OwnKeys.NAME) ? OwnKeys.NAME : "kv");
    }

    static void create(World world, OperatorStep step, String application) {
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
        if (tryRemove(world, shard)) {
            world.removed(shard);
        }
    }

    static boolean tryRemove(World world, Shard shard) {
        boolean finishes = shard.primary.missing().noneMatch(shard.primary.members(shard.name)::contains);
        world.run(shard.primary, "shards remove %s --yes --force --timeout %s", shard, finishes ? "20s" : "3s");
        world.settle();
        return !shard.primary.has(shard.name);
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

    /** Failover may be adding the same node, so a success proves a further voter only while it is off. */
    static boolean addPeer(World world, String shard, Machine machine) {
        world.start(machine);
        boolean fillsPlace = world.main.missingVoters(shard).isPresent();
        boolean added = world.run(world.main, "peers add %s %s", shard, machine.address())
                .ok();
        if (added && !fillsPlace && !world.main.failsOver) {
            world.main.declareVoters(shard, 1);
        }
        return added;
    }

    /** Gives each shard three members, as the operator does after a recovery. */
    private static void grow(World world) {
        for (String shard : world.main.shards().toList()) {
            for (int size = world.main.members(shard).size(); size < 3; size++) {
                newcomers(world, shard).findFirst().ifPresent(machine -> addPeer(world, shard, machine));
                world.settle();
            }
        }
    }

    private static void removePeer(World world, OperatorStep step) {
        Machine leaver = world.machine(step.argument(1));
        if (world.run(world.main, "peers remove %s %s", step.argument(0), leaver)
                .mayHaveChanged()) {
            world.main.declareVoters(step.argument(0), -1);
        }
    }

    private static void moveReplica(World world, OperatorStep step) {
        if (addPeer(world, step.argument(0), world.machine(step.argument(2)))) {
            removePeer(world, step);
        }
    }

    private static Stream<String> replaceable(World world) {
        return Stream.of(world.main, world.remote)
                .filter(Site::servesAll)
                .flatMap(site -> Choices.pairs(site.listed(), old -> old.isBlank() ? Stream.of(old) : site.spare()));
    }

    private static void replace(World world, Machine old, Machine successor) {
        world.start(successor);
        world.run(world.siteOf(old), "nodes replace %s %s", old, successor.address());
    }

    private static Stream<String> shardsOn(World world, Machine machine) {
        return world.main.shards().filter(shard -> world.main.members(shard).contains(machine));
    }

    private static Stream<String> drainable(World world) {
        return Choices.when(
                world.main.servesAll(),
                world.main
                        .listed()
                        .filter(machine -> shardsOn(world, machine)
                                .allMatch(shard -> newcomers(world, shard).anyMatch(world.main::works))));
    }

    private static Stream<String> unused(World world) {
        return Choices.when(
                world.main.serves(Site.META),
                world.main
                        .listed()
                        .filter(machine -> shardsOn(world, machine).findAny().isEmpty()));
    }

    /** Returns each way to lose half or more of the metadata's members, but not the last running node. */
    private static Stream<String> majorities(World world) {
        Site site = world.main;
        int size = (site.members(Site.META).size() + 1) / 2;
        return Choices.when(
                site.isWhole() && site.working().count() > size,
                Choices.pairs(
                        Choices.subsets(site.members(Site.META).stream(), size)
                                .filter(lost -> lost.split(",").length == size),
                        lost -> Stream.of("", LAGGING)));
    }

    /** Survivors that lag were down for the last writes. */
    private static void disaster(World world, OperatorStep step) {
        List<Machine> lost = world.machines(step.argument(0));
        if (step.arguments().contains(LAGGING)) {
            List<Machine> survivors = world.main
                    .working()
                    .filter(machine -> !lost.contains(machine))
                    .toList();
            survivors.forEach(world::stop);
            world.settle();
            world.writers.round();
            VersionChecks.check(world);
            lost.forEach(world::stop);
            survivors.forEach(world::start);
        }
        recover(world, lost);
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
        world.shards()
                .forEach(shard -> site.members(shard.name)
                        .forEach(member -> member.keys(shard.name).ifPresent(surviving::addAll)));
        List<String> affected =
                site.shards().filter(shard -> !site.hasQuorum(shard)).toList();
        Set<WriteLedger.Write> before = Set.copyOf(world.ledger.owed());
        site.shards()
                .filter(shard -> site.hasLostAllMembers(shard) || lost.containsAll(site.members(shard)))
                .forEach(site.givenUp::add);
        lost.forEach(machine -> Destruction.loseChunks(world, machine));
        List<Reply> replies = new ArrayList<>();
        // An operator repeats the command with the same addresses. Half-built metadata lists no nodes to take them
        // from.
        String command = "recover --lost %s --yes --server " + site.seeds();
        if (world.killer.awaits("recover")) {
            replies.add(world.run(site, command, lost)); // With --json it reports no progress.
            world.settle();
        }
        boolean done = Waiting.until(Waiting.GRACE, () -> {
            Reply reply = world.run(site, command + " --json", lost);
            replies.add(0, reply);
            site.noteLostShards(reply);
            return reply.ok()
                    || reply.code() == ExitCode.PARTLY.status()
                            && reply.json().findValues("failure").stream().allMatch(JsonNode::isNull);
        });
        RuleViolation.check(
                done || surviving.isEmpty(),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the survivors have data, but cannot recover: " + replies.get(0));
        if (replies.stream().anyMatch(Reply::mayHaveChanged)) {
            world.ledger.announce(write ->
                    before.contains(write) && affected.contains(write.shard()) && !surviving.contains(write.key()));
            lost.forEach(machine -> Destruction.accept(world, machine, shardsWithLosses(replies)));
            world.shards().forEach(shard -> shard.arbiterConfirmed = false);
            world.shards()
                    .filter(shard -> affected.contains(shard.name))
                    .forEach(shard -> shard.unread = Optional.empty());
            site.forgetUnkeptVoters(replies.get(0));
            world.bank.ifPresent(bank -> bank.wentBack = true);
        }
    }

    /** Returns the shards of which a recovery has said that they may lose writes. A killed run has printed its plan as text. */
    private static Predicate<String> shardsWithLosses(List<Reply> replies) {
        Set<String> named = new HashSet<>();
        for (Reply reply : replies) {
            for (JsonNode shard : reply.json().path("shards")) {
                if (shard.path("treatment").asString().equals("REBUILD")
                        || !shard.path("warnings").isEmpty()) {
                    named.add(shard.path("shard").asString());
                }
            }
        }
        return shard -> named.contains(shard)
                || replies.stream().anyMatch(reply -> reply.text().contains("shard " + shard + " "));
    }
}
