package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Striped files, the decay of their chunks, and their checks. */
final class StripeActions {
    static final List<Action> ALL = List.of(
            StandbyActions.onShard(
                    "put-file",
                    Feature.STRIPES,
                    15,
                    (world, shard) -> StandbyActions.servesLog(shard)
                            && shard.primary.serves(Site.META)
                            && shard.primary.working().count() > 1,
                    StripeActions::put),
            new Action(
                    "rot-chunk",
                    Feature.STRIPES,
                    4,
                    world -> Choices.when(
                            world.main.isWhole(),
                            world.main
                                    .working()
                                    .filter(machine -> !chunks(machine).isEmpty())),
                    (world, step) -> rot(world, world.machine(step.argument(0)))));

    private static final int FILE_BYTES = 20_000;

    private StripeActions() {}

    private static byte[] contentOf(String name) {
        byte[] content = new byte[FILE_BYTES];
        new Random(name.hashCode()).nextBytes(content);
        return content;
    }

    private static void put(World world, Shard shard) {
        WriteLedger.Write write = world.ledger.send(shard.name, shard.primary);
        Path source = Disk.call(() -> Files.write(world.newPath("file"), contentOf(write.key())));
        String layout = shard.primary.working().count() > 2 ? "raid5:2+1" : "raid1:2";
        if (world.run(
                        shard.primary,
                        "raid put %s %s %s --redundancy %s --chunk 4KiB",
                        shard,
                        write.key(),
                        source,
                        layout)
                .ok()) {
            world.ledger.acknowledge(write);
            shard.files.put(write.key(), new HashSet<>());
            world.fileNames.add(write.key());
        }
    }

    private static List<Path> chunks(Machine machine) {
        return Disk.tree(machine.directory.resolve("chunks"))
                .filter(file -> file.toString().endsWith(".chunks"))
                .toList();
    }

    /** Decay shows only when the chunks are read, so the operator's scrub follows. It must repair the damage, or report it. */
    private static void rot(World world, Machine machine) {
        chunks(machine).forEach(Harm.FLIP::apply);
        Destruction.loseChunks(world, machine);
        if (RepairActions.repair(world, world.main, "repair --scrub").code() == Reply.KILLED) {
            RepairActions.repair(world, world.main, "repair --scrub");
        }
        if (!world.status(world.main).healthy()) {
            return;
        }
        world.shards()
                .filter(shard -> shard.primary == world.main && !shard.files.isEmpty())
                .forEach(shard -> {
                    JsonNode scrub =
                            world.run(world.main, "raid scrub %s --json", shard).json();
                    RuleViolation.check(
                            scrub.path("found").asInt() == 0,
                            Rule.HEALTHY_MEANS_HEALTHY,
                            () -> "status exits with 0 after 'repair --scrub', but " + shard + " has damaged chunks: "
                                    + scrub.path("findings"));
                });
    }

    /** Returns the names of the files that can be read, byte for byte. */
    static Stream<String> readable(World world, Shard shard) {
        return List.copyOf(shard.files.keySet()).stream().filter(name -> isReadable(world, shard, name));
    }

    private static boolean isReadable(World world, Shard shard, String name) {
        Path copy = world.newPath("file");
        return world.run(shard.primary, "raid get %s %s --save %s", shard, name, copy)
                        .ok()
                && Arrays.equals(Disk.call(() -> Files.readAllBytes(copy)), contentOf(name));
    }

    /** Describes a file that cannot be read or lacks chunks, although no loss of it was announced. */
    static Optional<String> defect(World world, Shard shard) {
        for (WriteLedger.Write file : world.ledger.owed()) {
            if (!shard.files.containsKey(file.key()) || world.ledger.isAnnounced(file)) {
                continue;
            }
            if (!isReadable(world, shard, file.key())) {
                return Optional.of("its file " + file.key() + " cannot be read");
            }
            List<String> parts = world.run(shard.primary, "raid locate %s %s --json", shard, file.key())
                    .json()
                    .findValuesAsString("condition");
            if (parts.isEmpty() || !parts.stream().allMatch("held"::equals)) {
                return Optional.of("the parts of its file " + file.key() + " are " + parts);
            }
        }
        return Optional.empty();
    }
}
