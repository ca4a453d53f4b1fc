package io.quorate.tests.sequences;

import java.util.Set;
import java.util.function.Predicate;

/** Works out from the disks which writes a fault has destroyed: those that were in the node's files, and are in no node's files now. */
final class Destruction {
    private Destruction() {}

    /**
     * Applies a fault to the disk of a stopped node. The fault also takes the running state in {@code live}, which a node flushes when it
     * is closed, but not when it crashes.
     */
    static void strike(World world, Machine machine, Runnable fault) {
        Set<String> gone = Disk.keys(machine.directory);
        Disk.delete(machine.directory.resolve("live"));
        fault.run();
        machine.holds.retainAll(Disk.keys(machine.directory));
        world.machines().forEach(any -> gone.removeAll(Disk.keys(any.directory)));
        world.ledger.destroy(write -> gone.contains(write.key()));
        machine.destroyed.addAll(gone);
        world.shards().forEach(shard -> {
            if (shard.wentBack) {
                world.ledger.release(write -> write.shard().equals(shard.name) && gone.contains(write.key()));
            }
            shard.arbiterConfirmed = false;
        });
        machine.damaged = true;
        machine.hasImage = false;
    }

    /** Every striped file of a sequence survives the loss of one node's chunks, and none that of two. */
    static void loseChunks(World world, Machine machine) {
        world.shards()
                .forEach(shard -> shard.files.forEach((name, lost) -> {
                    lost.add(machine);
                    if (lost.size() > 1) {
                        world.ledger.destroy(write -> write.key().equals(name));
                    }
                }));
    }

    /** A command has said of some shards that they lose what only this node's disk had. */
    static void accept(World world, Machine machine, Predicate<String> shards) {
        if (!world.siteOf(machine).works(machine)) {
            world.ledger.announce(write -> shards.test(write.shard()) && machine.destroyed.contains(write.key()));
        }
    }
}
