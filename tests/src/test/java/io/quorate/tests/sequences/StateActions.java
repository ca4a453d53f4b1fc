package io.quorate.tests.sequences;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/** The commands that give a shard timers, a reader's slot, or a first state from files. */
final class StateActions {
    static final String READER = "reader";

    static final List<Action> ALL = List.of(
            StandbyActions.onShard(
                    "slot",
                    Feature.SLOTS,
                    10,
                    (world, shard) -> shard.unread.isEmpty() && StandbyActions.servesLog(shard),
                    StateActions::createSlot),
            StandbyActions.onShard(
                    "ttl",
                    Feature.TIMERS,
                    8,
                    (world, shard) -> shard.application.equals("kv") && StandbyActions.servesLog(shard),
                    StateActions::putExpiring),
            new Action(
                    "restore-files",
                    Feature.RECREATION,
                    4,
                    world -> ClusterActions.creatable(world).filter(words -> words.endsWith(OwnKeys.NAME)),
                    StateActions::restoreFiles));

    private StateActions() {}

    /** Two keys must expire, one in each half of a split. A third is in the ledger, so it must outlive the sequence. */
    private static void putExpiring(World world, Shard shard) {
        for (String key : List.of("a-brief", "z-brief")) {
            world.run(shard.primary, "kv put %s %s 1 --ttl 5s", shard, key);
            shard.expiring.add(key);
        }
        WriteLedger.Write lasting = world.ledger.send(shard.name, shard.primary);
        if (world.run(shard.primary, "kv put %s %s %2$s --ttl 1h", shard, lasting.key())
                .ok()) {
            world.ledger.acknowledge(lasting);
        }
    }

    static Optional<String> unexpired(Shard shard) {
        return shard.expiring.stream()
                .filter(key -> Reply.of("kv get " + shard + " " + key + " --server " + shard.primary.seeds())
                        .ok())
                .findFirst()
                .map(key -> "its key " + key + " does not expire");
    }

    private static void createSlot(World world, Shard shard) {
        if (world.run(shard.primary, "slots create %s %s", shard, READER).ok()) {
            shard.unread = Optional.of(new HashSet<>());
            world.writers
                    .probe(shard.primary, shard.primary.seeds(), shard.name)
                    .ifPresent(shard.unread.get()::add);
        }
    }

    /** Lets the reader catch up, and describes what its slot has failed to keep. */
    static Optional<String> undelivered(World world, Shard shard) {
        if (shard.unread.isEmpty() || shard.wentBack) {
            return Optional.empty();
        }
        Reply reply = world.run(shard.primary, "log tail %s --slot %s --json", shard, READER);
        shard.unread.get().removeAll(WriteLedger.keysInJson(reply.text()));
        return reply.ok() && shard.unread.get().isEmpty()
                ? Optional.empty()
                : Optional.of("its reader's slot fails, or has skipped " + shard.unread.get());
    }

    private static void restoreFiles(World world, OperatorStep step) {
        WriteLedger.Write imported = world.ledger.send(step.argument(0), world.main);
        Path files = world.newPath("files");
        Disk.call(() -> Files.writeString(Files.createDirectory(files).resolve("state"), imported.key()));
        Reply reply = world.run(
                world.main,
                "restore %s --files %s --application %s --consensus %s --nodes %s",
                step.argument(0),
                files,
                OwnKeys.NAME,
                step.argument(1),
                world.machines(step.argument(2)));
        if (reply.ok()) {
            world.created(step.argument(0), OwnKeys.NAME);
            world.ledger.acknowledge(imported);
        } else if (reply.mayHaveChanged()) {
            world.run(world.main, "shards remove %s --yes", step.argument(0));
        }
    }
}
