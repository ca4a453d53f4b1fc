package io.quorate.tests.sequences;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The remote site is lost permanently, in whichever role it has. A new cluster then takes its addresses. */
final class SiteLossActions {
    static final List<Action> ALL = List.of(StandbyActions.onShard(
            "lose-site", Feature.STANDBY, 4, SiteLossActions::isPossible, SiteLossActions::lose));

    private SiteLossActions() {}

    private static boolean isPossible(World world, Shard shard) {
        return (shard.attached || shard.needsRejoin)
                && world.remote.shards().allMatch(Set.of(Site.META, shard.name)::contains)
                && world.main.isWhole()
                && world.main.has(shard.name)
                && (shard.primary == world.remote || !world.main.isStandby(shard.name))
                && StandbyActions.isWhole(world.arbiter);
    }

    private static void lose(World world, Shard shard) {
        List<Machine> machines =
                world.remote.machines.stream().filter(Machine::wasStarted).toList();
        machines.forEach(world::stop);
        world.writers.remove(world.remote.label);
        world.main.machines.forEach(Machine::noteKeys);
        for (Machine machine : machines) {
            // The shared log of Paxos may still have bytes of a shard that was removed, but no command can read those.
            Set<String> lastCopies = new HashSet<>(machine.holds);
            world.main.machines.forEach(other -> lastCopies.removeAll(other.holds));
            world.ledger.destroy(write -> lastCopies.contains(write.key()));
            machine.destroyed.addAll(lastCopies);
            Destruction.strike(world, machine, () -> Disk.delete(machine.directory));
            machine.forget();
        }
        world.remote.forget();
        if (shard.primary == world.remote) {
            world.ledger.destroy(write -> write.site() == world.remote && world.fileNames.contains(write.key()));
            takeBack(world, shard);
        } else {
            giveUpStandby(world, shard);
        }
        shard.attached = false;
        shard.needsRejoin = false;
        world.settle();
        if (StandbyActions.servesLog(shard)) {
            StandbyActions.createStandby(world, shard);
        }
    }

    /** The status advises a former primary to rejoin first, which must not delete what is now the only copy. */
    private static void takeBack(World world, Shard shard) {
        if (shard.needsRejoin) {
            Path file = world.newPath("rejoin");
            world.run(world.main, "standby rejoin %s --save %s --yes --timeout 5s", shard, file);
            world.ledger.noteSaved(file);
            world.run(world.main, "standby arbiter remove %s --force --yes", shard);
        }
        StandbyActions.promote(world, shard);
    }

    /** The writes that only a former primary had were announced when its standby was promoted. */
    private static void giveUpStandby(World world, Shard shard) {
        if (shard.hasArbiter) {
            world.run(world.main, "standby arbiter remove %s --force --yes", shard);
            shard.hasArbiter = false;
        }
        if (shard.attached) {
            world.run(world.main, "standby detach %s --yes", shard);
        }
    }
}
