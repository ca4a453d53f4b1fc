package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Opens a bank on two shards, and kills, recovers, splits and reroutes them during transfers. */
final class BankActions {
    /** The effect of an action on the bank. */
    interface Effect {
        void apply(World world, Bank bank, OperatorStep step);
    }

    /** Where each of the first shards is split. */
    private static final Map<String, String> MIDDLES = Map.of("low", "f", "high", "r");

    private static final String SPARE = "spare";

    static final List<Action> ALL = List.of(
            new Action("bank", Feature.BANK, 1, BankActions::layouts, BankActions::open),
            onBank(
                    "bank-kill",
                    3,
                    (world, bank) -> Choices.each(bank.shards().stream()),
                    (world, bank, step) -> killLeader(world, bank, step.argument(0))),
            onBank("bank-recover", 4, BankActions::recoverable, BankActions::recover),
            onBank(
                    "bank-split",
                    3,
                    (world, bank) -> splittable(bank),
                    (world, bank, step) -> split(world, bank, step.argument(0))),
            onBank(
                    "bank-reroute",
                    4,
                    (world, bank) -> Stream.of("alias", "second", "move", "replace", "delete"),
                    BankActions::reroute));

    private BankActions() {}

    /** Returns an action that is possible while all sites are whole. */
    static Action onBank(String name, int weight, BiFunction<World, Bank, Stream<String>> choices, Effect effect) {
        return new Action(
                name,
                Feature.BANK,
                weight,
                world -> world
                        .bank
                        .filter(bank -> bank.serves() && world.sites().allMatch(Site::isWhole))
                        .stream()
                        .flatMap(bank -> choices.apply(world, bank)),
                (world, step) -> effect.apply(world, world.bank.orElseThrow(), step));
    }

    /** Repeats a command that an election may interrupt. */
    static void insist(World world, Site site, String format, Object... arguments) {
        RuleViolation.check(
                Waiting.until(
                        Waiting.LIMIT, () -> world.run(site, format, arguments).ok()),
                Rule.THERE_IS_A_WAY_ON,
                () -> "'" + format.formatted(arguments) + "' keeps failing at " + site);
    }

    /** Declares the bank's route at its site. */
    static void declare(World world, Bank bank) {
        insist(world, bank.site, "topology apply %s --yes", routeFile(world, Bank.ROUTE, Bank.route(bank.ranges)));
    }

    private static Path routeFile(World world, String name, String route) {
        return Disk.call(() -> Files.writeString(world.newPath("route"), "routes: {" + name + ": " + route + "}"));
    }

    /** The words are the engine and the members of each shard. */
    private static Stream<String> layouts(World world) {
        List<String> members = Choices.subsets(world.main.working(), 3).toList();
        return Choices.when(
                world.bank.isEmpty() && world.main.isWhole(),
                Choices.pairs(
                        Stream.of("raft", "paxos"),
                        engine -> Choices.pairs(members.stream(), low -> members.stream())));
    }

    private static void open(World world, OperatorStep step) {
        Bank bank = new Bank(world.main);
        for (int i = 0; i < bank.shards().size(); i++) {
            create(world, bank, bank.shards().get(i), step.argument(0), world.machines(step.argument(i + 1)));
        }
        declare(world, bank);
        world.bank = Optional.of(bank);
        bank.trade();
    }

    private static void create(World world, Bank bank, String shard, String engine, List<Machine> members) {
        insist(
                world,
                bank.site,
                "shards create %s --consensus %s --nodes %s --application %s",
                shard,
                engine,
                members,
                BankApplication.NAME);
    }

    /** The node starts again once the others have had time to go on without it. */
    static void killLeader(World world, Bank bank, String shard) {
        Machine leader = bank.site.leader(shard).orElseThrow();
        world.stop(leader);
        world.settle();
        if (bank.serves()) {
            bank.trade();
        }
        world.start(leader);
        world.settle();
    }

    /** The words are a shard with three members, and its survivor. Every other shard must keep a member too. */
    private static Stream<String> recoverable(World world, Bank bank) {
        Site site = bank.site;
        return Choices.when(
                !bank.hasStandbys,
                Choices.pairs(
                        bank.shards().stream()
                                .filter(shard -> site.members(shard).size() == 3),
                        shard -> site.members(shard).stream()
                                .filter(survivor -> site.shards()
                                        .noneMatch(other ->
                                                others(site, shard, survivor).containsAll(site.members(other))))));
    }

    private static List<Machine> others(Site site, String shard, Machine survivor) {
        return site.members(shard).stream().filter(member -> member != survivor).toList();
    }

    /** The survivor has slept through the last transfers. */
    private static void recover(World world, Bank bank, OperatorStep step) {
        Machine survivor = world.machine(step.argument(1));
        List<Machine> lost = others(bank.site, step.argument(0), survivor);
        world.stop(survivor);
        world.settle();
        bank.trade();
        lost.forEach(world::stop);
        world.start(survivor);
        ClusterActions.recover(world, lost);
        world.settle();
        bank.trade();
    }

    static Stream<String> splittable(Bank bank) {
        return Choices.when(!bank.hasStandbys, bank.shards().stream().filter(MIDDLES::containsKey));
    }

    /** The old shard stays, so later backups have it too. */
    static void split(World world, Bank bank, String shard) {
        String middle = MIDDLES.get(shard);
        String command = "shards split %1$s --at %2$s --into %1$s1,%1$s2".formatted(shard, middle);
        if (HandOverActions.finish(world, bank.site, command)) {
            bank.ranges.put(bank.ranges.lowerKey(middle), shard + 1);
            bank.ranges.put(middle, shard + 2);
            bank.trade();
        }
    }

    /**
     * Tries a change of routes, and takes it back after further transfers. A refusal is as good as a change that diverts nothing, so the
     * books decide. Only a second name for the same route must be accepted.
     */
    private static void reroute(World world, Bank bank, OperatorStep step) {
        String change = step.argument(0);
        NavigableMap<String, String> ranges = new TreeMap<>(bank.ranges);
        boolean needsSpare = change.equals("second") || change.equals("replace");
        if (needsSpare) {
            create(world, bank, SPARE, "raft", bank.site.working().limit(1).toList());
            ranges.put(change.equals("second") ? "t" : ranges.lastKey(), SPARE);
        } else if (change.equals("move")) {
            ranges.put("h", ranges.remove("m"));
        }
        String name = change.equals("alias") || change.equals("second") ? "next" : Bank.ROUTE;
        Path file = routeFile(world, name, change.equals("delete") ? "none" : Bank.route(ranges));
        if (change.equals("alias")) {
            insist(world, bank.site, "topology apply %s --yes", file);
        }
        if (change.equals("alias")
                || world.run(bank.site, "topology apply %s --yes", file).mayHaveChanged()) {
            bank.trade();
            insist(world, bank.site, "topology apply %s --yes", routeFile(world, "next", "none"));
            declare(world, bank);
        }
        if (needsSpare) {
            insist(world, bank.site, "shards remove %s --yes", SPARE);
        }
        bank.trade();
    }
}
