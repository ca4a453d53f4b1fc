package io.quorate.tests.sequences;

import io.quorate.wal.log.EntryKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Damage to the files of one shard's replicas, and its repair. */
final class RepairActions {
    private static final String CHECKPOINT = "checkpoint";
    private static final String LOG = "log";

    static final List<Action> ALL = List.of(
            new Action(
                    "damage",
                    Feature.DAMAGE,
                    6,
                    world -> Choices.pairs(FaultActions.dispensable(world), machine -> targets(world, machine)),
                    (world, step) -> damage(
                            world,
                            world.machines(step.argument(0)),
                            step.argument(1),
                            step.argument(2),
                            Harm.valueOf(step.argument(3)))),
            new Action(
                    "damage-all",
                    Feature.DAMAGE,
                    2,
                    world -> Choices.each(world.shards().filter(shard -> isReplicated(world, shard))),
                    (world, step) ->
                            damage(world, world.main.members(step.argument(0)), step.argument(0), LOG, Harm.FLIP)),
            new Action(
                    "repair",
                    Feature.BASIC,
                    2,
                    world -> Choices.when(world.main.serves(Site.META), Stream.of("")),
                    (world, step) -> repair(world, world.main, "repair --scrub")));

    private RepairActions() {}

    private static boolean isReplicated(World world, Shard shard) {
        List<Machine> members = world.main.members(shard.name);
        return members.size() > 1 && members.stream().allMatch(world.main::works);
    }

    private static Stream<String> targets(World world, Machine machine) {
        return Choices.pairs(
                world.main.shards().filter(shard -> world.main.members(shard).contains(machine)),
                shard -> Choices.pairs(
                        Stream.of(LOG, "vote", CHECKPOINT, "shard-file")
                                .filter(part ->
                                        !files(world, machine, shard, part).isEmpty()),
                        part -> Stream.of(Harm.values())));
    }

    private static List<Path> files(World world, Machine machine, String shard, String part) {
        Site.Placement placed = world.main.placement(shard).orElseThrow();
        String own = "(raft|engines|checkpoints)/.*" + placed.group() + ".*";
        String pattern = switch (part) {
            case LOG -> placed.engine().equals("paxos") ? "engines/paxos/.*wal" : own + "(/log_.*|wal)";
            case "vote" -> own + "quorate-vote";
            case CHECKPOINT -> own + "(sst|rows)";
            default -> "shards/" + shard + ".shard";
        };
        return Disk.tree(machine.directory)
                .filter(file -> Files.isRegularFile(file)
                        && machine.directory.relativize(file).toString().matches(pattern))
                .sorted()
                .toList();
    }

    /** Damages each machine at another place of its file, while all of them are stopped. */
    private static void damage(World world, List<Machine> machines, String shard, String part, Harm harm) {
        List<Machine> running = machines.stream().filter(Machine::isUp).toList();
        machines.forEach(world::stop);
        for (Machine machine : machines) {
            double place = (machines.indexOf(machine) + 1.0) / (machines.size() + 1);
            List<Path> files = files(world, machine, shard, part);
            Stream<Path> struck = part.equals(CHECKPOINT)
                    ? files.stream()
                    : files.stream()
                            .max(Comparator.comparing(file -> Disk.keys(file).size()))
                            .stream();
            Destruction.strike(world, machine, () -> struck.forEach(file -> harm(world, file, part, harm, place)));
        }
        running.forEach(world::start);
    }

    /**
     * A checksum covers a record of a log, but the whole of a checkpoint's file. The keys under the checksum that breaks are overwritten too,
     * so that a search of the disk finds exactly the intact ones.
     */
    private static void harm(World world, Path file, String part, Harm harm, double fraction) {
        String before = Disk.contents(file);
        Disk.rewrite(file, before);
        int offset = harm.apply(file, fraction);
        Set<String> spoiled = part.equals(LOG) ? world.ledger.keysNear(before, offset) : WriteLedger.keysIn(before);
        if (Files.exists(file)) {
            // These records hold many keys, which are lost together, and only if the record is struck.
            List<LogRecords.Span> copies =
                    part.equals(LOG) ? LogRecords.in(before, List.of(EntryKind.STATE, EntryKind.SHIPPED)) : List.of();
            StringBuilder after = new StringBuilder(Disk.contents(file));
            for (String key : WriteLedger.keysIn(before)) {
                for (int at = after.indexOf(key); at >= 0; at = after.indexOf(key, at + 1)) {
                    int place = at;
                    if (copies.stream()
                            .filter(copy -> copy.has(place))
                            .findFirst()
                            .map(copy -> copy.has(offset))
                            .orElse(spoiled.contains(key))) {
                        after.setCharAt(at, 'K');
                    }
                }
            }
            Disk.rewrite(file, after.toString());
        }
    }

    /** The command says that the refill of a wiped node loses what only its disk had. */
    static Reply repair(World world, Site site, String command) {
        List<Machine> wiped = site.missing().filter(Machine::isBlank).toList();
        Reply reply = world.run(site, "%s --timeout 10s", command);
        if (reply.code() != Reply.KILLED && reply.mayHaveChanged()) {
            wiped.forEach(machine -> world.ledger.announce(write -> machine.destroyed.contains(write.key())));
        }
        return reply;
    }
}
