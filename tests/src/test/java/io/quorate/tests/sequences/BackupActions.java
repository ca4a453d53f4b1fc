package io.quorate.tests.sequences;

import io.quorate.tests.simulation.RuleViolation;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Backs up the main site, and restores one of its shards in place. */
final class BackupActions {
    static final List<Action> ALL = List.of(new Action(
            "backup",
            Feature.ARCHIVE,
            3,
            world -> Choices.each(world.shards().filter(shard -> isPossible(world, shard))),
            (world, step) -> backUpAndRestore(world, world.shard(step))));

    private BackupActions() {}

    private static boolean isPossible(World world, Shard shard) {
        return shard.primary == world.main
                && !world.remote.has(shard.name)
                && world.main.has(shard.name)
                && world.main.servesAll()
                && world.main.missing().findAny().isEmpty();
    }

    /** The writers continue, and each write that was readable before the backup stays owed. */
    private static void backUpAndRestore(World world, Shard shard) {
        Path place = world.newPath("backup");
        Set<String> before = LossChecks.scan(world.main, shard.name);
        if (!world.run(world.main, "backup create %s", place).ok()
                || !world.run(world.main, "shards remove %s --yes", shard).mayHaveChanged()) {
            return;
        }
        world.writers.pause();
        world.ledger.release(write -> write.shard().equals(shard.name) && !before.contains(write.key()));
        shard.archive = Optional.empty();
        RuleViolation.check(
                Waiting.until(Waiting.LIMIT, () -> world.run(world.main, "backup restore %s --only %s", place, shard)
                        .ok()),
                Rule.THERE_IS_A_WAY_ON,
                () -> "the backup of " + shard + " cannot be restored");
    }
}
